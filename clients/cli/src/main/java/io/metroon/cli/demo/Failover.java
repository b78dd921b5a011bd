package io.metroon.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Kills the leader under load and measures how long it takes until the next change is acknowledged. */
public final class Failover {
    private static final long WARM_UP_MILLIS = 500;

    private final MetroonClient client;
    private final Path data;

    /** For a cluster on this machine, with this data directory. */
    public Failover(MetroonClient client, Path data) {
        this.client = client;
        this.data = data;
    }

    /**
     * What happened, in milliseconds after the kill.
     *
     * @param killed id of the killed node
     * @param newLeaderMillis when another node was first seen as the leader
     * @param writtenMillis when the first change that was sent after the kill was acknowledged
     * @param acknowledged number of all acknowledged changes
     */
    public record TimeLine(String killed, long newLeaderMillis, long writtenMillis, long acknowledged) {}

    /**
     * Creates one file after the other in a new directory, and kills the leader meanwhile.
     *
     * @throws IOException if there is no leader or its process can't be found
     */
    public TimeLine run(MetroonPath directory) throws IOException, InterruptedException {
        client.blocking().createDirectory(directory);
        String leader = leader().orElseThrow(() -> new IOException("the cluster has no leader"));
        ProcessHandle process = process(leader);
        Load load = new Load(directory);
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            CompletableFuture<Long> written = CompletableFuture.supplyAsync(load::untilWrittenAfterKill, threads);
            TimeUnit.MILLISECONDS.sleep(WARM_UP_MILLIS);
            long killNanos = System.nanoTime();
            load.kill(process);
            CompletableFuture<Long> elected = CompletableFuture.supplyAsync(() -> untilOtherLeads(leader), threads);
            long writtenMillis = millis(written.join() - killNanos);
            // The write may show that there is a new leader before the next poll does.
            long newLeaderMillis = Math.min(writtenMillis, millis(elected.join() - killNanos));
            return new TimeLine(leader, newLeaderMillis, writtenMillis, load.acknowledged);
        } finally {
            threads.shutdown();
        }
    }

    private static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }

    private Optional<String> leader() {
        return client.blocking().cluster().leader();
    }

    private ProcessHandle process(String node) throws IOException {
        JsonNode cluster =
                new ObjectMapper().readTree(data.resolve("cluster.json").toFile());
        for (JsonNode one : cluster.path("nodes")) {
            if (one.path("id").asText().equals(node)) {
                return ProcessHandle.of(one.path("pid").asLong())
                        .orElseThrow(() -> new IOException("node " + node + " is not running"));
            }
        }
        throw new IOException("cluster.json does not contain node " + node);
    }

    private long untilOtherLeads(String former) {
        while (true) {
            try {
                if (leader().filter(now -> !now.equals(former)).isPresent()) {
                    return System.nanoTime();
                }
                TimeUnit.MILLISECONDS.sleep(5);
            } catch (MetroonException nobodyYet) {
                // Ask again at once: the client has already waited.
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                return System.nanoTime();
            }
        }
    }

    /** Creates files until one that was sent after the kill is acknowledged. */
    private final class Load {
        private final MetroonPath directory;
        private volatile long killNanos = Long.MAX_VALUE;
        private volatile long acknowledged;

        Load(MetroonPath directory) {
            this.directory = directory;
        }

        void kill(ProcessHandle process) {
            process.destroyForcibly(); // SIGKILL
            // Only now: the old leader could still acknowledge a write that was sent before the signal.
            killNanos = System.nanoTime();
        }

        long untilWrittenAfterKill() {
            for (long number = 0; ; number++) {
                long begun = System.nanoTime();
                client.blocking().createFile(directory.resolve("f" + number));
                acknowledged = number + 1;
                if (killNanos != Long.MAX_VALUE && begun - killNanos > 0) {
                    return System.nanoTime();
                }
            }
        }
    }
}
