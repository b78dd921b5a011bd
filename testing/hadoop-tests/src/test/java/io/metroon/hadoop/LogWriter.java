package io.metroon.hadoop;

import java.io.IOException;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.Path;

/** Appends numbered lines to the file in its argument until it is killed, and prints the number of each after it was flushed. */
final class LogWriter {
    private LogWriter() {}

    public static void main(String[] arguments) throws IOException {
        Path file = new Path(arguments[0]);
        try (FSDataOutputStream out = file.getFileSystem(new Configuration()).create(file)) {
            for (int line = 1; line <= 100_000; line++) {
                out.writeBytes(line + "\n");
                out.hflush();
                System.out.println(line);
            }
        }
    }
}
