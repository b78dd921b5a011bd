/** The parts that store and read content. */
@NullMarked
package io.metroon.gateway.content;

import org.jspecify.annotations.NullMarked;
