/**
 * S3, on a port of its own: clients want the path {@code /}, and stored pages must not have the origin of Metroon's page.
 *
 * <p>{@code S3Gate} checks the signature of a request's head, and {@code Operation} finds out what it asks for or refuses it. A body passes
 * through a {@code Payload}, which fails before anything is committed unless all its signatures and checksums are right. What an object is, and
 * all conditions on it, are decided in the namespace. So most requests are one command or one query.
 *
 * <p>Keys and header values are strings with one character for each byte.
 */
@NullMarked
package io.metroon.gateway.s3;

import org.jspecify.annotations.NullMarked;
