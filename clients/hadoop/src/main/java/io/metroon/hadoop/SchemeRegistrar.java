package io.metroon.hadoop;

import java.io.IOException;
import java.lang.reflect.Field;
import java.net.URI;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FilterFileSystem;

/**
 * What Hadoop's service loader finds; see {@link PluginClasses}. It registers the class for {@code metroon://} that fits this Hadoop. If none fits, it takes
 * the scheme itself, and tells the reason to whoever uses it.
 */
public final class SchemeRegistrar extends FilterFileSystem {
    /** FileContext has no service loader, and finds its class by a setting. */
    static void addDefaults() {
        Configuration.addDefaultResource("metroon-default.xml");
    }

    /** Hadoop calls this while it fills its table of schemes, and enters this class under the result. */
    @Override
    public String getScheme() {
        try {
            register();
            return "metroon-registrar";
        } catch (IOException toldAtFirstUse) {
            return "metroon";
        }
    }

    @Override
    public void initialize(URI uri, Configuration configuration) throws IOException {
        register();
        throw new IOException("this is no file system: use metroon://, and leave fs.metroon.impl unset");
    }

    @Override
    public void close() {}

    /** The table is private, but a default for {@code fs.metroon.impl} would travel with jobs to other releases, and miss settings without defaults. */
    @SuppressWarnings("unchecked")
    private static void register() throws IOException {
        Class<?> fitting = fitting().getClass();
        try {
            Field table = FileSystem.class.getDeclaredField("SERVICE_FILE_SYSTEMS");
            table.setAccessible(true);
            ((Map<String, Class<?>>) table.get(null)).put("metroon", fitting);
        } catch (ReflectiveOperationException | RuntimeException changed) {
            throw new IOException("this Hadoop needs the setting fs.metroon.impl=" + fitting.getName(), changed);
        }
    }

    private static FileSystem fitting() throws IOException {
        try {
            return PluginClasses.create("MetroonFileSystem", FileSystem.class);
        } catch (IOException olderHadoop) {
            return PluginClasses.create("BasicMetroonFileSystem", FileSystem.class);
        }
    }
}
