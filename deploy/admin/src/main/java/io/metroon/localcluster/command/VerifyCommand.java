package io.metroon.localcluster.command;

import io.metroon.cli.console.Progress;
import io.metroon.localcluster.BackupCheck;
import io.metroon.localcluster.LocalClusterException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code metroon verify}. */
@Command(
        name = "verify",
        description = "Check a backup: its checksums and hashes, and that its state loads with the right digest.")
public final class VerifyCommand extends LocalCommand {
    @Parameters(paramLabel = "FILE", description = "The backup.")
    private Path file = Path.of("backup");

    @Override
    void run(Output out) throws IOException, LocalClusterException {
        BackupCheck.Facts facts;
        try (Progress progress = out.reading("verify")) {
            facts = BackupCheck.check(file, progress::at);
        }
        out.result(new FactsReport(file, facts));
    }

    private record FactsReport(Path file, BackupCheck.Facts facts) implements Report {
        @Override
        public List<String> lines() {
            return List.of(
                    String.format(
                            Locale.ROOT,
                            "%s is intact: revision %d, %,d files, %,d directories, %,d symlinks, %,d bytes",
                            file,
                            facts.revision(),
                            facts.usage().files(),
                            facts.usage().directories(),
                            facts.usage().symlinks(),
                            facts.bytes()),
                    "digest " + facts.digest() + ", of cluster " + facts.cluster(),
                    String.format(
                            Locale.ROOT,
                            facts.content().carried()
                                    ? "carries the content of large files: %,d chunks, %,d bytes"
                                    : "refers to the content of large files but does not carry it: %,d chunks, %,d"
                                            + " bytes",
                            facts.held().chunks(),
                            facts.held().bytes()));
        }

        @Override
        public Map<String, Object> json() {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("cluster", facts.cluster());
            json.put("revision", facts.revision());
            json.put("digest", facts.digest());
            json.put("files", facts.usage().files());
            json.put("directories", facts.usage().directories());
            json.put("symlinks", facts.usage().symlinks());
            json.put("bytes", facts.bytes());
            json.put("contentCarried", facts.content().carried());
            json.put("contentChunks", facts.held().chunks());
            json.put("contentBytes", facts.held().bytes());
            return json;
        }
    }
}
