package io.metroon.gateway.content;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Condition;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.FilePath;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@SuppressWarnings("NullAway") // uploads that store nothing need no namespace and no store
class UploadsTest {
    private final Vertx vertx = Vertx.vertx();
    private final Uploads uploads = new Uploads(null, null);

    @AfterEach
    void stop() {
        vertx.close().await();
    }

    private Uploads.Upload part(String path, long offset) {
        return part(FilePath.parse(path), offset);
    }

    private Uploads.Upload part(FilePath path, long offset) {
        ContentWrite write = ContentWrite.to(path, Condition.NONE, Duration.ofMinutes(1))
                .at(new ContentWrite.Place(offset, false, 0, offset));
        Uploads.Upload upload = uploads.of(null, write, vertx.getOrCreateContext());
        upload.begin();
        return upload;
    }

    /** A mount names the newest revision that it has seen in each part, and the name that the file has at that moment. */
    @Test
    void thePartsOfAnOpenFile_areKnownByItsHandleAlone() {
        Uploads.Upload waiting = part(FilePath.parse("/moved").with(new Anchor.Handle(7, 1, 11)), 1);
        part(FilePath.parse("/moved").with(new Anchor.Handle(7, 2, 11)), 0);
        part(FilePath.parse("/moved").with(new Anchor.Handle(8, 1, 11)), 0);
        assertThat(waiting.followsAnother()).isFalse();

        Uploads.Upload earlier = part(FilePath.parse("/a").with(new Anchor.Handle(7, 1, 10)), 0);
        Future<Void> woken = waiting.nextEarlierEnd();
        assertThat(waiting.followsAnother()).isTrue();

        earlier.end();
        assertThat(woken.succeeded()).isTrue();
    }

    @Test
    void aPart_isWokenByEachEarlierPartOfItsFile_andByNoOther() {
        Uploads.Upload waiting = part("/a", 2);
        for (long offset = 0; offset < 2; offset++) {
            Uploads.Upload earlier = part("/a", offset);
            Future<Void> woken = waiting.nextEarlierEnd();

            part("/a", 3).end();
            part("/b", 0).end();
            assertThat(woken.isComplete()).isFalse();

            earlier.end();
            assertThat(woken.succeeded()).isTrue();
        }
    }
}
