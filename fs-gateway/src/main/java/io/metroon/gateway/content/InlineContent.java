package io.metroon.gateway.content;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.namespace.Command;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Stores content in the namespace only, in one command each, and so only small files. */
public final class InlineContent implements ContentService {
    private final NamespaceService service;

    public InlineContent(NamespaceService service) {
        this.service = service;
    }

    @Override
    public ContentService through(NamespaceService view) {
        return new InlineContent(view);
    }

    @Override
    public long bytesMax() {
        return service.limits().contentBytesMax();
    }

    @Override
    public Future<RevisionedReply> write(ContentWrite write, ReadStream<Buffer> bytes) {
        Future<Buffer> stream = ByteCollector.collect(bytes);
        return parts(Buffer.buffer(), write.begins())
                .compose(before -> stream.map(before::appendBuffer))
                .compose(taken -> parts(taken, write.ends()))
                .compose(whole -> put(write, whole.getBytes()));
    }

    private Future<Buffer> parts(Buffer before, List<ContentWrite.Part> parts) {
        Future<Buffer> all = Future.succeededFuture(before);
        for (ContentWrite.Part part : parts) {
            all = all.compose(bytes -> part.content().get().map(content -> {
                int length = (int) (part.to() - part.from());
                Buffer longer = bytes.appendBuffer(((InlineRead) content).bytes(), (int) part.from(), length);
                if (longer.length() > bytesMax()) {
                    throw HttpErrors.tooLarge(ErrorCode.EFBIG, bytesMax());
                }
                return longer;
            }));
        }
        return all;
    }

    private Future<RevisionedReply> put(ContentWrite write, byte[] bytes) {
        if (bytes.length > bytesMax()) {
            throw HttpErrors.tooLarge(ErrorCode.EFBIG, bytesMax());
        }
        Command command = new Command.PutContent(write.path(), bytes, write.attributes(), write.condition());
        ContentWrite.Keyed key = write.key();
        return here(service.execute(write.step(command), key == null ? null : key.of(bytes), write.timeout()))
                .map(write::ofWriting);
    }

    @Override
    public Future<ContentRead> read(FilePath path, ReadMode mode, Duration timeout) {
        return here(service.query(new Query.GetContent(path), mode, timeout)).map(answer -> {
            if (answer.reply() instanceof Refusal refusal) {
                throw HttpErrors.refused(refusal, answer.revision(), List.of());
            }
            Reply.Content content = (Reply.Content) answer.reply();
            return new InlineRead(content.stat(), answer.revision(), Buffer.buffer(content.bytes()));
        });
    }

    private static <T> Future<T> here(CompletionStage<T> stage) {
        Context context = Vertx.currentContext();
        return Future.fromCompletionStage(stage, context);
    }
}
