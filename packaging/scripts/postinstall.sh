#!/bin/sh
# Creates the users and directories, and restarts services that are running the previous version.
set -e
services="milepost milepost-desk milepost-web milepost-monitor"
if command -v systemd-sysusers >/dev/null; then
  systemd-sysusers milepost.conf
fi
mkdir -p /var/backups
for name in $services; do
  getent passwd "$name" >/dev/null ||
    useradd --system --user-group --home-dir "/var/lib/$name" --no-create-home --shell /usr/sbin/nologin "$name"
  for dir in "/var/lib/$name" "/var/backups/$name"; do
    [ -d "$dir" ] || install -d -o "$name" -g "$name" -m 0700 "$dir"
  done
done
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload
  for name in $services; do
    systemctl try-restart "$name" || echo "milepost: $name failed to restart; see journalctl -u $name" >&2
  done
fi
[ -e /var/lib/milepost/cluster.toml ] || echo "milepost: to set up a node, run: sudo milepost node init"
