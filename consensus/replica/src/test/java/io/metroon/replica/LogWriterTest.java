package io.metroon.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.replica.disk.SerialExecutor;
import io.metroon.replica.log.WriteAheadLog;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(VertxExtension.class)
class LogWriterTest {
    @Test
    void ticksAfterTheClose_writeNothing(Vertx vertx, @TempDir Path root) throws IOException {
        LiveCluster cluster = new LiveCluster(vertx, root, 1, LiveCluster.settings(1_000));
        WriteAheadLog log = ReplicaRecovery.run(cluster.disk(1), cluster.settings, new Ledger(), Observer.NONE)
                .log()
                .log();
        SerialExecutor atOnce = Runnable::run;
        // Nothing is scheduled, so the clock starts no thread.
        Environment.Clock clock = new LiveCluster.TickingClock(Executors.newSingleThreadScheduledExecutor());
        Environment environment = new Environment(atOnce, atOnce, atOnce, atOnce, clock, (reason, cause) -> {});
        List<IOException> failures = new ArrayList<>();
        LogWriter writer = new LogWriter(log, environment, Observer.NONE, lsn -> {}, failures::add);

        writer.close(() -> {});
        writer.flush(1);
        for (int tick = 0; tick < 10; tick++) {
            writer.tick();
        }

        assertThat(failures).isEmpty();
    }
}
