package io.metroon.localcluster.command;

import io.metroon.age.IdentityException;
import io.metroon.localcluster.ArchivedState;
import io.metroon.localcluster.BackupCheck;
import io.metroon.namespace.model.Keyring;
import io.metroon.namespace.model.Usage;
import io.metroon.namespace.store.StateHeader;
import io.metroon.node.archive.Archive;
import io.metroon.node.archive.DrillResult;
import io.metroon.node.archive.History;
import io.metroon.node.status.ArchiveStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code metroon drill}. */
@Command(
        name = "drill",
        description = {
            "Restore the newest revision of an archive, check it, and throw it away.",
            "Checks the structure of the tree, counts, link counts, the digest, and the hash of every chunk in the archive. Needs no running cluster.",
            "The result is left in the archive, and the leader shows it in its metrics."
        })
public final class DrillCommand extends LocalCommand {
    @Parameters(paramLabel = "ARCHIVE", description = "Its directory or s3:// URL.")
    private String location = "";

    @Option(
            names = "--history",
            paramLabel = "N",
            description =
                    "A history of the archive, if the cluster was copied or set back. Default: the one that began last.")
    private @Nullable Integer historyNumber;

    @Option(
            names = "--bucket",
            paramLabel = "URL",
            description = "Another URL of the bucket to which the archive refers.")
    private @Nullable String bucket;

    @Option(
            names = "--read",
            description = "Download and check the chunks in that bucket too. Default: only list them.")
    private boolean read;

    @Mixin
    private IdentityOption identity = new IdentityOption();

    @Override
    void run(Output out) throws IOException {
        long began = System.nanoTime();
        try (Archive archive = identity.archive(location)) {
            History history;
            try {
                history = History.of(archive, historyNumber);
                history.choice().ifPresent(out::progress);
                out.result(drill(history, began));
            } catch (IdentityException notTheArchivesFault) {
                throw notTheArchivesFault;
            } catch (IOException | RuntimeException e) {
                reportFailure(archive, began, out);
                throw e;
            }
            history.archive().report(new DrillResult(true, System.currentTimeMillis(), millisSince(began)));
        }
    }

    private Passed drill(History history, long began) throws IOException {
        try (ArchivedState state = ArchivedState.of(history, history.requireNewest(), identity.identities())) {
            BackupCheck.ChunkTotal content = state.reaching(bucket).check(read);
            return new Passed(
                    state.header(),
                    content,
                    state.refersToBucket() && !read,
                    history.ranges(),
                    millisSince(began),
                    state.keys());
        }
    }

    private static void reportFailure(Archive archive, long began, Output out) {
        try {
            archive.report(new DrillResult(false, System.currentTimeMillis(), millisSince(began)));
        } catch (IOException e) {
            out.progress("The result could not be left in the archive: " + e);
        }
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    private record Passed(
            StateHeader state,
            BackupCheck.ChunkTotal content,
            boolean onlyListed,
            List<ArchiveStatus.Range> ranges,
            long millis,
            Optional<Keyring> keys)
            implements Report {
        @Override
        public List<String> lines() {
            Usage usage = state.counters().usage();
            List<String> lines = new ArrayList<>(List.of(
                    String.format(
                            Locale.ROOT,
                            "Restored and checked revision %d in %.1f s, digest %s",
                            state.revision(),
                            millis / 1e3,
                            state.digest().digest()),
                    String.format(
                            Locale.ROOT,
                            "%,d files, %,d directories, %,d symlinks; %,d chunks, %,d bytes",
                            usage.files(),
                            usage.directories(),
                            usage.symlinks(),
                            content.chunks(),
                            content.bytes()),
                    ranges.stream()
                            .map(Object::toString)
                            .collect(Collectors.joining(", after a gap ", "The archive has the revisions ", ""))));
            if (onlyListed) {
                lines.add("The chunks in the bucket were only listed; --read checks their bytes");
            }
            keys.ifPresent(ring ->
                    lines.add("Encrypted: key " + ring.current() + ", for " + String.join(" and ", ring.recipients())));
            return lines;
        }

        @Override
        public Map<String, Object> json() {
            Usage usage = state.counters().usage();
            Map<String, Object> json = new TreeMap<>(Map.of(
                    "revision",
                    state.revision(),
                    "digest",
                    state.digest().digest().toString(),
                    "millis",
                    millis,
                    "files",
                    usage.files(),
                    "directories",
                    usage.directories(),
                    "symlinks",
                    usage.symlinks(),
                    "contentChunks",
                    content.chunks(),
                    "contentBytes",
                    content.bytes(),
                    "contentRead",
                    !onlyListed,
                    "gaps",
                    ranges.size() - 1));
            keys.ifPresent(
                    ring -> json.putAll(Map.of("keyId", ring.current().toString(), "recipients", ring.recipients())));
            return json;
        }
    }
}
