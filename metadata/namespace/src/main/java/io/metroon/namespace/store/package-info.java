/** Storage of the tree: rows in memory and in sorted files, and states that never change. */
@NullMarked
package io.metroon.namespace.store;

import org.jspecify.annotations.NullMarked;
