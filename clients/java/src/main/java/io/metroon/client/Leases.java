package io.metroon.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The leases of a cluster, for operators; a client changes its own with {@link LeaseOperation}. The methods wait for the result and
 * throw a {@link MetroonException} if they fail. Thread-safe.
 */
public final class Leases {
    private final ClientOperations operations;

    Leases(ClientOperations operations) {
        this.operations = operations;
    }

    /** The leases of this user, or for a superuser all, oldest first. */
    public List<Lease> list() {
        List<Lease> leases = new ArrayList<>();
        for (JsonNode page : operations.pages("/v1/leases")) {
            for (JsonNode lease : page.path("leases")) {
                leases.add(new Lease(
                        lease.path("id").asLong(),
                        lease.path("user").asText(),
                        lease.path("label").asText(),
                        lease.path("handles").asInt(),
                        Duration.ofMillis(lease.path("remainingMillis").asLong()),
                        Optional.ofNullable(lease.get("delegation"))
                                .map(held -> new Lease.Delegation(
                                        held.path("recalled").asBoolean(),
                                        held.path("nextInode").asLong(),
                                        held.path("endInode").asLong()))));
            }
        }
        return leases;
    }

    /** Ends a lease: its files are closed, its locks released, and its client can't write through its handles. */
    public void evict(long lease) {
        Outcome.Done unused = operations.execute(new LeaseOperation.End(lease)).await();
    }
}
