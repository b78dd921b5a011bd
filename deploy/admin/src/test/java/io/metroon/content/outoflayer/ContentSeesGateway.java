package io.metroon.content.outoflayer;

import io.metroon.gateway.Gateway;

/** Breaks a rule on purpose, to prove that it works. */
record ContentSeesGateway(Gateway seen) {}
