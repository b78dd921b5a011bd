package io.metroon.localcluster.released;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javassist.bytecode.AttributeInfo;
import javassist.bytecode.ClassFile;
import javassist.bytecode.ExceptionsAttribute;
import javassist.bytecode.SignatureAttribute;

/** The classes that a program can depend on: those of the libraries, and every type of Metroon that their signatures reach. */
final class PublicClasses {
    /** The libraries, and the classes of {@code docs/examples/embedding}. */
    private static final Pattern OFFERED = Pattern.compile("io/metroon/((client|embedded|files|nio|hadoop)/\\w+"
            + "|node/(MetroonNode|local/Founding|config/(Address|ClusterBootstrap|NodeConfig)))(\\$\\w+)*\\.class");

    private static final Pattern OURS = Pattern.compile("io/metroon/[\\w/$]+");

    private PublicClasses() {}

    /** The class files by their names. Fails if the jars lack a type that is reached. */
    static Map<String, byte[]> in(List<Path> jars) throws IOException {
        Map<String, byte[]> all = read(jars);
        Deque<String> pending = new ArrayDeque<>();
        for (String name : all.keySet()) {
            if (OFFERED.matcher(name).matches() && isVisible(name, all)) {
                pending.add(name);
            }
        }
        Map<String, byte[]> reached = new TreeMap<>();
        while (!pending.isEmpty()) {
            String name = pending.remove();
            if (reached.put(name, bytes(name, all)) == null) {
                OURS.matcher(signatures(parse(name, all)))
                        .results()
                        .forEach(type -> pending.add(type.group() + ".class"));
            }
        }
        return reached;
    }

    private static Map<String, byte[]> read(List<Path> jars) throws IOException {
        Map<String, byte[]> all = new TreeMap<>();
        for (Path jar : jars) {
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                for (ZipEntry entry : Collections.list(zip.entries())) {
                    if (entry.getName().startsWith("io/metroon/")) {
                        all.put(entry.getName(), zip.getInputStream(entry).readAllBytes());
                    }
                }
            }
        }
        return all;
    }

    private static byte[] bytes(String name, Map<String, byte[]> all) {
        return Objects.requireNonNull(all.get(name), "a public signature names the missing " + name);
    }

    private static ClassFile parse(String name, Map<String, byte[]> all) throws IOException {
        return new ClassFile(new DataInputStream(new ByteArrayInputStream(bytes(name, all))));
    }

    private static boolean isVisible(String name, Map<String, byte[]> all) throws IOException {
        int nested = name.lastIndexOf('$');
        return all.containsKey(name)
                && isOffered(parse(name, all).getAccessFlags())
                && (nested < 0 || isVisible(name.substring(0, nested) + ".class", all));
    }

    private static boolean isOffered(int flags) {
        return Modifier.isPublic(flags) || Modifier.isProtected(flags);
    }

    /** The supertypes and the types of the visible members, with type arguments and exceptions, as one text. */
    private static String signatures(ClassFile type) {
        List<String> parts = new ArrayList<>(List.of(type.getInterfaces()));
        parts.add(type.getSuperclass());
        List<AttributeInfo> attributes = new ArrayList<>(type.getAttributes());
        type.getFields().stream()
                .filter(field -> isOffered(field.getAccessFlags()))
                .forEach(field -> {
                    parts.add(field.getDescriptor());
                    attributes.addAll(field.getAttributes());
                });
        type.getMethods().stream()
                .filter(method -> isOffered(method.getAccessFlags()))
                .forEach(method -> {
                    parts.add(method.getDescriptor());
                    attributes.addAll(method.getAttributes());
                });
        for (AttributeInfo attribute : attributes) {
            if (attribute instanceof SignatureAttribute generic) {
                parts.add(generic.getSignature());
            } else if (attribute instanceof ExceptionsAttribute thrown) {
                parts.addAll(List.of(thrown.getExceptions()));
            }
        }
        return String.join(" ", parts).replace('.', '/');
    }
}
