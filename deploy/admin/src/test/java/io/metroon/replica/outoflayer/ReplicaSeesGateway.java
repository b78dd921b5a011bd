package io.metroon.replica.outoflayer;

import io.metroon.gateway.Gateway;

/** Breaks a rule on purpose, to prove that it works. */
record ReplicaSeesGateway(Gateway seen) {}
