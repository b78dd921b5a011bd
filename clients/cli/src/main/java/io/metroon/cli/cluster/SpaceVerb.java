package io.metroon.cli.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.metroon.cli.console.ByteSize;
import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.ExitCode;
import io.metroon.cli.console.Output;
import io.metroon.cli.console.Subcommands;
import io.metroon.cli.console.Terminal;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.Space;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code space}. */
@Command(
        name = "space",
        description = "Show where the bytes are, move them to a bucket, and look after them there.",
        subcommands = {SpaceVerb.Move.class, SpaceVerb.Sweep.class, SpaceVerb.TakeOver.class, SpaceVerb.RotateKey.class
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class SpaceVerb implements Runnable {
    private static final Duration ASK = Duration.ofSeconds(10);

    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output print;

    @Override
    public void run() {
        try (MetroonClient client = cluster.connect()) {
            Space.Status space = client.blocking().space().status();
            print.json(json -> fill(json, space));
            print.line(line(space));
            space.encryption().map(EncryptionText::line).ifPresent(print::line);
        }
    }

    /** Empty if the node doesn't tell, as one of an earlier release. */
    static Optional<Space.Status> ask(MetroonClient client) {
        try {
            return Optional.of(client.within(ASK).blocking().space().status());
        } catch (MetroonException untold) {
            return Optional.empty();
        }
    }

    private static long bytesToMove(Space.Status space) {
        return space.bytesToMove().values().stream()
                .mapToLong(bytes -> bytes.orElse(0))
                .sum();
    }

    static String line(Space.Status space) {
        return "Space: " + ByteSize.text(space.liveBytes()) + " live, " + ByteSize.text(space.snapshotBytes())
                + " in snapshots" + history(space.history()) + ", " + ByteSize.text(space.trashBytes())
                + " in the trash, "
                + ByteSize.text(space.waitingBytes()) + " waiting for deletion; "
                + (space.chunkBytes().isPresent()
                        ? ByteSize.text(space.chunkBytes().getAsLong()) + " of chunks "
                        : "chunks ")
                + space.bucket().map(bucket -> "in " + bucket).orElse("on each node")
                + (bytesToMove(space) > 0
                        ? "; " + ByteSize.text(bytesToMove(space)) + " on all disks still to move"
                        : "");
    }

    private static String history(Space.History kept) {
        String held = kept.lockedSnapshotBytes().isPresent()
                ? ByteSize.text(kept.lockedSnapshotBytes().getAsLong())
                : "an uncounted part";
        return (kept.lockedSnapshots() == 0 ? "" : " (" + held + " locked by " + kept.lockedSnapshots() + " of them)")
                + (kept.versionBytes() == 0
                        ? ""
                        : ", " + ByteSize.text(kept.versionBytes()) + " in old versions ("
                                + ByteSize.text(kept.lockedVersionBytes()) + " locked)");
    }

    static void fill(ObjectNode json, Space.Status space) {
        space.bucket().ifPresent(bucket -> json.put("bucket", bucket));
        json.put("liveBytes", space.liveBytes())
                .put("snapshotBytes", space.snapshotBytes())
                .put("trashBytes", space.trashBytes())
                .put("versionBytes", space.history().versionBytes())
                .put("lockedVersionBytes", space.history().lockedVersionBytes())
                .put("lockedSnapshots", space.history().lockedSnapshots())
                .put("waitingBytes", space.waitingBytes())
                .put("bytesToMove", bytesToMove(space));
        space.history().lockedSnapshotBytes().ifPresent(bytes -> json.put("lockedSnapshotBytes", bytes));
        space.chunkBytes().ifPresent(bytes -> json.put("chunkBytes", bytes));
        space.encryption().ifPresent(encryption -> EncryptionText.fill(json.putObject("encryption"), encryption));
    }

    /** A command that may wait for a bucket. */
    @Command
    abstract static class OfSpace implements Callable<Integer> {
        private static final int TIMEOUT_SECONDS = 60;

        @Spec
        private CommandSpec spec;

        @Mixin
        private ClusterOptions cluster;

        @Mixin
        Output print;

        @Override
        public final Integer call() throws InterruptedException {
            Subcommands.requireNothingBefore(spec);
            try (MetroonClient client = cluster.connect(TIMEOUT_SECONDS)) {
                return run(client.blocking());
            }
        }

        abstract int run(BlockingMetroonClient client) throws InterruptedException;
    }

    /** {@code space move}. */
    @Command(
            name = "move",
            description = {
                "Move the chunks of a running cluster from its disks to a bucket, and wait until the disks are empty.",
                "The move goes on if this command ends. Repeat it to see the progress, or to change the parameters of the URL.",
                "With encryption.recipients, it also waits until the plain chunks of the bucket are encrypted."
            })
    static final class Move extends OfSpace {
        private static final int POLL_MILLIS = 500;
        private static final int POLLS_PER_LINE = 20;

        private final Terminal terminal;

        @Parameters(paramLabel = "URL", description = "s3://BUCKET/PREFIX?PARAMETERS, as every node can use it.")
        private String location;

        Move(Terminal terminal) {
            this.terminal = terminal;
        }

        @Override
        int run(BlockingMetroonClient client) throws InterruptedException {
            client.space().move(location);
            Space.Status done = await(client);
            print.json(json -> fill(json, done));
            print.line("Moved. " + line(done));
            done.encryption().map(EncryptionText::line).ifPresent(print::line);
            return ExitCode.DONE;
        }

        private Space.Status await(BlockingMetroonClient client) throws InterruptedException {
            for (int poll = 1; ; poll++) {
                Space.Status now = client.space().status();
                if (!now.bytesToMove().isEmpty()
                        && now.bytesToMove().values().stream().allMatch(OptionalLong.of(0)::equals)) {
                    return now;
                }
                if (poll % POLLS_PER_LINE == POLLS_PER_LINE / 4) {
                    print.line(now.bytesToMove().entrySet().stream()
                            .map(node -> (node.getValue().isPresent()
                                            ? ByteSize.text(node.getValue().getAsLong())
                                            : "unknown")
                                    + " on node " + node.getKey())
                            .collect(Collectors.joining(", ", "Left: ", "")));
                    client.cluster()
                            .nodes()
                            .forEach(node ->
                                    node.alarms().forEach(alarm -> print.line("Node " + node.id() + ": " + alarm)));
                    terminal.out().flush();
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }
    }

    /** {@code space sweep}. */
    @Command(
            name = "sweep",
            description = {
                "Compare the whole store with the namespace now, and delete what failed uploads have left.",
                "The exit code is 1 if chunks of files are not found."
            })
    static final class Sweep extends OfSpace {
        @Override
        int run(BlockingMetroonClient client) {
            Space.Swept all = IntStream.range(0, Space.PARTS)
                    .mapToObj(client.space()::sweep)
                    .reduce(Space.Swept::plus)
                    .orElseThrow();
            print.json(json -> json.put("kept", all.kept())
                    .put("deleted", all.deleted())
                    .put("waiting", all.waiting())
                    .put("lacking", all.lacking()));
            print.line("Chunks: " + all.kept() + " in use, " + all.deleted() + " deleted, " + all.waiting()
                    + " waiting for deletion, " + all.lacking() + " not found");
            return all.lacking() == 0 ? ExitCode.DONE : ExitCode.REFUSED;
        }
    }

    /** {@code space take-over}. */
    @Command(
            name = "take-over",
            description = {
                "After a restore, let this cluster delete the chunks that it doesn't use.",
                "Other clusters with the same bucket, and their backups without content, lose their large files. Stop them first."
            })
    static final class TakeOver extends OfSpace {
        @Option(names = "--force", description = "Go on although another cluster has shown signs of life lately.")
        private boolean force;

        @Override
        int run(BlockingMetroonClient client) {
            client.space().takeOver(force);
            print.json(json -> json.put("done", true));
            print.line("This cluster deletes unused chunks again");
            return ExitCode.DONE;
        }
    }

    /** {@code space rotate-key}. */
    @Command(
            name = "rotate-key",
            description = "Encrypt new objects of the bucket and the archive with a new key. Old objects keep theirs.")
    static final class RotateKey extends OfSpace {
        @Override
        int run(BlockingMetroonClient client) {
            Space.Encryption now = client.space().rotateKey();
            print.json(json -> EncryptionText.fill(json, now));
            print.line(EncryptionText.line(now));
            return ExitCode.DONE;
        }
    }
}
