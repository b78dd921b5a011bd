/**
 * From an empty directory to a node that is ready: it finds or founds its cluster, and in a container makes its own certificates and the
 * first user. {@link io.metroon.node.bootstrap.Discovery} explains why that is safe.
 */
@NullMarked
package io.metroon.node.bootstrap;

import org.jspecify.annotations.NullMarked;
