package io.metroon.namespace;

import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A namespace as one user may use it.
 *
 * @param service the namespace without restrictions
 * @param caller the user
 */
record CallersNamespace(NamespaceService service, Caller caller) implements NamespaceService {
    @Override
    public CompletionStage<RevisionedReply> execute(Command command, @Nullable IdempotencyKey key, Duration timeout) {
        return service.execute(new Command.As(caller, command), key, timeout);
    }

    @Override
    public CompletionStage<RevisionedReply> query(Query query, ReadMode mode, Duration timeout) {
        return service.query(new Query.As(caller, query), mode, timeout);
    }

    @Override
    public CompletionStage<RevisionedReply> query(List<Query> queries, ReadMode mode, Duration timeout) {
        List<Query> ofCaller = queries.stream()
                .<Query>map(query -> new Query.As(caller, query))
                .toList();
        return service.query(ofCaller, mode, timeout);
    }

    @Override
    public ChangeWatch watch(FilePath path, Runnable onChange) {
        return service.watch(path, onChange);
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
    public boolean mayHaveQuotas() {
        return service.mayHaveQuotas();
    }

    @Override
    public boolean hasUsers() {
        return service.hasUsers();
    }

    @Override
    public NamespaceService as(Caller other) {
        throw new IllegalStateException("the requests of " + caller.user() + " have a caller");
    }

    @Override
    public String user() {
        return caller.user();
    }
}
