package io.metroon.client.loopback;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A file tree with the rules that clients can observe: a sorted map from encoded path to stat. */
public final class LoopbackTree {
    static final ObjectMapper JSON = new ObjectMapper();
    private volatile int deletedMax = Integer.MAX_VALUE;
    private static final String TIME = "2026-01-02T03:04:05.000000006Z";
    private static final int CONTENT_BYTES_MAX = 16 << 20;

    private final TreeMap<String, ObjectNode> entries = new TreeMap<>();
    private final Map<Long, byte[]> contents = new HashMap<>();
    private final Set<String> denied = new HashSet<>();
    private final Map<String, String> loops = new HashMap<>();
    private final Set<MetroonPath> deletedWhenListed = new HashSet<>();
    private boolean cursorExpires;
    private long inodes = 1;
    private long revision;

    LoopbackTree() {
        entries.put("/", attributes("directory"));
    }

    long revision() {
        return revision;
    }

    /** The number of entries without the root. */
    public synchronized int size() {
        return entries.size() - 1;
    }

    /** Starts or stops refusing to create this path. */
    public synchronized void deny(String path, boolean refused) {
        if (refused) {
            denied.add(path);
        } else {
            denied.remove(path);
        }
    }

    /** Deletes an entry right after the next listing that shows it, as another client might. */
    public synchronized void deleteWhenListed(String path) {
        deletedWhenListed.add(MetroonPath.of(path));
    }

    /** Refuses the next cursor, as a node does after ten minutes. */
    public synchronized void expireCursor() {
        cursorExpires = true;
    }

    /** Damages the tree: under {@code name} a directory contains itself. */
    public synchronized void loop(String directory, String name) {
        entries.put(directory + "/" + name, entries.get(directory));
        loops.put(directory + "/" + name, directory);
    }

    private MetroonPath withoutLoops(MetroonPath path) {
        String encoded = path.encoded();
        for (Map.Entry<String, String> loop : loops.entrySet()) {
            while (encoded.startsWith(loop.getKey())) {
                encoded = loop.getValue() + encoded.substring(loop.getKey().length());
            }
        }
        return MetroonPath.ofEncoded(encoded);
    }

    private ObjectNode attributes(String type) {
        ObjectNode stat = JSON.createObjectNode();
        stat.put("inode", inodes++).put("type", type).put("size", 0);
        stat.put("mode", type.equals("directory") ? "0755" : "0644")
                .put("owner", "root")
                .put("group", "root");
        stat.put("atime", TIME).put("mtime", TIME).put("ctime", TIME);
        return stat.put("version", 1).put("contentVersion", 1).put("nlink", 1).put("unheardOf", "ignored");
    }

    private ObjectNode require(MetroonPath path) {
        ObjectNode found = entries.get(path.encoded());
        if (found == null) {
            throw new Problem(404, "ENOENT", path.toString());
        }
        return found;
    }

    ObjectNode stat(MetroonPath path) {
        ObjectNode found = require(path);
        ObjectNode stat = JSON.createObjectNode();
        put(stat, "path", path.isUtf8(), path.toString(), path.encoded());
        return stat.setAll(found);
    }

    private static void put(ObjectNode to, String field, boolean utf8, String text, String encoded) {
        to.put(utf8 ? field : field + "Bytes", utf8 ? text : encoded);
    }

    /** Creates an entry and returns whether it is new. */
    boolean create(
            MetroonPath path,
            String type,
            @Nullable Octets target,
            boolean parents,
            boolean existsOk,
            JsonNode attributes) {
        if (denied.contains(path.encoded())) {
            throw new Problem(403, "EACCES", path.toString());
        }
        ObjectNode existing = entries.get(path.encoded());
        if (existing != null) {
            if (existsOk && existing.path("type").asText().equals(type)) {
                return false;
            }
            throw new Problem(409, "EEXIST", path.toString());
        }
        requireParent(path, parents);
        ObjectNode stat = attributes(type);
        if (target != null) {
            put(stat, "target", target.isUtf8(), target.toString(), target.encoded());
            stat.put("size", target.length());
        }
        entries.put(path.encoded(), stat);
        change(stat, attributes);
        return true;
    }

    private void requireParent(MetroonPath path, boolean parents) {
        MetroonPath parent = path.parent();
        ObjectNode found = entries.get(parent.encoded());
        if (found == null && parents) {
            create(parent, "directory", null, true, true, JSON.createObjectNode());
        } else if (found == null) {
            throw new Problem(404, "ENOENT", parent.toString());
        } else if (!found.path("type").asText().equals("directory")) {
            throw new Problem(409, "ENOTDIR", parent.toString());
        }
    }

    void setAttributes(MetroonPath path, JsonNode attributes) {
        change(require(path), attributes);
    }

    private void change(ObjectNode stat, JsonNode attributes) {
        for (String field : List.of("mode", "owner", "group", "size")) {
            if (attributes.has(field)) {
                stat.set(field, attributes.get(field));
            }
        }
        for (String field : List.of("atime", "mtime")) {
            if (attributes.has(field)) {
                stat.put(field, Instant.parse(attributes.get(field).asText()).toString());
            }
        }
        if (attributes.has("size")) {
            stat.put("content", "absent");
        }
        xattrs(stat, attributes.path("xattrs"));
        stat.put("version", stat.path("version").asLong() + 1);
        revision++;
    }

    private static void xattrs(ObjectNode stat, JsonNode changes) {
        if (changes.isEmpty()) {
            return;
        }
        ObjectNode xattrs = stat.withObject("/xattrs");
        changes.properties().forEach(xattr -> {
            if (xattr.getValue().isNull()) {
                xattrs.remove(xattr.getKey());
            } else {
                xattrs.set(xattr.getKey(), xattr.getValue());
            }
        });
    }

    boolean putContent(MetroonPath path, byte[] content, JsonNode attributes) {
        if (content.length > CONTENT_BYTES_MAX) {
            throw new Problem(413, "EFBIG", path.toString());
        }
        boolean created = create(path, "file", null, false, true, JSON.createObjectNode());
        ObjectNode stat = require(path);
        stat.put("contentVersion", stat.path("contentVersion").asLong() + 1);
        stat.put("size", content.length).remove("content");
        contents.put(stat.path("inode").asLong(), content);
        change(stat, attributes);
        return created;
    }

    String contentTag(MetroonPath path) {
        ObjectNode stat = require(path);
        return "\"" + stat.path("inode").asLong() + "-"
                + stat.path("contentVersion").asLong() + "\"";
    }

    byte[] content(MetroonPath path) {
        ObjectNode stat = stat(path);
        if (stat.has("content")) {
            throw new Problem(409, "ENODATA", path.toString());
        }
        return contents.getOrDefault(stat.path("inode").asLong(), new byte[0]);
    }

    /** Sets the most entries below a directory that a delete may take with it; no limit by default. */
    public void limitDeletes(int entriesMax) {
        deletedMax = entriesMax;
    }

    void delete(MetroonPath path, boolean recursive) {
        stat(path);
        List<String> below = List.copyOf(below(path).keySet());
        if (!recursive && !below.isEmpty()) {
            throw new Problem(409, "ENOTEMPTY", path.toString());
        }
        if (below.size() > deletedMax) {
            throw new Problem(413, "E2BIG", path.toString());
        }
        below.forEach(entries::remove);
        entries.remove(path.encoded());
        revision++;
    }

    private Map<String, ObjectNode> below(MetroonPath path) {
        String prefix = path.isRoot() ? "/" : path.encoded() + "/";
        return entries.subMap(prefix, !path.isRoot(), prefix.substring(0, prefix.length() - 1) + "0", false);
    }

    void rename(MetroonPath from, MetroonPath to, String mode) {
        ObjectNode source = require(from);
        ObjectNode replaced = entries.get(to.encoded());
        if (replaced != null && mode.equals("noreplace")) {
            throw new Problem(409, "EEXIST", to.toString());
        }
        requireParent(to, false);
        Map<String, ObjectNode> moved = new HashMap<>(below(from));
        moved.put(from.encoded(), source);
        moved.keySet().forEach(entries::remove);
        moved.forEach((path, stat) ->
                entries.put(to.encoded() + path.substring(from.encoded().length()), stat));
        if (replaced != null && mode.equals("exchange")) {
            entries.put(from.encoded(), replaced);
        }
        revision++;
    }

    /** A page of entries. The cursor is the index of the next entry. */
    ObjectNode list(MetroonPath path, int limit, int from) {
        MetroonPath directory = withoutLoops(path);
        stat(directory);
        if (from > 0 && cursorExpires) {
            cursorExpires = false;
            throw new Problem(410, "ESTALE", path.toString());
        }
        List<MetroonPath> children = below(directory).keySet().stream()
                .map(MetroonPath::ofEncoded)
                .filter(child -> child.parent().equals(directory) && !child.isRoot())
                .sorted(Comparator.comparing(MetroonPath::name))
                .toList();
        int to = Math.min(children.size(), from + limit);
        ObjectNode page = JSON.createObjectNode().put("revision", revision);
        put(page, "path", path.isUtf8(), path.toString(), path.encoded());
        ArrayNode listed = page.putArray("entries");
        for (MetroonPath child : children.subList(from, to)) {
            ObjectNode entry = listed.addObject();
            Octets name = child.name();
            put(entry, "name", name.isUtf8(), name.toString(), name.encoded());
            entry.setAll(require(child));
            if (deletedWhenListed.remove(child)) {
                delete(child, true);
            }
        }
        if (to < children.size()) {
            page.put("cursor", Integer.toString(to));
        }
        return page;
    }
}
