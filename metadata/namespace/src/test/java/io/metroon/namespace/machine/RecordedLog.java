package io.metroon.namespace.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Reply;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.codec.ReplyCodec;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.NamespaceStore;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The entries that a test has applied, and what a release made of each. With {@code -Dnamespace.record=FILE}, the logs of all {@link
 * Tester}s are replayed when the JVM ends, and written to that file with their outcomes. See {@code docs/releasing.md}.
 */
public final class RecordedLog {
    private static final @Nullable String FILE = System.getProperty("namespace.record");
    private static final Queue<RecordedLog> ALL = new ConcurrentLinkedQueue<>();
    // A log is cut at these bounds, which keep the file small and its replay short.
    private static final int ENTRIES_MAX = 400;
    private static final int BYTES_MAX = 200_000;

    static {
        if (FILE != null) {
            Runtime.getRuntime().addShutdownHook(new Thread(RecordedLog::writeAll));
        }
    }

    private record Entry(long stampMillis, byte[] command) {}

    /** Hashes of the digest and the reply, and the spent budget, which decides where a large command is cut or refused. */
    private record Outcome(short digest, short reply, long rows, long bytes) {}

    private final List<Entry> entries = new ArrayList<>();
    private Limits limits = Limits.DEFAULT;
    private long bytes;

    /** Notes the entry that a namespace has just applied, unless its state came from elsewhere. */
    void add(Namespace namespace, long stampMillis, byte[] command) {
        bytes += command.length;
        if (FILE != null
                && namespace.revision() == entries.size() + 1L
                && entries.size() < ENTRIES_MAX
                && bytes < BYTES_MAX) {
            entries.add(new Entry(stampMillis, command));
            // The first only raises the level.
            if (entries.size() == 2) {
                limits = namespace.limits();
                ALL.add(this);
            }
        }
    }

    private static void writeAll() {
        try (DataOutputStream out = new DataOutputStream(new GZIPOutputStream(new FileOutputStream(FILE)))) {
            out.writeInt(ALL.size());
            for (RecordedLog log : ALL) {
                log.write(out);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void write(DataOutputStream out) throws IOException {
        out.writeInt(limits.contentBytesMax());
        out.writeInt(limits.xattrBytesMax());
        out.writeInt(limits.layoutBytesMax());
        out.writeInt(limits.linksFollowedMax());
        out.writeInt(limits.batchItemsMax());
        out.writeInt(limits.idempotencyKeysMax());
        out.writeLong(limits.idempotencyKeyLifeMillis());
        out.writeInt(entries.size());
        Namespace namespace = new Namespace(NamespaceStore.inMemory(), limits);
        for (Entry entry : entries) {
            out.writeLong(entry.stampMillis());
            out.writeInt(entry.command().length);
            out.write(entry.command());
            Outcome outcome = apply(namespace, entry);
            out.writeShort(outcome.digest());
            out.writeShort(outcome.reply());
            out.writeLong(outcome.rows());
            out.writeLong(outcome.bytes());
        }
        out.writeUTF(namespace.digest().digest().toString());
    }

    /** Replays the logs of a file, and fails at the first entry with another outcome. Returns the number of entries. */
    public static long requireSameOutcomes(DataInputStream in) throws IOException {
        long replayed = 0;
        for (int logs = in.readInt(); logs > 0; logs--) {
            Limits limits = new Limits(
                    in.readInt(), in.readInt(), in.readInt(), in.readInt(), in.readInt(), in.readInt(), in.readLong());
            Namespace namespace = new Namespace(NamespaceStore.inMemory(), limits);
            for (int entries = in.readInt(); entries > 0; entries--) {
                Entry entry = new Entry(in.readLong(), in.readNBytes(in.readInt()));
                assertThat(apply(namespace, entry))
                        .as(() -> "revision " + namespace.revision() + " at level " + namespace.featureLevel() + ": "
                                + CommandCodec.decode(entry.command()))
                        .isEqualTo(new Outcome(in.readShort(), in.readShort(), in.readLong(), in.readLong()));
            }
            assertThat(namespace.digest().digest()).hasToString(in.readUTF());
            replayed += namespace.revision();
        }
        return replayed;
    }

    private static Outcome apply(Namespace namespace, Entry entry) {
        Reply reply = namespace
                .apply(namespace.revision() + 1, entry.stampMillis(), entry.command())
                .reply();
        return new Outcome(
                (short) namespace.digest().digest().toString().hashCode(),
                (short) hash(reply, namespace.featureLevel()),
                namespace.spent().rows(),
                namespace.spent().bytes());
    }

    private static int hash(Reply reply, int level) {
        try {
            return Arrays.hashCode(ReplyCodec.encode(reply, level));
        } catch (ClassCastException neverStored) {
            return reply.getClass().getSimpleName().hashCode();
        }
    }
}
