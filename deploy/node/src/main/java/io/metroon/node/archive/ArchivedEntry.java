package io.metroon.node.archive;

import io.metroon.namespace.Command;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.object.ObjectChange;
import java.util.List;
import java.util.stream.Stream;

/**
 * A log entry as the namespace applied it.
 *
 * @param revision its slot
 * @param stampMillis the leader's wall clock; 0 for some entries without a command
 * @param digest the low half of the digest of all rows after it, by which a replay is checked
 * @param executed whether it had a command that was neither refused nor answered from an idempotency key
 * @param command empty if it has none
 */
record ArchivedEntry(long revision, long stampMillis, long digest, boolean executed, byte[] command) {
    private static final int OVERHEAD_BYTES = 80;

    static long digestOf(Namespace namespace) {
        return namespace.state().head().rows().low();
    }

    /** Its size in memory, which is more than in a segment. */
    long bytes() {
        return (long) command.length + OVERHEAD_BYTES;
    }

    /** The chunks that it may have added to the namespace. */
    List<Chunk> chunks() {
        return executed ? chunks(CommandCodec.decode(command).command()) : List.of();
    }

    static List<Chunk> chunks(Command command) {
        if (command instanceof Command.PutChunks put) {
            return put.chunks();
        } else if (command instanceof Command.StageChunks stage) {
            return stage.chunks();
        } else if (command instanceof Command.Write write && write.data() instanceof Command.Data.Chunks data) {
            return data.chunks();
        } else if (command instanceof Command.Content content && content.change() instanceof ContentChange.Pack pack) {
            return List.of(pack.chunk());
        } else if (command instanceof Command.Batch batch) {
            return batch.items().stream()
                    .flatMap(
                            one -> one.operation() instanceof Command change ? chunks(change).stream() : Stream.empty())
                    .toList();
        } else if (command instanceof Command.OnObjects on && on.change() instanceof ObjectChange.Put put) {
            return put.chunks();
        } else if (command instanceof Command.As as) {
            return chunks(as.command());
        } else if (command instanceof Command.Guarded guarded) {
            return chunks(guarded.command());
        } else if (command instanceof Command.Transaction all) {
            return all.commands().stream().flatMap(one -> chunks(one).stream()).toList();
        }
        return List.of();
    }
}
