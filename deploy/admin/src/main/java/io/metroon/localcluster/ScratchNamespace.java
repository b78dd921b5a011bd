package io.metroon.localcluster;

import io.metroon.cli.console.Unfinished;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.mapdb.MapDbRunFiles;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.RunFiles;
import java.io.IOException;
import java.nio.file.Path;

/** An empty namespace in a directory that is deleted when it is closed. Not thread-safe. */
final class ScratchNamespace implements AutoCloseable {
    private static final int HEAP_TO_STORE_MEMORY = 16;

    private final Unfinished directory;
    private final Namespace namespace;

    /** In a new directory next to this path. */
    ScratchNamespace(Path place) throws IOException {
        directory = Unfinished.nextTo(place);
        // A damaged file fails the read that finds it.
        RunFiles files =
                MapDbRunFiles.open(directory.createDirectory().resolve("store"), failure -> false, damage -> {});
        long memoryBytes = Runtime.getRuntime().maxMemory() / HEAP_TO_STORE_MEMORY;
        namespace = new Namespace(new NamespaceStore(files, Runnable::run, memoryBytes), Limits.DEFAULT);
    }

    Namespace namespace() {
        return namespace;
    }

    /** Where other files can be put that go with it. */
    Path directory() {
        return directory.path();
    }

    @Override
    public void close() throws IOException {
        try (directory) {
            namespace.closeUnsaved();
        }
    }
}
