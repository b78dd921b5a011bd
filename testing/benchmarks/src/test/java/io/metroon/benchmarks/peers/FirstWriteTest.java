package io.metroon.benchmarks.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.cli.bench.FileTree;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What counts as the time of a failover. */
final class FirstWriteTest {
    @Test
    void requestsThatWentToTheDeadLeader_dontDelayTheResult() throws Exception {
        Process leader = new ProcessBuilder("sleep", "100").start();
        FileTree tree = (FileTree) Proxy.newProxyInstance(
                FileTree.class.getClassLoader(),
                new Class<?>[] {FileTree.class},
                (_, method, _) -> method.getName().equals("createFile") && leader.isAlive()
                        ? new CompletableFuture<>()
                        : CompletableFuture.completedFuture(null));
        try {
            assertThat(FirstWrite.afterKilling(leader.toHandle(), tree, "/d")).isPositive();
        } finally {
            leader.destroyForcibly();
        }
    }
}
