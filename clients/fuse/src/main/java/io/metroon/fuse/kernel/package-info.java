/** The FUSE protocol of Linux: mounting, requests, replies and notifications. Knows nothing of Metroon. */
@NullMarked
package io.metroon.fuse.kernel;

import org.jspecify.annotations.NullMarked;
