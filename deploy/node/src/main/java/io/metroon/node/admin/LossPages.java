package io.metroon.node.admin;

import io.metroon.gateway.http.Json;
import io.metroon.node.damage.LossList;
import io.metroon.node.damage.Pages;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The body of {@code GET /v1/cluster/loss}. The first page waits for the count. The last has the id, or why there is none. */
final class LossPages implements Pages {
    private final Count count;
    private @Nullable LossList list;
    private boolean isDone;

    /** Blocks. */
    interface Count {
        LossList take() throws IOException;
    }

    LossPages(Count count) {
        this.count = count;
    }

    @Override
    public Buffer next() {
        return Buffer.buffer().appendBuffer(page()).appendString("\n");
    }

    private Buffer page() {
        try {
            if (list == null) {
                list = count.take();
            }
            Buffer page = list.nextJson();
            isDone = list.isDone();
            return page;
        } catch (IOException e) {
            isDone = true;
            return Json.document(json -> {
                json.writeStartObject();
                json.writeStringField("failure", e.getMessage());
                json.writeEndObject();
            });
        }
    }

    @Override
    public boolean isDone() {
        return isDone;
    }
}
