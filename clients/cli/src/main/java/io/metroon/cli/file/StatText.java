package io.metroon.cli.file;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.metroon.client.EntryType;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Stat;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.Locale;

/** Formats attributes as text for {@code ls -l} and {@code stat}, and as JSON like the HTTP API. */
public final class StatText {
    private static final DateTimeFormatter SHORT =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm", Locale.ROOT).withZone(ZoneId.systemDefault());

    private StatText() {}

    /** {@code drwxr-xr-x}. */
    static String mode(Stat stat) {
        char[] text = new char[10];
        text[0] = TypeLetter.inMode(stat.type());
        for (int bit = 0; bit < 9; bit++) {
            text[1 + bit] = (stat.mode() & (0400 >> bit)) != 0 ? "rwx".charAt(bit % 3) : '-';
        }
        special(text, 3, (stat.mode() & 04000) != 0, 's');
        special(text, 6, (stat.mode() & 02000) != 0, 's');
        special(text, 9, (stat.mode() & 01000) != 0, 't');
        return new String(text);
    }

    private static void special(char[] text, int at, boolean set, char letter) {
        if (set) {
            text[at] = text[at] == 'x' ? letter : Character.toUpperCase(letter);
        }
    }

    static boolean isDevice(EntryType type) {
        return type == EntryType.BLOCK_DEVICE || type == EntryType.CHARACTER_DEVICE;
    }

    /** The numbers of a device, such as {@code 1, 3}. */
    static String device(Stat stat) {
        return major(stat) + ", " + minor(stat);
    }

    private static long major(Stat stat) {
        return stat.device() >>> 32;
    }

    private static long minor(Stat stat) {
        return stat.device() & 0xFFFF_FFFFL;
    }

    static String time(Instant time) {
        return SHORT.format(time);
    }

    /** The bytes of a path. */
    static Octets bytes(MetroonPath path) {
        return Octets.ofEncoded(path.encoded());
    }

    /** Adds the attributes to a document, with the field names of the HTTP API. */
    public static void fill(ObjectNode json, Stat stat) {
        put(json, "path", bytes(stat.path()));
        json.put("inode", stat.inode()).put("type", stat.type().word()).put("size", stat.size());
        json.put("mode", String.format(Locale.ROOT, "%04o", stat.mode()));
        json.put("owner", stat.owner()).put("group", stat.group());
        json.put("atime", stat.atime().toString()).put("mtime", stat.mtime().toString());
        json.put("ctime", stat.ctime().toString());
        json.put("version", stat.version()).put("contentVersion", stat.contentVersion());
        json.put("nlink", stat.nlink());
        if (isDevice(stat.type())) {
            json.put("major", major(stat)).put("minor", minor(stat));
        }
        if (stat.holeBytes() > 0) {
            json.put("holeBytes", stat.holeBytes());
        }
        if (stat.contentAbsent()) {
            json.put("content", "absent");
        }
        if (stat.type() == EntryType.SYMLINK && stat.target() != null) {
            put(json, "target", stat.target());
        }
        stat.xattrs().forEach((name, value) -> json.withObject("/xattrs").put(name, base64(value)));
        if (stat.layout() != null) {
            json.put("layout", base64(stat.layout()));
        }
    }

    /** Adds bytes as text, or percent-encoded under another name if they aren't UTF-8. */
    static void put(ObjectNode json, String field, Octets value) {
        if (value.isUtf8()) {
            json.put(field, value.toString());
        } else {
            json.put(field + "Bytes", value.encoded().replace("%2F", "/"));
        }
    }

    private static String base64(Octets value) {
        return Base64.getEncoder().encodeToString(value.toBytes());
    }
}
