# Describes the .deb and .rpm packages. packaging/release.sh lays out the files below stage/ and calls nfpm.
name: milepost
arch: ${ARCH}
platform: linux
version: ${VERSION}
section: net
maintainer: ${MAINTAINER}
description: |
  A permissioned, append-only audit log for vehicle histories.
  This package provides services for a node, a desk and the buyers' website,
  and the commands to sign, submit and verify records.
homepage: https://github.com/milepost-log/milepost
license: Apache-2.0
contents:
  - {src: stage/, dst: /, type: tree}
  - {src: node.env, dst: /etc/milepost/node.env, type: config|noreplace, file_info: {mode: 0644}}
  - {src: desk.env, dst: /etc/milepost/desk.env, type: config|noreplace, file_info: {mode: 0644}}
  - {src: web.env, dst: /etc/milepost/web.env, type: config|noreplace, file_info: {mode: 0644}}
  - {src: monitor.env, dst: /etc/milepost/monitor.env, type: config|noreplace, file_info: {mode: 0644}}
scripts:
  postinstall: scripts/postinstall.sh
  preremove: scripts/preremove.sh
  postremove: scripts/postremove.sh
