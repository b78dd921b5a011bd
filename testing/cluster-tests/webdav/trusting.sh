#!/usr/bin/env bash
# Runs a command on a system that trusts one more authority, as after update-ca-certificates. Needs root.
# $1: its certificate, $2: an empty directory, then the command.
set -euo pipefail
authority=$1 work=$2
shift 2
system=/etc/ssl/certs/ca-certificates.crt
cat "$system" "$authority" >"$work/authorities"
# shellcheck disable=SC2016 # The inner shell expands it
exec unshare --mount sh -c 'mount --bind "$1" "$2" && shift 2 && exec "$@"' sh "$work/authorities" "$system" "$@"
