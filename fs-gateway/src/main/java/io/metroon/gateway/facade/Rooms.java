package io.metroon.gateway.facade;

import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Lease;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Tells clients that buffer writes how much room their files have, with the answers that they wait for anyway. */
public record Rooms(NodeInfo node) {
    /** Each takes a query. */
    private static final int TOLD_MAX = 64;
    /** Twice what a mount answers ahead of the log. */
    private static final long DELEGATED_BYTES = 16 << 20;

    /** The room in bytes for the results that tell it, by identity. Never fails, since the request has taken effect: unknown room is 0. */
    public Future<Map<Reply.Result, Long>> of(Exchange call, List<Operation> operations, RevisionedReply answer) {
        if (!call.has(Feature.WRITE_BEHIND) || !(answer.reply() instanceof Reply.Results results)) {

            return Future.succeededFuture(Map.of());
        }
        IdentityHashMap<Reply.Result, Long> rooms = new IdentityHashMap<>(2);
        List<Future<?>> asked = new ArrayList<>();
        for (int i = 0; i < results.items().size() && asked.size() < TOLD_MAX; i++) {
            Reply.Result result = results.items().get(i);
            Anchor.Handle handle = handleOf(operations.get(i));
            if (handle != null && result.reply() instanceof Reply.Stated) {
                asked.add(room(call, handle, answer.revision()).map(bytes -> rooms.put(result, bytes)));
            }
        }
        return asked.isEmpty()
                ? Future.succeededFuture(Map.of())
                : Future.all(asked).map(done -> rooms);
    }

    /** Shows delegations as recalled while the disk is nearly full, so that their holders answer no change that won't fit. */
    public Future<RevisionedReply> recallIfLow(Exchange call, RevisionedReply answer) {
        if (!(answer.reply() instanceof Reply.Results results) || !hasDelegation(results)) {
            return Future.succeededFuture(answer);
        }
        return call.here(node.diskFree())
                .otherwise(0L)
                .map(free -> free >= DELEGATED_BYTES
                        ? answer
                        : new RevisionedReply(
                                answer.revision(),
                                new Reply.Results(results.items().stream()
                                        .map(result -> isDelegation(result) ? recalled(result) : result)
                                        .toList()),
                                answer.replayed()));
    }

    private static boolean hasDelegation(Reply.Results results) {
        for (Reply.Result result : results.items()) {
            if (isDelegation(result)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isDelegation(Reply.Result result) {
        return result.reply() instanceof Reply.Leases one && one.leases().get(0).delegation() != null;
    }

    private static Reply.Result recalled(Reply.Result result) {
        Lease lease = ((Reply.Leases) result.reply()).leases().get(0);
        Lease.Delegation held = Objects.requireNonNull(lease.delegation());
        return new Reply.Result(
                new Reply.Leases(
                        List.of(lease.with(new Lease.Delegation(true, held.nextInode(), held.endInode()))), false),
                result.replayed());
    }

    private static Anchor.@Nullable Handle handleOf(Operation operation) {
        if (operation instanceof Command.Lease lease && lease.change() instanceof LeaseChange.Open open) {
            return open.access() == LeaseChange.Access.READ ? null : open.handle();
        }
        return operation instanceof Query.GetStat stat && stat.path().anchor() instanceof Anchor.Handle handle
                ? handle
                : null;
    }

    private Future<Long> room(Exchange call, Anchor.Handle handle, long revision) {
        return Future.succeededFuture()
                .compose(begun -> {
                    Future<Long> disk = call.here(node.diskFree());
                    if (call.service().revision() >= revision && !call.service().mayHaveQuotas()) {
                        return disk;
                    }
                    return call.query(new Query.GetRoom(handle), new ReadMode.AtLeast(revision), call.timeout())
                            .map(answer -> answer.reply() instanceof Reply.Counted left
                                    ? left.usage().bytes()
                                    : 0L)
                            .compose(quota -> disk.map(free -> Math.min(quota, free)));
                })
                .otherwise(0L);
    }
}
