/** Keeps the kernel's caches of names, rights and pages from giving programs outdated results. */
@NullMarked
package io.metroon.fuse.guard;

import org.jspecify.annotations.NullMarked;
