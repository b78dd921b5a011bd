package io.metroon.fuse;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.metroon.client.EntryType;
import io.metroon.client.Octets;
import io.metroon.client.PosixAcl;
import io.metroon.fuse.cache.Stats;
import io.metroon.fuse.host.Clock;
import io.metroon.fuse.host.Host;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.KernelCache;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.Operations.Changes;
import io.metroon.fuse.kernel.Operations.Created;
import io.metroon.fuse.kernel.Operations.Entry;
import io.metroon.fuse.kernel.Operations.NewName;
import io.metroon.fuse.kernel.Operations.Opened;
import io.metroon.fuse.kernel.Operations.Status;
import io.metroon.fuse.kernel.SystemCall;
import io.metroon.fuse.kernel.SystemCall.Intent;
import io.metroon.fuse.plain.FileHandles;
import io.metroon.fuse.plain.OpenDirectories;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What Linux does between a system call and {@link Operations}, after fs/namei.c and fs/fuse/dir.c: it caches names and attributes, checks
 * rights by them, and walks a path once more after ESTALE. Paths are relative to the working directory, at first the mounted one. For one thread at a time: concurrent
 * calls run {@linkplain #meanwhile inside each other}, so that a seed fixes their order.
 */
final class ModelKernel implements KernelCache, Host {
    static final int O_RDONLY = 0;
    static final int O_WRONLY = 1;
    static final int O_RDWR = 2;
    static final int O_EXEC = 040;
    static final int O_CREAT = 0100;
    static final int O_TRUNC = 01000;

    /** Whether the last call failed because of a cached name, about which the mount could do nothing. */
    boolean failedByCache;
    /** Whether the last open was told to keep the pages of its file. */
    boolean keptPages;

    /** Whether the mount may see the system calls of those callers whose ids it sees. */
    volatile boolean traceable = true;

    volatile boolean keepsAttributesAtSetXattr;

    /** False before Linux 6.5. */
    volatile boolean expiresNames = true;

    volatile int pageBytes = 4_096;

    /** For each dropped name, whether a real kernel would still hold its node. */
    final Map<String, Boolean> onlyExpired = new ConcurrentHashMap<>();

    /** The paths that the mount has had the kernel walk. */
    final Set<List<Octets>> walks = ConcurrentHashMap.newKeySet();

    final ModelClock clock = new ModelClock();
    volatile Runnable onDroppedAttributes = () -> {};
    volatile Runnable onDroppedPages = () -> {};
    volatile Runnable onDroppedPagesFrom = () -> {};
    volatile Runnable onDroppedName = () -> {};
    /** Gets the file of dropped pages, or the directory of a dropped name. */
    volatile LongConsumer onDropAt = place -> {};

    final Set<Long> droppedAttributes = ConcurrentHashMap.newKeySet();
    final Set<Long> droppedPages = ConcurrentHashMap.newKeySet();
    final Queue<String> pageNotices = new ConcurrentLinkedQueue<>();

    private final Supplier<Operations<Caller>> mount;
    private final Map<Name, Entry> names = new HashMap<>();
    private final Map<Long, Status> attributes = new ConcurrentHashMap<>();
    /** The kernel keeps the owner of attributes that it has dropped. */
    private final Map<Long, Integer> owners = new ConcurrentHashMap<>();

    private final Map<Long, Long> lookups = new HashMap<>();
    private final Set<Long> shown = new HashSet<>();
    private final List<Descriptor> open = new ArrayList<>();
    private final Queue<Runnable> notifications = new ConcurrentLinkedQueue<>();
    private final Map<Long, String> pages = new ConcurrentHashMap<>();
    private final Map<Point, Runnable> interleaved = new EnumMap<>(Point.class);
    private Runnable tick = () -> {};
    private boolean revalidates;
    private boolean usedCache;
    private int calls;
    private long workingDirectory = Operations.ROOT;
    /** What the current call does with the last name of these paths. */
    private Intent intent = Intent.USES;

    private String paths = "";

    /** Where a thread can lose its processor. */
    enum Point {
        AFTER_WALK,
        AFTER_FIRST_WALK,
        AFTER_OPEN_REPLY
    }

    private record Name(long directory, String text) {
        byte[] bytes() {
            return text.getBytes(UTF_8);
        }
    }

    record Descriptor(Caller caller, long node, long handle, int flags) {}

    ModelKernel(Supplier<Operations<Caller>> mount) {
        this.mount = mount;
    }

    @Override
    public void dropAttributes(long node) {
        onDroppedAttributes.run();
        attributes.remove(node);
        droppedAttributes.add(node);
    }

    @Override
    public void dropPages(long node) {
        onDropAt.accept(node);
        onDroppedPages.run();
        pages.remove(node);
        droppedPages.add(node);
        dropAttributes(node);
    }

    @Override
    public void dropPagesFrom(long node, long offset) {
        onDroppedPagesFrom.run();
        pageNotices.add("drop from " + offset);
        dropAttributes(node);
    }

    @Override
    public void grow(long node, long size, byte last) {
        pageNotices.add("size " + size + ", ending in " + (char) last);
    }

    @Override
    public void dropName(long directory, byte[] name, boolean gone) {
        onDropAt.accept(directory);
        onDroppedName.run();
        onlyExpired.merge(new String(name, UTF_8), !gone, Boolean::logicalAnd);
        notifications.add(() -> names.remove(new Name(directory, new String(name, UTF_8))));
    }

    @Override
    public int pageBytes() {
        return pageBytes;
    }

    @Override
    public boolean canExpireNames() {
        return expiresNames;
    }

    @Override
    public boolean canPrune() {
        return false;
    }

    @Override
    public void prune(List<Long> nodes) {
        throw new AssertionError("a kernel that can't prune was asked to");
    }

    @Override
    public long heapBytes() {
        return 64 << 20;
    }

    @Override
    public Clock clock() {
        return clock;
    }

    @Override
    public Intent intent(Caller caller, byte[] name) {
        if (!traceable || caller.pid() == 0) {
            return Intent.USES;
        }
        return intent == Intent.EXAMINES
                        || intent == Intent.READS
                        || SystemCall.isOnlyLast(new String(name, UTF_8), paths)
                ? intent
                : Intent.USES;
    }

    @Override
    public void everyTick(ScheduledExecutorService threads, Runnable task) {
        tick = task;
    }

    /** Tells the mount that all threads have had much time to run. */
    void rest() {
        for (int i = 0; i < 20; i++) {
            tick.run();
        }
    }

    @Override
    public void walk(List<List<Octets>> moved) {
        walks.addAll(moved);
    }

    void takeNotifications() {
        for (Runnable next = notifications.poll(); next != null; next = notifications.poll()) {
            next.run();
        }
    }

    /** Lets the cached names reach the end of their lifetime. Their nodes stay. */
    void expireNames() {
        names.replaceAll((name, entry) -> new Entry(entry.node(), entry.status(), 0));
    }

    /** Forgets all nodes that are not open, as under memory pressure. */
    void forget() {
        names.clear();
        for (long node : List.copyOf(lookups.keySet())) {
            if (open.stream().noneMatch(file -> file.node == node)) {
                dropAttributes(node);
                mount.get().forget(node, Objects.requireNonNull(lookups.remove(node)));
            }
        }
    }

    /** The next call stops at a point while others run. */
    void meanwhile(Point point, Runnable others) {
        interleaved.put(point, others);
    }

    /** Runs what was to happen at a point, unless a call has reached it. */
    void reach(Point point) {
        Runnable others = interleaved.remove(point);
        if (others != null) {
            Intent ownIntent = intent;
            String ownPaths = paths;
            boolean hadUsedCache = usedCache;
            boolean hadFailed = failedByCache;
            others.run();
            usedCache |= hadUsedCache;
            failedByCache |= hadFailed;
            intent = ownIntent;
            paths = ownPaths;
        }
    }

    /** The mount, for the request at the end of a walk. */
    private Operations<Caller> walked() {
        reach(Point.AFTER_WALK);
        if (!revalidates) {
            reach(Point.AFTER_FIRST_WALK);
        }
        return mount.get();
    }

    // System calls

    void chdir(Caller caller, String path) {
        workingDirectory = call(() -> directory(caller, path));
    }

    Status stat(Caller caller, String path) {
        return call(Intent.EXAMINES, path, () -> status(caller, walk(caller, path)));
    }

    Status stat(Descriptor file) {
        return status(file.caller, file.node);
    }

    Descriptor open(Caller caller, String path, int flags) {
        Descriptor file = call(SystemCall.ofOpen(flags), path, () -> {
            Name name = last(caller, path);
            Entry entry = (flags & O_CREAT) == 0 ? existing(caller, name) : find(caller, name, false);
            if (entry == null) {
                require(caller, name.directory, 3);
                Created made =
                        walked().files().create(caller, new NewName(name.directory, name.bytes(), 0100666, 0), flags);
                return new Descriptor(
                        caller, added(name, made.entry()).node(), made.opened().handle(), flags);
            }
            requireType(entry, false);
            require(caller, entry.node(), FileHandles.rights(flags));
            Opened opened = walked().files().open(caller, entry.node(), flags & ~O_CREAT, isUser(caller));
            reach(Point.AFTER_OPEN_REPLY);
            keptPages = opened.keepsPages();
            if (!keptPages) {
                pages.remove(entry.node());
            }
            if ((flags & O_TRUNC) != 0) {
                dropAttributes(entry.node());
            }
            return new Descriptor(caller, entry.node(), opened.handle(), flags);
        });
        open.add(file);
        return file;
    }

    Descriptor openThroughProc(Descriptor first, int flags) {
        Opened opened = call(() -> walked().files().open(first.caller, first.node, flags, false));
        Descriptor file = new Descriptor(first.caller, first.node, opened.handle(), flags);
        open.add(file);
        return file;
    }

    String read(Descriptor file) {
        ByteBuffer bytes = ByteBuffer.allocate(1 << 20);
        try {
            mount.get().files().read(file.handle, 0, bytes, false);
        } catch (ErrnoException readAhead) {
            mount.get().files().read(file.handle, 0, bytes.clear(), false);
        }
        return UTF_8.decode(bytes.flip()).toString();
    }

    /** Writes a mapped page back. */
    void writeBack(Descriptor file, String text) {
        mount.get().files().write(file.caller, file.handle, 0, UTF_8.encode(text), 0, false);
    }

    void write(Descriptor file, long offset, String text) {
        mount.get()
                .files()
                .write(file.caller, file.handle, offset, UTF_8.encode(text), file.flags, isUser(file.caller));
        dropAttributes(file.node);
    }

    void close(Descriptor file) {
        open.remove(file);
        try {
            mount.get().files().flush(file.handle, file.caller.pid());
        } finally {
            mount.get().files().release(file.handle);
        }
    }

    String readFile(Caller caller, String path) {
        Descriptor file = open(caller, path, O_RDONLY);
        try {
            return read(file);
        } finally {
            close(file);
        }
    }

    /** Reads through the pages, which no other call fills or changes. */
    String readPages(Caller caller, String path) {
        Descriptor file = open(caller, path, O_RDONLY);
        try {
            return pages.computeIfAbsent(file.node, node -> read(file));
        } finally {
            close(file);
        }
    }

    /** As open_by_handle_at(2) by root, of a node that is not cached. Its second attempt has no path to walk. */
    String readByHandle(long node) {
        keep(new Name(node, "."), mount.get().lookup(Machine.ROOT, node, ".".getBytes(UTF_8)));
        Opened opened = call(() -> mount.get().files().open(Machine.ROOT, node, O_RDONLY, false));
        Descriptor file = new Descriptor(Machine.ROOT, node, opened.handle(), O_RDONLY);
        try {
            return read(file);
        } finally {
            close(file);
        }
    }

    void writeFile(Caller caller, String path, String text) {
        Descriptor file = open(caller, path, O_WRONLY | O_CREAT | O_TRUNC);
        try {
            write(file, 0, text);
        } finally {
            close(file);
        }
    }

    void mkdir(Caller caller, String path) {
        call(Intent.CREATES, path, () -> {
            Name name = last(caller, path);

            if (find(caller, name, true) != null) {
                throw refusal(Errno.EEXIST);
            }
            require(caller, name.directory, 3);
            return added(name, walked().make(caller, new NewName(name.directory, name.bytes(), 0040777, 0), 0));
        });
    }

    /** In a working directory. */
    void mkdirIn(Caller caller, long directory, String last) {
        Name name = new Name(directory, last);
        call(Intent.CREATES, last, () -> {
            if (find(caller, name, true) != null) {
                throw refusal(Errno.EEXIST);
            }
            return added(name, walked().make(caller, new NewName(directory, name.bytes(), 0040777, 0), 0));
        });
    }

    void remove(Caller caller, String path, boolean isDirectory) {
        call(() -> {
            Name name = last(caller, path);
            Entry entry = existing(caller, name);
            require(caller, name.directory, 3);
            requireRemovable(caller, name.directory, entry);
            requireType(entry, isDirectory);
            walked().remove(caller, name.directory, name.bytes(), isDirectory);
            names.remove(name);
            dropAttributes(name.directory);
            dropAttributes(entry.node());
            return entry;
        });
    }

    void rename(Caller caller, String from, String to) {
        call(Intent.REPLACES, from + "/" + to, () -> {
            Name source = last(caller, from);
            Name target = last(caller, to);
            Entry entry = existing(caller, source);
            Entry replaced = find(caller, target, true);
            if (replaced != null) {
                usedCache = true;
                requireType(replaced, isDirectory(entry));
            }
            require(caller, source.directory, 3);
            require(caller, target.directory, 3);
            if (replaced != null) {
                requireRemovable(caller, target.directory, replaced);
            }
            walked().rename(caller, source.directory, source.bytes(), target.directory, target.bytes(), 0);
            names.remove(source);
            names.put(target, entry);
            Optional.ofNullable(replaced).map(Entry::node).ifPresent(this::dropAttributes);
            List.of(source.directory, target.directory, entry.node()).forEach(this::dropAttributes);
            return entry;
        });
    }

    void link(Caller caller, String from, String to) {
        call(Intent.CREATES, from + "/" + to, () -> {
            long node = walk(caller, from);
            Name name = last(caller, to);
            if (find(caller, name, true) != null) {
                throw refusal(Errno.EEXIST);
            }
            return added(name, walked().link(caller, node, name.directory, name.bytes()));
        });
    }

    void chmod(Descriptor file, int mode) {
        change(file, new Changes(mode, null, null, null, null, null, false));
    }

    /** A change that only the owner may make. */
    void change(Descriptor file, Changes changes) {
        call(() -> {
            requireOwner(file.caller, file.node);
            return keep(file.node, mount.get().change(file.caller, file.node, changes));
        });
    }

    void change(Caller caller, String path, Changes changes) {
        call(() -> {
            long node = walk(caller, path);
            requireOwner(caller, node);
            return keep(node, walked().change(caller, node, changes));
        });
    }

    void removeList(Caller caller, String path) {
        call(() -> {
            long node = walk(caller, path);
            requireOwner(caller, node);
            walked().xattrs().remove(caller, node, PosixAcl.Use.ACCESS.inLinux.getBytes(UTF_8));
            dropAttributes(node);
            return node;
        });
    }

    void truncate(Caller caller, String path, long size) {
        call(() -> {
            long node = walk(caller, path);
            return keep(
                    node,
                    walked().change(caller, node, new Changes(null, null, null, size, null, null, isUser(caller))));
        });
    }

    void setXattr(Caller caller, String path, String name, String value, int flags) {
        call(() -> {
            long node = walk(caller, path);
            require(caller, node, 2);
            walked().xattrs().set(caller, node, name.getBytes(UTF_8), value.getBytes(UTF_8), flags, false);
            // Linux drops only the time of the change, which most calls don't ask for.
            if (!keepsAttributesAtSetXattr) {
                dropAttributes(node);
            }
            return node;
        });
    }

    void chmod(Caller caller, String path, int mode) {
        change(caller, path, new Changes(mode, null, null, null, null, null, false));
    }

    long openDirectory(Caller caller, String path) {
        return call(Intent.READS, path, () -> {
            long node = directory(caller, path);
            require(caller, node, 4);
            return mount.get().directories().open(caller, node, calls % 2 == 0 ? OpenDirectories.O_NONBLOCK : 0);
        });
    }

    /** At most so many names from an offset on, by the offset behind each. */
    NavigableMap<Long, String> readDirectory(long handle, long offset, int count) {
        return readDirectory(handle, offset, count, false);
    }

    /** With {@code withEntries}, their nodes are never forgotten. */
    NavigableMap<Long, String> readDirectory(long handle, long offset, int count, boolean withEntries) {
        NavigableMap<Long, String> read = new TreeMap<>();
        mount.get().directories().read(handle, offset, new Operations.Listing() {
            @Override
            public boolean fits(int nameBytes) {
                return read.size() < count;
            }

            @Override
            public boolean takesEntries() {
                return withEntries;
            }

            @Override
            public void add(byte[] name, long inode, int mode, long next, @Nullable Entry entry) {
                read.put(next, new String(name, UTF_8));
            }
        });
        return read;
    }

    /** The names of a small directory, without the dots. */
    List<String> list(Caller caller, String path) {
        long handle = openDirectory(caller, path);
        try {
            return readDirectory(handle, 0, 1_000).values().stream().skip(2).toList();
        } finally {
            mount.get().directories().release(handle);
        }
    }

    // The walk

    /** An error that the kernel decides by itself. */
    private ErrnoException refusal(Errno errno) {
        failedByCache |= usedCache;
        return errno.exception();
    }

    private <T> T call(Supplier<T> attempt) {
        return call(Intent.USES, "", attempt);
    }

    private <T> T call(Intent wanted, String named, Supplier<T> attempt) {
        intent = wanted;
        paths = named;
        calls++;
        usedCache = false;
        failedByCache = false;
        revalidates = false;
        try {
            return attempt.get();
        } catch (ErrnoException failed) {
            if (failed.errno() != Errno.ESTALE) {
                throw failed;
            }
            revalidates = true;
            usedCache = false;
            return attempt.get();
        }
    }

    private long walk(Caller caller, String path) {
        return existing(caller, last(caller, path)).node();
    }

    private long directory(Caller caller, String path) {
        if (path.isEmpty()) {
            return workingDirectory;
        }
        Entry entry = existing(caller, last(caller, path));
        if (Stats.type(entry.status().mode()) == EntryType.SYMLINK) {
            return directory(
                    caller,
                    path.substring(0, path.lastIndexOf('/') + 1)
                            + new String(mount.get().readLink(entry.node()), UTF_8));
        }
        requireType(entry, true);
        return entry.node();
    }

    private Name last(Caller caller, String path) {
        int slash = path.lastIndexOf('/');
        long directory = directory(caller, path.substring(0, Math.max(0, slash)));
        require(caller, directory, 1);
        return new Name(directory, path.substring(slash + 1));
    }

    private Entry existing(Caller caller, Name name) {
        return Optional.ofNullable(find(caller, name, false)).orElseThrow(Errno.ENOENT::exception);
    }

    private @Nullable Entry find(Caller caller, Name name, boolean exclusive) {
        takeNotifications();
        Entry cached = names.get(name);
        if (cached != null && cached.seconds() > 0 && !exclusive && !revalidates) {
            usedCache = true;
            return cached;
        }
        names.remove(name);
        try {
            Entry found = mount.get().lookup(caller, name.directory, name.bytes());
            // For a reader, the mount renews a name from its own cache.
            usedCache |= intent == Intent.READS && !revalidates && shown.contains(found.node());
            return keep(name, found);
        } catch (ErrnoException failed) {
            if (cached != null) {
                // fuse_dentry_revalidate() drops the name, and passes no error on.
                failedByCache |= failed.errno() == Errno.ESTALE;
                return find(caller, name, exclusive);
            }
            if (failed.errno() == Errno.ENOENT) {
                return null;
            }
            throw failed;
        }
    }

    private Entry added(Name name, Entry entry) {
        dropAttributes(name.directory);
        return keep(name, entry);
    }

    private Entry keep(Name name, Entry entry) {
        if (isDirectory(entry)) {
            names.values().removeIf(alias -> alias.node() == entry.node());
        }
        names.put(name, entry);
        lookups.merge(entry.node(), 1L, Long::sum);
        shown.add(entry.node());
        keep(entry.node(), entry.status());
        return entry;
    }

    private Status keep(long node, Status status) {
        attributes.put(node, status);
        owners.put(node, status.uid());
        return status;
    }

    private Status status(Caller caller, long node) {
        Status cached = attributes.get(node);
        return cached != null && cached.seconds() > 0
                ? cached
                : keep(node, mount.get().status(caller, node));
    }

    /** As fuse_permission(), which asks again before it refuses. */
    private void require(Caller caller, long node, int rights) {
        if (!allows(caller, status(caller, node), rights)
                && !allows(caller, keep(node, mount.get().status(caller, node)), rights)) {
            throw refusal(Errno.EACCES);
        }
    }

    /** As setattr_prepare(), before which nothing asks for attributes. */
    private void requireOwner(Caller caller, long node) {
        if (isUser(caller) && !Objects.equals(owners.get(node), caller.uid())) {
            throw refusal(Errno.EPERM);
        }
    }

    /** Without any capability. */
    private static boolean isUser(Caller caller) {
        return caller.uid() != 0;
    }

    /** As check_sticky(). */
    private void requireRemovable(Caller caller, long directory, Entry entry) {
        Status parent = status(caller, directory);
        if ((parent.mode() & Stats.STICKY) != 0
                && caller.uid() != 0
                && caller.uid() != parent.uid()
                && caller.uid() != entry.status().uid()) {
            throw refusal(Errno.EPERM);
        }
    }

    private static boolean allows(Caller caller, Status status, int rights) {
        int shift = caller.uid() == status.uid() ? 6 : caller.gid() == status.gid() ? 3 : 0;
        return caller.uid() == 0 || (status.mode() >> shift & rights) == rights;
    }

    private void requireType(Entry entry, boolean directory) {
        if (isDirectory(entry) != directory) {
            throw refusal(directory ? Errno.ENOTDIR : Errno.EISDIR);
        }
    }

    private static boolean isDirectory(Entry entry) {
        return Stats.type(entry.status().mode()) == EntryType.DIRECTORY;
    }
}
