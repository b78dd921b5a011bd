package io.metroon.gateway.webdav;

import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.LockState;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads all pages of the locks around an entry, since WebDAV has no pages. Locks after the first page lose the text about their owner,
 * which RFC 4918 makes optional and which may have 8 KiB. For one request.
 */
final class LockDiscovery {
    private static final int BYTES_MAX = 16 << 20;

    private final Exchange call;
    private final FilePath path;
    private final ReadMode freshness;
    private final boolean withBelow;
    private final List<LockState> covering = new ArrayList<>();
    private final List<LockState> below = new ArrayList<>();
    private long bytes;

    private LockDiscovery(Exchange call, FilePath path, ReadMode freshness, boolean withBelow) {
        this.call = call;
        this.path = path;
        this.freshness = freshness;
        this.withBelow = withBelow;
    }

    /** All locks as one {@link Reply.Locks}, or a refusal. */
    static Future<RevisionedReply> read(Exchange call, FilePath path, ReadMode freshness, boolean withBelow) {
        return new LockDiscovery(call, path, freshness, withBelow).readAfter(0);
    }

    private Future<RevisionedReply> readAfter(long fence) {
        return call.query(new Query.GetLocks(path, fence), freshness, call.timeout())
                .compose(answer -> {
                    if (!(answer.reply() instanceof Reply.Locks page)) {
                        return Future.succeededFuture(answer);
                    }
                    add(page.covering(), covering, fence == 0);
                    add(withBelow ? page.below() : List.of(), below, fence == 0);
                    Long end = page.end();
                    return end == null
                            ? Future.succeededFuture(
                                    new RevisionedReply(answer.revision(), new Reply.Locks(covering, below), false))
                            : readAfter(end);
                });
    }

    private void add(List<LockState> page, List<LockState> all, boolean withOwners) {
        long before = bytes;
        for (LockState lock : page) {
            LockState kept = withOwners ? lock : lock.anonymous();
            all.add(kept);
            bytes += kept.heapBytes();
        }
        if (bytes > BYTES_MAX) {
            throw HttpErrors.unavailable(
                    "the locks at " + path + " take over " + BYTES_MAX + " bytes; /v1/locks lists them in pages");
        }
        call.keep(bytes - before);
    }
}
