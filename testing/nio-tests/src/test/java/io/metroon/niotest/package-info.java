/** The public suite niotest on the provider of {@code java.nio.file}. */
@NullMarked
package io.metroon.niotest;

import org.jspecify.annotations.NullMarked;
