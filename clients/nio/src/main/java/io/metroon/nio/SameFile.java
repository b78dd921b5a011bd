package io.metroon.nio;

import io.metroon.client.ErrorCode;
import io.metroon.client.Octets;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import java.io.IOException;
import java.util.Collections;
import java.util.List;

/**
 * Decides whether two paths lead to one entry. Two file systems may be one cluster by two names, and replacing a file by itself would lose it. They may
 * also be a cluster and its restored backup, whose entries have the same numbers and times.
 */
final class SameFile {
    private SameFile() {}

    /** {@code first} and {@code second} are the attributes of the two paths, read in this order. */
    static boolean is(NioPath one, Stat first, NioPath other, Stat second) throws IOException {
        if (first.inode() != second.inode()) {
            return false;
        }
        // A snapshot shows the numbers of the live entries.
        if ((first.isInSnapshot() || second.isInSnapshot())
                && !first.path().equals(second.path())
                && (first.isSymlink() || !realNames(one).equals(realNames(other)))) {
            return false;
        }
        if (one.fileSystem().equals(other.fileSystem())) {
            return true;
        }
        Stat third = one.fileSystem().stat(one, !first.isSymlink());
        return mayFollow(first, second) && mayFollow(second, third) && shareANode(one, other);
    }

    private static List<Octets> realNames(NioPath path) throws IOException {
        return NioPath.of(path.toRealPath()).names();
    }

    private static boolean mayFollow(Stat earlier, Stat later) {
        return earlier.inode() != later.inode()
                || earlier.version() < later.version()
                || (earlier.version() == later.version() && earlier.ctime().equals(later.ctime()));
    }

    private static boolean shareANode(NioPath one, NioPath other) throws IOException {
        return !Collections.disjoint(nodes(one), nodes(other));
    }

    /** A restore gives each node another store, and a copied directory needs another address. */
    private static List<String> nodes(NioPath path) throws IOException {
        return path.fileSystem().call(path, at -> {
            try {
                return path.fileSystem().cluster().cluster().nodes().stream()
                        .map(node -> node.membership().store() + ' ' + node.peer())
                        .toList();
            } catch (RefusedException refused) {
                if (refused.is(ErrorCode.ENOSYS)) {
                    return List.of("in memory"); // it has no backups
                }
                throw refused;
            }
        });
    }
}
