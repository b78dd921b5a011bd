package io.metroon.client;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Resolves the symlinks in a path, with one request for each name. As in Unix, {@code ..} in a target leads to the parent of what came before. */
public final class RealPaths {
    private static final int LINKS_MAX = 40;

    private RealPaths() {}

    /** The path of an entry without symlinks. */
    public static MetroonPath of(BlockingMetroonClient client, MetroonPath path) {
        return resolve(client, path, false);
    }

    /** The same for an entry that need not exist, nor the directories above it. */
    public static MetroonPath ofPossiblyMissing(BlockingMetroonClient client, MetroonPath path) {
        return resolve(client, path, true);
    }

    private static MetroonPath resolve(BlockingMetroonClient client, MetroonPath path, boolean mayMiss) {
        Deque<String> ahead = names(path.encoded());
        MetroonPath at = MetroonPath.ROOT;
        int links = 0;
        while (!ahead.isEmpty()) {
            String name = ahead.remove();
            MetroonPath next = name.equals("..") ? at.parent() : at.resolve(Octets.ofEncoded(name));
            Octets target = target(client, next, !ahead.isEmpty() && !"..".equals(ahead.peek()), mayMiss);
            if (target == null) {
                at = next;
            } else if (++links > LINKS_MAX) {
                throw new RefusedException(ErrorCode.ELOOP, 409, path, "too many levels of symbolic links");
            } else {
                String way = target.encoded().replace("%2F", "/");
                at = way.startsWith("/") ? MetroonPath.ROOT : at;
                names(way).descendingIterator().forEachRemaining(ahead::addFirst);
            }
        }
        return at;
    }

    private static Deque<String> names(String encoded) {
        return Stream.of(encoded.split("/", -1))
                .filter(name -> !name.isEmpty() && !name.equals("."))
                .collect(Collectors.toCollection(ArrayDeque::new));
    }

    /** A token may be limited to a directory, and see none of those above it. Then the answer for a name further down decides. */
    private static @Nullable Octets target(
            BlockingMetroonClient client, MetroonPath path, boolean onTheWayDown, boolean mayMiss) {
        try {
            return client.stat(path, false).target();
        } catch (RefusedException refused) {
            if ((onTheWayDown && refused.isForbidden()) || (mayMiss && refused.isNotFound())) {
                return null;
            }
            throw refused;
        }
    }
}
