package io.metroon.fuse.delegation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.client.EntryType;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Stat;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.cache.Nodes;
import io.metroon.fuse.delegation.LocalFiles.LocalOpen;
import io.metroon.fuse.host.Clock;
import io.metroon.fuse.kernel.Errno;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LocalFilesTest {
    private static final int BYTES_MAX = 1 << 20;

    private final List<String> logged = new ArrayList<>();
    private final LocalFiles files = new LocalFiles(
            new Journal(Clock.SYSTEM, operations -> 1, BYTES_MAX, Duration.ofMinutes(1), failure -> {}),
            BYTES_MAX,
            (what, failure) -> logged.add(what));
    private final Delegation held =
            new Delegation(1, node(1, EntryType.DIRECTORY, Map.of()), MetroonPath.of("/d"), 0, true, Clock.SYSTEM);

    private static Node node(long inode, EntryType type, Map<String, Octets> xattrs) {
        Instant time = Instant.EPOCH;
        return Nodes.of(new Stat(
                MetroonPath.ROOT,
                inode,
                type,
                0,
                0444,
                "u",
                "g",
                time,
                time,
                time,
                1,
                1,
                1,
                false,
                null,
                xattrs,
                null));
    }

    @ParameterizedTest
    @EnumSource(names = {"EIO", "ENOSPC", "EDQUOT"})
    void anOpenThatTheClusterPutsOff_isHandedOverLater(Errno errno) {
        Node node = node(2, EntryType.FILE, Map.of());
        AtomicBoolean refuses = new AtomicBoolean(true);
        List<MetroonPath> opened = new ArrayList<>();
        files.add(
                new LocalOpen(7, files.add(node, held), 1, path -> {
                    if (refuses.get()) {
                        throw errno.exception();
                    }
                    opened.add(path);
                }),
                MetroonPath.of("/d/f"));

        assertThatThrownBy(() -> files.handOver(node)).hasMessage(errno.name());
        assertThat(files.open(7)).isNotNull();

        refuses.set(false);
        files.handOver(node);
        assertThat(files.open(7)).isNull();
        assertThat(opened).hasSize(1);
    }

    @Test
    void anOpenThatTheClusterRefuses_isLogged() {
        Node node = node(2, EntryType.FILE, Map.of());
        files.add(
                new LocalOpen(7, files.add(node, held), 1, path -> {
                    throw Errno.EACCES.exception();
                }),
                MetroonPath.of("/d/f"));

        files.handOver(node);

        assertThat(logged).singleElement().asString().contains("/d/f", "its descriptor fails");
    }

    @Test
    void extendedAttributes_countAgainstTheBound() {
        Map<String, Octets> large = Map.of("user.a", Octets.of(new byte[30_000]));
        List<Node> nodes = LongStream.range(2, 500)
                .mapToObj(inode -> node(inode, EntryType.FILE, large))
                .toList();

        for (Node node : nodes) {
            assertThat(files.makeRoom()).isTrue();
            files.add(node, held);
        }

        assertThat(nodes.stream().filter(files::isHere).count()).isBetween(30L, BYTES_MAX / 30_000L);
    }
}
