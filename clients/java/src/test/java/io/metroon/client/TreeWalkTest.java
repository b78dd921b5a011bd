package io.metroon.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.metroon.client.loopback.LoopbackCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class TreeWalkTest {
    @AutoClose
    private final LoopbackCluster cluster = LoopbackCluster.start(1);

    @AutoClose
    private final MetroonClient client = MetroonClient.create(cluster.endpoints());

    private final BlockingMetroonClient fs = client.blocking();

    @Test
    void aDirectoryOfSeveralPages_isReadWhole_andEachPageOnce() {
        List<String> names =
                IntStream.range(1_000, 2_001).mapToObj(i -> "/" + i).toList();
        fs.batch(names.subList(0, 1_000).stream()
                .<Operation>map(name -> Operation.Create.file(MetroonPath.of(name)))
                .toList());
        fs.createDirectories("/2000/below");

        assertThat(fs.walk("/").map(stat -> stat.path().toString()))
                .hasSize(1_003)
                .startsWith("/")
                .containsSequence(names)
                .endsWith("/2000/below");
        assertThat(cluster.node(1).requests())
                .filteredOn(request -> request.contains("?list"))
                .hasSize(4);
    }

    @Test
    void aSubdirectoryThatIsDeletedMeanwhile_countsAsEmpty() {
        fs.createDirectories("/a/b/c/d");
        fs.createFile("/z");
        TreeWalk walk = new TreeWalk(client, fs.stat("/"));
        walk.next();
        assertThat(walk.hasNext()).isTrue();
        fs.delete(MetroonPath.of("/a"), true);

        assertThat(walk).toIterable().map(stat -> stat.path().toString()).containsExactly("/a/b", "/z");
    }

    @Test
    void aSubdirectoryWhoseCursorExpires_isListedToItsEnd_andNotReported() {
        fs.createDirectories("/a/0");
        fs.batch(IntStream.range(1_000, 2_000)
                .mapToObj(i -> Operation.Create.file("/a/" + i))
                .toList());
        cluster.tree().expireCursor();
        List<MetroonPath> unlisted = new ArrayList<>();
        TreeWalk walk = new TreeWalk(client, fs.stat("/"));
        walk.onUnlisted((directory, refused) -> unlisted.add(directory));

        assertThat(walk).toIterable().hasSize(1_002);
        assertThat(unlisted).isEmpty();
    }

    @Test
    void aTopThatIsDeleted_isRefused() {
        fs.createDirectories("/a");
        Stat top = fs.stat("/a");
        fs.delete(top.path(), true);

        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(new TreeWalk(client, top)::hasNext)
                .matches(RefusedException::isNotFound);
    }
}
