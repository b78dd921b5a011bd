/** Classes that break the rules of {@link io.metroon.localcluster.LayersTest}. */
@NullMarked
package io.metroon.cli.outoflayer;

import org.jspecify.annotations.NullMarked;
