@NullMarked
package io.metroon.benchmarks.peers;

import org.jspecify.annotations.NullMarked;
