/** A node in memory and a JUnit extension, for the tests of programs that use Metroon. */
@NullMarked
package io.metroon.embedded;

import org.jspecify.annotations.NullMarked;
