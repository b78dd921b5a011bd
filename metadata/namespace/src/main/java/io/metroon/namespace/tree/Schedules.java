package io.metroon.namespace.tree;

import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.Name;
import io.metroon.namespace.SnapshotSchedule;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The schedules of snapshots at one revision. As thread-safe as its view.
 *
 * @param view rows of {@link Table#SNAPSHOT}
 */
record Schedules(View view) {
    /** In place of the directory in the key, behind all directories. */
    private static final long SCHEDULE = -1;

    private static final int PREFIX_BYTES = 16;

    static byte[] key(long directory, Name name) {
        return new ByteWriter(PREFIX_BYTES + name.length())
                .int64(SCHEDULE)
                .int64(directory)
                .raw(name.bytes())
                .toBytes();
    }

    static byte[] encode(SnapshotSchedule schedule, long writtenAt) {
        return RowFormat.begin(writtenAt, 20)
                .int64(schedule.everyMillis())
                .int32(schedule.keep())
                .int64(schedule.dueMillis())
                .toBytes();
    }

    static SnapshotSchedule decode(Row row) {
        ByteReader in = RowFormat.payload(row.value());
        Name name = Name.of(Arrays.copyOfRange(row.key(), PREFIX_BYTES, row.key().length));
        return new SnapshotSchedule(name, in.int64(), in.int32(), in.int64());
    }

    static boolean isSchedule(Row row) {
        return Snapshots.directory(row) == SCHEDULE;
    }

    static long directory(Row row) {
        return ByteWriter.int64At(row.key(), 8);
    }

    Iterator<Row> rows() {
        return view.scan(Table.SNAPSHOT, ByteWriter.key(SCHEDULE));
    }

    /** The time for schedules. People plan by the wall clock, while the log clock stands still when the cluster is down. */
    static long nowMillis(int level, long logClockMillis, long wallClockMillis) {
        return level < FeatureLevel.ELEVENTH ? logClockMillis : wallClockMillis;
    }

    /** The first schedule whose next snapshot is due, or was planned by a clock that was far ahead. */
    @Nullable Row firstDue(long nowMillis) {
        Iterator<Row> rows = rows();
        while (rows.hasNext()) {
            Row row = rows.next();
            SnapshotSchedule schedule = decode(row);
            long wait = schedule.dueMillis() - nowMillis;
            if (wait <= 0 || wait > 2 * schedule.everyMillis()) {
                return row;
            }
        }
        return null;
    }

    /** The schedules of a directory by name. */
    List<SnapshotSchedule> of(long directory) {
        byte[] start =
                new ByteWriter(PREFIX_BYTES).int64(SCHEDULE).int64(directory).toBytes();
        List<SnapshotSchedule> schedules = new ArrayList<>();
        view.scan(Table.SNAPSHOT, start, PREFIX_BYTES).forEachRemaining(row -> schedules.add(decode(row)));
        return schedules;
    }
}
