package io.metroon.node.archive;

import io.metroon.age.Identities;
import io.metroon.content.ContentStoreException;
import io.metroon.content.Hashes;
import io.metroon.content.KeySource;
import io.metroon.content.ObjectStore;
import io.metroon.content.Transfers;
import io.metroon.namespace.extent.PackPlan;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.node.encryption.EncryptedObjects;
import io.metroon.node.encryption.KeyFile;
import io.metroon.node.encryption.KeyFiles;
import io.metroon.node.encryption.OpenedKeys;
import io.metroon.node.encryption.PublishedKeys;
import io.metroon.replica.LossOfQuorumRecovery;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The objects of an archive. Bases, segments and chunks never change, and each is written after all that it needs. So a killed
 * writer leaves nothing that counts, and two writers need no lock.
 *
 * <p>An archive has one or more histories, numbered from 1, which share nothing but the owner and the last drill. An instance stands for
 * one of them. {@link Lineage} decides which one a cluster continues. Thread-safe; every method blocks.
 */
public final class Archive implements AutoCloseable {
    static final String BASES = "bases";
    static final String PARTS = "parts";
    static final String LOG = "log";
    static final String CHUNKS = "chunks";
    static final String LOST = "lost";

    private static final String ENCRYPTED = "encrypted/";
    private static final String OWNER = "owner";
    private static final String BEGIN = "begin";
    private static final String HEAD = "head";
    private static final String DRILL = "drill";
    private static final String DRILLED = "drilled";
    private static final String BEGAN = "began";
    private static final String BUCKET = "bucket";
    private static final int TEXT_BYTES_MAX = 4_096;
    private static final int PART_BYTES = 4 << 20;
    private static final byte[] MARKER = {'\n'};
    private static final Pattern OWNER_FORM = Pattern.compile(
            "metroon archive [12]\ncluster (\\S+)\nepoch ([0-9]{1,18})\n(?:histories ([1-9][0-9]{0,5})\n)?");
    private static final Pattern HEAD_FORM = Pattern.compile("\\S+ \\S+ ([0-9]{1,18})\n");
    private static final Pattern PAIR = Pattern.compile("([0-9]{1,18}) ([0-9]{1,18})\n");
    private static final Pattern NUMBERED = Pattern.compile("([0-9]{16})-([0-9]{16})-([0-9]{16})");

    /** All objects at the location. An encrypted archive is in a directory of it, perhaps beside a plain one from before. */
    private final ObjectStore location;

    private final KeySource keys;
    private final ObjectStore root;
    private final int history;
    private final ObjectStore store;

    /** Receives an object whose name consists of three numbers. */
    interface NumberedVisitor {
        void visit(long first, long second, long third, long bytes) throws IOException;
    }

    /** The first history. */
    Archive(ObjectStore root) {
        this(root, KeySource.NONE, root, 1);
    }

    private Archive(ObjectStore location, KeySource keys, ObjectStore root, int history) {
        this.location = location;
        this.keys = keys;
        this.root = root;
        this.history = history;
        store = new Subdirectory(root, prefix(history));
    }

    /** The first history of the encrypted archive at a location. */
    static Archive encrypted(ObjectStore location, String cluster, KeySource keys) {
        return new Archive(
                location, keys, new EncryptedObjects(new Subdirectory(location, ENCRYPTED), cluster, keys), 1);
    }

    static KeyFiles keyFiles(ObjectStore location) {
        return new KeyFiles(new Subdirectory(location, ENCRYPTED), "the archive");
    }

    boolean isEncrypted() {
        return root instanceof EncryptedObjects;
    }

    /** Whether it is encrypted, and its location still has the archive from before. */
    boolean followsPlain() throws IOException {
        return isEncrypted() && location.has(OWNER);
    }

    /** What an identity has opened; empty for a plain archive. */
    public List<KeyFile> openedKeys() {
        return keys instanceof OpenedKeys opened ? opened.files() : List.of();
    }

    /** Never blocks. */
    Optional<String> keysAlarm() {
        return keys instanceof PublishedKeys published ? published.alarm() : Optional.empty();
    }

    private static String prefix(int history) {
        return history == 1 ? "" : "history-" + history + '/';
    }

    /** Another history of the same archive. Closing one closes all. */
    Archive history(int number) {
        return new Archive(location, keys, root, number);
    }

    /** The number of this history. */
    int history() {
        return history;
    }

    /** The number of the newest history; 0 if this is no archive yet. */
    int histories() throws IOException {
        return owner().map(Owner::histories).orElse(0);
    }

    /**
     * Opens an archive that exists.
     *
     * @throws IOException if there is none at the location, or one of another format
     */
    public static Archive open(String location) throws IOException {
        return open(location, Identities.NONE, false);
    }

    /**
     * The same for one that may be encrypted. Fails at once without the right identity.
     *
     * @param plain whether to open the archive from before the encryption
     */
    public static Archive open(String location, Identities identities, boolean plain) throws IOException {
        ObjectStore all = ObjectStore.openAsGuest(location);
        try {
            Archive archive = new Archive(all);
            if (!plain && (all.has(ENCRYPTED + OWNER) || !keyFiles(all).ids().isEmpty())) {
                OpenedKeys keys = new OpenedKeys(keyFiles(all), identities);
                archive = encrypted(all, keys.files().get(0).cluster(), keys);
            }

            if (archive.owner().isEmpty()) {
                throw new IOException(location + " is no archive: give the archive.location of the nodes");
            }
            return archive;
        } catch (IOException e) {
            all.close();
            throw e;
        }
    }

    ObjectStore store() {
        return store;
    }

    private record Owner(String cluster, long epoch, int histories) {
        /** Releases that know only one history can use the archive until it has a second. */
        String encode() {
            String text =
                    "metroon archive " + (histories == 1 ? 1 : 2) + "\ncluster " + cluster + "\nepoch " + epoch + '\n';
            return histories == 1 ? text : text + "histories " + histories + '\n';
        }
    }

    private Optional<Owner> owner() throws IOException {
        Optional<String> text;
        try {
            text = text(root, OWNER);
        } catch (DamagedException e) {
            throw new IOException(
                    e.getMessage() + ". It may be of another cluster, which needs its own archive.location", e);
        }
        if (text.isEmpty()) {
            return Optional.empty();
        }
        Matcher fields = OWNER_FORM.matcher(text.get());
        if (!fields.matches()) {
            throw new IOException(
                    "the archive's object \"owner\" is damaged or of a newer release; this one knows the formats 1 and 2");
        }
        int histories = fields.group(3) == null ? 1 : Integer.parseInt(fields.group(3));
        return Optional.of(new Owner(fields.group(1), Long.parseLong(fields.group(2)), histories));
    }

    /**
     * Makes sure that the archive belongs to this cluster.
     *
     * @return the number of its histories; 0 if there is no archive
     */
    int claim(String cluster, long epoch) throws IOException {
        Owner owner = owner().orElse(null);
        if (owner == null && catalog().newest() > 0) {
            throw new IOException(
                    "it has data but no object \"owner\"; put that back, or set another archive.location");
        } else if (owner != null && !owner.cluster().equals(cluster)) {
            throw new IOException("it belongs to cluster " + owner.cluster() + "; set another archive.location");
        } else if (owner != null && LossOfQuorumRecovery.liesBetween(owner.epoch(), epoch)) {
            throw new IOException(
                    "it may have changes that recover-quorum gave up; keep it, and set another archive.location");
        }
        if (owner != null && owner.epoch() < epoch) {
            put(root, OWNER, new Owner(cluster, epoch, owner.histories()).encode());
        }
        return owner == null ? 0 : owner.histories();
    }

    /**
     * Makes a new archive. A location has that of one cluster, whether plain or encrypted.
     *
     * @param existed whether the cluster has had one here. A share that is not mounted looks like an emptied one, so then only the
     *     operator can allow it
     */
    void begin(String cluster, long epoch, boolean existed) throws IOException {
        boolean allowed = location.has(BEGIN);
        if (existed && !allowed) {
            throw new IOException("it has vanished from archive.location. Mount it or put it back; to begin a new one"
                    + " instead, create an empty file \"" + BEGIN + "\" there");
        }
        if (isEncrypted()
                ? new Archive(location)
                        .owner()
                        .filter(plain -> !plain.cluster().equals(cluster))
                        .isPresent()
                : location.has(ENCRYPTED + OWNER)) {
            throw new IOException("it belongs to another cluster; set another archive.location");
        }
        if (keys instanceof PublishedKeys published) {
            published.publishAgain();
        }
        put(root, OWNER, new Owner(cluster, epoch, 1).encode());
        if (allowed) {
            location.delete(BEGIN);
        }
    }

    /** Begins a further history, which is empty. */
    Archive branch() throws IOException {
        Owner owner = owner().orElseThrow(() -> new IOException("its object \"owner\" is gone"));
        Archive next = history(owner.histories() + 1);
        // Of two writers that changed the owner at once, the number of one may be lost.
        while (next.catalog().newest() > 0) {
            next = history(next.history + 1);
        }
        put(root, OWNER, new Owner(owner.cluster(), owner.epoch(), next.history).encode());
        return next;
    }

    /** A moment by the wall clock and by the log clock, which stands still while the cluster does. */
    record Moment(long wallMillis, long logMillis) {}

    /**
     * When this history began. The first call notes that, since retention deletes the first base.
     *
     * @param latestMillis a later note is of a wrong wall clock, and is replaced
     */
    Moment began(Moment now, long latestMillis) throws IOException {
        Optional<Moment> noted = pair(store, BEGAN)
                .map(numbers -> new Moment(numbers[0], numbers[1]))
                .filter(moment -> moment.wallMillis() <= latestMillis);
        if (noted.isPresent()) {
            return noted.get();
        }
        long wallMillis = bases().stream().mapToLong(Base::timeMillis).reduce(now.wallMillis(), Math::min);
        Moment began = new Moment(wallMillis, Math.max(0, now.logMillis() - (now.wallMillis() - wallMillis)));
        try {
            put(store, BEGAN, began.wallMillis() + " " + began.logMillis() + '\n');
        } catch (IOException full) {
            // Retention must still run, and the next call tries again.
        }
        return began;
    }

    /** The two numbers in an object; empty if it is absent, damaged, or has another form. */
    private Optional<long[]> pair(ObjectStore from, String name) throws IOException {
        try {
            return text(from, name).map(PAIR::matcher).filter(Matcher::matches).map(found ->
                    new long[] {Long.parseLong(found.group(1)), Long.parseLong(found.group(2))});
        } catch (DamagedException e) {
            return Optional.empty();
        }
    }

    /** What the last writer of this history has left as its sign; empty if there is none. */
    String head() throws IOException {
        try {
            return text(store, HEAD).orElse("");
        } catch (DamagedException e) {
            // The writer compares the history with its past, and signs again.
            return "";
        }
    }

    /** The revision up to which the writer has signed this history. 0 for a plain one without a sign, as the first writers left it. */
    long signedRevision() throws IOException {
        Optional<String> sign = text(store, HEAD);
        if (sign.isEmpty() && !isEncrypted()) {
            return 0;
        }
        Matcher fields = HEAD_FORM.matcher(sign.orElse(""));
        if (!fields.matches()) {
            throw new DamagedException(
                    describe(HEAD) + (sign.isEmpty() ? " is missing, so its last segments may be too" : " is damaged"),
                    null);
        }
        return Long.parseLong(fields.group(1));
    }

    /** The bucket with those chunks of this history that the archive lacks; empty if all were copied. */
    public Optional<String> bucket() throws IOException {
        return text(store, BUCKET);
    }

    void referTo(String location) throws IOException {
        put(store, BUCKET, location);
    }

    /** To be called when the history has a copy of every chunk. */
    void referToNothing() throws IOException {
        store.delete(BUCKET);
    }

    void setHead(String sign) throws IOException {
        put(store, HEAD, sign);
    }

    List<Base> bases() throws IOException {
        List<Base> bases = new ArrayList<>();
        list(BASES, (revision, time, length, bytes) -> bases.add(new Base(revision, time, length)));
        return bases;
    }

    Catalog catalog() throws IOException {
        Catalog catalog = new Catalog(bases(), new ArrayList<>());
        list(LOG, (first, last, time, bytes) -> catalog.segments().add(new Segment(first, last, time, bytes)));
        return catalog;
    }

    void list(String directory, NumberedVisitor visitor) throws IOException {
        store.list(directory, (name, bytes) -> {
            Matcher numbers = NUMBERED.matcher(name);
            if (numbers.matches()) {
                visitor.visit(
                        Long.parseLong(numbers.group(1)),
                        Long.parseLong(numbers.group(2)),
                        Long.parseLong(numbers.group(3)),
                        bytes);
            }
        });
    }

    static String name(String directory, long first, long second, long third) {
        return String.format(Locale.ROOT, "%s/%016d-%016d-%016d", directory, first, second, third);
    }

    static String name(Base base) {
        return name(BASES, base.revision(), base.timeMillis(), base.bytes());
    }

    static String name(Segment segment) {
        return name(LOG, segment.first(), segment.last(), segment.timeMillis());
    }

    static String name(String directory, Chunk chunk) {
        return directory + '/' + chunk.name().substring(0, 2) + '/' + chunk.name();
    }

    /** Writes entries whose chunks are there already. */
    Segment append(List<ArchivedEntry> entries) throws IOException {
        Segment segment = Segment.of(entries);
        store.put(name(segment), Segment.encode(entries));
        return segment;
    }

    List<ArchivedEntry> entries(Segment segment) throws IOException {
        byte[] bytes = require(name(segment), Segment.BYTES_MAX);
        try {
            List<ArchivedEntry> entries = Segment.decode(bytes);
            if (!Segment.of(entries).equals(segment)) {
                throw new IOException("it has other entries than its name says");
            }
            return entries;
        } catch (IOException e) {
            throw new DamagedException(describe(name(segment)) + " is damaged: " + e.getMessage(), e);
        }
    }

    /** The store has answered, but an object is missing or wrong. */
    public static final class DamagedException extends IOException {
        private static final long serialVersionUID = 1L;

        DamagedException(String message, @Nullable IOException cause) {
            super(message, cause);
        }

        /** Whether the object is encrypted with a key that the reader lacks. */
        boolean isOfUnknownKey() {
            return getCause() instanceof ContentStoreException cause
                    && cause.kind() == ContentStoreException.Kind.MISSING;
        }
    }

    /** An object of this history, for messages. */
    String describe(String name) {
        return "the archive's " + prefix(history) + name;
    }

    /** Writes the parts of a base, which counts only after {@link #commit}. {@code afterPart} can give it up. */
    Base writeParts(NamespaceState state, long timeMillis, Transfers.Transfer afterPart) throws IOException {
        PartWriter parts = new PartWriter(state.revision(), timeMillis, afterPart);
        Namespace.writeSnapshot(state, parts);
        parts.endPart();
        return new Base(state.revision(), timeMillis, parts.written);
    }

    /** Cuts a stream into parts. */
    private final class PartWriter extends OutputStream {
        private final ByteArrayOutputStream part = new ByteArrayOutputStream();
        private final long revision;
        private final long timeMillis;
        private final Transfers.Transfer afterPart;
        private long written;

        PartWriter(long revision, long timeMillis, Transfers.Transfer afterPart) {
            this.revision = revision;
            this.timeMillis = timeMillis;
            this.afterPart = afterPart;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value});
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int done = 0; done < length; ) {
                if (part.size() == PART_BYTES) {
                    endPart();
                }
                int more = Math.min(length - done, PART_BYTES - part.size());
                part.write(bytes, offset + done, more);
                done += more;
            }
        }

        void endPart() throws IOException {
            store.put(name(PARTS, revision, timeMillis, written / PART_BYTES), part.toByteArray());
            written += part.size();
            part.reset();
            afterPart.run();
        }
    }

    /** Deletes the parts of a base for which {@link #commit} was not called. */
    void discardParts(long revision, long timeMillis) throws IOException {
        list(PARTS, (of, time, number, bytes) -> {
            if (of == revision && time == timeMillis) {
                store.delete(name(PARTS, of, time, number));
            }
        });
    }

    void commit(Base base) throws IOException {
        store.put(name(base), MARKER);
    }

    /** The snapshot of the namespace in a base. */
    InputStream snapshot(Base base) {
        return new PieceStream(
                (base.bytes() + PART_BYTES - 1) / PART_BYTES,
                number -> require(name(PARTS, base.revision(), base.timeMillis(), number), PART_BYTES));
    }

    /** Notes that the cluster had no copy of a chunk to archive. */
    void markLost(Chunk chunk) throws IOException {
        store.put(name(LOST, chunk), MARKER);
    }

    /**
     * The bytes of a chunk.
     *
     * @throws IOException if it is missing or doesn't have its hash
     */
    public byte[] chunk(Chunk chunk) throws IOException {
        byte[] bytes = require(name(CHUNKS, chunk), chunk.length() + 1);
        if (!Hashes.match(chunk, bytes)) {
            throw new DamagedException(describe(name(CHUNKS, chunk)) + " is damaged: its hash differs", null);
        }
        return bytes;
    }

    /** The bytes of these chunks, each fetched when it is needed. */
    public static InputStream content(List<Chunk> chunks, PackPlan.ChunkReader reader) {
        return new PieceStream(chunks.size(), number -> reader.read(chunks.get(number)));
    }

    /** Leaves the result of a drill of this history for the leader, which shows it in its metrics. */
    public void report(DrillResult result) throws IOException {
        if (result.passed() && histories() > 1) {
            // Apart, since earlier releases take another form of the result for a failure.
            put(root, DRILLED, result.endMillis() + " " + history + '\n');
        }
        put(root, DRILL, result.encode());
    }

    /** The number of the history that a drill has checked; empty if the drill didn't say. */
    Optional<Long> historyOf(DrillResult drill) throws IOException {
        return pair(root, DRILLED)
                .filter(numbers -> numbers[0] == drill.endMillis())
                .map(numbers -> numbers[1]);
    }

    Optional<DrillResult> lastDrill() throws IOException {
        try {
            return text(root, DRILL).map(DrillResult::decode);
        } catch (DamagedException e) {
            return Optional.of(DrillResult.decode(""));
        }
    }

    private static void put(ObjectStore store, String name, String text) throws IOException {
        store.put(name, text.getBytes(StandardCharsets.US_ASCII));
    }

    private Optional<String> text(ObjectStore store, String name) throws IOException {
        return get(store, name, TEXT_BYTES_MAX).map(bytes -> new String(bytes, StandardCharsets.US_ASCII));
    }

    private Optional<byte[]> get(ObjectStore from, String name, int bytesMax) throws IOException {
        try {
            return from.get(name, bytesMax);
        } catch (ContentStoreException e) {
            throw e.isLoss() ? new DamagedException(describe(name) + " is damaged: " + e.getMessage(), e) : e;
        }
    }

    private byte[] require(String name, int bytesMax) throws IOException {
        return get(store, name, bytesMax).orElseThrow(() -> new DamagedException(describe(name) + " is missing", null));
    }

    @Override
    public void close() {
        location.close();
    }
}
