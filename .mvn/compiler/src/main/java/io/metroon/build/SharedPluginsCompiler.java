package io.metroon.build;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import org.codehaus.plexus.compiler.javac.JavaxToolsCompiler;

/**
 * Lets the compilations of a Maven build share the classes of Error Prone, as Bazel's workers do. Otherwise javac loads them again for each
 * one, and they spend most of their time in the interpreter. The checks are the same without this class. Thread-safe.
 */
public final class SharedPluginsCompiler extends JavaxToolsCompiler {
    /** For each thread, since the static caches of Error Prone hold the values of one compilation. */
    private static final ThreadLocal<Map<List<Path>, ClassLoader>> LOADERS = ThreadLocal.withInitial(HashMap::new);

    @Override
    protected JavaCompiler newJavaCompiler() {
        JavaCompiler javac = super.newJavaCompiler();
        return (JavaCompiler) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {JavaCompiler.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("getTask")) {
                        arguments[1] = new SharedLoaders((StandardJavaFileManager) arguments[1]);
                    }
                    return method.invoke(javac, arguments);
                });
    }

    private static final class SharedLoaders extends ForwardingJavaFileManager<StandardJavaFileManager> {
        SharedLoaders(StandardJavaFileManager files) {
            super(files);
        }

        @Override
        public ClassLoader getClassLoader(Location location) {
            if (location != StandardLocation.ANNOTATION_PROCESSOR_PATH) {
                return super.getClassLoader(location);
            }
            List<Path> jars = new ArrayList<>();
            fileManager.getLocationAsPaths(location).forEach(jars::add);
            // A child, since javac closes the loader that it gets.
            return new ClassLoader(LOADERS.get().computeIfAbsent(jars, same -> super.getClassLoader(location))) {};
        }
    }
}
