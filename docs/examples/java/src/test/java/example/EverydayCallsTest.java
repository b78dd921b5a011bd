package example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.ContentSource;
import io.metroon.client.ContentSummary;
import io.metroon.client.Locks;
import io.metroon.client.MetroonClient;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.Precondition;
import io.metroon.client.ReadMode;
import io.metroon.client.RefusedException;
import io.metroon.client.RenameMode;
import io.metroon.client.Stat;
import io.metroon.client.WatchEvent;
import io.metroon.embedded.InMemoryNode;
import io.metroon.embedded.MetroonExtension;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What people type who know Files, Hadoop's FileSystem, Curator or MinIO's client. Each test has an empty node. */
@ExtendWith(MetroonExtension.class)
@Timeout(120)
class EverydayCallsTest {
    @Test
    void aClient_connects(InMemoryNode node) {
        try (MetroonClient c = MetroonClient.create(node.url())) {
            c.ping().join();
            c.createDirectory("/a").join();
            assertTrue(c.reading(ReadMode.STALE).exists("/a").join());
        }
    }

    @Test
    void content_isWrittenAndRead(BlockingMetroonClient fs) throws Exception {
        fs.putContent("/a", "text");
        fs.append("/a", new byte[1]);
        assertEquals("text\0", fs.readString("/a"));
        assertEquals(5, fs.getContent("/a", 0, 100).length);
        assertEquals(5, fs.getContent("/a", new ByteArrayOutputStream()));
        try (OutputStream out = fs.create("/a")) {
            out.write("streamed".getBytes(UTF_8));
        }
        try (InputStream in = fs.open("/a");
                InputStream part = fs.open("/a", 2, 4)) {
            assertEquals("streamed", new String(in.readAllBytes(), UTF_8));
            assertEquals("ream", new String(part.readAllBytes(), UTF_8));
        }
        fs.create("/a", out -> out.write(7));
        assertArrayEquals(new byte[] {7}, fs.getContent("/a"));
    }

    @Test
    void largeLocalFiles_goBothWays(BlockingMetroonClient fs, @TempDir Path local) throws Exception {
        byte[] bytes = new byte[5 << 20];
        new Random(1).nextBytes(bytes);
        fs.putContent("/a", ContentSource.of(Files.write(local.resolve("x"), bytes)));
        fs.download("/a", local.resolve("y"));
        assertArrayEquals(bytes, Files.readAllBytes(local.resolve("y")));
        assertEquals(bytes.length, fs.upload(local.resolve("y"), "/b").size());
    }

    @Test
    void files_areCopiedMovedAndDeleted(BlockingMetroonClient fs) {
        fs.putContent("/a", "1");
        fs.copy("/a", "/b");
        assertEquals("1", fs.readString("/b"));
        fs.putContent("/a", "2");
        assertTrue(refusal(() -> fs.copy("/a", "/b")).isAlreadyExists());
        fs.copy("/a", "/b", true);
        assertEquals("2", fs.readString("/b"));
        fs.rename("/a", "/b", RenameMode.REPLACE);
        assertFalse(fs.deleteIfExists("/a"));
        assertTrue(fs.deleteIfExists("/b"));
        assertTrue(refusal(() -> fs.delete("/b")).isNotFound());
        assertTrue(new RefusedException("ENOENT", 404, null, "").isNotFound());
    }

    @Test
    void aTree_isSearchedAndDeleted(BlockingMetroonClient fs) {
        fs.createDirectories("/a/b");
        fs.putContent("/a/b/c.txt", new byte[3]);
        assertEquals(3, fs.walk("/a").count());
        assertEquals(1, fs.find("/a", "*.txt").count());
        assertEquals(1, fs.list("/a").entries().size());
        assertEquals(1, fs.entries("/a/b").count());
        assertEquals(new ContentSummary(3, 1, 2), fs.contentSummary("/a"));
        fs.delete("/a", true);
        assertFalse(fs.exists("/a"));
    }

    @Test
    void attributes_areSetThroughALink(BlockingMetroonClient fs) {
        assertEquals(0600, fs.createFile("/b", Attributes.NONE.mode(0600)).mode());
        fs.createSymlink("/a", "/b");
        assertTrue(fs.stat("/a", false).isSymlink());
        assertEquals("/b", fs.readSymlink("/a").toString());
        assertEquals(0644, fs.setMode("/a", 0644).mode());
        assertEquals("staff", fs.setOwner("/a", "ada", "staff").group());
        assertEquals(
                Instant.EPOCH, fs.setTimes("/a", Instant.EPOCH, Instant.now()).mtime());
        fs.setXattr("/a", "k", "v");
        assertEquals("v", fs.getXattr("/b", "k").orElseThrow().toString());
        fs.removeXattr("/a", "k");
        assertTrue(fs.getXattr("/b", "k").isEmpty());
    }

    @Test
    void locks_keepOthersOut_untilTheyAreClosedOrExpire(BlockingMetroonClient fs) {
        try (var lock = fs.lock("/a")) {
            assertTrue(refusal(() -> fs.putContent("/a", "theirs")).isLocked());
            lock.client().transaction().putContent("/a", "mine").commit();
            assertEquals(lock.fence(), fs.locks().list("/").get(0).fence());
        }
        var abandoned = fs.locks().take("/a", new Locks.Options(false, "reader", Duration.ofSeconds(1), Duration.ZERO));
        try (var lock = fs.lock("/a", Duration.ofMinutes(1))) {
            assertTrue(lock.fence() > abandoned.fence());
        }
    }

    @Test
    void aWatch_reportsChanges(BlockingMetroonClient fs) throws Exception {
        var events = new LinkedBlockingQueue<WatchEvent>();
        fs.watch("/a", e -> events.add(e));
        assertNotNull(events.take()); // it has begun
        fs.createFile("/a");
        WatchEvent next;
        do {
            next = events.take();
        } while (next instanceof WatchEvent.Progress);
        assertEquals("/a", ((WatchEvent.Changes) next).changes().get(0).to().toString());
    }

    @Test
    void aTransactionFailsAsAWhole_andABatchInParts(BlockingMetroonClient fs) {
        assertTrue(
                refusal(fs.transaction().createFile("/a").delete("/b")::commit).isNotFound());
        assertFalse(fs.exists("/a"));
        List<Outcome> each = fs.batch(List.of(Operation.Create.file("/a"), new Operation.Delete("/b")));
        assertTrue(each.get(1) instanceof Outcome.Failed);
        assertTrue(fs.exists("/a"));
    }

    @Test
    void keysAndConditions_makeRetriesSafe(BlockingMetroonClient fs) {
        Stat first = fs.createFile("/a", "idempotency-key");
        assertEquals(first.inode(), fs.createFile("/a", "idempotency-key").inode());
        Operation write = new Operation.PutContent("/a", "1").onlyIf(Precondition.contentUnchanged(first));
        fs.execute(write);
        assertTrue(refusal(() -> fs.execute(write)).isConditionFailed());
    }

    private static RefusedException refusal(Runnable call) {
        return assertThrows(RefusedException.class, call::run);
    }
}
