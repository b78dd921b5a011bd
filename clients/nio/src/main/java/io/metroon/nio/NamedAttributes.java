package io.metroon.nio;

import io.metroon.client.Attributes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.UserPrincipal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Attributes by text, such as {@code posix:size,owner}. */
record NamedAttributes(NioPath path, boolean follow, String view, String names) {
    static final Set<String> VIEWS = Set.of("basic", "owner", "posix", "user");

    static NamedAttributes parse(NioPath path, boolean follow, String text) {
        int colon = text.indexOf(':');
        String view = colon < 0 ? "basic" : text.substring(0, colon);
        if (!VIEWS.contains(view)) {
            throw new UnsupportedOperationException("there is no view " + view);
        }
        return new NamedAttributes(path, follow, view, text.substring(colon + 1));
    }

    Map<String, @Nullable Object> read() throws IOException {
        Map<String, @Nullable Object> all = all();
        List<String> wanted = List.of(names.split(",", -1));
        for (String name : wanted) {
            if (!name.equals("*") && !all.containsKey(name)) {
                throw unknown(name);
            }
        }
        if (!wanted.contains("*")) {
            all.keySet().retainAll(wanted);
        }
        return all;
    }

    private Map<String, @Nullable Object> all() throws IOException {
        Map<String, @Nullable Object> all = new HashMap<>();
        if (view.equals("user")) {
            new UserView(path, follow).all().forEach((name, value) -> all.put(name, value.toBytes()));
            return all;
        }
        NioAttributes of = new PosixView(view, path, follow).readAttributes();
        if (!view.equals("owner")) {
            all.put("lastModifiedTime", of.lastModifiedTime());
            all.put("lastAccessTime", of.lastAccessTime());
            all.put("creationTime", of.creationTime());
            all.put("size", of.size());
            all.put("isRegularFile", of.isRegularFile());
            all.put("isDirectory", of.isDirectory());
            all.put("isSymbolicLink", of.isSymbolicLink());
            all.put("isOther", of.isOther());
            all.put("fileKey", of.fileKey());
        }
        if (!view.equals("basic")) {
            all.put("owner", of.owner());
        }
        if (view.equals("posix")) {
            all.put("group", of.group());
            all.put("permissions", of.permissions());
        }
        return all;
    }

    void write(Object value) throws IOException {
        PosixView posix = new PosixView(view, path, follow);
        if (view.equals("user")) {
            new UserView(path, follow)
                    .write(names, value instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : (ByteBuffer) value);
            return;
        }
        switch (view + ":" + names) {
            case "basic:lastModifiedTime", "posix:lastModifiedTime" -> posix.setTimes((FileTime) value, null, null);
            case "basic:lastAccessTime", "posix:lastAccessTime" -> posix.setTimes(null, (FileTime) value, null);
            case "basic:creationTime", "posix:creationTime" -> posix.setTimes(null, null, (FileTime) value);
            case "owner:owner", "posix:owner" -> posix.setOwner((UserPrincipal) value);
            case "posix:group" -> posix.setGroup((GroupPrincipal) value);
            case "posix:permissions" ->
                path.fileSystem().change(path, follow, Attributes.NONE.mode(NioAttributes.mode((Set<?>) value)));
            default -> throw unknown(names);
        }
    }

    private IllegalArgumentException unknown(String name) {
        return new IllegalArgumentException("the view " + view + " has no such attribute: " + name);
    }
}
