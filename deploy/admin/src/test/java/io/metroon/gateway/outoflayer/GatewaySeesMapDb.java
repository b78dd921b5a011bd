package io.metroon.gateway.outoflayer;

import org.mapdb.DB;

/** Breaks a rule on purpose, to prove that it works. */
record GatewaySeesMapDb(DB seen) {}
