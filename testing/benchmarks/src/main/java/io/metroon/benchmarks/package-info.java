/** Repeatable measurements behind design decisions. The load generator itself is {@code metroon bench}. */
@NullMarked
package io.metroon.benchmarks;

import org.jspecify.annotations.NullMarked;
