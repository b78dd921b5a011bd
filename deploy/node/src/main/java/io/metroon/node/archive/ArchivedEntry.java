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
        return switch (command) {
            case Command.PutChunks put -> put.chunks();
            case Command.StageChunks stage -> stage.chunks();
            case Command.Write write when write.data() instanceof Command.Data.Chunks data -> data.chunks();
            case Command.Content content
            when content.change() instanceof ContentChange.Pack pack -> List.of(pack.chunk());
            case Command.Batch batch ->
                batch.items().stream()
                        .flatMap(one ->
                                one.operation() instanceof Command change ? chunks(change).stream() : Stream.empty())
                        .toList();
            case Command.OnObjects on when on.change() instanceof ObjectChange.Put put -> put.chunks();
            case Command.As as -> chunks(as.command());
            case Command.Guarded guarded -> chunks(guarded.command());
            case Command.Transaction all ->
                all.commands().stream().flatMap(one -> chunks(one).stream()).toList();
            default -> List.of();
        };
    }
}
