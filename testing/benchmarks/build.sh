#!/usr/bin/env bash
# build.sh peers|scale: builds Metroon if a source changed, and prints the directory of that build. Puts this module into the
# subdirectory of the given name; for peers with ZooKeeper, HDFS and their clients.
set -eu

metroon=$(dirname -- "$0")/../../deploy/metroon

"$metroon" version >&2
home=$(METROON_CLI_JAVA_OPTS=-XshowSettings:properties "$metroon" version 2>&1 | sed -n 's/^ *metroon.home = //p')
source=${home%/*}/source
target=$source/testing/benchmarks/target

if [ ! -d "$home/$1" ]; then
    profiles=quick
    [ "$1" != peers ] || profiles=quick,full
    echo "Building the benchmark, and getting its libraries ..." >&2
    rm -rf "$target" # it may be of the other profile
    mvn -B -ntp -q -f "$source/pom.xml" -P"$profiles" -Dmaven.compiler.useIncrementalCompilation=false \
        -pl testing/benchmarks -am package >&2
    mkdir -p "$target/peers"
    cp "$target"/metroon-*.jar "$target/peers"
    mv "$target/peers" "$home/$1"
fi
printf '%s\n' "$home"
