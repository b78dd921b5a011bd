package io.metroon.fuse;

import io.metroon.client.Octets;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.SystemCall;
import io.metroon.fuse.kernel.SystemCall.Intent;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** What the mount needs of its machine besides the FUSE protocol. */
interface Host {
    SystemCall callOf(Caller caller);

    Intent intent(Caller caller, byte[] name);

    /** How long the kernel may take from a step of a path walk to the next request. */
    Duration walkTime();

    /** Makes the kernel walk paths, which begin at the mounted directory. */
    void walk(List<List<Octets>> paths);

    /** This machine. */
    record Linux(Path directory) implements Host {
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

        /** In another process: one that waits for its own mount can't be killed. */
        @Override
        public void walk(List<List<Octets>> paths) {
            try {
                Process stat = new ProcessBuilder("xargs", "-0", "stat")
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
                try (OutputStream out = stat.getOutputStream()) {
                    for (List<Octets> path : paths) {
                        out.write(directory.toString().getBytes(StandardCharsets.UTF_8));
                        for (Octets name : path) {
                            out.write('/');
                            out.write(name.toBytes());
                        }
                        out.write(0);
                    }
                }
                stat.onExit().join();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }
}
