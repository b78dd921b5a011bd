#!/usr/bin/env bash
# Measures one node with 10,000 to 10 million files: processor time of each operation, starts, heap and disk. --help lists
# the options. METROON_JAVA_OPTS sets the heap of the node, 1 GiB by default.
set -eu

home=$("$(dirname -- "$0")/../../testing/benchmarks/build.sh" scale)

export METROON_JAVA_OPTS="-Xmx1g ${METROON_JAVA_OPTS-}"
exec "${JAVA_HOME:+$JAVA_HOME/bin/}java" -Dmetroon.home="$home" -XX:+UseSerialGC \
    -Dlogback.configurationFile=io/metroon/node/logback-command.xml \
    -cp "$home/scale/*:$home/lib/*:$home/lib/tools/*" io.metroon.benchmarks.scale.Scale "$@"
