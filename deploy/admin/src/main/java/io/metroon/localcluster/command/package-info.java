/** The commands that this module adds to {@code metroon}. */
@NullMarked
package io.metroon.localcluster.command;

import org.jspecify.annotations.NullMarked;
