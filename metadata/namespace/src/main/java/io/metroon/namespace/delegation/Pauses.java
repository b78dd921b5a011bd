package io.metroon.namespace.delegation;

import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.lease.LeaseKey;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.tree.TreeView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The recent recalls. Nothing is delegated where they reach, or new delegations could keep a request waiting for ever. */
record Pauses(Rows rows, long clockMillis) {
    /** Longer than a node waits before it repeats a recall. */
    private static final long MILLIS = 2_000;

    /** Enough for the waiting requests once nothing holds them up, and for a few that follow. A busy holder waits so long for its next turn. */
    private static final long TURN_MILLIS = 100;

    private static final int PAUSES_MAX = 100;

    /** When each ends, by the log clock. */
    static Map<LeaseChange.Recall, Long> decode(byte[] value) {
        Map<LeaseChange.Recall, Long> ends = new LinkedHashMap<>();
        for (ByteReader in = RowFormat.payload(value); !in.atEnd(); ) {
            ends.put(new LeaseChange.Recall(in.int64(), in.int32()), in.int64());
        }
        return ends;
    }

    private Map<LeaseChange.Recall, Long> current() {
        byte[] value = rows.get(new LeaseKey.Pauses());
        Map<LeaseChange.Recall, Long> ends = value == null ? new LinkedHashMap<>() : decode(value);
        ends.values().removeIf(end -> end <= clockMillis);
        return ends;
    }

    /**
     * If there are too many, one for the whole tree takes their place.
     *
     * @param brief for a recall that has come after the end of its delegations, so that nothing would shorten it
     */
    void add(LeaseChange.Recall recall, boolean brief) {
        Map<LeaseChange.Recall, Long> ends = current();
        ends.put(recall, clockMillis + (brief ? TURN_MILLIS : MILLIS));
        if (ends.size() > PAUSES_MAX) {
            ends = Map.of(new LeaseChange.Recall(TreeView.ROOT, LeaseChange.Recall.ALL), clockMillis + MILLIS);
        }
        save(ends);
    }

    /** Shortens those that have nothing left to wait for, after the end of the delegation with these directories. */
    void shorten(List<Long> directories) {
        Map<LeaseChange.Recall, Long> ends = current();
        ends.replaceAll((recall, end) -> reaches(recall, directories)
                        && new Delegations(rows).leases(recall, 0).findAny().isEmpty()
                ? Math.min(end, clockMillis + TURN_MILLIS)
                : end);
        if (!ends.isEmpty()) {
            save(ends);
        }
    }

    private void save(Map<LeaseChange.Recall, Long> ends) {
        ByteWriter bytes = new ByteWriter(64);
        ends.forEach((paused, end) ->
                bytes.int64(paused.directory()).int32(paused.depth()).int64(end));
        rows.putPayload(new LeaseKey.Pauses(), bytes.toBytes());
    }

    /** Whether one reaches a directory, which is given with those above it. */
    boolean cover(List<Long> directories) {
        return current().keySet().stream().anyMatch(recall -> reaches(recall, directories));
    }

    private static boolean reaches(LeaseChange.Recall recall, List<Long> directories) {
        int depth = directories.indexOf(recall.directory());
        return depth >= 0 && depth <= recall.depth();
    }

    /** The directories that they name. */
    Stream<Long> directories() {
        return current().keySet().stream().map(LeaseChange.Recall::directory);
    }
}
