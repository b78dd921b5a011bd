package io.metroon.cli.transfer;

import io.metroon.fuse.linux.LocalIds;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.Principal;
import java.util.HashMap;
import java.util.Map;

/** Caches the names of users and groups by id. An id without a name stays a decimal number. */
final class OwnerNames {
    private final Map<Integer, String> users = new HashMap<>();
    private final Map<Integer, String> groups = new HashMap<>();

    String user(int id, Path example) throws IOException {
        return name(users, id, example, "uid", "owner");
    }

    String group(int id, Path example) throws IOException {
        return name(groups, id, example, "gid", "group");
    }

    /** The name of a user or group that an access control list has. */
    String inAcl(boolean user, int id) {
        return (user ? users : groups).computeIfAbsent(id, unknown -> LocalIds.name(user, id));
    }

    /** Reads id and name at once, since another file may have replaced the example. */
    private static String name(Map<Integer, String> known, int id, Path example, String idKey, String nameKey)
            throws IOException {
        String name = known.get(id);
        if (name == null) {
            Map<String, Object> found =
                    Files.readAttributes(example, "unix:" + idKey + "," + nameKey, LinkOption.NOFOLLOW_LINKS);
            if (!Integer.valueOf(id).equals(found.get(idKey)) || !(found.get(nameKey) instanceof Principal principal)) {
                throw new FileSystemException(example.toString(), null, "got another " + nameKey + " meanwhile");
            }
            name = principal.getName();
            known.put(id, name);
        }
        return name;
    }
}
