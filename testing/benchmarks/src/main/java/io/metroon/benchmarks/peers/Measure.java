package io.metroon.benchmarks.peers;

import io.metroon.cli.bench.Workload.Kind;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What is measured. */
enum Measure {
    CREATE("create", Kind.CREATE, Value.PER_SECOND),
    STAT("stat, linearizable", Kind.STAT, Value.PER_SECOND),
    STALE("stat that may lag", Kind.STALE, Value.PER_SECOND),
    LIST("list of 1,000", Kind.LIST, Value.PER_SECOND),
    RENAME("rename", Kind.RENAME, Value.PER_SECOND),
    DELETE("delete", Kind.DELETE, Value.PER_SECOND),
    MIX("mixed", Kind.MIX, Value.PER_SECOND),
    CREATE_COLD("create, first ten seconds after a start", null, Value.PER_SECOND),
    READ("open and read of 4 KiB", Kind.STAT, Value.PER_SECOND),
    HSYNC("write of 100 bytes and hsync", Kind.CREATE, Value.PER_SECOND),
    CREATE_ALONE("create, one in flight, median", Kind.CREATE, Value.MEDIAN_ALONE),
    STAT_ALONE("stat, one in flight, median", Kind.STAT, Value.MEDIAN_ALONE),
    STALE_ALONE("stat that may lag, one in flight, median", Kind.STALE, Value.MEDIAN_ALONE),
    LIST_ALONE("list of 1,000, one in flight, median", Kind.LIST, Value.MEDIAN_ALONE),
    RENAME_ALONE("rename, one in flight, median", Kind.RENAME, Value.MEDIAN_ALONE),
    DELETE_ALONE("delete, one in flight, median", Kind.DELETE, Value.MEDIAN_ALONE),
    READ_ALONE("open and read, one in flight, median", Kind.STAT, Value.MEDIAN_ALONE),
    HSYNC_ALONE("hsync, one in flight, median", Kind.CREATE, Value.MEDIAN_ALONE),
    CREATE_PACED("create at a fixed rate, 99 %", Kind.CREATE, Value.P99_PACED),
    STAT_PACED("stat at a fixed rate, 99 %", Kind.STAT, Value.P99_PACED),
    IDLE("idle for a second, processor time", null, Value.MILLIS),
    FIRST_WRITE("kill -9 of the leader to the next write", null, Value.MILLIS);

    /** The unit of a measure, and how the load that it needs is started. */
    enum Value {
        PER_SECOND("Operations a second (more is better)"),
        MEDIAN_ALONE("ms (less is better)"),
        P99_PACED("ms (less is better)"),
        MILLIS("ms (less is better)");

        /** The heading of these measures. */
        final String unit;

        Value(String unit) {
            this.unit = unit;
        }
    }

    final String title;
    /** Null if it is not measured by a load. */
    final @Nullable Kind kind;

    final Value value;

    Measure(String title, @Nullable Kind kind, Value value) {
        this.title = title;
        this.kind = kind;
        this.value = value;
    }

    /** What a measure of content does instead of the operations of its kind; null for the others. */
    @Nullable Function<ContentTree, CompletableFuture<?>> onContent() {
        return switch (this) {
            case READ, READ_ALONE -> ContentTree::read;
            case HSYNC, HSYNC_ALONE -> ContentTree::sync;
            default -> null;
        };
    }

    /** The name in options. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
