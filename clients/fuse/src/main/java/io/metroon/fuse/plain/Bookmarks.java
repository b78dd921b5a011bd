package io.metroon.fuse.plain;

import io.metroon.client.Octets;
import io.metroon.fuse.cache.Cache.Item;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The names behind the offsets that listings have handed out last. An NFS server opens a directory again for each part of a listing, and
 * seeks to such an offset. Counting that many names would skip one for each that was removed meanwhile. Thread-safe.
 */
final class Bookmarks {
    /** About 1 MiB if all are as long as they can be. */
    private static final int NAMES_MAX = 4_096;

    /** The newest first. */
    private final Deque<Reply> replies = new ArrayDeque<>();

    private int names;

    private record Reply(long directory, long offset, List<Octets> names) {}

    /** Takes the names that a listing has answered from an offset on. */
    synchronized void add(long directory, long offset, List<Item> items) {
        replies.addFirst(new Reply(
                directory,
                offset,
                items.stream().limit(NAMES_MAX).map(Item::name).toList()));
        names += replies.getFirst().names.size();
        while (names > NAMES_MAX) {
            names -= replies.removeLast().names.size();
        }
    }

    /** The name that came last before an offset. */
    synchronized Optional<Octets> before(long directory, long offset) {
        return replies.stream()
                .filter(reply -> reply.directory == directory
                        && reply.offset < offset
                        && offset <= reply.offset + reply.names.size())
                .findFirst()
                .map(reply -> reply.names.get((int) (offset - reply.offset - 1)));
    }
}
