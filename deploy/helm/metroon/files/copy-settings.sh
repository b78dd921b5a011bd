#!/bin/sh
# Keeps the files of directory $1 in directory $2. Each is replaced in one step.
set -eu
umask 027
trap 'exit 0' TERM
while true; do
    for file in "$1"/*; do
        if ! cmp -s "$file" "$2/${file##*/}"; then
            cat "$file" >"$2/.new"
            mv "$2/.new" "$2/${file##*/}"
        fi
    done
    : >"$2/.copied"
    sleep 10 &
    wait
done
