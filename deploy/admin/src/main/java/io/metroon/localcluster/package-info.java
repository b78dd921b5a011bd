/** A cluster on this machine with one process for each node. {@code metroon up} starts it, {@code metroon down} stops it. */
@NullMarked
package io.metroon.localcluster;

import org.jspecify.annotations.NullMarked;
