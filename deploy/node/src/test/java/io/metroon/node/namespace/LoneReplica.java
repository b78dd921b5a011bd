package io.metroon.node.namespace;

import io.metroon.namespace.RevisionedReply;
import io.metroon.node.runtime.ThreadedEnvironment;
import io.metroon.replica.CoreFactory;
import io.metroon.replica.Observer;
import io.metroon.replica.Replica;
import io.metroon.replica.ReplicaSettings;
import io.metroon.replica.disk.RealDisk;
import java.io.IOException;
import java.nio.file.Path;

/** A replica on a real disk whose peers never answer. */
final class LoneReplica {
    private LoneReplica() {}

    /** Opens a formatted directory, and lets the service use the replica. */
    static Replica<RevisionedReply> open(Path home, long seed, ThreadedEnvironment threads, ReplicatedNamespace service)
            throws IOException {
        Replica<RevisionedReply> replica = Replica.open(
                ReplicaSettings.DEFAULT,
                seed,
                new RealDisk(home),
                new LeaseReadTest.NoPeers(),
                threads.surroundings(),
                service,
                Observer.NONE,
                CoreFactory.ENGINES);
        service.serve(replica);
        return replica;
    }
}
