package io.metroon.namespace.version;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** The times at which versions of a top were current that are gone, in order. If they are too many, the nearest two become one. */
record Gaps(List<Gap> all) {
    private static final int COUNT_MAX = 16;

    record Gap(long sinceNanos, long untilNanos) {}

    static Gaps of(View view, long top) {
        byte[] value = view.get(new VersionKey.Missing(top));
        List<Gap> all = new ArrayList<>();
        if (value != null) {
            for (ByteReader in = RowFormat.payload(value); !in.atEnd(); ) {
                all.add(new Gap(in.int64(), in.int64()));
            }
        }
        return new Gaps(all);
    }

    boolean cover(long sinceNanos, long untilNanos) {
        return all.stream().anyMatch(gap -> gap.sinceNanos <= sinceNanos && untilNanos <= gap.untilNanos);
    }

    long endNanos() {
        return all.isEmpty() ? 0 : all.get(all.size() - 1).untilNanos;
    }

    Gaps and(long sinceNanos, long untilNanos) {
        List<Gap> more = new ArrayList<>(all);
        more.add(new Gap(sinceNanos, untilNanos));
        more.sort(Comparator.comparingLong(Gap::sinceNanos));
        while (more.size() > 1) {
            int nearest = IntStream.range(1, more.size())
                    .boxed()
                    .min(Comparator.comparingLong(at -> distanceBefore(more, at)))
                    .orElseThrow();
            if (more.size() <= COUNT_MAX && distanceBefore(more, nearest) > 0) {
                break;
            }
            Gap second = more.remove(nearest);
            Gap first = more.get(nearest - 1);
            more.set(nearest - 1, new Gap(first.sinceNanos, Math.max(first.untilNanos, second.untilNanos)));
        }
        return new Gaps(more);
    }

    private static long distanceBefore(List<Gap> gaps, int at) {
        return gaps.get(at).sinceNanos - gaps.get(at - 1).untilNanos;
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter(2 * Long.BYTES * all.size());
        all.forEach(gap -> out.int64(gap.sinceNanos).int64(gap.untilNanos));
        return out.toBytes();
    }
}
