package io.metroon.node.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.MemoryRunFiles;
import io.metroon.namespace.store.NamespaceStore;
import org.junit.jupiter.api.Test;

class DowngradeTest {
    private final Namespace namespace =
            new Namespace(new NamespaceStore(new MemoryRunFiles(), Runnable::run, 20_000), Limits.DEFAULT);
    private final ReplicatedNamespace machine = new ReplicatedNamespace(namespace, Runnable::run, nanos -> {});

    private void raise(long slot, int level) {
        machine.apply(slot, 1, CommandCodec.encode(new Command.RaiseLevel(level), null, 1, namespace.featureLevel()));
    }

    @Test
    void theLogIsKeptForEarlierReleases_untilLevel14() {
        raise(1, FeatureLevel.THIRTEENTH);
        assertThat(machine.mayBeDowngraded()).isTrue();

        raise(2, 14);
        assertThat(machine.mayBeDowngraded()).isFalse();
    }
}
