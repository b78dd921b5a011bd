package io.metroon.namespace.machine;

import static io.metroon.namespace.machine.Tester.delegate;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.LowDiskRules;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
import io.metroon.namespace.Samples;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Passes every kind of command and query through the namespace. Not all of its dispatch is checked by the compiler. */
class EveryKindTest {
    private final Tester tester = new Tester();

    @Test
    void everyCommand_hasALevel_aRuleForLowDisks_andAReach() {
        tester.must(directory("/d"), delegate("/d"));
        assertThat(Samples.of(Command.class)).allSatisfy(command -> {
            assertThat(command.featureLevel()).matches(FeatureLevel::isKnown);
            assertThatCode(() -> LowDiskRules.ALWAYS.accepts(command)).doesNotThrowAnyException();
            assertThatCode(() -> tester.run(command)).doesNotThrowAnyException();
        });
        assertThat(Samples.of(Operation.class))
                .allMatch(operation -> FeatureLevel.isKnown(
                        new Command.Batch(List.of(new Command.Keyed(operation, null))).featureLevel()));
    }

    @Test
    void everyQuery_hasAReach_andARuleForSnapshotsOfTheRoot() {
        long snapshot = tester.namespace.revision();
        tester.must(take("/", "s"), directory("/d"), delegate("/d"));
        for (Query query : Samples.of(Query.class)) {
            assertThatCode(() -> tester.askFresh(query)).doesNotThrowAnyException();
            if (!Set.of(Query.As.class, Query.At.class, Query.Account.class, Query.GetChanges.class)
                    .contains(query.getClass())) {
                assertThatCode(() -> tester.ask(new Query.At(snapshot, query))).doesNotThrowAnyException();
            }
        }
    }
}
