package io.metroon.programs;

import java.io.IOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.LockManager;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.avro.Avro;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.hadoop.HadoopTables;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.DataWriter;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.types.Types;

/** Lets eight writers commit to a table at the URI in its argument at once, and prints what the table has then. */
public final class IcebergRound {
    private static final int WRITERS = 8;
    private static final int COMMITS = 15;

    private IcebergRound() {}

    /** Iceberg's default is a lock within the process, behind which no two renames would meet. */
    public static final class NoLocks implements LockManager {
        @Override
        public boolean acquire(String entity, String owner) {
            return true;
        }

        @Override
        public boolean release(String entity, String owner) {
            return true;
        }

        @Override
        public void initialize(Map<String, String> properties) {}

        @Override
        public void close() {}
    }

    public static void main(String[] arguments) throws Exception {
        Configuration configuration = new Configuration();
        configuration.set("iceberg.tables.hadoop.lock-impl", NoLocks.class.getName());
        HadoopTables tables = new HadoopTables(configuration);
        Table table = tables.create(
                new Schema(Types.NestedField.required(1, "id", Types.LongType.get())),
                PartitionSpec.unpartitioned(),
                Map.of(
                        "commit.retry.num-retries",
                        "1000",
                        "commit.retry.min-wait-ms",
                        "1",
                        "commit.retry.max-wait-ms",
                        "100"),
                arguments[0]);
        ExecutorService writers = Executors.newFixedThreadPool(WRITERS);
        try {
            for (Future<Boolean> writer : writers.invokeAll(
                    Collections.<Callable<Boolean>>nCopies(WRITERS, () -> commit(tables.load(arguments[0]))))) {
                writer.get();
            }
        } finally {
            writers.shutdownNow();
        }
        table.refresh();
        Set<String> files = new HashSet<>();
        try (CloseableIterable<FileScanTask> tasks = table.newScan().planFiles()) {
            tasks.forEach(task -> files.add(task.file().location()));
        }
        System.out.println(table.history().size() + " commits, " + files.size() + " files");
    }

    private static boolean commit(Table table) throws IOException {
        for (int commit = 0; commit < COMMITS; commit++) {
            OutputFile file =
                    table.io().newOutputFile(table.locationProvider().newDataLocation(UUID.randomUUID() + ".avro"));
            DataWriter<Record> writer = Avro.writeData(file)
                    .forTable(table)
                    .createWriterFunc(org.apache.iceberg.data.avro.DataWriter::create)
                    .build();
            try (writer) {
                writer.write(GenericRecord.create(table.schema()).copy("id", (long) commit));
            }
            table.newAppend().appendFile(writer.toDataFile()).commit();
        }
        return true;
    }
}
