package io.metroon.namespace.outoflayer;

import io.metroon.consensus.ConsensusCore;

/** Breaks a rule on purpose, to prove that it works. */
record NamespaceSeesConsensus(ConsensusCore seen) {}
