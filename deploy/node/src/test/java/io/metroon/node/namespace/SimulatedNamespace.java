package io.metroon.node.namespace;

import io.metroon.namespace.Refusal;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.codec.CommandCodec.Request;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.replica.KeptStates;
import io.metroon.replica.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A node's state machine in a simulated node. A plain tree runs next to it from the first slot on and must give the
 * same replies, until the machine loads a snapshot.
 */
final class SimulatedNamespace implements StateMachine<Heard> {
    /** Keys expire within a run, and a restore of more than three entries is large. */
    static final Limits LIMITS = new Limits(1_000, 120, 32, 5, 3, 1_000_000, 3_000);

    private final Namespace namespace;
    private final ReplicatedNamespace machine;
    private final Function<byte[], Request> commands;
    private final SimulatedUsers users;
    private final NestedSnapshots nested;
    private final Consumer<String> onDifference;
    private @Nullable ModelNamespace model;
    private long modelSlot;
    private long stampMillis;

    /**
     * A machine on a store.
     *
     * @param commands decodes commands
     * @param users learn from the replies
     * @param nested learns from the plain tree
     * @param onDifference receives each reply that differs from the plain tree's
     */
    SimulatedNamespace(
            NamespaceStore store,
            Function<byte[], Request> commands,
            SimulatedUsers users,
            NestedSnapshots nested,
            Consumer<String> onDifference) {
        this.commands = commands;
        this.users = users;
        this.nested = nested;
        this.onDifference = onDifference;
        namespace = new Namespace(store, LIMITS, () -> TimeUnit.MILLISECONDS.toNanos(stampMillis));
        machine = new ReplicatedNamespace(namespace, Runnable::run, nanos -> {});
        // The plain tree knows only what it has seen from the first slot on.
        model = namespace.revision() == 0 ? new ModelNamespace(LIMITS) : null;
    }

    /** The tree, for queries. */
    Namespace namespace() {
        return namespace;
    }

    @Override
    public Heard apply(long slot, long stamp, byte[] command) {
        stampMillis = stamp;
        follow(slot);
        RevisionedReply answer = machine.apply(slot, stamp, command);
        Request request = commands.apply(command);
        String wrong = users.applied(slot, namespace.logClockMillis(), request.command(), answer);
        if (wrong != null) {
            onDifference.accept("slot " + slot + ": " + wrong);
        }
        if (model != null) {
            model.at(slot, stamp, namespace.logClockMillis());
            boolean expired = answer.reply() instanceof Refusal refusal && refusal.code() == ErrorCode.EKEYEXPIRED;
            model.tree().expect(answer.reply());
            require(model.run(request, expired), ModelNamespace.outcome(answer), "slot " + slot);
            model.tree().adoptVersions(namespace);
            if (!(answer.reply() instanceof Refusal)) {
                nested.applied(slot, request.command(), model.tree());
            }
        }
        return new Heard(answer.revision(), answer.replayed(), Heard.show(answer.reply()));
    }

    /** Answers a question of a caller, or of the system if there is none, and compares the answer. */
    String ask(Question question, @Nullable Caller caller) {
        String answer = question.of(namespace, caller);
        follow(modelSlot);
        if (model != null) {
            require(
                    model.tree().ask(caller, question::of),
                    answer,
                    question + " of " + caller + " at slot " + appliedSlot());
        }
        return answer;
    }

    private void require(String expected, String found, String where) {
        if (!expected.equals(found)) {
            onDifference.accept(where + ": the plain tree says " + expected + ", the namespace " + found);
        }
    }

    @Override
    public void prepare(long slot, long stamp, byte[] command) {
        machine.prepare(slot, stamp, command);
    }

    @Override
    public void skip(long slot, long stamp) {
        stampMillis = stamp;
        follow(slot);
        machine.skip(slot, stamp);
    }

    /** The plain tree can't go to a state that the machine kept or received. */
    private void follow(long slot) {
        model = machine.appliedSlot() == modelSlot ? model : null;
        modelSlot = slot;
    }

    @Override
    public long appliedSlot() {
        return machine.appliedSlot();
    }

    @Override
    public Optional<KeptStates> keeps() {
        return machine.keeps();
    }

    @Override
    public Frozen freeze() {
        return machine.freeze();
    }

    @Override
    public void load(InputStream snapshot) throws IOException {
        model = null;
        machine.load(snapshot);
    }
}
