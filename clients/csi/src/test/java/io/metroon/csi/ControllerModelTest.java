package io.metroon.csi;

import static io.metroon.csi.Driver.assertFails;
import static io.metroon.csi.Driver.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.client.MetroonPath;
import io.metroon.client.Quota;
import io.metroon.client.RefusedException;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random calls on a few names, which are cut off, repeated or given up, against a map. In the end nothing may be left. */
class ControllerModelTest {
    private static final List<String> VOLUMES = List.of("a", "b", "c");
    private static final List<String> SNAPSHOTS = List.of("x", "y");

    @AutoClose
    private final Driver driver = new Driver();

    /** The volumes and snapshots by their ids. */
    private final Map<String, Content> model = new TreeMap<>();

    private final Random random = new Random();

    private record Content(long bytes, String source, String text) {}

    static LongStream seeds() {
        return Seeds.of("csi", Effort.of(1, 20));
    }

    @Tag(Effort.SCALED)
    @ParameterizedTest
    @MethodSource("seeds")
    void everyCall_canBeCutOffAndRepeated(long seed) {
        random.setSeed(new SplittableRandom(seed).nextLong());

        for (int step = 0; step < Effort.of(50, 300); step++) {
            String volume = any(VOLUMES);
            long bytes = 1_000L * (1 + random.nextInt(3));
            switch (random.nextInt(10)) {
                case 0, 1, 2, 3 -> create(volume, bytes, "step " + step);
                case 4, 5 -> snapshot(volume, any(SNAPSHOTS));
                case 6 -> expand(volume, bytes);
                case 7 -> delete(volume + "@" + any(SNAPSHOTS));
                default -> delete(volume);
            }
            model.forEach(this::check);
        }
        List<String> left = new ArrayList<>(model.keySet());
        Collections.shuffle(left, random);
        left.forEach(this::delete);
        assertThat(driver.root.walk("/volumes").map(entry -> entry.path().toString()))
                .isSubsetOf("/volumes", "/volumes/.snapshot-names");
    }

    private void create(String volume, long bytes, String text) {
        List<String> sources = new ArrayList<>(List.of("", "", any(VOLUMES)));
        sources.addAll(model.keySet());
        String source = any(sources);
        Content present = model.get(volume);
        Content from = model.get(source);
        Map<String, String> parameters = volume.equals("c") ? Map.of("versions", "1d") : Map.of();
        Runnable call = () -> driver.controller.create(Driver.volume(volume, bytes, source)
                .putAllParameters(parameters)
                .build());
        if (present != null) {
            expect(
                    present.source().equals(source) && present.bytes() >= bytes
                            ? GrpcStatus.OK
                            : GrpcStatus.ALREADY_EXISTS,
                    call);
        } else if (!source.isEmpty() && (from == null || from.bytes() > bytes)) {
            expect(from == null ? GrpcStatus.NOT_FOUND : GrpcStatus.OUT_OF_RANGE, call);
        } else if (random.nextInt(5) == 0) {
            cutOff(call);
            delete(volume);
        } else {
            expect(GrpcStatus.OK, call);
            if (from == null) {
                assertThat(driver.root.walk(data(volume))).hasSize(1);
            } else {
                check(volume, new Content(bytes, source, from.text()));
                assertThat(driver.root.snapshots().list(driver.layout.home(source.substring(0, 1))))
                        .allMatch(snapshot -> SNAPSHOTS.contains(snapshot.name().toString()));
            }
            driver.root.putContent(data(volume) + "/file", text);
            model.put(volume, new Content(bytes, source, text));
        }
    }

    private void snapshot(String volume, String name) {
        String id = volume + "@" + name;
        Content content = model.getOrDefault(id, model.get(volume));
        if (model.keySet().stream().anyMatch(other -> other.endsWith("@" + name) && !other.equals(id))) {
            expect(GrpcStatus.ALREADY_EXISTS, () -> driver.snapshot(volume, name));
        } else if (content == null) {
            expect(GrpcStatus.NOT_FOUND, () -> driver.snapshot(volume, name));
        } else {
            expect(
                    GrpcStatus.OK,
                    () -> assertThat(driver.snapshot(volume, name).getSizeBytes())
                            .isEqualTo(content.bytes()));
            model.put(id, content);
        }
    }

    private void expand(String volume, long bytes) {
        expect(model.containsKey(volume) ? GrpcStatus.OK : GrpcStatus.NOT_FOUND, () -> driver.expand(volume, bytes));
        model.computeIfPresent(
                volume, (id, old) -> new Content(Math.max(bytes, old.bytes()), old.source(), old.text()));
    }

    private void delete(String id) {
        expect(
                GrpcStatus.OK,
                id.contains("@")
                        ? () -> driver.controller.deleteSnapshot(id(id))
                        : () -> driver.controller.delete(id(id)));
        model.remove(id);
        assertThat(driver.root.exists(data(id))).isFalse();
    }

    private void check(String id, Content content) {
        assertThat(driver.root.readString(data(id) + "/file")).as(id).isEqualTo(content.text());
        if (!id.contains("@")) {
            assertThat(driver.root
                            .quotas()
                            .usage(new Quota.Directory(MetroonPath.of(data(id))))
                            .quota()
                            .bytes())
                    .hasValue(content.bytes());
        }
    }

    private void expect(GrpcStatus status, Runnable call) {
        cutOff(call);
        for (int left = random.nextInt(2); left >= 0; left--) {
            if (status.equals(GrpcStatus.OK)) {
                call.run();
            } else {
                assertFails(status, "", call::run);
            }
        }
    }

    private void cutOff(Runnable call) {
        driver.requestsLeft.set(random.nextInt(25));
        try {
            call.run();
        } catch (RefusedException | CsiException unheard) {
            // The caller has gone.
        }
        driver.requestsLeft.set(Integer.MAX_VALUE);
    }

    private static String data(String id) {
        return "/volumes/" + id.replace("@", "/.snapshot/") + "/data";
    }

    private String any(List<String> names) {
        return names.get(random.nextInt(names.size()));
    }
}
