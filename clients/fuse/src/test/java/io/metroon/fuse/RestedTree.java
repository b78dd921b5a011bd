package io.metroon.fuse;

import static io.metroon.fuse.Machine.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.Listing;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Quota;
import io.metroon.client.Stat;
import io.metroon.client.Transaction;
import io.metroon.fuse.ModelKernel.Descriptor;
import io.metroon.fuse.kernel.Operations.Status;
import io.metroon.fuse.plain.FileHandles;
import io.metroon.fuse.plain.Inodes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A step of {@link ModelRun}: one machine works at random in a tree that was there before, under a snapshot and a quota, long enough to get
 * its delegation. The tree has a file with a name outside. In the end the cluster must have exactly what the machine has shown.
 */
final class RestedTree {
    static final String RULE = "the cluster gets what a mount has answered";

    private final Machine here;
    private final ModelKernel kernel;
    private final BlockingMetroonClient rest;
    private final Random random;
    private final String top;
    private final List<String> directories = new ArrayList<>();

    /** The names of one file share their value. */
    private final NavigableMap<String, Content> files = new TreeMap<>();

    private final Map<Descriptor, Content> readers = new LinkedHashMap<>();
    private final Content shared = new Content();
    private int names;

    private static final class Content {
        final StringBuilder text = new StringBuilder();
        Map<String, Octets> xattrs = Map.of();
    }

    RestedTree(Machine here, BlockingMetroonClient rest, Random random, String top) {
        this.here = here;
        this.rest = rest;
        this.random = random;
        this.top = top;
        kernel = here.kernel;
    }

    private MetroonPath stored(String path) {
        return MetroonPath.of(here.path + "/" + path);
    }

    private <T> T any(Collection<T> some) {
        return List.copyOf(some).get(random.nextInt(some.size()));
    }

    private String free() {
        return any(directories) + "/n" + names++;
    }

    private String text() {
        return ("text " + names++).repeat(random.nextInt(8) == 0 ? 12_000 : 1);
    }

    void play(int steps) {
        plant();
        for (int i = 0; i < steps; i++) {
            if (files.size() < 3 || random.nextInt(3) == 0) {
                changeTree();
            } else {
                useFile(any(files.keySet()));
            }
        }
        Map<String, Status> shown = new TreeMap<>();
        Stream.concat(directories.stream(), files.keySet().stream())
                .filter(path -> files.get(path) != shared)
                .forEach(path -> shown.put(path, kernel.stat(ROOT, path)));
        shown.forEach((path, status) -> {
            Stat stat = rest.stat(stored(path));
            assertThat(List.of(
                            status.inode(),
                            status.size(),
                            status.mtime(),
                            status.ctime(),
                            status.links(),
                            status.mode() & 0777))
                    .as(path)
                    .containsExactly(
                            stat.inode(),
                            stat.isDirectory() ? Inodes.DIRECTORY_BYTES : stat.size(),
                            stat.mtime(),
                            stat.ctime(),
                            stat.nlink(),
                            stat.mode());
        });
        directories.forEach(directory -> assertThat(
                        rest.list(stored(directory), Listing.FIRST).entries())
                .map(entry -> entry.name().toString())
                .isEqualTo(namesIn(directory)));
        files.forEach((path, content) -> {
            requireText(path, rest.readString(stored(path)), content);
            assertThat(rest.stat(stored(path)).xattrs()).isEqualTo(content.xattrs);
        });
        readers.forEach((reader, content) -> {
            requireText("an open file", kernel.read(reader), content);
            kernel.close(reader);
        });
        assertThat(rest.readString(stored(top + "/.snapshot/s/a/f"))).isEqualTo("old");
        here.sync();
    }

    private static void requireText(String what, String found, Content content) {
        assertThat(found.contentEquals(content.text))
                .as("%s has %d bytes, and should have %d", what, found.length(), content.text.length())
                .isTrue();
    }

    private void plant() {
        Transaction all = rest.transaction();
        for (String directory : List.of(top, top + "/a", top + "/a/b", top + "/c")) {
            directories.add(directory);
            all.add(Operation.Create.directory(stored(directory)));
            for (String file : List.of(directory + "/f", directory + "/g", directory + "/h")) {
                all.putContent(stored(file).toString(), "old");
                files.computeIfAbsent(file, added -> new Content()).text.append("old");
            }
        }
        all.add(Operation.Create.file(stored(top + "-outside")))
                .add(new Operation.Link(stored(top + "-outside"), stored(top + "/shared")))
                .commit();
        files.put(top + "/shared", shared);
        rest.snapshots().create(stored(top), Octets.of("s"), false);
        rest.quotas().set(new Quota.Directory(stored(top)), Quota.NONE.withBytes(1L << 30));
        here.catchUp();
    }

    private List<String> namesIn(String directory) {
        return Stream.concat(directories.stream(), files.keySet().stream())
                .filter(path -> path.startsWith(directory + "/"))
                .map(path -> path.substring(directory.length() + 1))
                .filter(name -> !name.contains("/"))
                .sorted()
                .toList();
    }

    private void changeTree() {
        String directory = any(directories);
        String to = free();
        switch (random.nextInt(9)) {
            case 0 -> {
                kernel.mkdir(ROOT, to);
                directories.add(to);
            }
            case 1 -> {
                if (!to.startsWith(directory + "/")) {
                    kernel.rename(ROOT, directory, to);
                    UnaryOperator<String> moved = path ->
                            (path + "/").startsWith(directory + "/") ? to + path.substring(directory.length()) : path;
                    directories.replaceAll(moved);
                    List.copyOf(files.keySet()).forEach(path -> files.put(moved.apply(path), files.remove(path)));
                }
            }
            case 2 -> {
                if (!directory.equals(top)) {
                    removeDirectory(directory);
                }
            }
            case 3 -> assertThat(kernel.list(ROOT, directory)).isEqualTo(namesIn(directory));
            case 4 -> {
                kernel.forget();
                if (random.nextInt(3) == 0) {
                    here.volume.cache.dropAll();
                }
            }
            case 5 -> {
                rest.append(stored(top + "-outside"), new byte[] {'!'});
                shared.text.append('!');
            }
            default -> {
                String text = text();
                kernel.writeFile(ROOT, to, text);
                files.computeIfAbsent(to, added -> new Content()).text.append(text);
            }
        }
    }

    private void removeDirectory(String directory) {
        if (namesIn(directory).isEmpty()) {
            kernel.remove(ROOT, directory, true);
            directories.remove(directory);
        } else {
            assertThatThrownBy(() -> kernel.remove(ROOT, directory, true)).hasMessage("ENOTEMPTY");
        }
    }

    private void useFile(String path) {
        Content content = Objects.requireNonNull(files.get(path));
        String text = text();
        int at = random.nextInt(content.text.length() + 1);
        String to = random.nextBoolean() ? free() : any(files.keySet());
        switch (random.nextInt(13)) {
            case 0 -> {
                kernel.writeFile(ROOT, path, text);
                content.text.replace(0, Integer.MAX_VALUE, text);
            }
            case 1 -> write(path, FileHandles.O_APPEND, content.text.length(), text, content);
            case 2 -> write(path, 0, at, text, content);
            case 3 -> {
                kernel.truncate(ROOT, path, at);
                content.text.setLength(at);
            }
            case 4 -> {
                if (files.putIfAbsent(to, content) == null) {
                    kernel.link(ROOT, path, to);
                }
            }
            case 5 -> {
                if (files.put(to, content) != content) {
                    kernel.rename(ROOT, path, to);
                    files.remove(path);
                }
            }
            case 6 -> {
                kernel.remove(ROOT, path, false);
                files.remove(path);
                assertThatThrownBy(() -> kernel.stat(ROOT, path)).hasMessage("ENOENT");
            }
            case 7 -> {
                kernel.setXattr(ROOT, path, "user.a", to, content.xattrs.isEmpty() ? 1 : 2);
                content.xattrs = Map.of("user.a", Octets.of(to));
            }
            case 8 -> kernel.chmod(ROOT, path, random.nextInt(01000));
            case 9 -> {
                if (content != shared && readers.size() < 3) {
                    readers.put(kernel.open(ROOT, path, ModelKernel.O_RDONLY), content);
                }
            }
            default -> requireText(path, kernel.readFile(ROOT, path), content);
        }
    }

    private void write(String path, int flags, int at, String text, Content content) {
        Descriptor file = kernel.open(ROOT, path, ModelKernel.O_WRONLY | flags);
        kernel.write(file, at, text.substring(0, 3));
        kernel.write(file, at + 3, text.substring(3));
        kernel.close(file);
        content.text.replace(at, at + text.length(), text);
    }
}
