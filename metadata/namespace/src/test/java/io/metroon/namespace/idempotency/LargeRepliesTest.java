package io.metroon.namespace.idempotency;

import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.key;
import static io.metroon.namespace.machine.Tester.path;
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
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bytes that stored replies take. */
class LargeRepliesTest {
    private static final int KEYS_MAX = 500;
    private static final long LIFE = 86_400_000;
    private static final Limits LIMITS = new Limits(64 << 10, 64 << 10, 64, 40, 1_000, KEYS_MAX, LIFE);
    /** Room for 15 replies of {@link #large}. */
    private static final long ROOM = KEYS_MAX * 2048L;
    /** The rest of a key's row. */
    private static final long ROW_BYTES = 200;

    private Tester tester = atLevel(FeatureLevel.NEWEST);

    private static Tester atLevel(int level) {
        Tester tester = new Tester(NamespaceStore.inMemory(), LIMITS, level);
        tester.must(content("/read", "x".repeat(64 << 10)));
        return tester;
    }

    /** Creates a file, and has a reply of over 64 KiB. */
    private static Command large(String path) {
        return new Command.Batch(List.of(
                new Command.Keyed(file(path), null), new Command.Keyed(new Query.GetContent(path("/read")), null)));
    }

    private RevisionedReply send(String client, int number) {
        return tester.apply(large("/" + client + number), key(client + number, client));
    }

    private void send(String client, int from, int to) {
        for (int i = from; i < to; i++) {
            assertThat(send(client, i).reply()).isInstanceOf(Reply.Results.class);
        }
    }

    /** The numbers of a client's requests whose retries get the first reply. */
    private List<Integer> replayed(String client, int count) {
        List<Integer> numbers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            RevisionedReply retry = send(client, i);
            if (retry.replayed()) {
                numbers.add(i);
            } else {
                assertExpired(retry);
            }
        }
        return numbers;
    }

    private static void assertExpired(RevisionedReply retry) {
        assertThat(retry.replayed()).isFalse();
        assertThat(retry.reply())
                .isInstanceOfSatisfying(
                        Refusal.class, refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.EKEYEXPIRED));
    }

    @Test
    void oneReply_hasAtMostTheResultsOfABatchAndOneMorePage() {
        tester = new Tester();
        Attributes attributes = new Attributes(
                null, null, null, null, null, null, Map.of("user.a", new Attributes.Setting(new byte[64 << 10])), null);
        tester.must(directory("/d"));
        for (int i = 0; i < 127; i++) {
            tester.must(Tester.create("/d/" + i, EntryType.FILE, attributes));
        }
        List<Command.Keyed> items = new ArrayList<>(
                Collections.nCopies(63, new Command.Keyed(new Query.GetStat(path("/d/0"), true, false), null)));
        items.addAll(
                Collections.nCopies(900, new Command.Keyed(new Query.GetPage(path("/d"), 1_000, null, null), null)));

        tester.apply(new Command.Batch(items), key("k"));

        assertThat(tester.bytesIn(Table.KEY)).isBetween(11L << 20, 13L << 20);
    }

    @Test
    void largeReplies_takeNoMoreThanTheirRoom_andTheOldestGoFirst() {
        send("a", 0, 100);

        assertThat(tester.bytesIn(Table.KEY)).isLessThan(ROOM + 100 * ROW_BYTES);
        assertThat(replayed("a", 100)).hasSize(15).startsWith(85);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRetryWhoseReplyIsGone_isNotExecuted(boolean numbered) {
        IdempotencyKey first = key(numbered ? lane(tester.namespace.revision(), 0, 1) : "first", "a");
        tester.apply(large("/once"), first);
        tester.must(delete("/once"));
        send("a", 0, 20);
        tester.pass(LIFE - 1);

        assertExpired(tester.apply(large("/once"), first));
        assertThat(tester.exists("/once")).isFalse();
    }

    @Test
    void whoeverHoldsMost_makesRoom_andSmallRepliesStay() {
        tester.apply(file("/small"), key("small", "greedy"));
        send("modest", 0, 3);
        send("greedy", 0, 50);
        send("late", 0, 4);

        assertThat(replayed("modest", 3)).hasSize(3);
        assertThat(replayed("late", 4)).hasSize(4);
        assertThat(replayed("greedy", 50)).hasSize(8).startsWith(42);
        assertThat(tester.apply(file("/small"), key("small", "greedy")).replayed())
                .isTrue();
    }

    @Test
    void theReplyToTheLargestTransactionOfAMount_isSmall() {
        Reply stamped = new Reply.Results(
                Collections.nCopies(Limits.DEFAULT.batchItemsMax(), new Reply.Result(new Reply.Done(), false)));

        assertThat(ReplyCodec.encode(stamped, FeatureLevel.NEWEST)).hasSizeLessThan(LargeReplies.SMALL_BYTES_MAX);
    }

    private static String lane(long begun, int lane, int number) {
        return "session:" + begun + "." + "A".repeat(16) + "/" + lane + "/" + number;
    }

    @Test
    void lanesThatBeganWithSmallReplies_cannotGrowBeyondTheRoom() {
        long begun = tester.namespace.revision();
        for (int i = 0; i < 50; i++) {
            tester.apply(file("/small" + i), key(lane(begun, i, 1), "a"));
        }
        for (int i = 0; i < 50; i++) {
            assertThat(tester.apply(large("/large" + i), key(lane(begun, i, 2), "b"))
                            .reply())
                    .isInstanceOf(Reply.Results.class);
        }

        assertThat(tester.bytesIn(Table.KEY)).isLessThan(ROOM + 50 * ROW_BYTES);
    }

    @Test
    void theNextRequestOfALane_freesTheRoomOfTheLast() {
        send("a", 0, 14);
        long begun = tester.namespace.revision();
        for (int number = 1; number < 50; number++) {
            tester.apply(large("/" + number), key(lane(begun, 0, number), "a"));
        }

        assertThat(replayed("a", 14)).hasSize(14);
    }

    @Test
    void repliesFromBeforeLevel14_stayUntilTheyExpire_andThenNothingIsLeft() throws IOException {
        tester = atLevel(13);
        send("old", 0, 20);
        tester.must(new Command.RaiseLevel(14));
        send("new", 0, 20);
        tester.load(tester.snapshot());

        assertThat(replayed("old", 20)).hasSize(20);
        assertThat(replayed("new", 20)).hasSize(15);
        tester.pass(LIFE);
        tester.reclaim();
        assertThat(tester.bytesIn(Table.KEY)).isZero();
    }
}
