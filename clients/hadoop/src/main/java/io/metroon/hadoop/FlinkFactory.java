package io.metroon.hadoop;

import java.io.IOException;
import java.net.URI;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.FileSystemFactory;

/** What Flink's service loader finds; see {@link PluginClasses}. */
public final class FlinkFactory implements FileSystemFactory {
    private Configuration settings = new Configuration();

    @Override
    public String getScheme() {
        return "metroon";
    }

    @Override
    public void configure(Configuration given) {
        settings = given;
    }

    @Override
    public FileSystem create(URI uri) throws IOException {
        FileSystemFactory factory = PluginClasses.create("FlinkFileSystem$Factory", FileSystemFactory.class);
        factory.configure(settings);
        return factory.create(uri);
    }
}
