package io.metroon.fuse.host;

import io.metroon.client.Octets;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.Session;
import io.metroon.fuse.kernel.SystemCall;
import io.metroon.fuse.kernel.SystemCall.Intent;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** What the mount needs of its machine besides the FUSE protocol. */
public interface Host {
    Clock clock();

    SystemCall callOf(Caller caller);

    Intent intent(Caller caller, byte[] name);

    /** How long the kernel may take from a step of a path walk to the next request. */
    Duration walkTime();

    /** Makes the kernel walk paths, which begin at the mounted directory. */
    void walk(List<List<Octets>> paths);

    /** This machine. */
    record Linux(Path directory, Session session) implements Host {
        @Override
        public Clock clock() {
            return Clock.SYSTEM;
        }

        @Override
        public SystemCall callOf(Caller caller) {
            return SystemCall.of(caller);
        }

        @Override
        public Intent intent(Caller caller, byte[] name) {
            return callOf(caller).intent(name);
        }

        @Override
        public Duration walkTime() {
            return Duration.ofSeconds(1);
        }

        @Override
        public void walk(List<List<Octets>> paths) {
            session.walk(paths.stream().map(this::absolute).toList());
        }

        private byte[] absolute(List<Octets> names) {
            ByteArrayOutputStream path = new ByteArrayOutputStream();
            path.writeBytes(directory.toString().getBytes(StandardCharsets.UTF_8));
            for (Octets name : names) {
                path.write('/');
                path.writeBytes(name.toBytes());
            }
            path.write(0);
            return path.toByteArray();
        }
    }
}
