package io.metroon.localcluster.command;

import io.metroon.localcluster.CheckResult;
import io.metroon.localcluster.ClusterCheck;
import io.metroon.localcluster.ClusterDirectory;
import io.metroon.localcluster.LocalClusterException;
import io.metroon.localcluster.MachineCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code metroon doctor}. */
@Command(
        name = "doctor",
        description = "Check this machine and a local cluster. Exit code 1 if something doesn't work.")
public final class DoctorCommand extends LocalCommand {
    @Option(names = "--data", paramLabel = "DIR", description = "Where the data is (default: ~/.metroon/default).")
    private @Nullable Path data;

    @Override
    void run(Output out) throws IOException, LocalClusterException {
        ClusterDirectory directory = directory(data);
        List<CheckResult> findings = new ArrayList<>(new MachineCheck(directory.path()).findings());
        findings.addAll(new ClusterCheck(directory).findings());
        out.result(new Findings(findings));
        if (findings.stream().anyMatch(finding -> finding.level() == CheckResult.Level.BAD)) {
            throw LocalClusterException.refused("EIO", "something doesn't work; see above");
        }
    }

    private record Findings(List<CheckResult> findings) implements Report {
        @Override
        public List<String> lines() {
            return findings.stream()
                    .map(finding -> String.format(
                            Locale.ROOT, "%-8s %-12s %s", word(finding), finding.subject(), finding.detail()))
                    .toList();
        }

        private static String word(CheckResult finding) {
            return finding.level().name().toLowerCase(Locale.ROOT);
        }

        @Override
        public Map<String, Object> json() {
            return Map.of(
                    "findings",
                    findings.stream()
                            .map(finding -> Map.of(
                                    "level", word(finding), "subject", finding.subject(), "detail", finding.detail()))
                            .toList());
        }
    }
}
