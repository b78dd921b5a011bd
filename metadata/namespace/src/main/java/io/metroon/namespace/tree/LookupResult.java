package io.metroon.namespace.tree;

import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import org.jspecify.annotations.Nullable;

/**
 * The result of a path lookup: a name in a directory, and its entry if there is one.
 *
 * @param path as requested
 * @param directory inode of the directory of the name
 * @param name the name; absent if the path ends at a directory without one: the root, or a symlink to {@code .} or
 *     {@code ..}
 * @param dentry the entry; absent if the name is free
 * @param above the entry that is the directory, for the real path; absent for the root, and where nobody asks for the real path
 */
public record LookupResult(
        FilePath path,
        long directory,
        byte @Nullable [] name,
        @Nullable Dentry dentry,
        @Nullable LookupResult above) {

    /** A place whose real path nobody asks for. */
    public LookupResult(FilePath path, long directory, byte @Nullable [] name, @Nullable Dentry dentry) {
        this(path, directory, name, dentry, null);
    }

    /** A directory reached without a name, for a check of its locks; or the root. */
    public static LookupResult itself(FilePath path, long directory) {
        return itself(path, directory, null);
    }

    /** A directory reached without a name. */
    static LookupResult itself(FilePath path, long directory, @Nullable LookupResult above) {
        return new LookupResult(path, directory, null, new Dentry(directory, EntryType.DIRECTORY), above);
    }

    /** The same place with an entry that was made there. */
    public LookupResult with(Dentry made) {
        return new LookupResult(path, directory, name, made, above);
    }

    /** This place if it has a name, else the one by whose name the directory is known; absent for the root. */
    public @Nullable LookupResult named() {
        return name == null ? above : this;
    }

    /** The place of a file that has lost its last name. */
    static LookupResult nameless(FilePath path, Inode file) {
        return new LookupResult(path, 0, null, file.dentry());
    }

    /** Whether its real path is known. A handle or another name of a file may lead into a deleted directory. */
    public boolean hasPath() {
        LookupResult top = this;
        while (top.above != null) {
            top = top.above;
        }
        return top.directory == TreeView.ROOT;
    }

    boolean isSymlink() {
        return dentry != null && dentry.type() == EntryType.SYMLINK;
    }
}
