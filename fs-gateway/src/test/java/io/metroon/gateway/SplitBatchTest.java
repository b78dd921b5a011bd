package io.metroon.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.ServiceException;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.batch.SplitBatch;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Batches that need more work than one log entry may do: each of their changes copies 64 KiB for a snapshot. */
@Tag("full")
class SplitBatchTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int FILES = 300;
    private static final Caller ADA = new Caller("ada", List.of());
    private static final IdempotencyKey KEY = new IdempotencyKey("", "key", new byte[1], "");

    private final InProcessNamespace service = new InProcessNamespace(System::currentTimeMillis);

    private static FilePath path(String text) {
        return FilePath.parse(text);
    }

    private RevisionedReply run(Command command, @Nullable IdempotencyKey key) {
        return service.execute(command, key, TIMEOUT).toCompletableFuture().join();
    }

    private static List<Reply> replies(RevisionedReply answer) {
        return ((Reply.Results) answer.reply())
                .items().stream().map(Reply.Result::reply).toList();
    }

    @BeforeEach
    void fill() {
        service.raiseLevel();
        run(
                new Command.SetAttributes(
                        FilePath.ROOT,
                        true,
                        true,
                        new Attributes(0777, null, null, null, null, null, Map.of(), null),
                        Condition.NONE),
                null);
        run(
                new Command.PutContent(
                        path("/roots"),
                        new byte[1],
                        new Attributes(0600, null, null, null, null, null, Map.of(), null),
                        Condition.NONE),
                null);
        for (int i = 0; i < FILES; i++) {
            run(new Command.PutContent(path("/" + i), new byte[64 << 10], Attributes.NONE, Condition.NONE), null);
        }
        run(new Command.Snapshot(new SnapshotChange.Create(FilePath.ROOT, Name.of("s"), false)), null);
    }

    @AfterEach
    void close() {
        service.close();
    }

    /** Deletes each file, and then reads it and one that the user may not read. */
    private static Command deletesAndReads() {
        List<Command.Keyed> items = new ArrayList<>();
        for (int i = 0; i < FILES; i++) {
            items.add(new Command.Keyed(new Command.Delete(path("/" + i), false, false, Condition.NONE), null));
            items.add(new Command.Keyed(new Query.GetStat(path("/" + i), false, false), null));
            items.add(new Command.Keyed(new Query.GetContent(path("/roots")), null));
        }
        return new Command.As(ADA, new Command.Batch(items));
    }

    private static void assertComplete(RevisionedReply answer) {
        assertThat(replies(answer).stream()
                        .map(reply -> reply instanceof Refusal refusal
                                ? refusal.code().name()
                                : "done"))
                .containsExactlyElementsOf(Collections.nCopies(FILES, List.of("done", "ENOENT", "EACCES")).stream()
                        .flatMap(List::stream)
                        .toList());
    }

    @Test
    void allOperationsRunInOrder_withTheCallersRights_andARetryReplaysThem() {
        long before = service.revision();

        RevisionedReply first = run(deletesAndReads(), KEY);
        RevisionedReply again = run(deletesAndReads(), KEY);

        assertThat(first.revision()).isEqualTo(before + 3);
        assertComplete(first);
        assertComplete(again);
        assertThat(List.of(first.replayed(), again.replayed())).containsExactly(false, true);
    }

    @Test
    void aRetry_whoseLaterPartHasLostItsReply_doesNotCallItsOperationsRefused() {
        Refusal expired = new Refusal(ErrorCode.EKEYEXPIRED, "made room", null);
        SplitBatch.Log forgetful = (part, key, timeout) -> KEY.equals(key)
                ? service.append(part, key, timeout)
                : CompletableFuture.completedFuture(new RevisionedReply(service.revision(), expired, false));
        assertComplete(run(deletesAndReads(), KEY));

        RevisionedReply retry = SplitBatch.execute(service, forgetful, deletesAndReads(), KEY, TIMEOUT)
                .toCompletableFuture()
                .join();

        assertThat(retry.reply()).isEqualTo(expired);
    }

    @Test
    void aFailureAfterTheFirstPart_isAnUnknownOutcome_andARetryDoesTheRest() {
        AtomicInteger parts = new AtomicInteger();
        SplitBatch.Log lost = (part, key, timeout) -> parts.incrementAndGet() == 1
                ? service.append(part, key, timeout)
                : CompletableFuture.failedFuture(new ServiceException(ServiceException.Kind.UNAVAILABLE, "no leader"));

        assertThatThrownBy(() -> SplitBatch.execute(service, lost, deletesAndReads(), KEY, TIMEOUT)
                        .toCompletableFuture()
                        .join())
                .cause()
                .isInstanceOfSatisfying(
                        ServiceException.class,
                        e -> assertThat(e.kind()).isEqualTo(ServiceException.Kind.OUTCOME_UNKNOWN));

        RevisionedReply retry = run(deletesAndReads(), KEY);
        assertComplete(retry);
        List<Reply.Result> results = ((Reply.Results) retry.reply()).items();
        assertThat(List.of(
                        retry.replayed(),
                        results.get(0).replayed(),
                        results.get(3 * FILES - 3).replayed()))
                .containsExactly(false, true, false);
    }

    /** Makes enough work for several entries, and then deletes a missing file so often that a whole entry has only refusals. */
    private static Command deletesAndRefusals() {
        List<Command.Delete> changes = new ArrayList<>();
        for (int i = 0; i < 3 * FILES; i++) {
            changes.add(new Command.Delete(path(i < FILES ? "/" + i : "/late"), false, false, Condition.NONE));
        }
        return new Command.Batch(
                changes.stream().map(change -> new Command.Keyed(change, null)).toList());
    }

    @ParameterizedTest
    @CsvSource({"key, 11", "session:1.0123456789abcdef/0/1, 1470"})
    void aLateRetry_executesNoPartAgain(String text, int minutes) {
        IdempotencyKey key = new IdempotencyKey("", text, new byte[1], "");
        run(deletesAndRefusals(), key);
        run(new Command.PutContent(path("/late"), new byte[0], Attributes.NONE, Condition.NONE), null);
        service.pass(Duration.ofMinutes(minutes));

        RevisionedReply retry = run(deletesAndRefusals(), key);

        assertThat(retry.replayed()).isTrue();
        assertThat(replies(retry).subList(FILES, 3 * FILES)).allMatch(Refusal.class::isInstance);
    }
}
