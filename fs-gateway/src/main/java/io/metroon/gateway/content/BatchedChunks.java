package io.metroon.gateway.content;

import io.metroon.content.ChunkBytes;
import io.metroon.namespace.Command;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Chunk;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Stores the writes of one transaction that are above the inline limit as chunks, all at once, and executes it with their names. So many
 * files share a log entry without their bytes passing through the log. The limit of the request's body bounds the bytes.
 */
record BatchedChunks(Uploads.Upload space, int inlineBytesMax) {
    Future<RevisionedReply> execute(
            List<Command> changes, Function<List<Command>, Future<RevisionedReply>> transaction) {
        List<Chunk> chunks = new ArrayList<>();
        List<Future<Command>> stored =
                changes.stream().map(change -> store(change, chunks)).toList();
        return Future.join(stored)
                .compose(all -> space.name(
                        chunks,
                        () -> transaction.apply(
                                stored.stream().map(Future::result).toList())))
                .map(ChunkUpload::requireInTime)
                .andThen(outcome -> {
                    if (ChunkUpload.hasUsedChunks(outcome)) {
                        space.end();
                    } else {
                        space.abandon(Future.succeededFuture(Optional.empty()));
                    }
                })
                .recover(failure -> failure instanceof Uploads.Refused early
                        ? Future.succeededFuture(early.answer)
                        : Future.failedFuture(failure));
    }

    static boolean isLarge(Command change, int inlineBytesMax) {
        return change instanceof Command.Write write
                && write.data() instanceof Command.Data.Bytes data
                && data.bytes().length > inlineBytesMax
                && data.bytes().length <= Chunk.BYTES_MAX;
    }

    private Future<Command> store(Command change, List<Chunk> chunks) {
        if (!isLarge(change, inlineBytesMax)) {
            return Future.succeededFuture(change);
        }
        Command.Write write = (Command.Write) change;
        return space.store(ChunkBytes.of(((Command.Data.Bytes) write.data()).bytes()))
                .map(chunk -> {
                    chunks.add(chunk);
                    return new Command.Write(
                            write.path(),
                            write.offset(),
                            new Command.Data.Chunks(null, List.of(chunk)),
                            write.attributes(),
                            write.condition());
                });
    }
}
