#!/usr/bin/env bash
# Builds zones.zip from the IANA time zone data. Run `update.sh DIR`, where DIR is a
# git clone of the tz database with its tags (see https://www.iana.org/time-zones).
# The script uses the latest release unless RELEASE names another.
#
# Zones that have changed since 2025c are also stored in that version, under
# 2025c/, because the IDs of imported records depend on it permanently.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
tz=$1
release=${RELEASE:-$(git -C "$tz" tag --list '20[0-9][0-9][a-z]' | sort | tail -n 1)}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
for r in 2025c "$release"; do
	mkdir -p "$work/$r"
	git -C "$tz" archive "$r" | tar -x -C "$work/$r"
	# Use the same options as Go's own database, and the installed zic.
	make -s -C "$work/$r" VERSION="$r" CFLAGS=-DSTD_INSPIRED AWK=awk TZDIR="$work/$r.out" \
		PACKRATDATA=backzone PACKRATLIST=zone.tab ZIC="$(command -v zic)" posix_only >/dev/null
done
cd "$work/$release.out"
find . -type f | while read -r f; do
	if ! cmp -s "$f" "../2025c.out/$f" && [ -f "../2025c.out/$f" ]; then
		mkdir -p "2025c/$(dirname "$f")"
		cp "../2025c.out/$f" "2025c/$f"
	fi
done
echo "$release" >version
find . -type f -exec touch -d 2000-01-01T00:00:00Z {} +
find . -type f | sed 's|^\./||' | LC_ALL=C sort | TZ=UTC zip -q -X -9 "$work/zones.zip" -@
mv "$work/zones.zip" "$here"
echo "zones.zip has release $release; changed since 2025c:"
find 2025c -type f | sort
