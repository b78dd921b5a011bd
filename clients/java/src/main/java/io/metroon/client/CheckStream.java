package io.metroon.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Cuts the body of {@code /v1/space/check} or {@code /v1/cluster/loss} into pages. Not thread-safe. */
final class CheckStream extends OutputStream {
    private static final int LINE_BYTES_MAX = 4 << 20;

    private final ObjectMapper mapper = new ObjectMapper();
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final Consumer<Space.CheckPage> pages;
    private JsonNode last = mapper.missingNode();

    CheckStream(Consumer<Space.CheckPage> pages) {
        this.pages = pages;
    }

    @Override
    public void write(int value) throws IOException {
        if (line.size() == LINE_BYTES_MAX) {
            throw new IOException("a page of the check has more than " + LINE_BYTES_MAX + " bytes");
        } else if (value != '\n') {
            line.write(value);
        } else if (line.size() > 0) {
            last = mapper.readTree(line.toByteArray());
            line.reset();
            pages.accept(new Space.CheckPage(
                    last.path("bytes").asLong(), last.path("entries").asLong(), DamagedFile.allOf(last.path("files"))));
        }
    }

    /** To be called after the last byte. */
    Space.Checked result() {
        if (!last.has("result")) {
            throw new UnavailableException("the check broke off without a result");
        }
        List<String> unanswered = new ArrayList<>();
        last.path("unanswered").forEach(sentence -> unanswered.add(sentence.asText()));
        return new Space.Checked(
                DamagedFile.State.of(last.path("result")),
                last.path("revision").asLong(),
                last.path("chunks").asLong(),
                last.path("bytes").asLong(),
                last.path("lostChunksWithoutPath").asLong(),
                List.copyOf(unanswered));
    }

    /** The end of a list of losses, after its last byte. */
    Space.Loss loss() {
        if (!last.has("id")) {
            throw new UnavailableException(
                    "the list is incomplete: " + last.path("failure").asText("it broke off"));
        }
        return new Space.Loss(last.path("chunks").asLong(), last.path("id").asText());
    }
}
