package io.metroon.localcluster.command;

import io.metroon.localcluster.LossConsent;
import picocli.CommandLine.Option;

/** The options by which a member may leave with the last copy of a file. */
final class LossOptions {
    @Option(
            names = "--accept-loss",
            paramLabel = "ID",
            description = "Lose the files that were listed with this id, and no others.")
    private String lossId = "";

    @Option(
            names = "--give-up-content",
            description = "List what only that member has, and lose it at once. Prefer --accept-loss.")
    private boolean giveUpContent;

    LossConsent consent() {
        return new LossConsent(giveUpContent, lossId);
    }
}
