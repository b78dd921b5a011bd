/** The file system in which each change is a request to the cluster, and is durable when it is answered. */
@NullMarked
package io.metroon.fuse.plain;

import org.jspecify.annotations.NullMarked;
