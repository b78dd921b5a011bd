/**
 * The processes around a mount that outlives its own. A FUSE connection lasts while any process has its descriptor, so a {@code Keeper} holds
 * a copy, and gives it to the next process that serves. The processes find each other through a private directory: see {@code Keepers}.
 */
@NullMarked
package io.metroon.fuse.keeper;

import org.jspecify.annotations.NullMarked;
