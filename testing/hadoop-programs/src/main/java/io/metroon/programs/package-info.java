/** Programs of Spark and Iceberg that know nothing of Metroon. {@code ProgramsTest} runs them with the plugin on the class path. */
@NullMarked
package io.metroon.programs;

import org.jspecify.annotations.NullMarked;
