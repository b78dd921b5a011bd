/**
 * What a protocol is written against. A {@link io.metroon.gateway.facade.Facade} lists its {@linkplain io.metroon.gateway.facade.Resource
 * resources}, each with an {@link io.metroon.gateway.facade.Action} for each method. An action gets an {@link
 * io.metroon.gateway.facade.Exchange} and returns a response.
 *
 * <p>By then the request is admitted and its user is known. The exchange reads the body, and executes queries and commands with the rights,
 * timeout, idempotency key and locks of the request. It charges their memory and writes the audit log, so that no façade can forget to.
 */
@NullMarked
package io.metroon.gateway.facade;

import org.jspecify.annotations.NullMarked;
