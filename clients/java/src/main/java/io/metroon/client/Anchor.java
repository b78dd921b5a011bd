package io.metroon.client;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/** Ties a {@link MetroonPath} to one entry, for programs that must not take another entry of the same name for it. */
public sealed interface Anchor {
    /**
     * The first names of the path must lead to this inode; otherwise the call is refused with {@code ESTALE}. A symlink at the
     * last of them is not followed.
     *
     * @param depth how many names; 0 for the root
     * @param delegation the lease of one's own {@linkplain LeaseOperation.Delegate delegation}, which the path enters without
     *     recalling it; 0 for none
     * @param rights see {@link #withRights}; 0 for none
     */
    record Inode(int depth, long number, long delegation, long rights) implements Anchor {
        /** An anchor that requires no rights. */
        public Inode(int depth, long number, long delegation) {
            this(depth, number, delegation, 0);
        }

        /** An anchor without a delegation. */
        public Inode(int depth, long number) {
            this(depth, number, 0);
        }

        /**
         * Also requires that entries on the path still have these owners, groups, permission bits and access control lists; otherwise the call is
         * refused with {@code ECONDITION}. For programs that check the rights of their own users. Needs the feature {@code anchor-rights}.
         *
         * @param entries consecutive ones, which end with this inode
         */
        public Inode withRights(List<Stat> entries) {
            CRC32C sum = new CRC32C();
            for (Stat entry : entries) {
                sum.update(
                        (Integer.toOctalString(entry.mode() & 01777) + ':' + entry.owner() + ':' + entry.group() + ':')
                                .getBytes(StandardCharsets.UTF_8));
                Optional.ofNullable(entry.xattrs().get("system.acl")).ifPresent(list -> sum.update(list.toBytes()));
                sum.update('\n');
            }
            return new Inode(
                    depth,
                    number,
                    delegation,
                    (long) (depth + 1 - entries.size()) << 42 | (long) entries.size() << 31 | sum.getValue() >>> 1);
        }
    }

    /**
     * The file of a handle, wherever it is now, also without a name. The path is only for messages. Reads and writes have the
     * rights of the open. Refused with {@code EBADF} if there is no such handle or it lacks the access, and with {@code EFENCED} if
     * its lease has ended.
     *
     * @param seen for a change of the content, the last revision that its client had seen when it took the call; 0 for no check. The change is refused
     *     with {@code ESTALE} if the lease has since been left unrenewed for 30 s, and another client has then changed the content. Needs
     *     {@link Lease#checksLateWrites}
     */
    record Opened(Handle handle, long seen) implements Anchor {
        /** An anchor for changes that may land at any time. */
        public Opened(Handle handle) {
            this(handle, 0);
        }
    }
}
