package io.metroon.fuse.kernel;

import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Records in memory that outlives the mount's process: what the next process must know to go on. A write costs no system call. Thread-safe.
 *
 * <p>The process can die between any two instructions. So a record is written before the byte that gives it its kind, and is changed in place
 * only by aligned words. One that is replaced exists twice for a moment, and either is right. Each record has a slot whose size is a power of
 * two, and a free slot is used again for that size.
 *
 * <pre>
 * header = ended(4) format(4) id(8) generation(4) end(4)
 * slot   = kind(1) log2Size(1) 0(2) length(4) record
 * </pre>
 *
 * <p>A later release reads this. It may add kinds, and words at the end of a record. For any other change it must raise {@code FORMAT}, and keep the first 16 bytes, which a keeper of any
 * release reads.
 */
@SuppressWarnings("EnumOrdinal")
public final class SharedState {
    /** For a mount that ends with its process. It records nothing. */
    public static final SharedState NONE = new SharedState();

    static final int ENDED_AT = 0;
    static final int ID_AT = 8;

    private static final int FORMAT = 1;
    private static final int FORMAT_AT = 4;
    private static final int GENERATION_AT = 16;
    private static final int END_AT = 20;
    private static final int FIRST_SLOT = 24;
    private static final int SLOT_HEADER = 8;
    private static final int HANDLE_BITS = 40;

    /** Stored by ordinal. */
    public enum Kind {
        FREE,
        DESCRIPTION,
        HANDSHAKE,
        ROOT,
        NODE,
        FILE,
        DIRECTORY,
        DELEGATION,
        LOST_TREE,
        HANDOVER,
        LOCK_OWNER,
        CLAIM_BYTE,
        ENDPOINTS,
        RECENT_HANDLES,
        LOSSES,
        LANES,
        TIMEOUT,
        DEFERRED,
        DAMAGE,
        MANY_USERS,
        TOKEN,
        WAITING,
        RELEASE
    }

    private final ByteBuffer memory;

    /** The first free slot of each size. Each has the next in the place of its length. */
    private final int[] free = new int[Integer.SIZE];

    private volatile boolean attached;

    private SharedState() {
        memory = ByteBuffer.allocate(FIRST_SLOT);
    }

    /** Over zeros, or over what another process has written. Only reads until {@link #attach}. */
    public SharedState(ByteBuffer memory) throws IOException {
        this.memory = memory;
        int format = memory.getInt(FORMAT_AT);
        if (format == 0) {
            memory.putInt(FORMAT_AT, FORMAT)
                    .putLong(ID_AT, new SecureRandom().nextLong())
                    .putInt(END_AT, FIRST_SLOT);
        } else if (format != FORMAT) {
            throw new IOException("a later release serves this mount: use that, or unmount first");
        }
    }

    /** Makes this process the one that writes. */
    public synchronized SharedState attach() {
        memory.putInt(GENERATION_AT, generation() + 1);
        return borrow();
    }

    /** The same in all processes of a mount, and in no other mount. */
    public synchronized long id() {
        return memory.getLong(ID_AT);
    }

    /** How many processes have been attached. */
    synchronized int generation() {
        return memory.getInt(GENERATION_AT);
    }

    /** Lets this process write for a moment between two that are attached. */
    synchronized SharedState borrow() {
        attached = true;
        Arrays.fill(free, 0);
        slots(Kind.FREE).forEach(this::remove);
        return this;
    }

    /** Later writes are ignored. */
    public synchronized void detach() {
        attached = false;
    }

    /** Whether a process has left the mount in order, and no other has taken over yet. */
    public boolean isSuspended() {
        return !slots(Kind.HANDOVER).isEmpty();
    }

    public boolean isAttached() {
        return attached;
    }

    /** No earlier process has given out a handle from this number on. */
    public synchronized long firstHandle() {
        return (long) generation() << HANDLE_BITS;
    }

    /** Stores the bytes before the position, and returns their slot; 0 if nothing is recorded. Nodes leave a quarter of the room to the others. */
    public synchronized int add(Kind kind, ByteBuffer record) {
        if (!attached) {
            return 0;
        }
        int length = record.position();
        int size = Integer.SIZE - Integer.numberOfLeadingZeros(SLOT_HEADER + length - 1);
        int slot = free[size];
        if (slot != 0) {
            free[size] = memory.getInt(slot + Integer.BYTES);
        } else {
            slot = memory.getInt(END_AT);
            int left = memory.capacity() - slot - (1 << size);
            if (kind == Kind.NODE && left < memory.capacity() / 4) {
                return 0;
            } else if (left < 0) {
                throw new IllegalStateException("too many files and directories are open for the mount's heap");
            }
            memory.put(slot + 1, (byte) size);
            VarHandle.storeStoreFence();
            memory.putInt(END_AT, slot + (1 << size));
        }
        memory.putInt(slot + Integer.BYTES, length).put(slot + SLOT_HEADER, record, 0, length);
        VarHandle.storeStoreFence();
        memory.put(slot, (byte) kind.ordinal());
        VarHandle.storeStoreFence();
        return slot;
    }

    /** Adds a record, and then removes another. */
    public synchronized int replace(int slot, Kind kind, ByteBuffer record) {
        int added = add(kind, record);
        remove(slot);
        return added;
    }

    /** Makes this the only record of its kind. */
    public synchronized void put(Kind kind, ByteBuffer record) {
        List<Integer> old = slots(kind);
        add(kind, record);
        old.forEach(this::remove);
    }

    /** Changes one of the 8-byte words of a record. */
    public synchronized void set(int slot, int word, long value) {
        if (attached && slot != 0) {
            memory.putLong(slot + SLOT_HEADER + word * Long.BYTES, value);
        }
    }

    public synchronized void remove(int slot) {
        if (attached && slot != 0) {
            memory.put(slot, (byte) Kind.FREE.ordinal());
            VarHandle.storeStoreFence();
            int size = memory.get(slot + 1);
            memory.putInt(slot + Integer.BYTES, free[size]);
            free[size] = slot;
        }
    }

    /** A copy of a record. */
    public synchronized ByteBuffer get(int slot) {
        int length = memory.getInt(slot + Integer.BYTES);
        return ByteBuffer.allocate(length).put(0, memory, slot + SLOT_HEADER, length);
    }

    public Optional<ByteBuffer> first(Kind kind) {
        return slots(kind).stream().findFirst().map(this::get);
    }

    public synchronized List<Integer> slots(Kind kind) {
        List<Integer> found = new ArrayList<>();
        for (int slot = FIRST_SLOT; slot < memory.getInt(END_AT); slot += 1 << memory.get(slot + 1)) {
            if (memory.get(slot) == kind.ordinal()) {
                found.add(slot);
            }
        }
        return found;
    }

    /** One word of each record of a kind. It works while another process writes, and may then give words of other records too. */
    public synchronized List<Long> words(Kind kind, int word) {
        return slots(kind).stream()
                .map(slot -> memory.getLong(slot + SLOT_HEADER + word * Long.BYTES))
                .toList();
    }

    /** The slots of a kind by the first word of their records. Removes the second of two with the same word. */
    public synchronized Map<Long, Integer> index(Kind kind) {
        Map<Long, Integer> found = new HashMap<>();
        for (int slot : slots(kind)) {
            if (found.putIfAbsent(memory.getLong(slot + SLOT_HEADER), slot) != null) {
                remove(slot);
            }
        }
        return found;
    }

    /** A record of words, followed by a text. */
    public static ByteBuffer record(String text, long... words) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        ByteBuffer record = ByteBuffer.allocate(words.length * Long.BYTES + bytes.length);
        for (long word : words) {
            record.putLong(word);
        }
        return record.put(bytes);
    }

    /** The rest of a record. */
    public static String text(ByteBuffer record) {
        return StandardCharsets.UTF_8.decode(record).toString();
    }
}
