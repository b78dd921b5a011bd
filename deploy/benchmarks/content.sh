#!/usr/bin/env bash
# Measures large content and imports beside SeaweedFS on this machine. --help lists the options. Needs what mounts.sh needs, and curl.
set -eu

here=$(dirname -- "$0")
METROON=${METROON:-$here/../metroon} exec python3 -B "$here/content.py" "$@"
