package io.metroon.gateway.http;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * A document with a long list. A short one is sent as a whole. Others are encoded slice by slice while the client reads, which bounds
 * memory and keeps the event loop free.
 *
 * @param <T> type of the elements
 */
public final class SlicedBody<T> implements Response.Source {
    /** A slice ends with the element that reaches this size. */
    public static final long SLICE_BYTES = 128 << 10;

    private final List<T> elements;
    private final ToLongFunction<T> size;
    private final Encoder<T> encoder;
    private int next;

    /** Encodes the slices of one document, in order. */
    @FunctionalInterface
    public interface Encoder<T> {
        /** The first slice includes the beginning of the document, and the last one its end. */
        Buffer encode(List<T> slice, boolean first, boolean last);
    }

    private SlicedBody(List<T> elements, ToLongFunction<T> size, Encoder<T> encoder) {
        this.elements = elements;
        this.size = size;
        this.encoder = encoder;
    }

    /** A 200 with such a document. */
    public static <T> Response response(
            String mediaType, List<T> elements, ToLongFunction<T> size, Encoder<T> encoder) {
        SlicedBody<T> body = new SlicedBody<>(elements, size, encoder);
        return body.sliceEnd() == elements.size()
                ? Response.whole(Response.OK, mediaType, encoder.encode(elements, true, true))
                : Response.streamed(mediaType, body);
    }

    private int sliceEnd() {
        int end = next;
        for (long bytes = 0; bytes < SLICE_BYTES && end < elements.size(); end++) {
            bytes += size.applyAsLong(elements.get(end));
        }
        return end;
    }

    @Override
    public Future<Void> writeTo(BodyOutput out) {
        return AsyncLoop.whileTrue(() -> {
            int first = next;
            next = sliceEnd();
            boolean last = next == elements.size();
            return out.write(encoder.encode(elements.subList(first, next), first == 0, last))
                    .map(!last);
        });
    }
}
