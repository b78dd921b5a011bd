package io.metroon.client.outoflayer;

import io.metroon.namespace.model.Stat;

/** Breaks a rule on purpose, to prove that it works. */
record ClientSeesNamespace(Stat seen) {}
