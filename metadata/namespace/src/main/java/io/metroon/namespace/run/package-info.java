/** Sorted rows that never change: runs, the files that they consist of, and how they are merged. It knows no tables. */
@NullMarked
package io.metroon.namespace.run;

import org.jspecify.annotations.NullMarked;
