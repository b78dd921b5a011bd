package io.metroon.node.damage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.MemoryRunFiles;
import io.metroon.namespace.store.NamespaceStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** More damage than a page or the memory of a check has room for. */
class ContentCheckTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final int FILES = 700;

    private final Namespace namespace =
            new Namespace(new NamespaceStore(new MemoryRunFiles(), Runnable::run, Long.MAX_VALUE), Limits.DEFAULT);
    private final Map<Chunk, ContentHealth> damage = new HashMap<>();

    @BeforeEach
    void fill() {
        apply(new Command.RaiseLevel(FeatureLevel.NEWEST));
        for (int file = 0; file < FILES; file++) {
            List<Chunk> chunks = new ArrayList<>();
            for (ContentHealth health : List.of(ContentHealth.LOST, ContentHealth.DEGRADED, ContentHealth.LOST)) {
                Chunk chunk = new Chunk(new byte[Chunk.HASH_BYTES], 10, NOW + 60_000 + damage.size());
                damage.put(chunk, health);
                chunks.add(chunk);
            }
            apply(new Command.PutChunks(FilePath.parse(path(file)), null, chunks, Attributes.NONE, Condition.NONE));
        }
    }

    /** Each byte takes six in JSON. */
    private static String path(int file) {
        return "/" + "\1".repeat(250) + file;
    }

    private void apply(Command command) {
        assertThat(namespace
                        .apply(
                                namespace.revision() + 1,
                                NOW,
                                CommandCodec.encode(command, null, NOW, namespace.featureLevel()))
                        .reply())
                .isNotInstanceOf(Refusal.class);
    }

    private void overwrite(int file) {
        apply(new Command.PutContent(FilePath.parse(path(file)), new byte[1], Attributes.NONE, Condition.NONE));
    }

    @ParameterizedTest
    @ValueSource(ints = {5, DamagedFiles.CHUNKS_MAX})
    void eachFile_isNamedOnceWithItsWorstBytes_inBoundedPages(int remembered) throws IOException {
        overwrite(0);
        ContentCheck check = new ContentCheck(namespace.state(), FilePath.ROOT, new GivenDamage(damage), remembered);
        overwrite(1);

        List<JsonNode> files = new ArrayList<>();
        ObjectMapper mapper = new ObjectMapper();
        JsonNode page;
        do {
            byte[] line = check.next().getBytes();
            assertThat(line.length).isLessThan(512 << 10);
            page = mapper.readTree(line);
            page.path("files").forEach(files::add);
        } while (!check.isDone());

        assertThat(files)
                .hasSize(FILES - 1)
                .allMatch(file -> file.path("state").asText().equals("lost")
                        && file.path("bytes").asInt() == 20);
        assertThat(page.path("lostChunksWithoutPath").asInt()).isEqualTo(2);
    }

    @Test
    void theReportOfABackup_keepsItsBound_andSaysThatThereIsMore() {
        LossReport report = new LossReport(namespace.state());
        damage.keySet().forEach(report::add);
        int pages = 1;
        while (report.search()) {
            pages++;
        }

        assertThat(pages).isGreaterThan(1);
        assertThat(report.encode()).hasSizeLessThan(1 << 20).asString().contains("\"more\":true");
    }

    private String idOfLoss(int remembered) throws IOException {
        Predicate<Chunk> isLost = chunk -> chunk.deadlineMillis() < NOW + 60_000 + 3 * 600;
        LossList list = new LossList(
                namespace.state(),
                "step",
                chunks -> chunks.stream().filter(isLost).collect(Collectors.toSet()),
                remembered);
        damage.keySet().stream().filter(isLost).forEach(list::add);
        List<String> lines = new ArrayList<>();
        while (!list.isDone()) {
            lines.addAll(list.nextLines());
        }
        assertThat(Set.copyOf(lines)).hasSize(600).hasSameSizeAs(lines);
        return list.id();
    }

    @Test
    void theListOfALoss_isWhole_andHasOneId_howeverLittleIsRemembered() throws IOException {
        assertThat(idOfLoss(5)).isEqualTo(idOfLoss(DamagedFiles.CHUNKS_MAX));
    }
}
