package io.metroon.gateway.content;

import io.metroon.gateway.admission.HeapBudget;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.FilePath;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.List;

/** Stores small content in the namespace and larger content in a content store. */
public final class StoredContent implements ContentService {
    private final NamespaceService service;
    private final ContentConfig config;
    private final HeapBudget incoming;
    private final HeapBudget outgoing;

    public StoredContent(NamespaceService service, ContentConfig config) {
        this(service, config, new HeapBudget(config.heapBytes()), new HeapBudget(config.heapBytes()));
    }

    private StoredContent(NamespaceService service, ContentConfig config, HeapBudget incoming, HeapBudget outgoing) {
        this.service = service;
        this.config = config;
        this.incoming = incoming;
        this.outgoing = outgoing;
    }

    @Override
    public ContentService through(NamespaceService view) {
        return new StoredContent(view, config, incoming, outgoing);
    }

    @Override
    public long bytesMax() {
        return config.fileBytesMax();
    }

    @Override
    public Future<RevisionedReply> write(ContentWrite write, ReadStream<Buffer> bytes) {
        return new ChunkUpload(service, config, incoming, write, bytes, Vertx.currentContext()).start();
    }

    @Override
    public Future<ContentRead> read(FilePath path, ReadMode mode, Duration timeout) {
        Context context = Vertx.currentContext();
        return Future.fromCompletionStage(service.query(new Query.GetContent(path), mode, timeout), context)
                .map(answer -> content(answer, context));
    }

    private ContentRead content(RevisionedReply answer, Context context) {
        if (answer.reply() instanceof Refusal refusal) {
            throw HttpErrors.refused(refusal, answer.revision(), List.of());
        }
        if (answer.reply() instanceof Reply.Chunked file) {
            return new ChunkedRead(file, answer.revision(), service, config.store(), outgoing, context);
        }
        Reply.Content content = (Reply.Content) answer.reply();
        return new InlineRead(content.stat(), answer.revision(), Buffer.buffer(content.bytes()));
    }
}
