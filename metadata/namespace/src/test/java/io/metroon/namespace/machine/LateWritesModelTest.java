package io.metroon.namespace.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.lease.LeaseRow;
import io.metroon.namespace.lease.Leases;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Lease;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Buffered writes of clients that come and go, among the links, snapshots, restores and deletes of {@link RandomFiles}. */
@Tag("full")
class LateWritesModelTest {
    private final Tester tester = new Tester(ModelFiles.LIMITS);
    private final ModelFiles model = new ModelFiles(tester);
    private final Map<Anchor.Handle, Watched> watched = new HashMap<>();
    private final Map<Long, List<Long>> lapses = new HashMap<>();
    private final Set<Long> away = new HashSet<>();
    private int refused;
    private int landedLate;

    /** @param foreign the revision at which another client has last changed the content that a handle shows */
    private record Watched(long openedAt, long contentVersion, long foreign) {}

    static LongStream seeds() {
        return Seeds.of("namespace", Effort.of(1, 6));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aWrite_isRefusedExactlyIfItIsLate_andAnotherClientHasChangedTheFile(long seed) throws IOException {
        Random random = new Random(seed);
        RandomFiles commands = new RandomFiles(random, model);
        for (int step = 0; refused < 8 || landedLate < 8; step++) {
            assertThat(step).as("%d refused, %d late", refused, landedLate).isLessThan(50_000);
            int kind = random.nextInt(60);
            if (kind == 0) {
                pass(Lease.LIFE_MILLIS);
                pass(Lease.GRACE_MILLIS);
            } else if (kind < 15 && !watched.isEmpty()) {
                List<Anchor.Handle> handles = List.copyOf(model.handles.keySet());
                writeBuffered(handles.get(random.nextInt(handles.size())), random);
            } else {
                run(commands.next(tester.stampMillis));
            }
        }
        new Tester(ModelFiles.LIMITS).load(tester.snapshot());
    }

    private void pass(long millis) {
        tester.stampMillis += millis;
        run(new Command.Reclaim(20));
    }

    private void run(Command command) {
        follow(command, tester.run(command));
    }

    private void writeBuffered(Anchor.Handle handle, Random random) {
        Watched file = Objects.requireNonNull(watched.get(handle));
        long seen = random.nextLong(file.openedAt, tester.namespace.revision() + 1);
        List<Long> all = lapses.getOrDefault(handle.lease(), List.of(0L));
        long lapsed = all.get(all.size() - 1);
        long lapsesSince = all.stream().filter(revision -> revision > seen).count();
        boolean late = away.contains(handle.lease()) || lapsesSince > 0;

        Reply reply = tester.run(write(new Anchor.Handle(handle.lease(), handle.id(), seen)));

        boolean restored = model.stopped.contains(handle);
        boolean stale = reply instanceof Refusal refusal && refusal.code() == ErrorCode.ESTALE;
        assertThat(stale)
                .as("seen %d, lapsed %d, %s: %s", seen, lapsed, file, reply)
                .isEqualTo(restored || (late && file.foreign > (lapsesSince > 1 ? seen : Math.max(seen, lapsed))));
        if (stale) {
            refused += restored ? 0 : 1;
        } else {
            landedLate += late && !(reply instanceof Refusal) ? 1 : 0;
            follow(write(handle), reply);
        }
    }

    private static Command write(Anchor.Handle handle) {
        return Tester.write(FilePath.ROOT.with(handle), 1, new Command.Data.Bytes(Tester.bytes("late")));
    }

    private void follow(Command command, Reply reply) {
        model.follow(command, reply);
        long revision = tester.namespace.revision();
        for (long lease : model.leases.keySet()) {
            if (new Leases(tester.namespace.state().view()).require(lease).phase() != LeaseRow.Phase.LAPSED) {
                away.remove(lease);
            } else if (away.add(lease)) {
                lapses.computeIfAbsent(lease, first -> new ArrayList<>()).add(revision);
            }
        }
        watched.keySet().retainAll(model.handles.keySet());
        for (Anchor.Handle handle : model.handles.keySet()) {
            long version = ((Reply.Stated) tester.ask(new Query.GetStat(FilePath.ROOT.with(handle), false, false)))
                    .stat()
                    .contentVersion();
            Watched before = watched.getOrDefault(handle, new Watched(revision, version, 0));
            boolean foreign = version != before.contentVersion && leaseOf(command) != handle.lease();
            watched.put(handle, new Watched(before.openedAt, version, foreign ? revision : before.foreign));
        }
    }

    /** The lease through whose handle a command changes content; 0 for none. */
    private static long leaseOf(Command command) {
        FilePath path = FilePath.ROOT;
        if (command instanceof Command.Write write) {
            path = write.path();
        } else if (command instanceof Command.SetAttributes set) {
            path = set.path();
        } else if (command instanceof Command.Copy copy) {
            path = copy.to();
        } else if (command instanceof Command.Lease lease && lease.change() instanceof LeaseChange.Open open) {
            path = open.path();
        }
        return path.anchor() instanceof Anchor.Handle handle ? handle.lease() : 0;
    }
}
