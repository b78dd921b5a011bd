/** Archives the log while it is written, and rebuilds the state of any revision from it. Format: {@code docs/formats/archive.md}. */
@NullMarked
package io.metroon.node.archive;

import org.jspecify.annotations.NullMarked;
