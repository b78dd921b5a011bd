package io.metroon.namespace.idempotency;

import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.key;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.take;
import static io.metroon.namespace.restore.RollbackTest.back;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.codec.ReplyCodec;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Limits;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares which replies are kept with a list, while keys expire, lanes go on and the directory is rolled back. One of the two replicas now and
 * then loads a snapshot of the state, as after a restart or a change of leader.
 */
@Tag(Effort.SCALED)
class LargeRepliesModelTest {
    private static final int KEYS_MAX = 500;
    private static final long LIFE = 86_400_000;
    private static final Limits LIMITS = new Limits(64 << 10, 64 << 10, 64, 40, 1_000, KEYS_MAX, LIFE);
    private static final long ROOM = (long) KEYS_MAX * LargeReplies.SMALL_BYTES_MAX;
    private static final int[] FILE_BYTES = {1, 1_500, 2_048, 9_000, 64 << 10};
    private static final int DAYS = 6;
    private static final int STEPS_IN_HALF_A_DAY = 120;

    private final Tester steady = new Tester(LIMITS);
    private final Tester reloaded = new Tester(LIMITS);

    /** The oldest first. */
    private final List<Stored> stored = new ArrayList<>();

    private int names;
    private int dropped;

    private static final class Stored {
        final Command command;
        final IdempotencyKey key;
        final byte[] reply;
        boolean kept = true;
        boolean expiresNext;

        Stored(Command command, IdempotencyKey key, byte[] reply) {
            this.command = command;
            this.key = key;
            this.reply = reply;
        }

        int largeBytes() {
            return kept && reply.length > LargeReplies.SMALL_BYTES_MAX ? reply.length : 0;
        }
    }

    static LongStream seeds() {
        return Seeds.of("replies", Effort.of(1, 2, 10));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aRetry_getsItsReplyUnlessThatHasMadeRoom_andIsNeverExecuted(long seed) throws IOException {
        Random random = new Random(seed);
        must(directory("/d"));
        must(take("/d", "empty"));
        for (int bytes : FILE_BYTES) {
            must(content("/" + bytes, "x".repeat(bytes)));
        }
        for (int half = 0; half < 2 * DAYS; half++) {
            for (int step = 0; step < STEPS_IN_HALF_A_DAY; step++) {
                step(random);
            }
            stored.forEach(this::retry);
            passOverHalfADay();
            assertThat(reloaded.rowsDigest()).isEqualTo(steady.rowsDigest());
        }
        assertThat(dropped).isPositive();
    }

    private void step(Random random) throws IOException {
        int kind = random.nextInt(40);
        Stored earlier = stored.isEmpty() ? null : stored.get(random.nextInt(stored.size()));
        LaneKey lane = earlier == null ? null : LaneKey.parse(earlier.key.key());
        if (kind == 0) {
            reloaded.load(reloaded.snapshot());
        } else if (kind == 1) {
            steady.reclaim();
            reloaded.reclaim();
            must(back("/d", "empty", "before" + names++));
        } else if (kind < 10 && earlier != null) {
            retry(earlier);
        } else if (kind < 20 && earlier != null && lane != null) {
            stored.remove(earlier);
            send(random, key(earlier.key.key().replaceFirst("\\d+$", "" + (lane.number() + 1)), earlier.key.client()));
        } else {
            String first = "session:" + steady.namespace.revision() + "." + "A".repeat(16) + "/0/1";
            String client = "c" + random.nextInt(1 + random.nextInt(6));
            send(random, key(random.nextBoolean() ? first : "k" + names++, client));
        }
    }

    private void send(Random random, IdempotencyKey key) {
        Query.GetContent read = new Query.GetContent(path("/" + FILE_BYTES[random.nextInt(FILE_BYTES.length)]));
        List<Command.Keyed> items =
                new ArrayList<>(Collections.nCopies(1 + random.nextInt(4), new Command.Keyed(read, null)));
        items.add(new Command.Keyed(file("/d/" + names++), null));
        Command command = new Command.Batch(items);

        RevisionedReply answer = apply(command, key);

        assertThat(answer.reply()).isInstanceOf(Reply.Results.class);
        stored.add(new Stored(command, key, encoded(answer)));
        while (stored.stream().mapToLong(Stored::largeBytes).sum() > ROOM) {
            dropOldestOfGreatestHolder();
        }
    }

    private void dropOldestOfGreatestHolder() {
        Map<String, Integer> held = new TreeMap<>();
        stored.forEach(one -> held.merge(one.key.client(), one.largeBytes(), Integer::sum));
        String greatest =
                Collections.max(held.entrySet(), Map.Entry.comparingByValue()).getKey();
        stored.stream()
                .filter(one -> one.key.client().equals(greatest) && one.largeBytes() > 0)
                .findFirst()
                .orElseThrow()
                .kept = false;
        dropped++;
    }

    private void retry(Stored first) {
        List<String> before = steady.names("/d");

        RevisionedReply answer = apply(first.command, first.key);

        assertThat(answer.replayed()).as(first.key.key()).isEqualTo(first.kept);
        if (first.kept) {
            assertThat(encoded(answer)).isEqualTo(first.reply);
        } else {
            assertThat(((Refusal) answer.reply()).code()).isEqualTo(ErrorCode.EKEYEXPIRED);
        }
        assertThat(steady.names("/d")).isEqualTo(before);
    }

    /** Twice this is beyond the life of a lane too, which is a little longer than a key's. */
    private void passOverHalfADay() {
        steady.pass(LIFE * 6 / 10);
        reloaded.pass(LIFE * 6 / 10);
        stored.removeIf(one -> one.expiresNext);
        stored.forEach(one -> one.expiresNext = true);
        assertThat(steady.keys()).isEqualTo(stored.size());
    }

    private void must(Command command) {
        steady.must(command);
        reloaded.must(command);
    }

    private RevisionedReply apply(Command command, IdempotencyKey key) {
        RevisionedReply answer = steady.apply(command, key);
        assertThat(encoded(reloaded.apply(command, key))).isEqualTo(encoded(answer));
        return answer;
    }

    private static byte[] encoded(RevisionedReply answer) {
        return ReplyCodec.encode(answer.reply(), FeatureLevel.NEWEST);
    }
}
