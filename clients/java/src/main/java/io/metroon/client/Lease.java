package io.metroon.client;

import java.time.Duration;

/**
 * The lease of a running client, to which its open files and their locks belong. They end with it.
 *
 * @param user who has acquired it; empty in a cluster without users
 * @param label tells operators which client it is
 * @param handles how many files are open
 * @param remaining how long it lasts at least without a renewal, from when the call began
 */
public record Lease(long id, String user, String label, int handles, Duration remaining) implements Result {}
