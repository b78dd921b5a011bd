package io.metroon.replica;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.Entry;
import io.metroon.consensus.EntryKind;
import io.metroon.consensus.Hash128;
import io.metroon.consensus.LogRecord;
import io.metroon.consensus.Vote;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.EpochConfigCodec;
import io.metroon.consensus.epoch.Member;
import io.metroon.replica.disk.Disk;
import io.metroon.replica.log.LogSettings;
import io.metroon.replica.log.Meta;
import io.metroon.replica.log.MetaFile;
import io.metroon.replica.log.NextLog;
import io.metroon.replica.log.RecoveredLog;
import io.metroon.replica.log.StoreRefusedException;
import io.metroon.replica.log.WriteAheadLog;
import io.metroon.replica.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.LongStream;

/**
 * The last resort when so many members are permanently lost that no quorum is left: a new epoch with one survivor as
 * its only member. This may lose changes; {@link #assess} says which before anything is changed. The node must not run
 * meanwhile, and no other former member may ever run again with its old data directory.
 */
public final class LossOfQuorumRecovery {
    private static final String SNAPSHOTS = "snapshots";
    private static final String LOG = "log";
    /** Epoch numbers that are skipped, since lost members may have begun epochs that the survivor doesn't know. */
    private static final long EPOCHS_SKIPPED = 1_000;
    /** Of values after a damaged one, which are dropped anyway. */
    private static final long WAITING_BYTES_MAX = 1 << 20;

    private static final int APPLIED_BYTES_MAX = 1 << 20;

    private final Disk disk;
    private final LogSettings settings;
    private final Meta meta;
    private final List<String> caveats;

    /**
     * The consequences of continuing with this survivor.
     *
     * @param epoch the newest that it knows
     * @param certainUpTo all entries up to this slot are known to be chosen
     * @param keptUpTo all entries up to this slot are kept, chosen or not
     * @param dropped slots after a gap, or after an unfinished change of members, whose votes are dropped
     * @param givesUp what is lost, in sentences that the operator must agree to
     */
    public record Assessment(
            EpochConfig epoch, long certainUpTo, long keptUpTo, List<Long> dropped, List<String> givesUp) {}

    private LossOfQuorumRecovery(Disk disk, LogSettings settings, Meta meta, List<String> caveats) {
        this.caveats = List.copyOf(caveats);
        this.disk = disk;
        this.settings = settings;
        this.meta = meta;
    }

    /**
     * Whether so many epochs lie between two that a recovery must be assumed, after which slots may have other entries. The survivor
     * may have been some epochs behind, so half of the skipped numbers suffice.
     */
    public static boolean liesBetween(long epoch, long other) {
        return Math.abs(other - epoch) >= EPOCHS_SKIPPED / 2;
    }

    /**
     * Opens the data directory of the survivor.
     *
     * @throws IOException naming what is wrong with the directory
     */
    public static LossOfQuorumRecovery of(Disk disk, LogSettings settings) throws IOException {
        return of(disk, settings, List.of());
    }

    /**
     * Opens the data directory of a survivor about which the caller knows more than its log tells.
     *
     * @param caveats further sentences for {@link Assessment#givesUp}
     * @throws IOException naming what is wrong with the directory
     */
    public static LossOfQuorumRecovery of(Disk disk, LogSettings settings, List<String> caveats) throws IOException {
        return new LossOfQuorumRecovery(disk, settings, MetaFile.load(disk).meta(), caveats);
    }

    /**
     * Writes the newest state that the survivor's state machine keeps on its own disk as a snapshot: only those and the log are
     * read here. If the state is {@linkplain StateMachine#doubtedFrom in doubt}, as much as possible is applied again from the log:
     * the base is the oldest state from which the log leads to the newest. That may be the newest itself, which is better than none.
     *
     * @param machine as it is on the disk
     */
    public static <R> void writeKeptState(Disk disk, StateMachine<R> machine) throws IOException {
        writeKeptState(disk, LogSettings.DEFAULT, machine);
    }

    static <R> void writeKeptState(Disk disk, LogSettings settings, StateMachine<R> machine) throws IOException {
        Meta meta = MetaFile.load(disk).meta();
        SnapshotStore store =
                SnapshotStore.open(disk, SNAPSHOTS, meta.identity().cluster());
        Applier<R> applier = new Applier<>(machine, ReplicaSettings.DEFAULT, Observer.NONE, meta.initial());
        long written = store.newestWhole().map(SnapshotStore.Snapshot::slot).orElse(0L);
        if (machine.doubtedFrom() != Long.MAX_VALUE) {
            List<Applier.Content> checkpoints = applier.kept().stream()
                    .filter(kept -> kept.slot() > written)
                    .sorted(Comparator.comparingLong(Applier.Content::slot))
                    .toList();
            long newest =
                    checkpoints.stream().mapToLong(Applier.Content::slot).reduce(machine.appliedSlot(), Math::max);
            if (reachFrom(written, disk, settings, meta) >= newest) {
                return;
            }
            for (Applier.Content checkpoint : checkpoints) {
                if (reachFrom(checkpoint.slot(), disk, settings, meta) >= newest) {
                    write(checkpoint, store);
                    return;
                }
            }
        }
        if (applier.resume(written + 1)) {
            write(applier.freeze(), store);
        }
    }

    private static void write(Applier.Content state, SnapshotStore store) throws IOException {
        store.write(state.slot(), state.runningHash(), state.epoch(), state::writeTo);
    }

    /** How far the log leads from a state at this slot; -1 if {@link #assess} would refuse that state. */
    private static long reachFrom(long slot, Disk disk, LogSettings settings, Meta meta) throws IOException {
        RecoveredLog opened = WriteAheadLog.open(disk, LOG, settings, meta, slot, slot, WAITING_BYTES_MAX);
        try {
            return lacksState(opened) ? -1 : keptUpTo(opened);
        } finally {
            opened.log().close();
        }
    }

    /**
     * Reads the survivor's data. Changes no more than any start does.
     *
     * @throws IOException if its log can't be recovered
     */
    public Assessment assess() throws IOException {
        RecoveredLog opened = open();
        try {
            return assess(opened);
        } finally {
            opened.log().close();
        }
    }

    private RecoveredLog open() throws IOException {
        SnapshotStore store =
                SnapshotStore.open(disk, SNAPSHOTS, meta.identity().cluster());
        long snapshotSlot =
                store.newestWhole().map(SnapshotStore.Snapshot::slot).orElse(0L);
        return WriteAheadLog.open(disk, LOG, settings, meta, snapshotSlot, store.stateSlot(), WAITING_BYTES_MAX);
    }

    /** A lost snapshot may have come from a peer. Then the votes below it are not all for chosen values. */
    private static boolean lacksState(RecoveredLog opened) {
        return opened.chosenMark() < opened.stateSlot();
    }

    private Assessment assess(RecoveredLog opened) throws IOException {
        if (lacksState(opened)) {
            throw new StoreRefusedException(
                    StoreRefusedException.Reason.UNREPAIRABLE,
                    "this member had the state up to slot " + opened.stateSlot()
                            + ", but its data is now only known to be right up to slot " + opened.chosenMark()
                            + ": only another member can supply the rest");
        }
        long kept = keptUpTo(opened);
        long certain =
                Math.min(kept, Math.max(opened.chosenMark(), opened.config().startsAfter()));
        List<Long> dropped = dropped(opened, kept);
        return new Assessment(opened.config(), certain, kept, dropped, givesUp(certain, kept, dropped));
    }

    private static long keptUpTo(RecoveredLog opened) {
        long kept = opened.chosenMark();
        for (Vote vote : opened.votes()) {
            if (vote.slot() != kept + 1 || !isKept(vote, opened.config())) {
                break;
            }
            kept = vote.slot();
        }
        return kept;
    }

    private static List<Long> dropped(RecoveredLog opened, long kept) {
        TreeSet<Long> dropped = new TreeSet<>();
        opened.votes().stream().map(Vote::slot).filter(slot -> slot > kept).forEach(dropped::add);
        LongStream.rangeClosed(kept + 1, opened.writtenMark())
                .filter(opened.log()::holds)
                .forEach(dropped::add);
        return List.copyOf(dropped);
    }

    /** A seal that is not known to be chosen is dropped: its epoch would have members that are lost. */
    private static boolean isKept(Vote vote, EpochConfig config) {
        Entry entry = vote.entry();
        return entry != null
                && (entry.kind() != EntryKind.SEAL
                        || EpochConfigCodec.decode(entry.payload()).epoch() <= config.epoch());
    }

    private List<String> givesUp(long certain, long kept, List<Long> dropped) {
        List<String> givesUp = new ArrayList<>();
        givesUp.add("whatever only the lost members held: every change after slot " + kept
                + ", even if a client was told that it succeeded");
        if (kept > certain) {
            givesUp.add("certainty: the changes from slot " + (certain + 1) + " to slot " + kept
                    + " take effect, though some may never have been chosen");
        }
        if (!dropped.isEmpty()) {
            givesUp.add("the votes held here for the slots " + dropped
                    + ", which follow a missing one or a change of members");
        }
        givesUp.addAll(caveats);
        givesUp.add("all other members: their old data directories must never run again");
        return givesUp;
    }

    /**
     * Begins the new epoch. From the next start on, this node is a cluster of one; add others as usual.
     *
     * @param agreed the result of {@link #assess} that the operator agreed to
     * @return the new configuration
     * @throws IOException if the disk fails, or if the data changed since the assessment; in that case nothing was
     *     changed
     */
    public EpochConfig proceed(Assessment agreed) throws IOException {
        RecoveredLog opened = open();
        EpochConfig alone;
        try {
            if (!assess(opened).equals(agreed)) {
                throw new IOException("the data directory has changed since it was looked at: look again");
            }
            alone = alone(opened.config(), agreed.keptUpTo() + 1);
            Ballot ballot = new Ballot(0, meta.identity().node());
            Entry seal = Entry.of(alone.startsAfter(), ballot, EntryKind.SEAL, 0, EpochConfigCodec.encode(alone));
            List<LogRecord> records = new ArrayList<>();
            // The seal belongs to the old epoch, like any seal. After a crash between the two records the directory is
            // readable, and a second attempt seals the same slot.
            records.add(new LogRecord.Chosen(opened.config().epoch(), seal));
            records.add(new LogRecord.EpochStarted(alone, alone.startsAfter()));
            opened.log().append(records, opened.lastLsn() + records.size(), alone.startsAfter());
            opened.log().sync();
        } finally {
            opened.log().close();
        }
        MetaFile file = MetaFile.load(disk);
        file.write(file.meta().with(alone, Ballot.NONE));
        return alone;
    }

    /**
     * As {@link #proceed(Assessment)}, and the new epoch goes on after a much later slot, so that the slots of the changes that are
     * given up are not used again. The survivor gets a snapshot there, and an empty log, since one log can't span that far.
     *
     * @param machine empty; the survivor's snapshot and log are applied to it
     * @param slot beyond all that the lost members can have reached
     */
    public <R> EpochConfig proceed(Assessment agreed, StateMachine<R> machine, long slot) throws IOException {
        Applier<R> applier = applied(agreed, machine);
        SnapshotStore store =
                SnapshotStore.open(disk, SNAPSHOTS, meta.identity().cluster());
        EpochConfig alone = proceed(agreed);
        NextLog.prepare(disk, LOG, settings, MetaFile.load(disk).meta(), slot);
        machine.skip(slot, 0);
        try (StateMachine.Frozen state = machine.freeze()) {
            store.write(slot, applier.runningHash().then(new Hash128(slot, 0)), alone, out -> {
                Applier.writeFirstHeader(slot, out);
                state.writeTo(out);
            });
        }
        NextLog.adopt(disk, LOG, slot);
        return alone;
    }

    /** Gives an empty state machine the state with which the survivor would continue. Changes no more than any start does. */
    public <R> void replay(Assessment assessed, StateMachine<R> machine) throws IOException {
        applied(assessed, machine);
    }

    private <R> Applier<R> applied(Assessment assessed, StateMachine<R> machine) throws IOException {
        Applier<R> applier = new Applier<>(machine, ReplicaSettings.DEFAULT, Observer.NONE, meta.initial());
        Optional<SnapshotStore.Snapshot> newest =
                SnapshotStore.open(disk, SNAPSHOTS, meta.identity().cluster()).newestWhole();
        if (newest.isPresent()) {
            try (InputStream in = newest.get().openStream()) {
                applier.load(newest.get().manifest(), in);
            }
        }
        try (WriteAheadLog log = open().log()) {
            while (applier.slot() < assessed.keptUpTo()) {
                List<Entry> entries = log.read(applier.slot() + 1, assessed.keptUpTo(), APPLIED_BYTES_MAX);
                if (entries.isEmpty()) {
                    throw new IOException("the entry of slot " + (applier.slot() + 1) + " can't be read from the log");
                }
                applier.apply(entries, () -> {});
            }
        }
        return applier;
    }

    private EpochConfig alone(EpochConfig last, long slot) {
        int node = meta.identity().node();
        Member self = last.member(node)
                .map(member -> member.as(Member.Role.VOTER))
                .orElseThrow(
                        () -> new IllegalStateException("node " + node + " is no member of epoch " + last.epoch()));
        return new EpochConfig(last.epoch() + EPOCHS_SKIPPED, last.engine(), List.of(self), 1, 1).startingAfter(slot);
    }
}
