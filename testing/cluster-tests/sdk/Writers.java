import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;

/**
 * {@code Writers NAME NODES MOUNT DELEGATING-MOUNT}: writes through two mounts, NIO and Hadoop until the file {@code end-NAME} exists.
 * Each keeps a log open, and adds a file in each round. In the end, each reads what all have written.
 */
public class Writers {
    public static void main(String[] args) throws IOException, InterruptedException {
        String name = args[0];
        Path nio = Path.of(URI.create("metroon://" + args[1] + "/"));
        List<Path> roots = List.of(Path.of(args[2]), Path.of(args[3]), nio);
        FileSystem hadoop = FileSystem.get(URI.create("metroon://" + args[1].replace(',', '+')), new Configuration());
        String ofHadoop = name + roots.size();
        FSDataOutputStream hadoopLog = hadoop.create(inHadoop(ofHadoop + "/log"));
        List<FileChannel> logs = new ArrayList<>();
        for (Path root : roots) {
            Path log = Files.createDirectory(root.resolve(name + logs.size())).resolve("log");
            logs.add(FileChannel.open(log, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE));
        }
        logs.get(0).lock();

        int rounds = 0;
        for (; !Files.exists(Path.of("end-" + name)); rounds++) {
            for (int writer = 0; writer < roots.size(); writer++) {
                Path directory = Files.createDirectory(roots.get(writer).resolve(name + writer + "/" + rounds));
                Files.move(Files.writeString(directory.resolve("part"), content(rounds)), directory.resolve("file"));
                logs.get(writer).write(ByteBuffer.wrap(new byte[] {'.'}));
                logs.get(writer).force(true);
            }
            String directory = ofHadoop + "/" + rounds;
            try (FSDataOutputStream out = hadoop.create(inHadoop(directory + "/part"))) {
                out.write(content(rounds).getBytes(UTF_8));
            }
            require(hadoop.rename(inHadoop(directory + "/part"), inHadoop(directory + "/file")), "a rename");
            hadoopLog.write('.');
            hadoopLog.hsync();
            System.out.println("round");
            // Leaves the processors to nodes that start.
            Thread.sleep(500);
        }

        try (FileChannel rival = FileChannel.open(nio.resolve(name + "0/log"), StandardOpenOption.WRITE)) {
            require(rival.tryLock() == null, "the lock of the mount");
        }
        hadoopLog.close();
        for (FileChannel log : logs) {
            log.close();
        }
        for (int writer = 0; writer <= roots.size(); writer++) {
            requireEverywhere(name + writer + "/log", ".".repeat(rounds), roots, hadoop);
            for (int round = 0; round < rounds; round++) {
                requireEverywhere(name + writer + "/" + round + "/file", content(round), roots, hadoop);
            }
        }
        System.out.println("all is there");
    }

    /** Every third is too large to travel in the log. */
    private static String content(int round) {
        return (round + "\n").repeat(round % 3 == 0 ? 40_000 : 10);
    }

    private static org.apache.hadoop.fs.Path inHadoop(String file) {
        return new org.apache.hadoop.fs.Path("/" + file);
    }

    private static void requireEverywhere(String file, String content, List<Path> roots, FileSystem hadoop)
            throws IOException {
        for (Path root : roots) {
            require(Files.readString(root.resolve(file)).equals(content), file + " in " + root.toUri());
        }
        try (var in = hadoop.open(inHadoop(file))) {
            require(new String(in.readAllBytes(), UTF_8).equals(content), file + " in Hadoop");
        }
    }

    private static void require(boolean condition, String what) {
        if (!condition) {
            throw new AssertionError("lost: " + what);
        }
    }
}
