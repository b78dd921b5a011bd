#!/bin/bash
# docker.sh DIR: starts a Docker engine in the box DIR, with a stand-in for the base image. Stop it with box.sh.
#   TOOLS  of prepare.sh     SOURCE  a checkout     OLD  optionally that of a release
set -eu
box=$(dirname "$(realpath "$0")")/box.sh dir=$1
"$box" start "$dir"
# Writing and deleting the layers takes a slow disk two minutes. The volumes stay on it.
"$box" in "$dir" mount --mkdir -t tmpfs tmpfs /var/lib/docker/overlay2
"$box" spawn "$dir" dockerd --oom-score-adjust 0 --bip 10.23.200.1/24 --default-address-pool base=10.23.208.0/20,size=24
mkdir -p "$dir/home/.docker/cli-plugins"; ln -sf "$TOOLS/conda/bin/docker-compose" "$dir/home/.docker/cli-plugins"
docker() { "$box" in "$dir" /usr/bin/docker "$@"; }
for _ in $(seq 60); do docker version >/dev/null 2>&1 && break; sleep .5; done
for checkout in "$SOURCE" ${OLD:+"$OLD"}; do
    base=$(awk '/^FROM/ {print $2}' "$checkout/deploy/container/Dockerfile")
    docker image inspect "$base" >/dev/null 2>&1 || docker import -c 'ENV PATH=/usr/sbin:/usr/bin LANG=C.UTF-8' "$TOOLS/jre-25.tar" "$base"
done
