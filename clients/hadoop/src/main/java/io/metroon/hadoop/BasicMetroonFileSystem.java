package io.metroon.hadoop;

import io.metroon.client.Attributes;
import io.metroon.client.ConnectionSettings;
import io.metroon.client.ErrorCode;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.client.Usage;
import io.metroon.files.OpenFile;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.Cleaner;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.hadoop.HadoopIllegalArgumentException;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.CommonPathCapabilities;
import org.apache.hadoop.fs.ContentSummary;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FsStatus;
import org.apache.hadoop.fs.InvalidPathException;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.MultipartUploaderBuilder;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.PathFilter;
import org.apache.hadoop.fs.PathHandle;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.fs.XAttrSetFlag;
import org.apache.hadoop.fs.impl.FileSystemMultipartUploaderBuilder;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.AclStatus;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.protocol.SnapshotDiffReport;
import org.apache.hadoop.ipc.RemoteException;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.hadoop.security.token.Token;
import org.apache.hadoop.util.Progressable;
import org.apache.hadoop.util.functional.RemoteIterators;
import org.jspecify.annotations.Nullable;

/**
 * Hadoop's {@link FileSystem} for {@code metroon://} with the interfaces of Hadoop 3.3.4. It behaves and fails as HDFS does, and waits through a
 * failover. {@code docs/hadoop.md} has its settings and the differences. Thread-safe.
 */
@SuppressWarnings("NullAway.Init") // Hadoop calls initialize
public sealed class BasicMetroonFileSystem extends FileSystem permits MetroonFileSystem {
    static final String SCHEME = "metroon";

    private static final Set<String> CAPABILITIES = Set.of(
            CommonPathCapabilities.FS_ACLS,
            CommonPathCapabilities.FS_APPEND,
            CommonPathCapabilities.FS_CONCAT,
            CommonPathCapabilities.FS_MULTIPART_UPLOADER,
            CommonPathCapabilities.FS_PATHHANDLES,
            CommonPathCapabilities.FS_PERMISSIONS,
            CommonPathCapabilities.FS_SNAPSHOTS,
            CommonPathCapabilities.FS_TRUNCATE,
            CommonPathCapabilities.FS_XATTRS,
            CommonPathCapabilities.ETAGS_AVAILABLE,
            CommonPathCapabilities.ETAGS_PRESERVED_IN_RENAME);

    static {
        SchemeRegistrar.addDefaults();
    }

    /** The output streams that {@link #close} closes. */
    private final Set<MetroonOutputStream> streams = ConcurrentHashMap.newKeySet();

    private final @Nullable URI chosen;
    private URI uri;
    private SharedClient shared;
    private Cleaner.Cleanable release;
    private TreeChanges tree;
    private HdfsOperations hdfs;
    private ExtendedAttributes xattrs;
    private String user;
    private volatile @Nullable Path workingDirectory;
    private volatile boolean closed;

    /** Has a thread, so it is loaded only when the file system is used. */
    private static final class Abandoned {
        static final Cleaner CLEANER = Cleaner.create();
    }

    /** Hadoop calls it by reflection. */
    public BasicMetroonFileSystem() {
        this(null);
    }

    /** For this URI, whichever {@link #initialize} gets. */
    BasicMetroonFileSystem(@Nullable URI chosen) {
        this.chosen = chosen;
    }

    @Override
    public String getScheme() {
        return SCHEME;
    }

    @Override
    public void initialize(URI given, Configuration configuration) throws IOException {
        URI name = chosen == null ? given : chosen;
        super.initialize(name, configuration);
        setConf(configuration);
        ClusterSettings settings = ClusterSettings.of(name, configuration, Login.ofCurrentUser(name, configuration));
        uri = URI.create(SCHEME + "://" + name.getRawAuthority());
        user = UserGroupInformation.getCurrentUser().getShortUserName();

        shared = SharedClient.acquire(settings);
        release = Abandoned.CLEANER.register(this, shared::release);
        hdfs = new HdfsOperations(shared);
        tree = new TreeChanges(shared, hdfs, user);
        xattrs = new ExtendedAttributes(shared.client);
        try {
            shared.requireProxyAccepted();
        } catch (IOException refused) {
            release.clean();
            throw refused;
        }
    }

    @Override
    public URI getUri() {
        return uri;
    }

    @Override
    protected int getDefaultPort() {
        return ConnectionSettings.DEFAULT_PORT;
    }

    /** The default would drop an authority that is no host, such as a list of nodes. */
    @Override
    protected URI canonicalizeUri(URI other) {
        return other.getHost() == null ? other : super.canonicalizeUri(other);
    }

    /** That of the user whom the cluster sees. The first call asks the cluster, and may throw an {@link UncheckedIOException}. */
    @Override
    public Path getHomeDirectory() {
        try {
            return qualified("/user/" + shared.user().orElse(user));
        } catch (IOException unknown) {
            throw new UncheckedIOException(unknown);
        }
    }

    /** Unlike the default, it needs no home directory for an absolute path. */
    @Override
    public Path makeQualified(Path path) {
        checkPath(path);
        return path.makeQualified(uri, path.isUriPathAbsolute() ? path : getWorkingDirectory());
    }

    @Override
    public Path getWorkingDirectory() {
        return Objects.requireNonNullElseGet(workingDirectory, this::getHomeDirectory);
    }

    @Override
    public void setWorkingDirectory(Path directory) {
        workingDirectory = makeQualified(directory);
    }

    private Path qualified(String absolute) {
        return new Path(SCHEME, uri.getAuthority(), absolute);
    }

    void requireOwn(Path path) {
        checkPath(path);
    }

    private void requireOpen() throws IOException {
        if (closed) {
            throw new IOException("Filesystem closed");
        }
    }

    private MetroonPath resolve(Path path) throws IOException {
        requireOpen();
        checkPath(path);
        String text;
        try {
            text = fixRelativePart(path).toUri().getPath();
        } catch (UncheckedIOException noHome) {
            throw noHome.getCause();
        }
        try {
            return text.isEmpty() ? MetroonPath.ROOT : MetroonPath.of(text);
        } catch (RefusedException invalid) {
            if (invalid.is(ErrorCode.EINVAL)) {
                throw new InvalidPathException(text, invalid.getMessage());
            }
            throw Failures.of(invalid);
        }
    }

    private MetroonPath toRead(Path path) throws IOException {
        statistics.incrementReadOps(1);
        return resolve(path);
    }

    private MetroonPath toChange(Path path) throws IOException {
        statistics.incrementWriteOps(1);
        return resolve(path);
    }

    // ---- reading ----

    @Override
    public FileStatus getFileStatus(Path path) throws IOException {
        MetroonPath file = toRead(path);
        Stat stat = shared.read(() -> Failures.ofExisting(
                file, () -> shared.cache.get(file, () -> shared.client.execute(new Operation.GetStat(file, true)))));
        return new MetroonFileStatus(qualified(file.toString()), stat);
    }

    @Override
    public FileStatus getFileLinkStatus(Path path) throws IOException {
        MetroonPath entry = toRead(path);
        FileStatus status = new MetroonFileStatus(qualified(entry.toString()), lstat(entry));
        if (status.isSymlink()) {
            status.setSymlink(new Path(status.getPath().getParent(), status.getSymlink()));
        }
        return status;
    }

    private Stat lstat(MetroonPath entry) throws IOException {
        return shared.read(() -> Failures.ofExisting(entry, () -> shared.client.stat(entry, false)));
    }

    @Override
    public Path getLinkTarget(Path path) throws IOException {
        return new MetroonFileStatus(path, lstat(toRead(path))).getSymlink();
    }

    /** Reads are linearizable anyway, except those from the status cache. */
    @Override
    public void msync() {
        shared.cache.clear();
    }

    private DirectoryIterator entries(Path path) throws IOException {
        MetroonPath directory = toRead(path);
        return shared.read(() -> new DirectoryIterator(shared.client, directory, this::qualified));
    }

    @Override
    public FileStatus[] listStatus(Path path) throws IOException {
        return RemoteIterators.toList(entries(path)).toArray(FileStatus[]::new);
    }

    @Override
    public RemoteIterator<FileStatus> listStatusIterator(Path path) throws IOException {
        return RemoteIterators.typeCastingRemoteIterator(entries(path));
    }

    @Override
    protected RemoteIterator<LocatedFileStatus> listLocatedStatus(Path path, PathFilter filter) throws IOException {
        return RemoteIterators.mappingRemoteIterator(
                RemoteIterators.filteringRemoteIterator(entries(path), status -> filter.accept(status.getPath())),
                status -> status.at(!status.isDirectory() ? getFileBlockLocations(status, 0, status.getLen()) : null));
    }

    @Override
    public FSDataInputStream open(Path path, int bufferSize) throws IOException {
        MetroonPath file = toRead(path);
        return reading(shared.read(() -> Failures.ofExisting(file, () -> ReadableFile.open(shared.files, file))));
    }

    @Override
    public FSDataInputStream open(PathHandle handle, int bufferSize) throws IOException {
        MetroonPathHandle reference = MetroonPathHandle.of(handle);
        requireOpen();
        return reading(shared.read(() -> reference.open(shared.files, shared.client)));
    }

    /** The stream refers to this file system, and so keeps the client open. Programs forget to close streams, which HDFS forgives. */
    private FSDataInputStream reading(ReadableFile file) {
        MetroonInputStream in = new MetroonInputStream(file, bytes -> statistics.incrementBytesRead(bytes));
        if (file.holdsHandle()) {
            Cleaner.Cleanable unused = Abandoned.CLEANER.register(in, file::close);
        }
        return new FSDataInputStream(in);
    }

    @Override
    protected PathHandle createPathHandle(FileStatus status, Options.HandleOpt... options) {
        MetroonFileStatus own = MetroonFileStatus.behind(status);
        if (own == null || !status.isFile()) {
            throw new IllegalArgumentException(
                    "A handle needs the status of a file from this file system: " + status.getPath());
        }
        checkPath(status.getPath());
        if (Options.HandleOpt.getOpt(Options.HandleOpt.Location.class, options)
                .map(Options.HandleOpt.Location::allowChange)
                .orElse(false)) {
            throw new UnsupportedOperationException("A handle can't follow a file that is moved");
        }
        boolean mayChange = Options.HandleOpt.getOpt(Options.HandleOpt.Data.class, options)
                .map(Options.HandleOpt.Data::allowChange)
                .orElse(false);
        return new MetroonPathHandle(
                status.getPath().toUri().getPath(), own.inode, mayChange ? MetroonPathHandle.ANY : own.contentVersion);
    }

    // ---- writing ----

    @Override
    public FSDataOutputStream create(
            Path path,
            @Nullable FsPermission permission,
            boolean overwrite,
            int bufferSize,
            short replication,
            long blockSize,
            Progressable progress)
            throws IOException {
        EnumSet<CreateFlag> flags =
                overwrite ? EnumSet.of(CreateFlag.CREATE, CreateFlag.OVERWRITE) : EnumSet.of(CreateFlag.CREATE);
        return create(path, masked(permission, FsPermission.getFileDefault()), flags, true, progress);
    }

    @Override
    public FSDataOutputStream create(
            Path path,
            @Nullable FsPermission permission,
            EnumSet<CreateFlag> flags,
            int bufferSize,
            short replication,
            long blockSize,
            Progressable progress,
            Options.ChecksumOpt checksums)
            throws IOException {
        return create(path, masked(permission, FsPermission.getFileDefault()), flags, true, progress);
    }

    @Override
    public FSDataOutputStream createNonRecursive(
            Path path,
            @Nullable FsPermission permission,
            EnumSet<CreateFlag> flags,
            int bufferSize,
            short replication,
            long blockSize,
            Progressable progress)
            throws IOException {
        EnumSet<CreateFlag> wanted = EnumSet.copyOf(flags);
        if (flags.contains(CreateFlag.OVERWRITE)) {
            wanted.add(CreateFlag.CREATE);
        }
        return create(path, masked(permission, FsPermission.getFileDefault()), wanted, false, progress);
    }

    FSDataOutputStream create(
            Path path,
            TreeChanges.Mode mode,
            EnumSet<CreateFlag> flags,
            boolean parents,
            @Nullable Progressable progress)
            throws IOException {
        CreateFlag.validate(flags);
        MetroonPath file = toChange(path);
        return writing(shared.change(() -> tree.create(file, mode, flags, parents)), progress);
    }

    private TreeChanges.Mode masked(@Nullable FsPermission permission, FsPermission byDefault) {
        return TreeChanges.Mode.of(permission == null ? byDefault : permission, FsPermission.getUMask(getConf()));
    }

    /** In one step, unlike the default. */
    @Override
    public boolean createNewFile(Path path) throws IOException {
        try {
            create(path, false).close();
            return true;
        } catch (FileAlreadyExistsException exists) {
            return false;
        } catch (RemoteException refused) {
            if (refused.getClassName().equals(Failures.BEING_WRITTEN) && exists(path)) {
                return false;
            }
            throw refused;
        }
    }

    @Override
    public FSDataOutputStream append(Path path, int bufferSize, Progressable progress) throws IOException {
        MetroonPath file = toChange(path);
        return writing(shared.change(() -> tree.append(file)), progress);
    }

    private FSDataOutputStream writing(OpenFile file, @Nullable Progressable progress) {
        MetroonOutputStream out = new MetroonOutputStream(
                shared, file, progress == null ? () -> {} : progress, stream -> streams.remove(stream));
        streams.add(out);
        return new FSDataOutputStream(out, statistics, out.start());
    }

    /** Always true: the file has its new length. */
    @Override
    public boolean truncate(Path path, long length) throws IOException {
        if (length < 0) {
            throw new HadoopIllegalArgumentException("Cannot truncate to a negative file size: " + length + ".");
        }
        MetroonPath file = toChange(path);
        return shared.change(() -> {
            tree.truncate(file, length);
            return true;
        });
    }

    @Override
    public void concat(Path target, Path[] sources) throws IOException {
        MetroonPath file = toChange(target);
        List<MetroonPath> parts = new ArrayList<>();
        for (Path source : sources) {
            parts.add(resolve(source));
        }
        shared.change(() -> {
            hdfs.concat(file, parts);
            return true;
        });
    }

    @Override
    public MultipartUploaderBuilder<?, ?> createMultipartUploader(Path base) {
        return new FileSystemMultipartUploaderBuilder(this, base);
    }

    /** Always true: the writer is fenced, and the file has every byte that it flushed. */
    public boolean recoverLease(Path path) throws IOException {
        MetroonPath file = toChange(path);
        shared.change(() -> Failures.ofExisting(file, () -> shared.client.execute(new LeaseOperation.Recover(file))));
        return true;
    }

    /** Whether the file has no writer. */
    public boolean isFileClosed(Path path) throws IOException {
        MetroonPath file = toRead(path);
        return shared.read(() ->
                        Failures.ofExisting(file, () -> shared.client.execute(new LeaseOperation.GetWriter(file))))
                .writer()
                .isEmpty();
    }

    // ---- names ----

    @Override
    public boolean mkdirs(Path path, @Nullable FsPermission permission) throws IOException {
        return mkdirs(path, masked(permission, FsPermission.getDirDefault()), true);
    }

    boolean mkdirs(Path path, TreeChanges.Mode mode, boolean parents) throws IOException {
        MetroonPath directory = toChange(path);
        return shared.change(() -> {
            tree.makeDirectories(directory, mode, parents);
            return true;
        });
    }

    @Override
    public boolean rename(Path from, Path to) throws IOException {
        MetroonPath source = toChange(from);
        MetroonPath target = resolve(to);
        return shared.change(() -> tree.rename(source, target));
    }

    /** Moves to exactly this path in one step, and throws if that isn't possible. */
    @Override
    @SuppressWarnings("deprecation") // only as a protected method: HDFS offers it too
    public void rename(Path from, Path to, Options.Rename... options) throws IOException {
        hdfs.rename(toChange(from), resolve(to), Arrays.asList(options).contains(Options.Rename.OVERWRITE));
    }

    @Override
    public boolean delete(Path path, boolean recursive) throws IOException {
        MetroonPath entry = toChange(path);
        return shared.change(() -> tree.delete(entry, recursive));
    }

    @Override
    public boolean supportsSymlinks() {
        return true;
    }

    /** The cluster follows links, so the target must be in it. */
    @Override
    public void createSymlink(Path target, Path link, boolean parents) throws IOException {
        checkPath(target);
        MetroonPath entry = toChange(link);
        shared.change(() -> tree.createSymlink(entry, Octets.of(target.toUri().getPath()), parents));
    }

    // ---- attributes ----

    /** Changes nothing. As in HDFS, it is false for anything but a file. */
    @Override
    public boolean setReplication(Path path, short replication) throws IOException {
        try {
            return getFileStatus(path).isFile();
        } catch (FileNotFoundException missing) {
            return false;
        }
    }

    private void set(Path path, Attributes attributes) throws IOException {
        MetroonPath entry = toChange(path);
        shared.change(() -> Failures.ofExisting(entry, () -> shared.client.setAttributes(entry, attributes)));
    }

    @Override
    public void setPermission(Path path, FsPermission permission) throws IOException {
        set(path, Attributes.NONE.mode(permission.toShort()));
    }

    @Override
    public void setOwner(Path path, @Nullable String owner, @Nullable String group) throws IOException {
        if (owner == null && group == null) {
            throw new IOException("username == null && groupname == null");
        }
        set(path, new Attributes(null, owner, group, null, null, null, Map.of(), null));
    }

    @Override
    public void setTimes(Path path, long mtime, long atime) throws IOException {
        Attributes times = mtime == -1 ? Attributes.NONE : Attributes.NONE.mtime(Instant.ofEpochMilli(mtime));
        set(path, atime == -1 ? times : times.atime(Instant.ofEpochMilli(atime)));
    }

    @Override
    public void access(Path path, FsAction action) throws IOException {
        hdfs.access(toRead(path), action);
    }

    @Override
    public AclStatus getAclStatus(Path path) throws IOException {
        return hdfs.aclStatus(toRead(path));
    }

    @Override
    public void setAcl(Path path, List<AclEntry> entries) throws IOException {
        hdfs.editAcl("SETACL", toChange(path), entries);
    }

    @Override
    public void modifyAclEntries(Path path, List<AclEntry> entries) throws IOException {
        hdfs.editAcl("MODIFYACLENTRIES", toChange(path), entries);
    }

    @Override
    public void removeAclEntries(Path path, List<AclEntry> entries) throws IOException {
        hdfs.editAcl("REMOVEACLENTRIES", toChange(path), entries);
    }

    @Override
    public void removeDefaultAcl(Path path) throws IOException {
        hdfs.editAcl("REMOVEDEFAULTACL", toChange(path), List.of());
    }

    @Override
    public void removeAcl(Path path) throws IOException {
        hdfs.editAcl("REMOVEACL", toChange(path), List.of());
    }

    @Override
    public void setXAttr(Path path, String name, byte @Nullable [] value, EnumSet<XAttrSetFlag> flags)
            throws IOException {
        MetroonPath entry = toChange(path);
        shared.change(() -> {
            xattrs.set(entry, name, value == null ? new byte[0] : value, flags);
            return true;
        });
    }

    @Override
    public void removeXAttr(Path path, String name) throws IOException {
        MetroonPath entry = toChange(path);
        shared.change(() -> {
            xattrs.remove(entry, name);
            return true;
        });
    }

    @Override
    public byte[] getXAttr(Path path, String name) throws IOException {
        return getXAttrs(path, List.of(name)).values().iterator().next();
    }

    @Override
    public Map<String, byte[]> getXAttrs(Path path, List<String> names) throws IOException {
        MetroonPath entry = toRead(path);
        return shared.read(() -> xattrs.named(entry, names));
    }

    @Override
    public Map<String, byte[]> getXAttrs(Path path) throws IOException {
        MetroonPath entry = toRead(path);
        return shared.read(() -> xattrs.all(entry));
    }

    @Override
    public List<String> listXAttrs(Path path) throws IOException {
        return new ArrayList<>(getXAttrs(path).keySet());
    }

    // ---- snapshots ----

    /** Only checks the directory: each can have snapshots. */
    public void allowSnapshot(Path path) throws IOException {
        hdfs.allowSnapshots(toChange(path), true);
    }

    /** Only checks that the directory has no snapshots. */
    public void disallowSnapshot(Path path) throws IOException {
        hdfs.allowSnapshots(toChange(path), false);
    }

    @Override
    public Path createSnapshot(Path path, @Nullable String name) throws IOException {
        return qualified(hdfs.createSnapshot(toChange(path), name));
    }

    @Override
    public void renameSnapshot(Path path, String name, String newName) throws IOException {
        hdfs.renameSnapshot(toChange(path), name, newName);
    }

    @Override
    public void deleteSnapshot(Path path, String name) throws IOException {
        hdfs.deleteSnapshot(toChange(path), name);
    }

    /** What differs between two snapshots; an empty name stands for the current state. {@code distcp -diff} finds it by reflection. */
    public SnapshotDiffReport getSnapshotDiffReport(Path path, @Nullable String from, @Nullable String to)
            throws IOException {
        return hdfs.snapshotDiff(
                toRead(path), Objects.requireNonNullElse(from, ""), Objects.requireNonNullElse(to, ""));
    }

    // ---- usage ----

    @Override
    public ContentSummary getContentSummary(Path path) throws IOException {
        return hdfs.contentSummary(toRead(path));
    }

    @Override
    public void setQuota(Path path, long names, long bytes) throws IOException {
        hdfs.setQuota(toChange(path), names, bytes);
    }

    @Override
    public FsStatus getStatus(@Nullable Path path) throws IOException {
        Usage usage = shared.read(shared.client::usage);
        return new FsStatus(usage.bytes() + usage.freeBytes(), usage.bytes(), usage.freeBytes());
    }

    @Override
    @SuppressWarnings("deprecation") // the other methods call this one
    public long getDefaultBlockSize() {
        return MetroonFileStatus.BLOCK_BYTES;
    }

    @Override
    public boolean hasPathCapability(Path path, String capability) throws IOException {
        return super.hasPathCapability(path, capability) || CAPABILITIES.contains(capability.toLowerCase(Locale.ROOT));
    }

    // ---- tokens ----

    /** Null without credentials, so that Hadoop asks for no token. */
    @Override
    public @Nullable String getCanonicalServiceName() {
        return shared.settings.login().isAnonymous() ? null : JobTokens.service(uri);
    }

    @Override
    public @Nullable Token<?> getDelegationToken(@Nullable String renewer) throws IOException {
        return shared.settings.login().isAnonymous()
                ? null
                : shared.read(() -> JobTokens.issue(shared.client, uri, getConf(), renewer));
    }

    /** Closes the output streams, and throws the first failure to store their bytes. */
    @Override
    public void close() throws IOException {
        if (release == null) {
            super.close(); // initialize has failed
            return;
        }
        IOException first = null;
        for (MetroonOutputStream stream : List.copyOf(streams)) {
            try {
                stream.closeWithFileSystem();
            } catch (IOException lost) {
                first = first == null ? lost : first;
            }
        }
        try {
            super.close();
        } finally {
            closed = true;
            try {
                release.clean();
            } catch (MetroonException failed) {
                first = first == null ? Failures.of(failed) : first;
            }
        }
        if (first != null) {
            throw first;
        }
    }
}
