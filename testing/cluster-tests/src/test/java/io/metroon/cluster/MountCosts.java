package io.metroon.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/** Counts what a script costs one mount. */
record MountCosts(TestCluster cluster, Mounts mounts) {
    record Cost(long roundTrips, long entries, long bytes, long seconds) {}

    Cost of(String mount, String script) throws Exception {
        long roundTrips = roundTrips(mount);
        long revision = revision();
        Map<String, Long> before = received(mount);
        long began = System.nanoTime();
        mounts.sh(script);
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
        long bytes = received(mount).entrySet().stream()
                .mapToLong(now -> now.getValue() - before.getOrDefault(now.getKey(), 0L))
                .sum();
        Cost cost = new Cost(roundTrips(mount) - roundTrips, revision() - revision, bytes, seconds);
        Report.line("%s: %s", script, cost);
        return cost;
    }

    /** Only the log entries, which needs no wait for the counters. */
    long entries(String script) throws Exception {
        long before = revision();
        mounts.sh(script);
        long entries = revision() - before;
        Report.line("%s: %d log entries", script, entries);
        return entries;
    }

    private long revision() {
        return Awaitility.await()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(Mounts.MINUTES_MAX))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> cluster.http().send("GET", cluster.url(1) + "/v1/fs/"), answer -> answer.status() < 500)
                .revision();
    }

    /** Waits until the mount has written its counters again. */
    private long roundTrips(String mount) throws Exception {
        return Long.parseLong(mounts.sh("cd .metroon/mounts/" + mount
                        + "-*; sleep 2; sed -n 's/^metroon_mount_round_trips_total //p' counters")
                .strip());
    }

    /** By the local address of each connection. */
    private Map<String, Long> received(String mount) throws Exception {
        return Pattern.compile(
                        "(\\S+) +\\S+ +users:\\S*pid=" + mounts.process(mount).pid() + ",.*bytes_received:(\\d+)")
                .matcher(mounts.sh("ss -tinpHO"))
                .results()
                .collect(Collectors.toMap(found -> found.group(1), found -> Long.parseLong(found.group(2)), Long::sum));
    }
}
