@NullMarked
package io.metroon.files;

import org.jspecify.annotations.NullMarked;
