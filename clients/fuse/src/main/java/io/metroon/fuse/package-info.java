/** A directory of the namespace as a file system of Linux. {@link io.metroon.fuse.Mount} starts one. */
@NullMarked
package io.metroon.fuse;

import org.jspecify.annotations.NullMarked;
