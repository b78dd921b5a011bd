package io.metroon.namespace.idempotency;

import static io.metroon.namespace.machine.Tester.bytes;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Command.RenameMode;
import io.metroon.namespace.Condition;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.codec.ReplyCodec;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.StateDigest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdempotencyTest {
    private static final long LIFE = 10_000;

    private final Tester tester = new Tester(new Limits(64, 64, 64, 40, 100, 3, LIFE));

    private void letTimePass(long millis) {
        tester.stampMillis += millis;
    }

    @Test
    void secondUse_returnsTheFirstReplyWithItsRevision() {
        RevisionedReply first = tester.apply(file("/a"), key("k"));
        tester.must(delete("/a"));
        RevisionedReply second = tester.apply(file("/a"), key("k"));

        assertThat(first.replayed()).isFalse();
        assertThat(second.replayed()).isTrue();
        assertThat(second.revision()).isEqualTo(first.revision());
        assertThat(((Reply.Stated) second.reply()).stat().inode())
                .isEqualTo(((Reply.Stated) first.reply()).stat().inode());
        assertThat(tester.exists("/a")).isFalse();
    }

    @Test
    void refusals_areReplayedToo() {
        RevisionedReply first = tester.apply(file("/no/a"), key("k"));
        tester.must(directory("/no"));
        RevisionedReply second = tester.apply(file("/no/a"), key("k"));

        Refusal refusal = (Refusal) first.reply();
        Refusal again = (Refusal) second.reply();
        assertThat(again.code()).isEqualTo(refusal.code());
        assertThat(again.path()).isEqualTo(refusal.path());
        assertThat(again.detail()).isEqualTo("/no: no such file or directory");
        assertThat(second.replayed()).isTrue();
        assertThat(tester.exists("/no/a")).isFalse();
    }

    @Test
    void theRefusalOfAnAnchor_isReplayed_whenItsDirectoryIsBack() {
        Tester newest = new Tester();
        long inode = newest.must(directory("/d")).inode();
        newest.must(file("/d/f"), Tester.rename("/d", "/away", RenameMode.REPLACE));
        Command anchored =
                new Command.Delete(Tester.path("/d/f").with(new Anchor.Inode(1, inode)), false, false, Condition.NONE);
        assertThat(((Refusal) newest.apply(anchored, key("k")).reply()).code()).isEqualTo(ErrorCode.ESTALE);
        newest.must(Tester.rename("/away", "/d", RenameMode.REPLACE));

        assertThat(newest.apply(anchored, key("k")).replayed()).isTrue();

        assertThat(newest.exists("/d/f")).isTrue();
    }

    @Test
    void sameKeyWithAnotherRequest_isRefused_andTheFirstReplyStays() {
        tester.apply(file("/a"), key("k"));
        RevisionedReply other = tester.apply(file("/b"), new IdempotencyKey("", "k", bytes("another"), ""));

        assertThat(((Refusal) other.reply()).code()).isEqualTo(ErrorCode.EKEYREUSED);
        assertThat(tester.apply(file("/a"), key("k")).replayed()).isTrue();
    }

    @Test
    void sameKeyOfAnotherUser_isAnotherKey() {
        tester.apply(file("/a"), key("k"));
        RevisionedReply other = tester.apply(file("/b"), new IdempotencyKey("user", "k", bytes("fingerprint"), ""));

        assertThat(other.reply()).isInstanceOf(Reply.Stated.class);
    }

    @Test
    void fullTable_refusesNewKeys_withoutStoringThem() {
        List.of("1", "2", "3").forEach(i -> tester.apply(file("/f" + i), key("k" + i)));
        StateDigest before = tester.namespace.digest();
        RevisionedReply full = tester.apply(file("/f4"), key("k4"));

        assertThat(((Refusal) full.reply()).code()).isEqualTo(ErrorCode.EKEYSFULL);
        assertThat(tester.exists("/f4")).isFalse();
        assertThat(tester.namespace.digest().digest()).isEqualTo(before.digest());
        assertThat(tester.apply(file("/f1"), key("k1")).replayed()).isTrue();
        tester.must(file("/without-key"));

        letTimePass(LIFE);
        assertThat(tester.apply(file("/f4"), key("k4")).reply()).isInstanceOf(Reply.Stated.class);
    }

    @Test
    void key_expiresByTheLogClock() {
        tester.apply(file("/a"), key("k"));
        letTimePass(LIFE - 1);
        assertThat(tester.apply(file("/a"), key("k")).replayed()).isTrue();
        letTimePass(1);
        RevisionedReply fresh = tester.apply(file("/a"), key("k"));

        assertThat(fresh.replayed()).isFalse();
        assertThat(((Refusal) fresh.reply()).code()).isEqualTo(ErrorCode.EEXIST);
    }

    /** Creates an existing name {@code count} times, each time with a new key. */
    private static void refuse(Tester tester, int from, int count) {
        for (int i = from; i < from + count; i++) {
            RevisionedReply answer = tester.apply(file("/taken"), key("refused-" + i));
            assertThat(((Refusal) answer.reply()).code()).isEqualTo(ErrorCode.EEXIST);
        }
    }

    private static Tester roomForThree() {
        return new Tester(new Limits(64, 64, 64, 40, 100, 3, 10 * IdempotencyTable.STORED_MILLIS_MIN));
    }

    @Test
    void refusals_dontFillTheTable() {
        Tester tester = roomForThree();
        tester.must(file("/taken"));
        tester.apply(file("/a"), key("a"));
        refuse(tester, 0, 10);

        assertThat(tester.apply(file("/b"), key("b")).reply()).isInstanceOf(Reply.Stated.class);
        assertThat(tester.apply(file("/c"), key("c")).reply()).isInstanceOf(Reply.Stated.class);
        assertThat(tester.apply(file("/a"), key("a")).replayed()).isTrue();
        assertThat(tester.keys()).isEqualTo(3);
    }

    @Test
    void fullTable_dropsOnlyKeysOlderThanTenMinutes() {
        Tester tester = roomForThree();
        List.of("1", "2", "3").forEach(i -> tester.apply(file("/f" + i), key("k" + i)));
        tester.stampMillis += IdempotencyTable.STORED_MILLIS_MIN - 1;
        assertThat(((Refusal) tester.apply(file("/f4"), key("k4")).reply()).code())
                .isEqualTo(ErrorCode.EKEYSFULL);

        tester.stampMillis += 1;
        assertThat(tester.apply(file("/f4"), key("k4")).reply()).isInstanceOf(Reply.Stated.class);
        assertThat(tester.apply(file("/f3"), key("k3")).replayed()).isTrue();
    }

    /** Creates files with new keys until a key is refused, and returns how many were stored. */
    private static int fill(Tester tester, String client) {
        for (int i = 0; ; i++) {
            String name = client + "-" + tester.namespace.revision();
            Reply reply = tester.apply(file("/" + name), key(name, client)).reply();
            if (reply instanceof Refusal refusal) {
                assertThat(refusal.code()).isEqualTo(ErrorCode.EKEYSFULL);
                return i;
            }
        }
    }

    private static Tester roomForHundred() {
        return new Tester(new Limits(64, 64, 64, 40, 100, 100, 10 * IdempotencyTable.STORED_MILLIS_MIN));
    }

    @Test
    void aClientThatUsesItsShare_isRefused_andOthersGoOn() {
        Tester tester = roomForHundred();
        assertThat(fill(tester, "greedy")).isEqualTo(75);

        RevisionedReply refused = tester.apply(file("/one-more"), key("one-more", "greedy"));
        assertThat(((Refusal) refused.reply()).detail())
                .isEqualTo("this client holds its share of the idempotency keys: retry in some minutes, or send fewer"
                        + " requests with a key");
        assertThat(tester.apply(file("/other"), key("other", "modest")).reply()).isInstanceOf(Reply.Stated.class);
        assertThat(fill(tester, "second")).isEqualTo(18);
        assertThat(tester.apply(file("/third"), key("third", "third")).reply()).isInstanceOf(Reply.Stated.class);
    }

    @Test
    void aRetryFromAnotherAddress_isTheSameRequest() {
        tester.apply(file("/a"), key("k", "10.0.0.1"));

        assertThat(tester.apply(file("/a"), key("k", "10.0.0.2")).replayed()).isTrue();
    }

    @Test
    void aClientsShare_isFreeAgain_whenItsKeysExpire() throws IOException {
        Tester tester = roomForHundred();
        for (int i = 0; i < 10; i++) {
            tester.apply(file("/" + i), key("k" + i, "greedy"));
        }
        Tester loaded = roomForHundred();
        loaded.load(tester.snapshot());
        loaded.stampMillis = tester.stampMillis + 10 * IdempotencyTable.STORED_MILLIS_MIN;
        // The last of them has expired and is still stored.
        assertThat(loaded.apply(file("/again"), key("k9", "greedy")).replayed()).isFalse();
        loaded.must(new Command.Reclaim(1_000));

        assertThat(loaded.keys()).isOne();
        assertThat(fill(loaded, "greedy")).isEqualTo(74);
    }

    @Test
    void refusal_isStoredForTenMinutes_otherRepliesUntilTheKeyExpires() {
        Tester tester = roomForThree();
        tester.must(file("/taken"));
        tester.apply(file("/a"), key("a"));
        refuse(tester, 0, 1);
        tester.must(delete("/taken"));
        tester.stampMillis += IdempotencyTable.STORED_MILLIS_MIN - 1;
        assertThat(tester.apply(file("/taken"), key("refused-0")).replayed()).isTrue();

        tester.stampMillis += 1;
        assertThat(tester.apply(file("/taken"), key("refused-0")).reply()).isInstanceOf(Reply.Stated.class);
        assertThat(tester.apply(file("/a"), key("a")).replayed()).isTrue();
    }

    @Test
    void housekeeping_freesExpiredKeys() {
        tester.apply(file("/a"), key("k"));
        assertThat(tester.hasReclaimable()).isFalse();
        tester.stampMillis += LIFE;
        assertThat(tester.hasReclaimable()).isTrue();

        tester.must(new Command.Reclaim(10));
        assertThat(tester.hasReclaimable()).isFalse();
        assertThat(tester.keys()).isZero();
    }

    @Test
    void batchItems_haveTheirOwnKeys() {
        Command.Batch batch = new Command.Batch(List.of(
                new Command.Keyed(file("/a"), key("a")),
                new Command.Keyed(file("/b"), null),
                new Command.Keyed(file("/a"), key("a"))));
        Reply.Results first = (Reply.Results) tester.run(batch);
        Reply.Results second = (Reply.Results) tester.run(batch);

        assertThat(first.items().stream().map(Reply.Result::replayed)).containsExactly(false, false, true);
        assertThat(second.items().stream().map(Reply.Result::replayed)).containsExactly(true, false, true);
        assertThat(((Refusal) second.items().get(1).reply()).code()).isEqualTo(ErrorCode.EEXIST);
    }

    @Test
    void batchWithAKey_isReplayedAsAWhole() {
        Command.Batch batch = new Command.Batch(List.of(
                new Command.Keyed(file("/a"), null),
                new Command.Keyed(new Query.GetStat(FilePath.ROOT, true, false), null),
                new Command.Keyed(new Query.GetPage(FilePath.ROOT, 10, null, null), null),
                new Command.Keyed(Tester.content("/c", "c"), null),
                new Command.Keyed(new Query.GetContent(Tester.path("/c")), null),
                new Command.Keyed(delete("/a"), null)));
        RevisionedReply first = tester.apply(batch, key("batch"));
        RevisionedReply second = tester.apply(batch, key("batch"));

        assertThat(second.replayed()).isTrue();
        assertThat(ReplyCodec.encode(second.reply(), FeatureLevel.FIRST))
                .isEqualTo(ReplyCodec.encode(first.reply(), FeatureLevel.FIRST));
        assertThat(((Reply.Results) second.reply()).items()).hasSize(6);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "a b", "\u00e4", "\u007f"})
    void keys_otherThanVisibleAscii_areRefused(String key) {
        RevisionedReply answer = tester.apply(file("/a"), key(key));

        assertThat(((Refusal) answer.reply()).code()).isEqualTo(ErrorCode.EINVAL);
        assertThat(tester.exists("/a")).isFalse();
    }

    @Test
    void keys_have255CharactersAtMost() {
        assertThat(tester.apply(file("/a"), key("k".repeat(255))).reply()).isInstanceOf(Reply.Stated.class);
        assertThat(tester.apply(file("/b"), key("k".repeat(256))).reply()).isInstanceOf(Refusal.class);
    }
}
