package io.metroon.cli.outoflayer;

import io.metroon.node.MetroonNode;
import io.metroon.node.outoflayer.NodeSeesCli;
import org.jspecify.annotations.Nullable;

/** Breaks two rules on purpose, to prove that they work: the other package also depends on this one. */
public record CliSeesNode(MetroonNode seen, @Nullable NodeSeesCli circle) {}
