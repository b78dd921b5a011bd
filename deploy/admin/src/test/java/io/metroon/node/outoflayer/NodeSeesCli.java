package io.metroon.node.outoflayer;

import io.metroon.cli.MetroonCommand;
import io.metroon.cli.outoflayer.CliSeesNode;

/** Breaks two rules on purpose, to prove that they work: the other package also depends on this one. */
public record NodeSeesCli(MetroonCommand seen, CliSeesNode circle) {}
