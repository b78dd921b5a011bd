package io.metroon.hadoop;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/** Reads and writes files for tests. */
final class Trees {
    private Trees() {}

    static void write(FileSystem fs, Path file, String text) throws IOException {
        try (FSDataOutputStream out = fs.create(file)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
    }

    static String read(FileSystem fs, Path file) throws IOException {
        try (FSDataInputStream in = fs.open(file)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** The mode and the content of everything below a directory, by relative path. */
    static Map<String, String> below(FileSystem fs, Path top) throws IOException {
        Map<String, String> all = new TreeMap<>();
        for (FileStatus entry : fs.listStatus(top)) {
            String name = entry.getPath().getName();
            all.put(name, entry.getPermission() + (entry.isFile() ? " " + read(fs, entry.getPath()) : ""));
            if (entry.isDirectory()) {
                below(fs, entry.getPath()).forEach((path, shown) -> all.put(name + "/" + path, shown));
            }
        }
        return all;
    }
}
