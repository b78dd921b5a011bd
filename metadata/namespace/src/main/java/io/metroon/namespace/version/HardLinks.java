package io.metroon.namespace.version;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.FileNames;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Tree;
import org.jspecify.annotations.Nullable;

/**
 * Lets the old versions that were names of one file come back as one file. They share a row that counts them, and names an entry that may still, or
 * again, have their bytes. Apply thread only.
 */
record HardLinks(Tree tree, long top) {
    private record Hint(long versions, long directory, byte[] name, long inode, long contentVersion) {
        Hint plus(long more) {
            return new Hint(versions + more, directory, name, inode, contentVersion);
        }
    }

    private RowKey key(Inode old) {
        return new VersionKey.Links(top, old.number(), old.contentVersion());
    }

    private Hint hint(Inode old) {
        byte[] value = tree.rows().get(key(old));
        if (value == null) {
            return new Hint(0, 0, new byte[0], 0, 0);
        }
        ByteReader in = RowFormat.payload(value);
        return new Hint(in.varint(), in.varint(), in.bytes(), in.varint(), in.varint());
    }

    private void save(Inode old, Hint hint) {
        if (hint.versions == 0) {
            tree.rows().remove(key(old));
        } else {
            tree.rows()
                    .putPayload(
                            key(old),
                            new ByteWriter(48)
                                    .varint(hint.versions)
                                    .varint(hint.directory)
                                    .bytes(hint.name)
                                    .varint(hint.inode)
                                    .varint(hint.contentVersion)
                                    .toBytes());
        }
    }

    /** Counts a new version of a file if that has or had several names, and returns whether it does. */
    boolean add(LookupResult place, Inode file) {
        Hint hint = hint(file);
        if (hint.versions == 0 && !file.isLinked()) {
            return false;
        }
        save(file, hint.plus(1));
        new FileNames(tree.rows()).otherBelow(top, place, file.number()).ifPresent(name -> note(file, name, file));
        return true;
    }

    void remove(Inode old) {
        save(old, hint(old).plus(-1));
    }

    /** Notes that a name has the bytes of these versions. */
    void note(Inode old, LookupResult place, Inode file) {
        save(
                old,
                new Hint(
                        hint(old).versions,
                        place.directory(),
                        Checks.requireName(place),
                        file.number(),
                        file.contentVersion()));
    }

    /** A name below the top that has their bytes now; null if none is known. */
    @Nullable LookupResult find(FilePath path, Inode old) {
        Hint hint = hint(old);
        Dentry entry = tree.lookup(hint.directory, hint.name);
        return entry != null
                        && entry.inode() == hint.inode
                        && tree.inode(entry).contentVersion() == hint.contentVersion
                        && tree.isAttached(hint.directory, top)
                ? new FileNames(tree.rows()).resolve(new LookupResult(path, hint.directory, hint.name, null))
                : null;
    }
}
