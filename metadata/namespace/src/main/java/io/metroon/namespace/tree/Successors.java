package io.metroon.namespace.tree;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the directory whose rights of today close one of the past. That is the directory itself as long as it exists. After that it is
 * the one of the same owner that has its name, as after a restore, which gives new inodes. Another owner's doesn't count: whoever takes
 * a free name could otherwise lock the former owner out of a snapshot.
 *
 * <p>It remembers its answers, so a path costs a few lookups for each name. For one query, or for a command until it changes something.
 */
final class Successors {
    private static final int KNOWN_MAX = 4_096;

    private final TreeView then;
    private final TreeView today;
    private final Map<Long, Long> successors = new HashMap<>();
    private final Map<Long, Boolean> named = new HashMap<>();

    Successors(TreeView then, TreeView today) {
        this.then = then;
        this.today = today;
    }

    /** The successor of a directory of the past; null if it has none. */
    @Nullable Inode of(Inode directory) {
        if (successors.size() + named.size() > KNOWN_MAX) {
            successors.clear();
            named.clear();
        }
        long number = numberOf(directory);
        return number == 0 ? null : today.find(number);
    }

    private long numberOf(Inode directory) {
        Long known = successors.get(directory.number());
        if (known == null) {
            known = exists(directory.number()) ? directory.number() : inPlaceOf(directory);
            successors.put(directory.number(), known);
        }
        return known;
    }

    private long inPlaceOf(Inode directory) {
        Inode above = then.find(directory.parent());
        byte[] name = above == null ? null : then.nameOf(directory);
        long parent = above == null ? 0 : numberOf(above);
        Dentry there = parent == 0 || name == null ? null : today.lookup(parent, name);
        return there != null
                        && there.isDirectory()
                        && today.inode(there).owner().equals(directory.owner())
                ? there.inode()
                : 0;
    }

    private boolean exists(long directory) {
        Boolean known = directory == TreeView.ROOT ? Boolean.TRUE : named.get(directory);
        if (known == null) {
            Inode now = today.find(directory);
            known = now != null && today.isLinked(now) && exists(now.parent());
            named.put(directory, known);
        }
        return known;
    }
}
