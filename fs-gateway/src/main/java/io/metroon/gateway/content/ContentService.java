package io.metroon.gateway.content;

import io.metroon.namespace.Command;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.RevisionedReply;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.function.Function;

/**
 * Reads and writes the content of files of any size; no file is on the heap as a whole. Façades use it through {@code
 * Exchange}. Thread-safe; called on an event loop, where its futures complete.
 *
 * <p>Fails in the ways that {@code Action} lists.
 */
public interface ContentService {

    /**
     * Replaces the whole content of a file or creates the file, or writes a part. Nothing is visible until all bytes are stored: if the
     * stream fails, the old file is unchanged.
     *
     * <p>Reads the stream before this method returns, pauses it while storing is slower than the client, and stops
     * reading when the write is refused.
     *
     * @param bytes the content
     * @return the service's reply, which may be a refusal
     */
    Future<RevisionedReply> write(ContentWrite write, ReadStream<Buffer> bytes);

    /**
     * Executes the commands in {@link ContentWrite#together}, of which writes in place may be above the inline limit if there is a store.
     *
     * @param transaction executes them, with chunks in place of these bytes
     */
    default Future<RevisionedReply> writeAll(
            ContentWrite all, Function<List<Command>, Future<RevisionedReply>> transaction) {
        return transaction.apply(all.together());
    }

    /** Reads content. */
    ContentReader reader();

    /** This service on another view of the namespace, such as that of a user. */
    ContentService through(NamespaceService view);

    /** Largest content, in bytes. */
    long bytesMax();
}
