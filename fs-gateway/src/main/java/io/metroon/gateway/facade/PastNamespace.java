package io.metroon.gateway.facade;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.ProblemException;
import io.metroon.namespace.ChangeWatch;
import io.metroon.namespace.Command;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The namespace for one request with {@code Metroon-At}: all its queries read the same revision, and it changes nothing. Thread-safe. */
public final class PastNamespace implements NamespaceService {
    private final NamespaceService service;

    /** {@link Query.At#NOW} only until the first answer. */
    private final AtomicLong revision;

    public PastNamespace(NamespaceService service, long revision) {
        this.service = service;
        this.revision = new AtomicLong(revision);
    }

    public static ProblemException onlyReads() {
        return HttpErrors.invalid(
                "Metroon-At is only for requests that read entries, locks, snapshots or the trash: leave it out");
    }

    @Override
    public CompletionStage<RevisionedReply> execute(Command command, @Nullable IdempotencyKey key, Duration timeout) {
        throw onlyReads();
    }

    @Override
    public CompletionStage<RevisionedReply> query(Query query, ReadMode mode, Duration timeout) {
        // A content never changes, and only the current state knows whether its chunks are still there.
        return query instanceof Query.GetExtent
                ? service.query(query, mode, timeout)
                : service.query(at(query), mode, timeout).thenApply(this::fixed);
    }

    @Override
    public CompletionStage<RevisionedReply> query(List<Query> queries, ReadMode mode, Duration timeout) {
        return service.query(queries.stream().map(this::at).toList(), mode, timeout)
                .thenApply(this::fixed);
    }

    private Query at(Query query) {
        return new Query.At(revision.get(), query);
    }

    /** Clients wait for revisions that they were told, so one that doesn't exist yet is not repeated to them. */
    private RevisionedReply fixed(RevisionedReply answer) {
        revision.compareAndSet(Query.At.NOW, answer.revision());
        return new RevisionedReply(Math.min(revision.get(), answer.revision()), answer.reply(), false);
    }

    @Override
    public ChangeWatch watch(FilePath path, Runnable onChange) {
        throw onlyReads();
    }

    @Override
    public long revision() {
        return service.revision();
    }

    @Override
    public long epoch() {
        return service.epoch();
    }

    @Override
    public Limits limits() {
        return service.limits();
    }

    @Override
    public int featureLevel() {
        return service.featureLevel();
    }

    @Override
    public boolean hasUsers() {
        return service.hasUsers();
    }
}
