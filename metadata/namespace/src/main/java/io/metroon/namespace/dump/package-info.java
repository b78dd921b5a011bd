/** A whole state as one stream of bytes: the snapshot that the log, a state transfer and a backup use. */
@NullMarked
package io.metroon.namespace.dump;

import org.jspecify.annotations.NullMarked;
