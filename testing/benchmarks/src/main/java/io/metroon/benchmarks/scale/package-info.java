/** What one node needs with more and more files: {@code deploy/benchmarks/scale.sh}. */
@NullMarked
package io.metroon.benchmarks.scale;

import org.jspecify.annotations.NullMarked;
