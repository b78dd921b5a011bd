package io.metroon.namespace.idempotency;

import static io.metroon.namespace.machine.Tester.bytes;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.Digest;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.Table;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that number their requests. */
class SessionTest {
    private static final long LIFE = 10 * IdempotencyTable.STORED_MILLIS_MIN;
    private static final int KEYS_MAX = 10;

    private final Tester tester = new Tester(new Limits(64, 64, 64, 40, 100, KEYS_MAX, LIFE));
    private final String session = session(tester, "A");

    /** A session that begins now. */
    private static String session(Tester tester, String random) {
        return "session:" + tester.namespace.revision() + "." + random.repeat(16);
    }

    private static IdempotencyKey numbered(String session, int lane, long number) {
        return key(session + "/" + lane + "/" + number);
    }

    private RevisionedReply apply(Command command, int lane, long number) {
        return tester.apply(command, numbered(session, lane, number));
    }

    private void isExpired(Command command, String session, int lane, long number) {
        Digest before = tester.rowsDigest();
        Reply reply = tester.apply(command, numbered(session, lane, number)).reply();
        assertThat(reply)
                .isInstanceOfSatisfying(
                        Refusal.class, refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.EKEYEXPIRED));
        assertThat(tester.rowsDigest()).isEqualTo(before);
    }

    private static int keyRows(Tester tester) {
        int count = 0;
        for (Table table : List.of(Table.KEY, Table.EXPIRY)) {
            for (Iterator<Row> rows = tester.namespace.state().view().scan(table, new byte[0]); rows.hasNext(); ) {
                rows.next();
                count++;
            }
        }
        return count;
    }

    @Test
    void theSameNumberAgain_returnsTheFirstReply() {
        RevisionedReply first = apply(file("/a"), 0, 1);
        tester.must(delete("/a"));
        RevisionedReply second = apply(file("/a"), 0, 1);

        assertThat(second.replayed()).isTrue();
        assertThat(second.revision()).isEqualTo(first.revision());
        assertThat(((Reply.Stated) second.reply()).stat().inode())
                .isEqualTo(((Reply.Stated) first.reply()).stat().inode());
        assertThat(tester.exists("/a")).isFalse();
    }

    @Test
    void delayedDuplicatesOfEarlierRequests_haveNoEffect() {
        for (int number = 1; number <= 20; number++) {
            assertThat(apply(number % 2 == 1 ? file("/a") : delete("/a"), 0, number)
                            .reply())
                    .isNotInstanceOf(Refusal.class);
        }
        for (int number = 19; number > 0; number--) {
            isExpired(number % 2 == 1 ? file("/a") : delete("/a"), session, 0, number);
        }
        assertThat(apply(delete("/a"), 0, 20).replayed()).isTrue();
    }

    @Test
    void aRequestThatWasGivenUp_hasNoEffectAfterTheNextOne() {
        apply(file("/a"), 0, 1);
        apply(file("/b"), 0, 3);

        isExpired(delete("/a"), session, 0, 2);
    }

    @Test
    void theSameNumberWithAnotherRequest_isRefused_andTheFirstReplyStays() {
        apply(file("/a"), 0, 1);
        IdempotencyKey other = new IdempotencyKey("", numbered(session, 0, 1).key(), bytes("another"), "");

        assertThat(((Refusal) tester.apply(file("/b"), other).reply()).code()).isEqualTo(ErrorCode.EKEYREUSED);
        assertThat(apply(file("/a"), 0, 1).replayed()).isTrue();
    }

    @Test
    void lanesAndUsers_areIndependent() {
        apply(file("/a"), 1, 7);
        IdempotencyKey ofUser =
                new IdempotencyKey("user", numbered(session, 1, 7).key(), bytes("fingerprint"), "");

        assertThat(apply(file("/b"), 0, 1).replayed()).isFalse();
        assertThat(tester.apply(file("/c"), ofUser).replayed()).isFalse();
        assertThat(apply(file("/a"), 1, 7).replayed()).isTrue();
    }

    @Test
    @Tag("full")
    @Tag("budgets")
    void tenThousandRequests_leaveAsManyRowsAsLanes() {
        int before = keyRows(tester);
        for (int i = 0; i < 10_000; i++) {
            assertThat(apply(file("/" + i), i % 4, 1 + i / 4).reply()).isInstanceOf(Reply.Stated.class);
        }

        assertThat(tester.keys()).isEqualTo(4);
        assertThat(keyRows(tester) - before).isEqualTo(2 * 4);
    }

    @Test
    void aSessionInUse_outlivesTheLifeOfAKey() {
        for (int number = 1; number < 60; number++) {
            tester.stampMillis += LIFE / 3;
            assertThat(apply(file("/" + number), 0, number).reply()).isInstanceOf(Reply.Stated.class);
            assertThat(keyRows(tester)).isEqualTo(2);
            tester.stampMillis += LIFE / 3;
            assertThat(apply(file("/" + number), 0, number).replayed()).isTrue();
        }
    }

    @Test
    void aSilentSession_isLost_andNothingOfItIsExecutedAgain() throws IOException {
        apply(file("/a"), 0, 1);
        apply(file("/b"), 1, 1);
        tester.must(delete("/a"), delete("/b"));
        tester.stampMillis += LIFE;
        assertThat(apply(file("/a"), 0, 1).replayed()).isTrue();
        tester.stampMillis += LIFE;
        String next = session(tester, "B");
        tester.must(new Command.Reclaim(100));
        assertThat(tester.keys()).isZero();

        tester.load(tester.snapshot());
        isExpired(file("/a"), session, 0, 1);
        isExpired(file("/c"), session, 0, 2);
        isExpired(file("/c"), session, 2, 1);
        assertThat(tester.apply(file("/c"), numbered(next, 0, 1)).reply()).isInstanceOf(Reply.Stated.class);
    }

    @Test
    void aSessionFromTheFuture_isUnknown() {
        isExpired(file("/a"), "session:" + (tester.namespace.revision() + 1) + "." + "A".repeat(16), 0, 1);
        isExpired(file("/a"), "session:" + "9".repeat(18) + "." + "A".repeat(16), 0, 1);
    }

    @Test
    void aFullTable_dropsLanesOnlyAfterTenMinutesOfSilence() {
        for (int lane = 0; lane < KEYS_MAX; lane++) {
            apply(file("/" + lane), lane, 1);
        }
        tester.stampMillis += IdempotencyTable.STORED_MILLIS_MIN;
        for (int lane = 1; lane < KEYS_MAX; lane++) {
            assertThat(apply(delete("/" + lane), lane, 2).reply()).isEqualTo(new Reply.Done());
        }
        tester.stampMillis += LIFE / 16;
        assertThat(tester.apply(file("/plain"), key("plain")).reply()).isInstanceOf(Reply.Stated.class);

        isExpired(file("/0"), session, 0, 1);
        assertThat(apply(delete("/1"), 1, 2).replayed()).isTrue();
        assertThat(apply(file("/1"), 1, 3).reply()).isInstanceOf(Reply.Stated.class);
    }

    /** What the client gets from a release that knows no sessions, and while such members are left. */
    @Test
    void atTheFirstLevel_eachNumberIsAKey_whoseReplyOutlivesTheLevel() throws IOException {
        Tester old = new Tester(NamespaceStore.inMemory(), Limits.DEFAULT, FeatureLevel.FIRST);
        String early = session(old, "A");
        old.apply(file("/a"), numbered(early, 0, 1));
        old.apply(delete("/a"), numbered(early, 0, 2));
        assertThat(old.apply(file("/a"), numbered(early, 0, 1)).replayed()).isTrue();
        old.must(new Command.RaiseLevel(FeatureLevel.TENTH));

        assertThat(old.apply(file("/a"), numbered(early, 0, 1)).replayed()).isTrue();
        assertThat(old.apply(file("/b"), numbered(early, 0, 3)).replayed()).isFalse();
        assertThat(old.apply(delete("/a"), numbered(early, 0, 2)).replayed()).isTrue();
        assertThat(old.keys()).isEqualTo(3);
        old.load(old.snapshot());
        assertThat(old.apply(file("/b"), numbered(early, 0, 3)).replayed()).isTrue();
    }

    /** So the row of a lane never makes the search for an ordinary key needless. */
    @Test
    void aRequestOfTheFirstLevel_isReplayed_althoughADelayedOneHasBegunItsLane() {
        Tester old = new Tester(NamespaceStore.inMemory(), Limits.DEFAULT, FeatureLevel.FIRST);
        String early = session(old, "A");
        old.apply(file("/second"), numbered(early, 0, 2));
        old.must(new Command.RaiseLevel(FeatureLevel.NEWEST), delete("/second"));
        old.apply(file("/first"), numbered(early, 0, 1));

        assertThat(old.apply(file("/second"), numbered(early, 0, 2)).replayed()).isTrue();
        assertThat(old.exists("/second")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "session:0.AAAAAAAAAAAAAAAA/0/0",
                "session:0.AAAAAAAAAAAAAAAA/0/01",
                "session:0.AAAAAAAAAAAAAAAA/0",
                "session:0.AAAAAAAAAAAAAAA/0/1",
                "session:AAAAAAAAAAAAAAAA/0/1",
                "session:0.AAAAAAAAAAAAAAAA/0/1/",
                "0.AAAAAAAAAAAAAAAA/0/1",
                "session/0/1"
            })
    void otherKeysWithSlashesAndNumbers_areOrdinary(String text) {
        assertThat(LaneKey.parse(text)).isNull();
        assertThat(LaneKey.parse("session:0.AAAAAAAAAAAAAAAA/0/1")).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"k", "session:1.AAAAAAAAAAAAAAAA/0/1"})
    void aBatchWithTheKeyOfItsOwnOperation_countsItOnce(String text) throws IOException {
        tester.must(file("/taken"));
        Command batch = new Command.Batch(
                List.of(new Command.Keyed(file("/taken"), key(text, "client")), new Command.Keyed(file("/b"), null)));
        tester.apply(batch, key(text, "client"));

        assertThat(tester.keys()).isOne();
        tester.load(tester.snapshot());
        assertThat(tester.apply(batch, key(text, "client")).replayed()).isTrue();
    }
}
