package io.metroon.nio;

import io.metroon.client.Attributes;
import io.metroon.client.Octets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The extended attributes whose names begin with {@code user.}. */
record UserView(NioPath path, boolean follow) implements UserDefinedFileAttributeView {
    private static final String PREFIX = "user.";

    @Override
    public String name() {
        return "user";
    }

    Map<String, Octets> all() throws IOException {
        Map<String, Octets> all = new TreeMap<>();
        path.fileSystem().stat(path, follow).xattrs().forEach((name, value) -> {
            if (name.startsWith(PREFIX)) {
                all.put(name.substring(PREFIX.length()), value);
            }
        });
        return all;
    }

    private Octets value(String name) throws IOException {
        Octets value = all().get(name);
        if (value == null) {
            throw new FileSystemException(path.toString(), null, "no extended attribute " + name);
        }
        return value;
    }

    @Override
    public List<String> list() throws IOException {
        return List.copyOf(all().keySet());
    }

    @Override
    public int size(String name) throws IOException {
        return value(name).length();
    }

    @Override
    public int read(String name, ByteBuffer into) throws IOException {
        Octets value = value(name);
        if (value.length() > into.remaining()) {
            throw new FileSystemException(
                    path.toString(), null, "the buffer is too small for the extended attribute " + name);
        }
        into.put(value.toBytes());
        return value.length();
    }

    @Override
    public int write(String name, ByteBuffer from) throws IOException {
        byte[] value = new byte[from.remaining()];
        from.get(value);
        path.fileSystem().change(path, follow, Attributes.NONE.xattr(PREFIX + name, Octets.of(value)));
        return value.length;
    }

    @Override
    public void delete(String name) throws IOException {
        Octets unused = value(name);
        path.fileSystem().change(path, follow, Attributes.NONE.removeXattr(PREFIX + name));
    }
}
