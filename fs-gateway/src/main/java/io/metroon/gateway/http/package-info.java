/**
 * The messages of HTTP: parsers for paths, queries and header fields, and responses and errors as values. Every failure becomes a
 * {@link io.metroon.gateway.http.Problem} in {@link io.metroon.gateway.http.HttpErrors}, the only class that knows the statuses of errors.
 */
@NullMarked
package io.metroon.gateway.http;

import org.jspecify.annotations.NullMarked;
