/** Answers changes in delegated directories from the cache, and stores them later. All other requests go on to the plain file system. */
@NullMarked
package io.metroon.fuse.delegation;

import org.jspecify.annotations.NullMarked;
