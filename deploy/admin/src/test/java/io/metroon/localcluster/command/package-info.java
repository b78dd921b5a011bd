@NullMarked
package io.metroon.localcluster.command;

import org.jspecify.annotations.NullMarked;
