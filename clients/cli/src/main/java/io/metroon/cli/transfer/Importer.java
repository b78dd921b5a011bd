package io.metroon.cli.transfer;

import io.metroon.cli.transfer.TransferStats.Count;
import io.metroon.client.Accounts;
import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.EntryType;
import io.metroon.client.ErrorCode;
import io.metroon.client.Octets;
import io.metroon.client.PosixAcl;
import io.metroon.client.PosixAcl.Use;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The user of the cluster who imports, and the attributes that this user gives a copy. A superuser keeps everything.
 * The copies of others are their own, and keep a group only if they are members of it. What can't be kept never gives
 * anybody more rights.
 */
final class Importer {
    /** Would mark a copy as an unfinished import, make superusers, or is a label of this machine's policy. */
    private static final Set<String> NEVER_COPIED = Set.of(ImportRun.MARKER, "trusted.superusers", "security.selinux");

    private static final int SET_USER = 04000;
    private static final int SET_GROUP = 02000;

    private final TransferStats tally;
    private final OwnerNames names;
    private final boolean superuser;
    private final Accounts.User self;

    private Importer(TransferStats tally, OwnerNames names, boolean superuser, Accounts.User self) {
        this.tally = tally;
        this.names = names;
        this.superuser = superuser;
        this.self = self;
    }

    /** Finds out what the user of a client may do, with a directory whose mode this user has just set. */
    static Importer of(BlockingMetroonClient client, Stat own, TransferStats tally, OwnerNames names) {
        LibC.missing().ifPresent(tally::withoutXattrs);
        Accounts.User owner = new Accounts.User(own.owner(), List.of(own.group()));
        try {
            // Only superusers may, and it changes nothing.
            client.removeXattr(own.path(), "trusted.metroon.import");
            return new Importer(tally, names, true, owner);
        } catch (RefusedException refused) {
            if (!refused.is(ErrorCode.EPERM)) {
                throw refused;
            }
            return new Importer(tally, names, false, withGroups(client, owner));
        }
    }

    private static Accounts.User withGroups(BlockingMetroonClient client, Accounts.User owner) {
        try {
            return client.accounts().users().stream()
                    .filter(user -> user.name().equals(owner.name()))
                    .findFirst()
                    .orElse(owner);
        } catch (RefusedException tokenOfOneDirectory) {
            return owner;
        }
    }

    /** Whether a copy of this special file can be made. The numbers of devices are those of Linux. */
    boolean mayCreate(LocalEntry special) {
        return !special.isDevice() || (superuser && LibC.isLinux());
    }

    /** The attributes of the copy of a local entry. Counts what is not kept. */
    Attributes attributes(LocalEntry local) throws IOException {
        Attributes all = local.attributes();
        boolean ownerKept = superuser || self.name().equals(all.owner());
        boolean groupKept = superuser || self.groups().contains(all.group());
        tally.add(Count.OWNER_OR_GROUP_NOT_KEPT, ownerKept && groupKept ? 0 : 1);
        Attributes copy = new Attributes(
                null,
                ownerKept ? all.owner() : null,
                groupKept ? all.group() : null,
                all.atime(),
                all.mtime(),
                null,
                Map.of(),
                null);
        int mode = Objects.requireNonNull(all.mode());
        PosixAcl access = PosixAcl.ofMode(mode);
        boolean readable = LibC.missing().isEmpty();
        for (Octets name : readable ? LibC.xattrNames(local.path()) : List.<Octets>of()) {
            String text = name.toString();
            if (text.equals(Use.ACCESS.inLinux)) {
                access = acl(local, name);
            } else if (text.equals(Use.DEFAULT.inLinux)) {
                PosixAcl inherited = acl(local, name);
                copy = copy.xattr(
                        Use.DEFAULT.inNamespace, (groupKept ? inherited : inherited.forAnotherGroup()).text());
            } else if (name.isUtf8() && maySet(text) && !NEVER_COPIED.contains(text)) {
                copy = copy.xattr(text, Octets.of(LibC.xattr(local.path(), name)));
            } else if (!text.equals("security.selinux")) {
                tally.leaveOutXattr(local.path() + ": " + text);
            }
        }
        local.content().requireSameFile();
        if (local.type() == EntryType.SYMLINK) {
            return copy; // its permissions are always 0777
        }
        // Where lists can't be read, the bits of the group may be the mask of one.
        PosixAcl kept = groupKept && (readable || !LibC.isLinux()) ? access : access.forAnotherGroup();
        tally.add(Count.WITH_FEWER_RIGHTS, kept.equals(access) ? 0 : 1);
        int lost = local.type() == EntryType.FILE ? (ownerKept ? 0 : SET_USER) | (groupKept ? 0 : SET_GROUP) : 0;
        tally.add(Count.WITHOUT_SET_ID, (mode & lost) == 0 ? 0 : 1);
        copy = copy.mode((mode & ~0777 & ~lost) | kept.mode());
        return kept.isMinimal() ? copy : copy.xattr(Use.ACCESS.inNamespace, kept.text());
    }

    private PosixAcl acl(LocalEntry local, Octets name) throws IOException {
        return PosixAcl.ofLinux(LibC.xattr(local.path(), name), names::inAcl);
    }

    private boolean maySet(String xattr) {
        return xattr.startsWith("user.")
                || (superuser && (xattr.startsWith("trusted.") || xattr.startsWith("security.")));
    }
}
