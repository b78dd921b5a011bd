package io.metroon.hadoop;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.DelegateToFileSystem;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.InvalidPathException;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.MultipartUploaderBuilder;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.fs.XAttrSetFlag;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.AclStatus;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.util.Progressable;

/**
 * The file system {@code metroon://} for {@code FileContext}. Its base class makes renames and creates out of several calls, and leaves the
 * other methods here unsupported.
 */
public final class MetroonFs extends DelegateToFileSystem {
    /** Hadoop calls it by reflection. */
    public MetroonFs(URI uri, Configuration configuration) throws IOException, URISyntaxException {
        super(withHost(uri), new BasicMetroonFileSystem(uri), configuration, BasicMetroonFileSystem.SCHEME, false);
    }

    /** The base class takes only a host as the authority. For a list of nodes it gets a name that is as unique, and that nobody resolves. */
    private static URI withHost(URI uri) {
        return uri.getHost() != null || uri.getAuthority() == null
                ? uri
                : URI.create(uri.getScheme() + "://nodes-"
                        + HexFormat.of().formatHex(uri.getAuthority().getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public URI getUri() {
        return fsImpl.getUri();
    }

    /** The base class compares hosts, and would take any two lists of nodes for one cluster. */
    @Override
    public void checkPath(Path path) {
        if (!path.isUriPathAbsolute() && path.toUri().getScheme() == null) {
            throw new InvalidPathException("relative paths not allowed: " + path);
        }
        try {
            files().requireOwn(path);
        } catch (IllegalArgumentException foreign) {
            throw new InvalidPathException(String.valueOf(foreign.getMessage()));
        }
    }

    private BasicMetroonFileSystem files() {
        return (BasicMetroonFileSystem) fsImpl;
    }

    @Override
    public FSDataOutputStream createInternal(
            Path path,
            EnumSet<CreateFlag> flags,
            FsPermission permission,
            int bufferSize,
            short replication,
            long blockSize,
            Progressable progress,
            Options.ChecksumOpt checksums,
            boolean parents)
            throws IOException {
        return files().create(path, TreeChanges.Mode.absolute(permission), flags, parents, progress);
    }

    @Override
    public void mkdir(Path path, FsPermission permission, boolean parents) throws IOException {
        boolean unused = files().mkdirs(path, TreeChanges.Mode.absolute(permission), parents);
    }

    @Override
    public void renameInternal(Path from, Path to, boolean overwrite) throws IOException {
        files().rename(from, to, overwrite ? Options.Rename.OVERWRITE : Options.Rename.NONE);
    }

    @Override
    public RemoteIterator<LocatedFileStatus> listLocatedStatus(Path path) throws IOException {
        return fsImpl.listLocatedStatus(path);
    }

    @Override
    public MultipartUploaderBuilder<?, ?> createMultipartUploader(Path base) {
        return files().createMultipartUploader(base);
    }

    @Override
    public RemoteIterator<FileStatus> listStatusIterator(Path path) throws IOException {
        return fsImpl.listStatusIterator(path);
    }

    @Override
    public void access(Path path, FsAction action) throws IOException {
        fsImpl.access(path, action);
    }

    @Override
    public AclStatus getAclStatus(Path path) throws IOException {
        return fsImpl.getAclStatus(path);
    }

    @Override
    public void setAcl(Path path, List<AclEntry> entries) throws IOException {
        fsImpl.setAcl(path, entries);
    }

    @Override
    public void modifyAclEntries(Path path, List<AclEntry> entries) throws IOException {
        fsImpl.modifyAclEntries(path, entries);
    }

    @Override
    public void removeAclEntries(Path path, List<AclEntry> entries) throws IOException {
        fsImpl.removeAclEntries(path, entries);
    }

    @Override
    public void removeDefaultAcl(Path path) throws IOException {
        fsImpl.removeDefaultAcl(path);
    }

    @Override
    public void removeAcl(Path path) throws IOException {
        fsImpl.removeAcl(path);
    }

    @Override
    public void setXAttr(Path path, String name, byte[] value, EnumSet<XAttrSetFlag> flags) throws IOException {
        fsImpl.setXAttr(path, name, value, flags);
    }

    @Override
    public void removeXAttr(Path path, String name) throws IOException {
        fsImpl.removeXAttr(path, name);
    }

    @Override
    public byte[] getXAttr(Path path, String name) throws IOException {
        return fsImpl.getXAttr(path, name);
    }

    @Override
    public Map<String, byte[]> getXAttrs(Path path) throws IOException {
        return fsImpl.getXAttrs(path);
    }

    @Override
    public Map<String, byte[]> getXAttrs(Path path, List<String> names) throws IOException {
        return fsImpl.getXAttrs(path, names);
    }

    @Override
    public List<String> listXAttrs(Path path) throws IOException {
        return fsImpl.listXAttrs(path);
    }

    @Override
    public Path createSnapshot(Path path, String name) throws IOException {
        return fsImpl.createSnapshot(path, name);
    }

    @Override
    public void renameSnapshot(Path path, String name, String newName) throws IOException {
        fsImpl.renameSnapshot(path, name, newName);
    }

    @Override
    public void deleteSnapshot(Path path, String name) throws IOException {
        fsImpl.deleteSnapshot(path, name);
    }
}
