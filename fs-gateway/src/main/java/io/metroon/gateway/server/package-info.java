/**
 * The way of a request from the socket to its façade and back. {@link io.metroon.gateway.server.Dispatcher} does these steps in order: find
 * the client behind proxies, charge the head, acquire a permit, apply the rules for browsers, authenticate, wait for the revision and in the
 * queue, run the action, write the response.
 */
@NullMarked
package io.metroon.gateway.server;

import org.jspecify.annotations.NullMarked;
