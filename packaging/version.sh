#!/usr/bin/env bash
# Prints the package version of the checkout in the working directory, such as 0.4.0-dev+r20260504080000.412.1a2b3c4d5e6f.
# The commit's time (UTC) orders the versions, even in a shallow clone, and the number of commits breaks ties.
# The letter r sorts after the bare commit hash that ended the versions of earlier packages.
set -euo pipefail
version=$(sed -n 's/^const Version = "\(.*\)"$/\1/p' node/client/version.go)
if commit=$(git rev-parse --short=12 HEAD 2>/dev/null); then
  time=$(TZ=UTC git log -1 --format=%cd --date=format-local:%Y%m%d%H%M%S)
  echo "$version+r$time.$(git rev-list --count HEAD).$commit"
else
  echo "$version+r$(date -u -d "@$SOURCE_DATE_EPOCH" +%Y%m%d%H%M%S)"
fi
