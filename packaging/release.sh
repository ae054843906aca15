#!/usr/bin/env bash
# Builds reproducible static binaries and packages, and their SHA256SUMS.
#   packaging/release.sh OUT [GOOS/GOARCH | js/wasm | deb/GOARCH | rpm/GOARCH]...
# Nodes are supported on Linux. The macOS and Windows binaries are for verifying and signing.
# The js/wasm target is the checker page for browsers.
set -euo pipefail
cd "$(dirname "$0")/.."
out=$1
shift
[ $# -gt 0 ] || set -- linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64 js/wasm deb/amd64 deb/arm64 rpm/amd64 rpm/arm64
nfpm=github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.46.3
go=${GO:-go}
mkdir -p "$out"
out=$(cd "$out" && pwd)
version=$(sed -n 's/^const Version = "\(.*\)"$/\1/p' node/client/version.go)
commit=$(git rev-parse --short=12 HEAD 2>/dev/null || true)
# The compiler flags are the Makefile's, so that a release reuses the packages that make has compiled.
export CGO_ENABLED=0 GOFLAGS="-mod=readonly -trimpath -gcflags=all=-dwarf=false" GOTOOLCHAIN=local
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

# Without paths, cgo and a build ID, the binary does not depend on the build machine.
program() { # GOOS GOARCH FILE
  GOOS=$1 GOARCH=$2 GOAMD64=v1 GOARM64=v8.0 "$go" build -buildvcs=false \
    -ldflags "-s -w -buildid= -X github.com/milepost-log/milepost/node/client.commit=$commit" -o "$3" ./cmd/milepost
}

# Builds a Linux package with the binary, units, manual and sample configuration.
package() { # deb|rpm GOARCH FILE
  local stage=$tmp/$1-$2/stage here=$tmp/milepost
  local package_version
  package_version=$(packaging/version.sh)
  local share=$stage/usr/share
  [ -e "$here" ] || program "$("$go" env GOHOSTOS)" "$("$go" env GOHOSTARCH)" "$here" # writes manual and completions
  program linux "$2" "$tmp/program"
  install -D -m 0755 "$tmp/program" "$stage/usr/bin/milepost"
  install -D -m 0644 -t "$stage/usr/lib/systemd/system" packaging/*.service
  install -D -m 0644 packaging/milepost.sysusers "$stage/usr/lib/sysusers.d/milepost.conf"
  install -d "$share/man/man1" "$share/bash-completion/completions" "$share/fish/vendor_completions.d" "$share/milepost" "$share/doc/milepost"
  local zsh=$share/zsh/site-functions
  [ "$1" = rpm ] || zsh=$share/zsh/vendor-completions
  install -d "$zsh"
  "$here" man | gzip -9n >"$share/man/man1/milepost.1.gz"
  "$here" completion bash >"$share/bash-completion/completions/milepost"
  "$here" completion zsh >"$zsh/_milepost"
  "$here" completion fish >"$share/fish/vendor_completions.d/milepost.fish"
  [ -e "$tmp/checker.html" ] || "$go" run ./cmd/checker "$tmp/checker.html"
  install -m 0644 "$tmp/checker.html" "$share/milepost/checker.html"
  install -D -m 0644 -t "$share/milepost/prometheus" packaging/prometheus/*
  install -D -m 0644 -t "$share/milepost/proxy" packaging/proxy/*
  install -m 0644 cluster.toml "$share/milepost/cluster.toml"
  packaging/install-docs.sh "$share/doc/milepost"
  install -m 0644 LICENSE "$share/doc/milepost/copyright"
  chmod -R u=rwX,go=rX "$stage"
  cp -r packaging/nfpm.yaml packaging/*.env packaging/scripts "$tmp/$1-$2/"
  find "$tmp/$1-$2" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +
  (cd "$tmp/$1-$2" && VERSION=$package_version ARCH=$2 MAINTAINER=$maintainer "$go" run "$nfpm" package --packager "$1" --target "$3" >"$tmp/log" 2>&1) || { cat "$tmp/log"; return 1; }
}
maintainer="the milepost project <security@milepost.example>"
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || echo 1767225600)}
export SOURCE_DATE_EPOCH

names=()
for target in "$@"; do
  os=${target%/*} arch=${target#*/}
  case $os in
    js)
      name=milepost-$version-checker.html
      "$go" run ./cmd/checker "$out/$name"
      ;;
    deb | rpm)
      name=milepost-$version-linux-$arch.$os
      package "$os" "$arch" "$out/$name"
      ;;
    *)
      name=milepost-$version-$os-$arch
      [ "$os" != windows ] || name=$name.exe
      program "$os" "$arch" "$out/$name"
      ;;
  esac
  names+=("$name")
done
cd "$out"
sha256sum "${names[@]}" | sort -k 2 > SHA256SUMS
cat SHA256SUMS
