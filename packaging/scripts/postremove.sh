#!/bin/sh
# Keys and data are retained, because a node that loses them cannot rejoin under the same name.
set -e
if [ -d /run/systemd/system ]; then systemctl daemon-reload; fi
