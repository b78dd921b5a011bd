package io.metroon.content.s3;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.content.ObjectStore;
import io.metroon.content.ObjectStoreContract;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class S3ObjectStoreTest extends ObjectStoreContract {
    private LoopbackS3 server;

    @BeforeEach
    void start(@TempDir Path temporary) throws Exception {
        server = LoopbackS3.start(temporary);
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
    }

    @Override
    protected String location() {
        return server.location(LoopbackS3.BUCKET);
    }

    @Test
    void aWrongLocation_isNamed_andNotTakenForAnEmptyStore() throws IOException {
        assertThatThrownBy(() -> ObjectStore.open("s3://bucket"))
                .hasMessageContaining("the location's region is missing");
        try (ObjectStore store = ObjectStore.open(server.location("no-such-bucket"))) {
            assertThatThrownBy(() -> store.get("any", 1)).hasMessageContaining("correct the location's bucket");
        }
    }
}
