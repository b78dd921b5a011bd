#!/usr/bin/env bash
# Measures a mount over a bucket beside rclone on this machine. --help lists the options. Needs what mounts.sh needs, and rclone.
set -eu

here=$(dirname -- "$0")
METROON=${METROON:-$here/../metroon} exec python3 -B "$here/bucket.py" "$@"
