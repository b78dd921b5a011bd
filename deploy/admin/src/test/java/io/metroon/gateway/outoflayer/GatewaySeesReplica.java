package io.metroon.gateway.outoflayer;

import io.metroon.replica.Replica;

/** Breaks a rule on purpose, to prove that it works. */
record GatewaySeesReplica(Replica<?> seen) {}
