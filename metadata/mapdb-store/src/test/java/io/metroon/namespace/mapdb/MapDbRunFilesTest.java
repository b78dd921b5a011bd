package io.metroon.namespace.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.run.Row;
import io.metroon.namespace.run.SortedRows;
import io.metroon.namespace.store.NamespaceStoreContract;
import io.metroon.namespace.store.RunFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MapDbRunFilesTest extends NamespaceStoreContract {
    @TempDir
    Path directory;

    @Override
    protected RunFiles files() {
        return MapDbRunFiles.open(directory, failure -> false, damage -> {});
    }

    @Override
    protected long memoryBytes() {
        return 60_000;
    }

    @Test
    void aDeletedRun_countsOnce_andOnlyWhileItIsMapped() throws IOException {
        MapDbRunFiles files = MapDbRunFiles.open(directory.resolve("other"), failure -> false, damage -> {});
        List<Row> rows = List.of(new Row(new byte[1], new byte[1]));
        SortedRows held = files.write(rows.iterator(), () -> true);
        files.discard(held);
        files.discard(files.write(rows.iterator(), () -> true));
        System.gc();

        assertThat(files.deletedMappings().takeIfOver(held.bytes())).isFalse();
        assertThat(files.deletedMappings().takeIfOver(held.bytes() - 1)).isTrue();
        assertThat(files.deletedMappings().takeIfOver(0)).isFalse();
        assertThat(held.get(new byte[1])).hasSize(1);
        files.close();
    }
}
