package io.metroon.client;

/**
 * An open file of a {@link Lease}; see {@link LeaseOperation.Open}.
 *
 * @param lease id of the lease
 * @param id chosen by the client, and not used by another handle of the lease: 1 to 2^53 - 1
 */
public record Handle(long lease, long id) {}
