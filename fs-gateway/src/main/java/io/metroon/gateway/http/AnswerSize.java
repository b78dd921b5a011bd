package io.metroon.gateway.http;

import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;

/** How much memory answers take, about, in bytes. Small ones count as nothing. */
final class AnswerSize {
    private static final int ENTRY_BYTES = 384;
    private static final int TRASH_PAGE_BYTES = 1 << 20;

    private AnswerSize() {}

    /** The most that the answer to a query can take. */
    static long most(Query query) {
        if (query instanceof Query.GetTrash) {
            return TRASH_PAGE_BYTES;
        }
        if (query instanceof Query.GetEncodedPage encoded) {
            return most(encoded.page());
        }
        return query instanceof Query.GetPage page ? (long) ENTRY_BYTES * page.limit() : 0;
    }

    /** What an answer takes. */
    static long of(Reply reply) {
        if (reply instanceof Reply.Trash trash) {
            return trash.items().stream()
                    .mapToLong(item -> ENTRY_BYTES + (long) item.path().bytes())
                    .sum();
        }
        if (reply instanceof Reply.Results results) {
            return results.items().stream().mapToLong(item -> of(item.reply())).sum();
        }
        if (reply instanceof Reply.EncodedPage page) {
            return page.entries().length;
        }
        return reply instanceof Reply.Listed page
                ? (long) ENTRY_BYTES * page.entries().size()
                : 0;
    }
}
