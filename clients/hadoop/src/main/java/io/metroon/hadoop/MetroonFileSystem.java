package io.metroon.hadoop;

import java.io.IOException;
import org.apache.hadoop.fs.CommonPathCapabilities;
import org.apache.hadoop.fs.LeaseRecoverable;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.SafeMode;
import org.apache.hadoop.fs.SafeModeAction;

/** The file system {@code metroon://} from Hadoop 3.3.6 on, with the interfaces by which HBase recovers leases. */
public final class MetroonFileSystem extends BasicMetroonFileSystem implements LeaseRecoverable, SafeMode {
    /** Hadoop calls it by reflection. */
    public MetroonFileSystem() {}

    /** A cluster has no safe mode. HBase recovers leases only on file systems that it can ask for it. */
    @Override
    public boolean setSafeMode(SafeModeAction action, boolean isChecked) {
        if (action == SafeModeAction.ENTER) {
            throw new UnsupportedOperationException("Metroon has no safe mode");
        }
        return false;
    }

    @Override
    public boolean hasPathCapability(Path path, String capability) throws IOException {
        return super.hasPathCapability(path, capability)
                || capability.equalsIgnoreCase(CommonPathCapabilities.LEASE_RECOVERABLE);
    }
}
