#!/bin/sh
# Usage: packaging/install-docs.sh DIR
# Copies the manual into DIR with the repository's layout, so that its relative links work.
set -eu
root=$(dirname "$0")/..
mkdir -p "$1"
for name in README.md CHANGELOG.md CONTRIBUTING.md SECURITY.md LICENSE docs; do
  cp -R "$root/$name" "$1/"
done
