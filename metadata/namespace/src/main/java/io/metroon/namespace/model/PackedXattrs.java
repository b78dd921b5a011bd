package io.metroon.namespace.model;

import io.metroon.namespace.model.Attributes.Setting;
import java.io.ByteArrayOutputStream;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Many extended attributes in a few arrays, sorted by name. Replies are bounded by their encoded size, and an entry can have thousands of
 * tiny attributes, which as objects take ten times that. Immutable.
 */
public final class PackedXattrs extends AbstractMap<String, byte[]> {
    /** Fewer stay as they are. */
    private static final int COUNT_MIN = 8;

    private final String names;
    private final byte[] values;
    /** Where each begins, and where the last one ends. */
    private final int[] nameBounds;

    private final int[] valueBounds;

    private PackedXattrs(Map<String, byte[]> sorted) {
        StringBuilder allNames = new StringBuilder();
        ByteArrayOutputStream allValues = new ByteArrayOutputStream();
        nameBounds = new int[sorted.size() + 1];
        valueBounds = new int[sorted.size() + 1];
        int count = 0;
        for (Map.Entry<String, byte[]> xattr : sorted.entrySet()) {
            allNames.append(xattr.getKey());
            allValues.writeBytes(xattr.getValue());
            count++;
            nameBounds[count] = allNames.length();
            valueBounds[count] = allValues.size();
        }
        names = allNames.toString();
        values = allValues.toByteArray();
    }

    static Map<String, byte[]> ifMany(Map<String, byte[]> xattrs) {
        if (xattrs.size() < COUNT_MIN || xattrs instanceof PackedXattrs) {
            return xattrs;
        }
        return new PackedXattrs(xattrs instanceof TreeMap ? xattrs : new TreeMap<>(xattrs));
    }

    /** What they take of the heap. */
    public long heapBytes() {
        return (long) names.length() + values.length + 2L * Integer.BYTES * nameBounds.length;
    }

    private String name(int index) {
        return names.substring(nameBounds[index], nameBounds[index + 1]);
    }

    private byte[] value(int index) {
        return Arrays.copyOfRange(values, valueBounds[index], valueBounds[index + 1]);
    }

    @Override
    public byte @Nullable [] get(Object key) {
        int low = 0;
        int high = size();
        while (low < high && key instanceof String wanted) {
            int middle = (low + high) >>> 1;
            int order = name(middle).compareTo(wanted);
            if (order == 0) {
                return value(middle);
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return null;
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    @Override
    public int size() {
        return nameBounds.length - 1;
    }

    @Override
    public Set<Map.Entry<String, byte[]>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<String, byte[]>> iterator() {
                return IntStream.range(0, size())
                        .mapToObj(index -> Map.entry(name(index), value(index)))
                        .iterator();
            }

            @Override
            public int size() {
                return PackedXattrs.this.size();
            }
        };
    }

    /** The same for those of a request. */
    public static final class Settings extends AbstractMap<String, Setting> {
        /** Fewer stay as they are. */
        private static final int SETTINGS_MIN = 64;

        /** Each value has one more byte at its end; a removal is empty. */
        private final Map<String, byte[]> packed;

        private Settings(Map<String, Setting> settings) {
            Map<String, byte[]> sorted = new TreeMap<>();
            settings.forEach((name, setting) -> {
                byte[] value = setting.value();
                sorted.put(name, value == null ? new byte[0] : Arrays.copyOf(value, value.length + 1));
            });
            packed = PackedXattrs.ifMany(sorted);
        }

        static Map<String, Setting> ifMany(Map<String, Setting> settings) {
            return settings.size() < SETTINGS_MIN || settings instanceof Settings ? settings : new Settings(settings);
        }

        private static Setting setting(byte[] stored) {
            return new Setting(stored.length == 0 ? null : Arrays.copyOf(stored, stored.length - 1));
        }

        @Override
        public @Nullable Setting get(Object name) {
            byte[] stored = packed.get(name);
            return stored == null ? null : setting(stored);
        }

        @Override
        public boolean containsKey(Object name) {
            return packed.containsKey(name);
        }

        @Override
        public Set<Map.Entry<String, Setting>> entrySet() {
            return new AbstractSet<>() {
                @Override
                public Iterator<Map.Entry<String, Setting>> iterator() {
                    return packed.entrySet().stream()
                            .map(one -> Map.entry(one.getKey(), setting(one.getValue())))
                            .iterator();
                }

                @Override
                public int size() {
                    return packed.size();
                }
            };
        }
    }
}
