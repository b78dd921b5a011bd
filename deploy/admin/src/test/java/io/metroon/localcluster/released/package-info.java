/** What the released commits wrote and offered, as {@link Recorder} saw it, and the tests that hold this build to it. */
@NullMarked
package io.metroon.localcluster.released;

import org.jspecify.annotations.NullMarked;
