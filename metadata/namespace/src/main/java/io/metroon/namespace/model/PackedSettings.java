package io.metroon.namespace.model;

import io.metroon.namespace.model.Attributes.Setting;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Many extended attributes of a request, packed for the reason of {@link PackedXattrs}. Immutable. */
public final class PackedSettings extends AbstractMap<String, Setting> {
    /** Fewer stay as they are. */
    private static final int COUNT_MIN = 64;

    /** Each value has one more byte at its end; a removal is empty. */
    private final Map<String, byte[]> packed;

    private PackedSettings(Map<String, Setting> settings) {
        Map<String, byte[]> sorted = new TreeMap<>();
        settings.forEach((name, setting) -> {
            byte[] value = setting.value();
            sorted.put(name, value == null ? new byte[0] : Arrays.copyOf(value, value.length + 1));
        });
        packed = PackedXattrs.ifMany(sorted);
    }

    static Map<String, Setting> ifMany(Map<String, Setting> settings) {
        return settings.size() < COUNT_MIN || settings instanceof PackedSettings
                ? settings
                : new PackedSettings(settings);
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
