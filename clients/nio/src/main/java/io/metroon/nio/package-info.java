/** A provider of {@code java.nio.file} for {@code metroon://}. Its behaviour is that of the JDK's provider for Linux. */
@NullMarked
package io.metroon.nio;

import org.jspecify.annotations.NullMarked;
