package io.metroon.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;

/**
 * What an incomplete backup lacks.
 *
 * @param chunks that had no copy left
 * @param bytes their length
 * @param files those that had the chunks while the backup was taken
 * @param more whether there were too many to name all
 */
public record BackupLosses(long chunks, long bytes, List<DamagedFile> files, boolean more) {
    /**
     * Parses the report at the end of such a backup.
     *
     * @throws IOException if it isn't JSON
     */
    public static BackupLosses parse(String report) throws IOException {
        JsonNode json = new ObjectMapper().readTree(report);
        return new BackupLosses(
                json.path("chunks").asLong(),
                json.path("bytes").asLong(),
                DamagedFile.allOf(json.path("files")),
                json.path("more").asBoolean());
    }
}
