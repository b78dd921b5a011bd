package io.metroon.fuse.plain;

import io.metroon.client.Attributes;
import io.metroon.client.Octets;
import io.metroon.client.PosixAcl;
import io.metroon.client.PosixAcl.Use;
import io.metroon.client.Stat;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.cache.Stats;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.plain.Inodes.Basis;
import io.metroon.fuse.plain.Reason.Need;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The attributes in {@code user.}, {@code trusted.} and {@code security.}, and access control lists in the form of Linux.
 *
 * @param setter as {@link Inodes#update}
 */
public record ExtendedAttributes(Cache cache, Remote remote, Inodes inodes, Reasons reasons, Setter setter)
        implements Operations.Xattrs<Request> {
    private static final int XATTR_CREATE = 1;
    private static final int XATTR_REPLACE = 2;
    private static final int SPECIAL_BITS = 07000;

    /** The namespace has names as text. One that is not UTF-8 is stored as Latin-1, with this mark at its end. */
    private static final String LATIN_1 = "\uFFFD";

    public interface Setter {
        void accept(Guard guard, Node node, Function<Stat, Attributes> change, Basis basis);
    }

    @Override
    public byte[] get(Request request, long node, byte[] name) {
        String stored = stored(name);
        Octets value = remote.stat(cache.node(node)).xattrs().get(stored);
        if (value == null) {
            throw Errno.ENODATA.exception();
        }
        return acl(stored).isEmpty()
                ? value.toBytes()
                : PosixAcl.ofText(value)
                        .orElseThrow(Errno.ENODATA::exception)
                        .linux(inodes.owners()::id, unknown -> {});
    }

    @Override
    public byte[] names(Request request, long node) {
        return remote.stat(cache.node(node)).xattrs().keySet().stream()
                .filter(name -> (isPlain(name) && (request.caller().uid() == 0 || !name.startsWith("trusted.")))
                        || acl(name).isPresent())
                .map(name -> acl(name).map(use -> use.inLinux).orElseGet(() -> bytesOf(name)) + '\0')
                .sorted()
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    @Override
    public void set(Request request, long id, byte[] name, byte[] value, int flags, boolean clearsSetGroupId) {
        Node node = inodes.writable(id);
        String stored = stored(name);
        boolean setsMode = clearsSetGroupId && stored.equals(Use.ACCESS.inNamespace);
        try {
            change(
                    request.guard(),
                    node,
                    stored,
                    stat -> {
                        if (acl(stored).isPresent()) {
                            PosixAcl list = list(value);
                            Attributes wanted = Attributes.NONE.xattr(stored, list.text());
                            return setsMode
                                    ? wanted.mode((stat.mode() & SPECIAL_BITS & ~Stats.SET_GROUP) | list.mode())
                                    : wanted;
                        }
                        boolean exists = stat.xattrs().containsKey(stored);
                        if ((flags & (exists ? XATTR_CREATE : XATTR_REPLACE)) != 0) {
                            throw (exists ? Errno.EEXIST : Errno.ENODATA).exception();
                        }
                        return Attributes.NONE.xattr(stored, Octets.of(value));
                    },
                    flags != 0 ? Basis.ALL : setsMode ? Basis.MODE : Basis.NOTHING);
        } catch (ErrnoException refused) {
            // E2BIG is for one value, which the kernel has checked.
            throw refused.errno() == Errno.E2BIG ? Errno.ENOSPC.exception() : refused;
        }
    }

    @Override
    public void remove(Request request, long id, byte[] name) {
        Node node = inodes.writable(id);
        String stored = stored(name);
        Attributes wanted = Attributes.NONE.removeXattr(stored);
        // Linux leaves the mask as the group's bits, and the namespace would not.
        boolean setsMode = stored.equals(Use.ACCESS.inNamespace);
        try {
            if (!has(request.guard(), node, stored)) {
                throw Errno.ENODATA.exception();
            }
            change(
                    request.guard(),
                    node,
                    stored,
                    now -> setsMode ? wanted.mode(now.mode()) : wanted,
                    setsMode ? Basis.MODE : Basis.NOTHING);
        } catch (ErrnoException failed) {
            if (failed.errno() != Errno.ENODATA || acl(stored).isEmpty()) {
                throw failed;
            }
        }
    }

    /**
     * No reply shows the kernel the rights that its own list gives, so they count as a change that it may have missed, and are checked again for
     * all paths below. That is needed only if somebody loses a right.
     */
    private void change(Guard guard, Node node, String stored, Function<Stat, Attributes> change, Basis basis) {
        Stat before = node.stat;
        boolean wasShown = node.inKernel.agreesWith(before);
        setter.accept(guard, node, change, basis);
        Stat after = node.stat;
        if (stored.equals(Use.ACCESS.inNamespace) && wasShown && Stats.takesNoRight(before, after)) {
            node.inKernel.listSet(after);
        }
    }

    /** No request follows if it is missing, so the cache alone can't say that. */
    private boolean has(Guard guard, Node node, String stored) {
        return remote.stat(node).xattrs().containsKey(stored)
                || (!node.isNew()
                        && reasons.mustAsk(Need.CURRENT, node)
                        && remote.refresh(guard, node).xattrs().containsKey(stored));
    }

    private PosixAcl list(byte[] value) {
        try {
            return PosixAcl.ofLinux(value, inodes.owners()::name);
        } catch (IOException malformed) {
            throw Errno.EINVAL.exception();
        }
    }

    /** The name that the namespace has for an attribute. */
    private static String stored(byte[] bytes) {
        Octets octets = Octets.of(bytes);
        String name = new String(bytes, StandardCharsets.UTF_8);
        for (Use use : Use.values()) {
            if (use.inLinux.equals(name)) {
                return use.inNamespace;
            }
        }
        if (!isPlain(name)) {
            throw Errno.EOPNOTSUPP.exception();
        }
        if (name.indexOf('.') == name.length() - 1) {
            throw Errno.EINVAL.exception();
        }
        return octets.isUtf8() ? name : new String(bytes, StandardCharsets.ISO_8859_1) + LATIN_1;
    }

    /** The name in Linux, with a character for each byte. */
    private static String bytesOf(String stored) {
        if (stored.endsWith(LATIN_1)) {
            String name = stored.substring(0, stored.length() - 1);
            if (name.chars().allMatch(one -> one <= 0xff)
                    && !Octets.of(name.getBytes(StandardCharsets.ISO_8859_1)).isUtf8()) {
                return name;
            }
        }
        return new String(stored.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    private static boolean isPlain(String name) {
        return name.startsWith("user.") || name.startsWith("trusted.") || name.startsWith("security.");
    }

    private static Optional<Use> acl(String stored) {
        return Arrays.stream(Use.values())
                .filter(use -> use.inNamespace.equals(stored))
                .findAny();
    }
}
