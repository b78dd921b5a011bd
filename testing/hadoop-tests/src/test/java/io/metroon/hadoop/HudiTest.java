package io.metroon.hadoop;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hudi.common.model.HoodieLogFile;
import org.apache.hudi.common.table.HoodieTableMetaClient;
import org.apache.hudi.common.table.log.HoodieLogFormat;
import org.apache.hudi.common.table.log.HoodieLogFormatWriter;
import org.apache.hudi.common.table.log.block.HoodieCommandBlock;
import org.apache.hudi.common.table.log.block.HoodieLogBlock;
import org.apache.hudi.hadoop.fs.HadoopFSUtils;
import org.apache.hudi.hadoop.fs.HoodieWrapperFileSystem;
import org.apache.hudi.storage.HoodieStorage;
import org.apache.hudi.storage.StoragePath;
import org.apache.hudi.storage.hadoop.HadoopStorageConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Hudi's storage layer behind {@code viewfs://}, set up as {@code docs/hadoop.md} says. */
@ExtendWith(Servers.Shared.class)
@Tag("full")
@Tag("hadoop-programs")
class HudiTest {
    @Test
    void aTable_getsADataFileAndALog(Servers servers) throws Exception {
        Configuration settings = new Configuration();
        settings.set(
                "fs.metroon.files.endpoints", String.join(",", servers.plain().addresses()));
        settings.set("fs.viewfs.mounttable.files.linkFallback", "metroon://files/");
        StoragePath top = new StoragePath("viewfs://files/hudi");
        HoodieStorage storage = HoodieTableMetaClient.newTableBuilder()
                .setTableType("MERGE_ON_READ")
                .setTableName("t")
                .initTable(new HadoopStorageConfiguration(settings), top.toString())
                .getStorage();

        // The way of its Parquet writer.
        StoragePath data = new StoragePath(top, "data");
        Path wrapped = HoodieWrapperFileSystem.convertToHoodiePath(data, settings);
        Trees.write(wrapped.getFileSystem(HadoopFSUtils.registerFileSystem(data, settings)), wrapped, "rows");
        HoodieLogFile log;
        try (HoodieLogFormat.Writer writer = HoodieLogFormatWriter.builder()
                .withStorage(storage)
                .withParentPath(top)
                .withLogFileId("f")
                .withFileExtension(".log")
                .withInstantTime("1")
                .build()) {
            writer.appendBlock(
                    new HoodieCommandBlock(Map.of(HoodieLogBlock.HeaderMetadataType.COMMAND_BLOCK_TYPE, "0")));
            log = writer.getLogFile();
        }

        try (HoodieLogFormat.Reader reader = HoodieLogFormat.newReader(storage, log, null);
                FileSystem direct = FileSystem.newInstance(URI.create("metroon://files"), settings)) {
            assertThat(reader.hasNext()).isTrue();
            assertThat(reader.next()).isInstanceOf(HoodieCommandBlock.class);
            assertThat(Trees.read(direct, new Path("/hudi/data"))).isEqualTo("rows");
        }
    }
}
