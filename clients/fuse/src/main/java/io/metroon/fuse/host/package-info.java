/** What the mount needs of its machine besides the FUSE protocol. The model test replaces it. */
@NullMarked
package io.metroon.fuse.host;

import org.jspecify.annotations.NullMarked;
