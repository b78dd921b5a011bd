/** What the tests of several modules share. Nothing that is shipped depends on it. */
@NullMarked
package io.metroon.testing;

import org.jspecify.annotations.NullMarked;
