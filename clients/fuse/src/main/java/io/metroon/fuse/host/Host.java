package io.metroon.fuse.host;

import io.metroon.client.Octets;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.Session;
import io.metroon.fuse.kernel.SystemCall;
import io.metroon.fuse.kernel.SystemCall.Intent;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** What the mount needs of its machine besides the FUSE protocol. */
public interface Host {
    Clock clock();

    /** The heap of this process, which may serve other mounts too. */
    default long heapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    /** Only a hint, which saves lookups a round trip. {@code USES} is right for every call. */
    Intent intent(Caller caller, byte[] name);

    /** Runs a task again and again, each time after the kernel's threads have had time to run. */
    void everyTick(ScheduledExecutorService threads, Runnable task);

    /** Makes the kernel walk paths, which begin at the mounted directory. */
    void walk(List<List<Octets>> paths);

    /** This machine. */
    record Linux(Path directory, Session session) implements Host {
        private static final long TICK_MILLIS = 100;

        @Override
        public Clock clock() {
            return Clock.SYSTEM;
        }

        @Override
        public Intent intent(Caller caller, byte[] name) {
            return SystemCall.intentOf(caller, name);
        }

        @Override
        public void everyTick(ScheduledExecutorService threads, Runnable task) {
            var unused = threads.scheduleWithFixedDelay(task, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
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
