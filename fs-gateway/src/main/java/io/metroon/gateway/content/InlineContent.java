package io.metroon.gateway.content;

import io.metroon.gateway.admission.HeapBudget;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.namespace.Command;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.ErrorCode;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Stores content in the namespace only, in one command each, and so only small files. */
public final class InlineContent implements ContentService {
    private final NamespaceService service;
    private final ContentReader reader;
    private final HeapBudget incoming;

    public InlineContent(NamespaceService service) {
        this(
                service,
                new HeapBudget(ContentConfig.heapBytesByDefault()),
                new ContentReader(service, null, new HeapBudget(ContentConfig.heapBytesByDefault())));
    }

    private InlineContent(NamespaceService service, HeapBudget incoming, ContentReader reader) {
        this.incoming = incoming;
        this.reader = reader;
        this.service = service;
    }

    @Override
    public ContentService through(NamespaceService view) {
        return new InlineContent(view, incoming, reader.through(view));
    }

    @Override
    public long bytesMax() {
        return service.limits().contentBytesMax();
    }

    @Override
    public Future<RevisionedReply> write(ContentWrite write, ReadStream<Buffer> bytes) {
        InlineBuffer inline = new InlineBuffer(incoming, write.client());
        Future<Buffer> stream = inline.collect(bytes);
        return parts(Buffer.buffer(), write.begins())
                .compose(before -> stream.map(before::appendBuffer))
                .compose(taken -> parts(taken, write.ends()))
                .compose(whole -> put(write, whole.getBytes()))
                .onComplete(done -> inline.release());
    }

    private Future<Buffer> parts(Buffer before, List<ContentWrite.Part> parts) {
        Future<Buffer> all = Future.succeededFuture(before);
        for (ContentWrite.Part part : parts) {
            all = all.compose(bytes -> {
                long length = part.to() - part.from();
                if (bytes.length() + length > bytesMax()) {
                    throw HttpErrors.tooLarge(ErrorCode.EFBIG, bytesMax());
                }
                return part.content()
                        .get()
                        .compose(content -> content.bytes(part.from(), (int) length))
                        .map(bytes::appendBuffer);
            });
        }
        return all;
    }

    private Future<RevisionedReply> put(ContentWrite write, byte[] bytes) {
        if (bytes.length > bytesMax()) {
            throw HttpErrors.tooLarge(ErrorCode.EFBIG, bytesMax());
        }
        Command command = write.of(bytes);
        ContentWrite.Keyed key = write.key();
        return here(service.execute(write.step(command), key == null ? null : key.of(bytes), write.timeout()))
                .map(write::ofWriting);
    }

    @Override
    public ContentReader reader() {
        return reader;
    }

    private static <T> Future<T> here(CompletionStage<T> stage) {
        Context context = Vertx.currentContext();
        return Future.fromCompletionStage(stage, context);
    }
}
