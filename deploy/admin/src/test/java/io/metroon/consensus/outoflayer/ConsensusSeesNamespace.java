package io.metroon.consensus.outoflayer;

import io.metroon.namespace.machine.Namespace;

/** Breaks a rule on purpose, to prove that it works. */
record ConsensusSeesNamespace(Namespace seen) {}
