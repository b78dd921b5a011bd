package io.metroon.replica;

import io.metroon.consensus.Entry;
import io.metroon.consensus.EntryKind;
import io.metroon.consensus.Hash128;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.EpochConfigCodec;
import io.metroon.replica.health.MachineReport;
import io.metroon.replica.health.StateChecksum;
import io.metroon.replica.snapshot.FetchedState;
import io.metroon.replica.snapshot.SnapshotManifest;
import io.metroon.replica.snapshot.SnapshotStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies chosen entries in order: skips repeated commands, calls the state machine, and decides where a snapshot is due. On the
 * apply lane.
 *
 * @param <R> a reply
 */
final class Applier<R> {
    private static final int SESSIONS_BYTES_MAX = 64 << 20;
    private static final byte[] NO_NOTE = {};
    /** Checksums kept until {@link #takeMarks}; a replica compares no more. */
    private static final int MARKS_MAX = 1_024;

    private final StateMachine<R> machine;
    private final Optional<KeptStates> states;
    private final ReplicaSettings settings;
    private final Observer observer;
    private final SessionTable sessions = new SessionTable();
    private long slot;
    private Hash128 runningHash;
    private EpochConfig epoch;
    private final Deque<StateChecksum> marks = new ArrayDeque<>();
    private long markedSlot;
    private long bytesSinceMark;

    /**
     * The result of one command entry.
     *
     * @param slot of the entry
     * @param call the session and the command
     * @param verdict whether the command was executed, and if not, why
     * @param reply of the state machine, if it was executed
     */
    record Result<R>(
            long slot,
            SessionCall call,
            SessionTable.Verdict verdict,
            @Nullable R reply) {}

    /** At slot 0; {@code first} is the oldest configuration that this node knows. */
    Applier(StateMachine<R> machine, ReplicaSettings settings, Observer observer, EpochConfig first) {
        this.machine = machine;
        this.states = machine.keeps();
        this.settings = settings;
        this.observer = observer;
        this.runningHash = Hash128.ZERO;
        this.epoch = first;
        states.ifPresent(known -> known.noteWith(() -> note().encode()));
    }

    long slot() {
        return slot;
    }

    /** The report of the state machine for the other nodes; on any lane. */
    MachineReport report() {
        return machine.report();
    }

    /** See {@link StateMachine#isShortOfSpace}; on any lane. */
    boolean isShortOfSpace() {
        return machine.isShortOfSpace();
    }

    /** See {@link StateMachine#failedSlot}; on any lane. */
    long failedSlot() {
        return machine.failedSlot();
    }

    /** See {@link StateMachine#doubtedFrom}; on any lane. */
    long doubtedFrom() {
        return machine.doubtedFrom();
    }

    /** See {@link StateMachine#foundWrong}. */
    void foundWrong() {
        machine.foundWrong();
    }

    /** See {@link StateMachine#rebuilt}. */
    void rebuilt() {
        machine.rebuilt();
    }

    Hash128 runningHash() {
        return runningHash;
    }

    /** The configuration in force after the slot. A node that joined late doesn't know it before the first seal. */
    EpochConfig epoch() {
        return epoch;
    }

    /**
     * Applies consecutive entries, until the state machine {@linkplain StateMachine#hasStopped has stopped}. {@code snapshotDue} runs right
     * after each entry at which a snapshot is due.
     */
    List<Result<R>> apply(List<Entry> entries, Runnable snapshotDue) {
        List<Result<R>> results = new ArrayList<>(entries.size());
        for (Entry entry : entries) {
            if (machine.hasStopped()) {
                break;
            }
            if (entry.slot() <= slot) {
                continue;
            }
            if (entry.slot() != slot + 1) {
                throw new IllegalStateException("slot " + entry.slot() + " follows slot " + slot);
            }
            slot = entry.slot();
            runningHash = runningHash.then(entry.hash());
            bytesSinceMark += entry.weight();
            // Before the entry is applied, because the state may be saved with it.
            boolean due = isSnapshotDue();
            if (entry.kind() == EntryKind.COMMAND) {
                results.add(applyCommand(entry));
            } else {
                if (entry.kind() == EntryKind.SEAL) {
                    epoch = EpochConfigCodec.decode(entry.payload());
                }
                skip(entry);
                observer.onApplied(entry, false);
            }
            markState();
            if (due && hasState()) {
                snapshotDue.run();
            }
        }
        return results;
    }

    /** Offers an entry that is not chosen yet to the state machine, if it is a command and the next. */
    void prepare(Entry entry) {
        if (entry.slot() == slot + 1 && machine.appliedSlot() == slot && entry.kind() == EntryKind.COMMAND) {
            SessionCall call = SessionCall.decode(entry.payload());
            if (!call.isOpening()) {
                machine.prepare(entry.slot(), entry.stamp(), call.command());
            }
        }
    }

    /**
     * Whether the state can become a snapshot. A state machine may be ahead of this slot if an earlier release closed it, and a node
     * that joined late doesn't know the configuration of early slots.
     */
    boolean hasState() {
        return epoch.startsAfter() <= slot && machine.appliedSlot() == slot;
    }

    private void markState() {
        boolean due = slot % StateChecksum.EVERY_SLOTS == 0 || slot == machine.failedSlot();
        if (!due || machine.appliedSlot() != slot) {
            return;
        }
        Hash128 digest = machine.digest();
        if (!digest.equals(Hash128.ZERO)) {
            marks.add(new StateChecksum(slot, digest));
            if (marks.size() > MARKS_MAX) {
                marks.remove();
            }
        }
    }

    /** The checksums taken since the last call, oldest first. */
    List<StateChecksum> takeMarks() {
        List<StateChecksum> taken = List.copyOf(marks);
        marks.clear();
        return taken;
    }

    private Result<R> applyCommand(Entry entry) {
        SessionCall call = SessionCall.decode(entry.payload());
        if (call.isOpening()) {
            long id = sessions.open(entry.slot(), call.sequence());
            skip(entry);
            observer.onApplied(entry, false);
            SessionCall opened = new SessionCall(0, call.sequence(), id, call.command());
            return new Result<>(entry.slot(), opened, SessionTable.Verdict.EXECUTE, null);
        }
        SessionTable.Verdict verdict = sessions.admit(entry.slot(), call);
        R reply = null;
        // A state machine that was closed cleanly may already be ahead of this slot.
        boolean execute = verdict == SessionTable.Verdict.EXECUTE && entry.slot() > machine.appliedSlot();
        if (execute) {
            reply = machine.apply(entry.slot(), entry.stamp(), call.command());
        } else {
            skip(entry);
        }
        observer.onApplied(entry, execute);
        return new Result<>(entry.slot(), call, verdict, reply);
    }

    private void skip(Entry entry) {
        if (entry.slot() > machine.appliedSlot()) {
            machine.skip(entry.slot(), entry.stamp());
        }
    }

    /**
     * Whether a snapshot is due at the slot just applied. Depends on the log alone, so all replicas take snapshots at the same
     * slots.
     */
    private boolean isSnapshotDue() {
        boolean due = slot - markedSlot >= settings.snapshotIntervalSlots()
                || bytesSinceMark >= settings.snapshotIntervalBytes();
        if (due) {
            markedSlot = slot;
            bytesSinceMark = 0;
        }
        return due;
    }

    // ---- states that the state machine keeps ----

    private StateNote note() {
        return new StateNote(slot, runningHash, epoch, header());
    }

    /**
     * Keeps the state at the slot just applied.
     *
     * @return as {@link KeptStates#keep}; empty if the state machine keeps none, so that a snapshot must be written
     */
    Optional<CompletableFuture<Void>> keep() {
        return states.map(KeptStates::keep);
    }

    /** The kept states as contents of snapshots, newest first; on any lane. */
    List<Content> kept() throws IOException {
        List<Content> contents = new ArrayList<>();
        for (KeptStates.Kept kept : states.map(KeptStates::kept).orElse(List.of())) {
            StateNote note = StateNote.decode(kept.note());
            contents.add(new Content(note.slot(), note.runningHash(), note.epoch(), note.header(), kept));
        }
        return contents;
    }

    /** Deletes the kept states at other slots; on any lane. */
    void retain(LongPredicate slots) {
        states.ifPresent(known -> known.retain(slots));
    }

    /**
     * Continues with the newest state that the state machine has on its disk, unless it is older than a slot.
     *
     * @return whether there was one; else nothing was changed
     */
    boolean resume(long atLeast) throws IOException {
        byte[] saved = states.map(KeptStates::note).orElse(NO_NOTE);
        if (saved.length > 0) {
            StateNote note = StateNote.decode(saved);
            if (note.slot() >= atLeast && note.slot() == machine.appliedSlot()) {
                takeOver(note);
                return true;
            }
        }
        return returnTo(atLeast, Long.MAX_VALUE, machine.appliedSlot());
    }

    /**
     * Returns to the newest kept state between two slots, even from a newer one.
     *
     * @return whether there was one; else nothing was changed
     */
    boolean returnTo(long atLeast, long atMost) throws IOException {
        return returnTo(atLeast, atMost, -1);
    }

    private boolean returnTo(long atLeast, long atMost, long present) throws IOException {
        for (KeptStates.Kept kept : states.map(KeptStates::kept).orElse(List.of())) {
            if (atLeast <= kept.slot() && kept.slot() <= atMost) {
                takeOver(StateNote.decode(kept.note()));
                marks.clear();
                if (present < kept.slot()) {
                    states.orElseThrow().restore(kept);
                }
                return true;
            }
        }
        return false;
    }

    /** Whether {@link #receive} works. A state machine that is ahead of this slot must not go back, and so needs a snapshot. */
    boolean receives() {
        return states.isPresent() && machine.appliedSlot() <= slot;
    }

    /** Has the state machine write the snapshot of a peer in its own format; on any thread. */
    FetchedState receive(SnapshotManifest manifest, InputStream snapshot) throws IOException {
        StateNote note = new StateNote(manifest.slot(), manifest.runningHash(), manifest.epoch(), readHeader(snapshot));
        KeptStates.Received state = states.orElseThrow().receive(note.encode(), snapshot);
        return new FetchedState(
                manifest,
                replaces -> {
                    takeOver(note);
                    if (replaces) {
                        marks.clear();
                    }
                    state.install();
                },
                state::discard);
    }

    // ---- snapshots ----

    /** The snapshot of a peer that is in the snapshot store; on any lane. */
    FetchedState stored(SnapshotStore.Snapshot snapshot) {
        snapshot.pin();
        return new FetchedState(
                snapshot.manifest(),
                replaces -> {
                    try (InputStream content = snapshot.openStream()) {
                        if (replaces) {
                            retain(any -> false);
                            reload(snapshot.manifest(), content);
                        } else {
                            load(snapshot.manifest(), content);
                        }
                    }
                    snapshot.unpin();
                },
                snapshot::unpin);
    }

    /** The state at the slot just applied, for a snapshot. */
    Content freeze() {
        return new Content(slot, runningHash, epoch, header(), machine.freeze());
    }

    /**
     * The content of a snapshot.
     *
     * @param slot of the snapshot
     * @param runningHash the chain of entry hashes up to it
     * @param epoch the configuration in force after it
     * @param header this class's own state, encoded
     * @param state of the state machine, at the same slot
     */
    record Content(long slot, Hash128 runningHash, EpochConfig epoch, byte[] header, StateMachine.Frozen state) {
        void writeTo(OutputStream out) throws IOException {
            DataOutputStream sized = new DataOutputStream(out);
            sized.writeInt(header.length);
            sized.write(header);
            sized.flush();
            state.writeTo(out);
        }

        InputStream open() throws IOException {
            byte[] sized = ByteBuffer.allocate(Integer.BYTES + header.length)
                    .putInt(header.length)
                    .put(header)
                    .array();
            return new SequenceInputStream(new ByteArrayInputStream(sized), state.open());
        }
    }

    private byte[] header() {
        return header(markedSlot, bytesSinceMark, sessions);
    }

    /** Writes this class's part of a snapshot with which a new cluster begins: it has no sessions. */
    static void writeFirstHeader(long slot, OutputStream snapshot) throws IOException {
        byte[] header = header(slot, 0, new SessionTable());
        new DataOutputStream(snapshot).writeInt(header.length);
        snapshot.write(header);
    }

    private static byte[] header(long markedSlot, long bytesSinceMark, SessionTable sessions) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeLong(markedSlot);
            out.writeLong(bytesSinceMark);
            sessions.writeTo(out);
        } catch (IOException e) {
            throw new IllegalStateException("writing to memory failed", e);
        }
        return bytes.toByteArray();
    }

    /**
     * Reads everything that {@link #load} would read of a snapshot, and changes nothing. A state machine that has loaded half a
     * snapshot would be unusable.
     *
     * @throws IOException when it is damaged
     */
    void check(long snapshotSlot, InputStream snapshot) throws IOException {
        readHeader(snapshot);
        if (machine.appliedSlot() < snapshotSlot) {
            snapshot.transferTo(OutputStream.nullOutputStream());
        }
    }

    /**
     * Loads a snapshot. A state machine that is already at its slot or later keeps its state.
     *
     * @throws IOException when it is damaged
     */
    void load(SnapshotManifest manifest, InputStream snapshot) throws IOException {
        takeOver(new StateNote(manifest.slot(), manifest.runningHash(), manifest.epoch(), readHeader(snapshot)));
        if (machine.appliedSlot() < slot) {
            machine.load(snapshot);
        }
    }

    /**
     * Loads a snapshot, even if the state machine has a newer state.
     *
     * @throws IOException when it is damaged
     */
    void reload(SnapshotManifest manifest, InputStream snapshot) throws IOException {
        takeOver(new StateNote(manifest.slot(), manifest.runningHash(), manifest.epoch(), readHeader(snapshot)));
        marks.clear();
        machine.load(snapshot);
    }

    private void takeOver(StateNote note) throws IOException {
        DataInputStream fields = new DataInputStream(new ByteArrayInputStream(note.header()));
        markedSlot = fields.readLong();
        bytesSinceMark = fields.readLong();
        sessions.readFrom(fields);
        slot = note.slot();
        runningHash = note.runningHash();
        epoch = note.epoch();
    }

    /** Reads this class's part of a snapshot; what follows is the state machine's. */
    static byte[] readHeader(InputStream snapshot) throws IOException {
        DataInputStream in = new DataInputStream(snapshot);
        int length = in.readInt();
        if (length < 0 || length > SESSIONS_BYTES_MAX) {
            throw new IOException("invalid session table length: " + length);
        }
        return in.readNBytes(length);
    }
}
