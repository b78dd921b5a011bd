/**
 * Metroon measured beside ZooKeeper, etcd and HDFS: {@code deploy/benchmarks/peers.sh}. The peers themselves are in
 * {@code src/peers}, which only the Maven profile {@code full} compiles, so that no other build needs their libraries.
 */
@NullMarked
package io.metroon.benchmarks.peers;

import org.jspecify.annotations.NullMarked;
