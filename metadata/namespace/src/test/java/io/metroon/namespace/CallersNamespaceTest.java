package io.metroon.namespace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A service with the rights of a user. */
class CallersNamespaceTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final ReadMode NEWEST = new ReadMode.Linearizable();

    private final Tester tester = new Tester();
    private final NamespaceService system = new Direct(tester);
    private final NamespaceService ada = system.as(new Caller("ada", List.of()));

    /** Executes everything on the calling thread. */
    private record Direct(Tester tester) implements NamespaceService {
        @Override
        public CompletionStage<RevisionedReply> execute(
                Command command, @Nullable IdempotencyKey key, Duration timeout) {
            return CompletableFuture.completedFuture(tester.apply(command, key));
        }

        @Override
        public CompletionStage<RevisionedReply> query(Query query, ReadMode mode, Duration timeout) {
            return CompletableFuture.completedFuture(tester.namespace.query(query));
        }

        @Override
        public CompletionStage<RevisionedReply> query(List<Query> queries, ReadMode mode, Duration timeout) {
            return CompletableFuture.completedFuture(tester.namespace.query(queries));
        }

        @Override
        public ChangeWatch watch(FilePath path, Runnable onChange) {
            return tester.namespace.changes().watch(path, onChange);
        }

        @Override
        public long revision() {
            return tester.namespace.revision();
        }

        @Override
        public long epoch() {
            return 1;
        }

        @Override
        public boolean hasUsers() {
            return tester.namespace.hasUsers();
        }

        @Override
        public Limits limits() {
            return tester.namespace.limits();
        }
    }

    private static Reply reply(CompletionStage<RevisionedReply> stage) {
        return stage.toCompletableFuture().join().reply();
    }

    @Test
    void everyRequestThroughIt_isChecked() {
        tester.must(Tester.content("/f", "text"));
        tester.must(Tester.change("/f", new Attributes(0600, null, null, null, null, null, Map.of(), null)));
        Query read = new Query.GetContent(Tester.path("/f"));

        assertThat(reply(system.query(read, NEWEST, TIMEOUT))).isInstanceOf(Reply.Content.class);
        assertThat(reply(ada.execute(Tester.delete("/f"), null, TIMEOUT))).isInstanceOf(Refusal.class);
        assertThat(reply(ada.query(read, NEWEST, TIMEOUT))).isInstanceOf(Refusal.class);
        Reply.Results results = (Reply.Results) reply(ada.query(List.of(read, read), NEWEST, TIMEOUT));
        assertThat(results.items()).allMatch(item -> item.reply() instanceof Refusal);
        assertThat(ada.revision()).isEqualTo(system.revision());
    }

    @Test
    void theCaller_staysTheSame() {
        assertThatThrownBy(() -> ada.as(new Caller(Caller.ROOT, List.of()))).isInstanceOf(IllegalStateException.class);
    }
}
