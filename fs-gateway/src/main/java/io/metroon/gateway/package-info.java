/**
 * The HTTP gateway of a namespace. It uses a {@link io.metroon.namespace.NamespaceService} and doesn't depend on replication.
 * {@link io.metroon.gateway.Gateway} puts its packages together. Each of these uses only those before it:
 *
 * <ol>
 *   <li>{@code http}: the syntax of requests, and responses and errors as values
 *   <li>{@code admission}: how many requests are served, in which order, with how much memory
 *   <li>{@code content}: the bytes of files
 *   <li>{@code auth}: who sends a request
 *   <li>{@code facade}: what a protocol is written against
 *   <li>{@code server}: the way of a request from the socket to its façade and back
 * </ol>
 *
 * <p>The façades {@code rest}, {@code webdav}, {@code webhdfs}, {@code s3} and {@code page} translate their protocols into commands and queries.
 * They depend neither on each other nor on {@code server}.
 */
@NullMarked
package io.metroon.gateway;

import org.jspecify.annotations.NullMarked;
