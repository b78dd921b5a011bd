package io.metroon.fuse;

import io.metroon.client.Octets;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.Operations.Entry;
import java.util.HashSet;
import java.util.Set;

/** Deliberate bugs, each of which the model must catch. A bug is a decorator between the kernel and the mount. */
enum Bug {
    NONE("") {
        @Override
        Operations plant(Volume volume) {
            return volume.operations;
        }
    },

    /** A name that was missing once is taken to be missing still. */
    CACHES_MISSING_NAMES(ModelRun.PATHS) {
        @Override
        Operations plant(Volume volume) {
            Set<String> missing = new HashSet<>();
            return new Forwarding(volume.operations) {
                @Override
                public Entry lookup(Caller caller, long directory, byte[] name) {
                    String key = directory + "/" + Octets.of(name);
                    if (!missing.add(key)) {
                        throw Errno.ENOENT.exception();
                    }
                    Entry entry = super.lookup(caller, directory, name);
                    missing.remove(key);
                    return entry;
                }
            };
        }
    };

    /** The rule that the failure must name. */
    final String rule;

    Bug(String rule) {
        this.rule = rule;
    }

    abstract Operations plant(Volume volume);
}
