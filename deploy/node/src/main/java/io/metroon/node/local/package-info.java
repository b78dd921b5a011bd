/** Deprecated names for programs that embed a node. */
@NullMarked
package io.metroon.node.local;

import org.jspecify.annotations.NullMarked;
