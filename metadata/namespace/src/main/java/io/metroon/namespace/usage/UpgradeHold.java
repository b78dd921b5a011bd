package io.metroon.namespace.usage;

import io.metroon.namespace.dump.SnapshotReader;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Iterator;

/**
 * An operator's order to stay at the feature level in force, so that nodes can return to their earlier release.
 *
 * <p>The order must be given to nodes of that release, and must survive on them. So it is stored as something that they know: a quota of a
 * reserved group, with any limits. Only operators can change it, no rollback touches it, and new members and backups have it. The state
 * machine ignores the hold. The leader obeys it, since even a refused entry with a newer level would stop the earlier release.
 */
public final class UpgradeHold {
    public static final String GROUP = "metroon-upgrade-hold";

    private static final RowKey ROW = new UsageKey.Limited(new UsageKey.OfOwner(true, GROUP));

    private UpgradeHold() {}

    public static boolean isIn(View view) {
        return view.contains(ROW);
    }

    /** The same in a snapshot. */
    public static boolean isIn(InputStream snapshot) throws IOException {
        byte[] wanted = ROW.bytes();
        for (Iterator<Row> rows = new SnapshotReader(snapshot).rows(Table.USAGE); rows.hasNext(); ) {
            if (Arrays.equals(rows.next().key(), wanted)) {
                return true;
            }
        }
        return false;
    }
}
