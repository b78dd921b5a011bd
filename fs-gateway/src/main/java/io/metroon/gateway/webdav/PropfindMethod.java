package io.metroon.gateway.webdav;

import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.NodeInfo;
import io.metroon.gateway.facade.TreeWalk;
import io.metroon.gateway.http.AsyncLoop;
import io.metroon.gateway.http.BodyOutput;
import io.metroon.gateway.http.PathDecoder;
import io.metroon.gateway.http.PathDecoder.Target;
import io.metroon.gateway.http.Response;
import io.metroon.gateway.http.Response.Header;
import io.metroon.namespace.Query;
import io.metroon.namespace.Quota;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.LockState;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * PROPFIND: the properties of an entry and of those below it, streamed. A symlink shows its target: a broken one is
 * left out of its directory, and one to a directory is not entered.
 */
final class PropfindMethod {
    private static final int PIECE_BYTES = 64 << 10;
    private static final int UNCHARGED_BYTES = 2 << 10;

    private final NodeInfo node;

    PropfindMethod(NodeInfo node) {
        this.node = node;
    }

    Future<Response> answer(Exchange call) {
        Target target = PathDecoder.decode(call.tail());
        Depth depth = Depth.of(call.headers());
        return call.body(XmlReader.BYTES_MAX, ErrorCode.E2BIG)
                .compose(body -> call.parse(body, () -> RequestedProperties.parse(body)))
                .compose(requested -> answer(call, target, depth, requested));
    }

    private Future<Response> answer(Exchange call, Target target, Depth depth, RequestedProperties requested) {
        return call.query(new Query.GetStat(target.path(), true, target.mustBeDirectory()))
                .compose(answer -> {
                    Stat stat = DavRefusals.stat(answer);
                    Future<Reply.Locks> locks = locks(call, target.path(), depth, requested, answer.revision());
                    Future<DavEntry.Quota> quota = quota(call, target.path(), requested);
                    return Future.all(locks, quota).compose(both -> {
                        Run run = new Run(
                                call, target.path(), requested, locks.result(), quota.result(), answer.revision());
                        boolean alone = depth == Depth.ZERO || stat.type() != EntryType.DIRECTORY;
                        return alone
                                ? Future.succeededFuture(run.whole(stat))
                                : new TreeWalk(
                                                call,
                                                DavRefusals::found,
                                                target.path(),
                                                depth == Depth.INFINITY,
                                                answer.revision())
                                        .skipping((directory, refusal) -> hidesMembers(target, directory, refusal))
                                        .begun()
                                        .map(walk -> run.streamed(stat, walk));
                    });
                });
    }

    /** RFC 4918, 9.1: members that the user may not know are left out. */
    private static boolean hidesMembers(Target target, FilePath directory, Refusal refusal) {
        return refusal.code() == ErrorCode.EACCES && !directory.equals(target.path());
    }

    private static Future<Reply.Locks> locks(
            Exchange call, FilePath path, Depth depth, RequestedProperties requested, long revision) {
        if (!requested.includes(LiveProperty.LOCKDISCOVERY)) {
            return Future.succeededFuture(new Reply.Locks(List.of(), List.of()));
        }
        return LockDiscovery.read(call, path, new ReadMode.AtLeast(revision), depth != Depth.ZERO)
                .map(answer -> (Reply.Locks) DavRefusals.found(answer));
    }

    private Future<DavEntry.Quota> quota(Exchange call, FilePath path, RequestedProperties requested) {
        if (!requested.includes(LiveProperty.QUOTA_USED_BYTES)
                && !requested.includes(LiveProperty.QUOTA_AVAILABLE_BYTES)) {
            return Future.succeededFuture(DavEntry.Quota.UNASKED);
        }
        List<Query> both = List.of(new Query.GetUsage(), new Query.GetDirectoryUsage(path));
        return call.here(node.diskFree())
                .compose(free -> call.query(both).map(answer -> {
                    List<Reply.Result> results = ((Reply.Results) DavRefusals.found(answer)).items();
                    DavEntry.Quota tightest = new DavEntry.Quota(
                            results.get(0).reply() instanceof Reply.Counted all
                                    ? all.usage().bytes()
                                    : 0,
                            free);
                    for (Quota.Standing above : results.get(1).reply() instanceof Reply.Standings found
                            ? found.standings()
                            : List.<Quota.Standing>of()) {
                        long left = Math.max(
                                0, above.quota().bytesMax() - above.usage().bytes());
                        if (above.quota().bytesMax() != Quota.UNLIMITED && left < tightest.availableBytes()) {
                            tightest = new DavEntry.Quota(above.usage().bytes(), left);
                        }
                    }
                    return tightest;
                }));
    }

    /** One response. */
    private static final class Run {
        private final Exchange call;
        private final FilePath root;
        private final RequestedProperties requested;
        private final DavEntry.Quota quota;
        private final long revision;
        private final List<LockState> covering;
        private final Map<Long, List<LockState>> below = new HashMap<>();
        private final XmlOutput out = new XmlOutput();
        private Iterator<TreeWalk.Entry> unwritten = Collections.emptyIterator();
        private int largestPiece = UNCHARGED_BYTES;

        Run(
                Exchange call,
                FilePath root,
                RequestedProperties requested,
                Reply.Locks locks,
                DavEntry.Quota quota,
                long revision) {
            this.call = call;
            this.root = root;
            this.requested = requested;
            this.quota = quota;
            this.revision = revision;
            covering = locks.covering();
            locks.below()
                    .forEach(lock -> below.computeIfAbsent(lock.inode(), inode -> new ArrayList<>())
                            .add(lock));
        }

        Response whole(Stat stat) {
            writeRoot(stat);
            return new Response(
                    Response.MULTI_STATUS,
                    revision,
                    List.of(new Header(HttpHeaders.CONTENT_TYPE, XmlOutput.MEDIA_TYPE)),
                    new Response.Whole(charged(out.end().endDocument().take())));
        }

        Response streamed(Stat stat, TreeWalk walk) {
            return new Response(
                    Response.MULTI_STATUS,
                    revision,
                    List.of(new Header(HttpHeaders.CONTENT_TYPE, XmlOutput.MEDIA_TYPE)),
                    new Response.Streamed(body -> {
                        writeRoot(stat);
                        return AsyncLoop.whileTrue(() -> step(walk, body));
                    }));
        }

        private void writeRoot(Stat stat) {
            out.root("multistatus");
            requested.write(new DavEntry(root, stat, covering, quota), out);
        }

        private Future<Boolean> step(TreeWalk walk, BodyOutput body) {
            if (unwritten.hasNext()) {
                return writePiece(body);
            }
            return walk.next().compose(this::resolved).compose(slice -> {
                unwritten = slice.entries().iterator();
                return slice.last()
                        ? body.write(charged(out.end().endDocument().take())).map(false)
                        : writePiece(body);
            });
        }

        /** Each entry repeats the names that were asked for, and the locks above it, so a slice can be of any size. */
        private Future<Boolean> writePiece(BodyOutput body) {
            while (unwritten.hasNext()) {
                TreeWalk.Entry met = unwritten.next();
                requested.write(new DavEntry(met.path(), met.stat(), locks(met), quota), out);
                if (out.length() >= PIECE_BYTES) {
                    break;
                }
            }
            return body.write(charged(out.take())).map(true);
        }

        private Buffer charged(Buffer piece) {
            if (piece.length() > largestPiece) {
                // The writer keeps its array, which may be twice as long.
                call.keep(3L * (piece.length() - largestPiece));
                largestPiece = piece.length();
            }
            return piece;
        }

        private record Slice(List<TreeWalk.Entry> entries, boolean last) {}

        /** Replaces symlinks by their targets. */
        private Future<Slice> resolved(List<TreeWalk.Entry> met) {
            List<Future<Optional<TreeWalk.Entry>>> all = new ArrayList<>();
            boolean any = met.stream().anyMatch(entry -> entry.stat().type() == EntryType.SYMLINK);
            if (!any) {
                return Future.succeededFuture(new Slice(met, met.isEmpty()));
            }
            met.forEach(entry -> all.add(resolved(entry)));
            return Future.all(all)
                    .map(done -> new Slice(
                            all.stream()
                                    .flatMap(entry -> entry.result().stream())
                                    .toList(),
                            false));
        }

        private Future<Optional<TreeWalk.Entry>> resolved(TreeWalk.Entry met) {
            if (met.stat().type() != EntryType.SYMLINK) {
                return Future.succeededFuture(Optional.of(met));
            }
            return call.query(
                            new Query.GetStat(met.path(), true, false),
                            call.readMode().from(revision),
                            call.timeout())
                    .map(answer -> answer.reply() instanceof Reply.Stated stated
                            ? Optional.of(new TreeWalk.Entry(met.path(), stated.stat()))
                            : Optional.empty());
        }

        /** The locks on the entry itself, and infinite ones on directories above it. */
        private List<LockState> locks(TreeWalk.Entry met) {
            if (covering.isEmpty() && below.isEmpty()) {
                return List.of();
            }
            List<LockState> locks =
                    new ArrayList<>(below.getOrDefault(met.stat().inode(), List.of()));
            covering.stream().filter(LockState::infinite).forEach(locks::add);
            below.values()
                    .forEach(several -> several.stream()
                            .filter(lock -> lock.infinite() && isBelow(met.path(), lock.path()))
                            .forEach(locks::add));
            return locks;
        }

        private static boolean isBelow(FilePath path, FilePath above) {
            int depth = above.names().size();
            return depth < path.names().size() && path.prefix(depth).equals(above);
        }
    }
}
