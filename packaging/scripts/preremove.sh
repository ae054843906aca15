#!/bin/sh
# Stop the services on removal, but not before an upgrade.
set -e
case "$1" in
  remove | 0) if [ -d /run/systemd/system ]; then systemctl disable --now milepost milepost-desk milepost-web milepost-monitor; fi ;;
esac
