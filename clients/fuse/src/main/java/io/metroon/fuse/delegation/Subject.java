package io.metroon.fuse.delegation;

import io.metroon.client.Octets;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.cache.Node.Link;
import java.util.ArrayList;
import java.util.List;

/**
 * Something that a read of the cluster tells, and that an unsent change can outdate. A read waits for the {@link Journal} only if they have a
 * subject in common. The methods that take a node need the cache's lock.
 *
 * @param name an entry of the directory, with its attributes; or one of three names that no entry has
 */
record Subject(long inode, Octets name) {
    /** The attributes and the content of the inode. */
    static final Octets ITSELF = Octets.of(".");

    /** All its entries. */
    static final Octets LISTING = Octets.of("");

    /** The place and the rights of a directory, on which every path through it depends. */
    static final Octets PASSAGE = Octets.of("..");

    /** What a read of a node or of a name in it depends on. */
    static List<Subject> read(Cache cache, Node node, Octets name) {
        List<Subject> all = new ArrayList<>(List.of(new Subject(node.inode, name)));
        cache.way(node).forEach(passed -> all.add(new Subject(passed.inode, PASSAGE)));
        return all;
    }

    /** What a change of attributes or content outdates. */
    static List<Subject> changed(Node node) {
        List<Subject> all = new ArrayList<>(List.of(new Subject(node.inode, ITSELF)));
        for (Link link : node.links) {
            all.add(new Subject(link.directory.inode, link.name));
            all.add(new Subject(link.directory.inode, LISTING));
        }
        return all;
    }

    /** The same for a node that has just got a name in a directory, or is about to lose one. */
    static List<Subject> named(Node directory, Node node) {
        List<Subject> all = changed(node);
        all.addAll(changed(directory));
        if (node.stat.isDirectory()) {
            all.add(new Subject(node.inode, PASSAGE));
        }
        return all;
    }
}
