package io.metroon.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.metroon.namespace.model.FilePath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditFacadeTest {
    @Test
    void onlyChangesThatTookEffect_atOrBelowThePath_areFound_newestFirst(@TempDir Path directory) throws IOException {
        Path log = Files.writeString(directory.resolve("audit.log"), """
                {"user":"at","path":"/ä b","status":200}
                {"user":"beside","path":"/ä bc","status":200}
                {"user":"refused","path":"/ä b","status":403}
                {"user":"torn","pa
                {"user":"below","pathBytes":"/%C3%A4%20b/%FF","status":200}
                {"user":"into","path":"/c","to":"/ä b/c","status":200}
                {"user":"again","path":"/ä b","status":200,"replayed":true}
                {"user":"operator","status":200}
                {"user":"unfinished""");

        JsonNode found = new AuditFacade(log).search(FilePath.parse("/ä b"));

        assertThat(found.findValuesAsText("user")).containsExactly("into", "below", "at");
        assertThat(found.path("damagedLines").asInt()).isOne();
        assertThat(new AuditFacade(log).search(FilePath.ROOT).path("changes")).hasSize(4);
    }

    @Test
    void aLineThatWaitsToBeWritten_isFound(@TempDir Path directory) throws IOException {
        Path log = directory.resolve("audit.log");
        Path waiting =
                Files.writeString(directory.resolve("waiting"), "{\"user\":\"ann\",\"path\":\"/a\",\"status\":200}\n");

        JsonNode found = new AuditFacade(log, () -> waiting.toFile().renameTo(log.toFile())).search(FilePath.ROOT);

        assertThat(found.findValuesAsText("user")).containsExactly("ann");
    }

    @Test
    void onlyTheEndOfALongLog_isSearched(@TempDir Path directory) throws IOException {
        String line = "{\"path\":\"/new\",\"status\":200" + " ".repeat(1_000) + "}\n";
        AuditFacade audit = new AuditFacade(
                Files.writeString(directory.resolve("audit.log"), line.replace("new", "old") + line.repeat(1_100)));

        assertThat(audit.search(FilePath.parse("/old"))).hasToString("{\"changes\":[],\"damagedLines\":0}");
        assertThat(audit.search(FilePath.parse("/new")).path("changes")).hasSize(20);
    }
}
