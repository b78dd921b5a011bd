/** Batches that take several log entries. */
@NullMarked
package io.metroon.namespace.batch;

import org.jspecify.annotations.NullMarked;
