#!/usr/bin/env bash
# Measures Metroon's mount beside SeaweedFS and bindfs on this machine. --help lists the options. Needs /dev/fuse, fuse3, git and
# Python 3. SeaweedFS (conda-forge: seaweedfs) and bindfs must be on the PATH, or they are left out. METROON names another launcher.
set -eu

here=$(dirname -- "$0")
METROON=${METROON:-$here/../metroon} exec python3 "$here/mounts.py" "$@"
