/** The mount's cache of names and attributes, the change feed that withdraws from it, and the notifications that pass this on to the kernel. */
@NullMarked
package io.metroon.fuse.cache;

import org.jspecify.annotations.NullMarked;
