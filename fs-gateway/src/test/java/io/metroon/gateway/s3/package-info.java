@NullMarked
package io.metroon.gateway.s3;

import org.jspecify.annotations.NullMarked;
