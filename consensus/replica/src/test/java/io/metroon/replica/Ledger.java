package io.metroon.replica;

import io.metroon.consensus.EntryKind;
import io.metroon.consensus.Hash128;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A state machine that stores all commands in order; its reply is their number. */
final class Ledger implements StateMachine<Long> {
    /** A command that begins with this byte makes {@link #apply} throw. */
    static final byte POISON = 0;

    private final List<String> commands = new ArrayList<>();
    private final Optional<KeptStates> states;
    private long slot;
    private String failing = "";
    private volatile long failedSlot;
    private volatile boolean shortOfSpace;

    Ledger() {
        this(Optional.empty());
    }

    Ledger(Optional<KeptStates> states) {
        this.states = states;
    }

    @Override
    public Optional<KeptStates> keeps() {
        return states;
    }

    synchronized List<String> commands() {
        return List.copyOf(commands);
    }

    @Override
    public synchronized Long apply(long at, long stampMillis, byte[] command) {
        if (command.length > 0 && command[0] == POISON) {
            throw new IllegalStateException("a command that this state machine can't apply");
        }
        slot = at;
        String text = new String(command, StandardCharsets.UTF_8);
        if (!failing.isEmpty() && failing.equals(text)) {
            failedSlot = at;
        } else {
            commands.add(text);
        }
        return (long) commands.size();
    }

    /** Makes a command fail, after which the state stays in doubt. */
    synchronized Ledger failing(String command) {
        failing = command;
        return this;
    }

    void beShortOfSpace() {
        shortOfSpace = true;
    }

    @Override
    public boolean isShortOfSpace() {
        return shortOfSpace;
    }

    @Override
    public long failedSlot() {
        return failedSlot;
    }

    @Override
    public long doubtedFrom() {
        return failedSlot == 0 ? Long.MAX_VALUE : failedSlot;
    }

    @Override
    public synchronized void skip(long at, long stampMillis) {
        slot = at;
    }

    @Override
    public synchronized long appliedSlot() {
        return slot;
    }

    @Override
    public synchronized Hash128 digest() {
        return Hash128.of(EntryKind.COMMAND, 0, String.join("\n", commands).getBytes(StandardCharsets.UTF_8));
    }

    /** Changes the stored commands, like a memory fault or a bug would. */
    synchronized void spoil() {
        commands.set(0, commands.get(0) + ", spoiled");
    }

    @Override
    public synchronized Frozen freeze() {
        List<String> frozen = commands();
        long at = slot;
        return new Frozen() {
            @Override
            public long slot() {
                return at;
            }

            @Override
            public void writeTo(OutputStream out) throws IOException {
                DataOutputStream data = new DataOutputStream(out);
                data.writeLong(at);
                data.writeInt(frozen.size());
                for (String command : frozen) {
                    data.writeUTF(command);
                }
                data.flush();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public synchronized void load(InputStream snapshot) throws IOException {
        DataInputStream data = new DataInputStream(snapshot);
        slot = data.readLong();
        commands.clear();
        int count = data.readInt();
        for (int i = 0; i < count; i++) {
            commands.add(data.readUTF());
        }
    }
}
