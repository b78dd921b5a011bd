#!/usr/bin/env bash
# Measures Metroon beside ZooKeeper, etcd and HDFS on this machine, each as three processes that sync every change, and
# writes a report. --help lists the options. Builds what changed, and gets ZooKeeper and HDFS from Maven Central. etcd must
# be on the PATH, or it is left out. Take 3.5 or newer: Debian 13 has it, Debian 12 and conda-forge have 3.4.
set -eu

home=$("$(dirname -- "$0")/../../testing/benchmarks/build.sh" peers)

# The launcher of this build: that of the checkout would build again if a source changed meanwhile.
exec "${JAVA_HOME:+$JAVA_HOME/bin/}java" -Dmetroon.launcher="$home/bin/metroon" \
    -Dlogback.configurationFile=io/metroon/benchmarks/peers/logback.xml \
    -cp "$home/peers/*:$home/lib/*:$home/lib/tools/*:$home/lib/hadoop/*" io.metroon.benchmarks.peers.Main "$@"
