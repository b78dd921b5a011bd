package io.metroon.gateway.webdav;

import io.metroon.gateway.facade.HiddenAttributes;
import io.metroon.namespace.model.Attributes.Setting;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Stores properties that the server doesn't interpret (RFC 4918, 4.1), each as a hidden extended attribute. So they are
 * copied and moved with the entry, and count towards the limit of its attributes. The attribute's name is a hash, since
 * names of properties have any length. Its value is {@code namespace NUL local NUL element}, with the element as
 * self-contained XML.
 */
final class DeadProperties {
    private static final String PREFIX = HiddenAttributes.DAV_PREFIX;

    private DeadProperties() {}

    /** Name of the attribute for a property. */
    static String attribute(PropertyName name) {
        byte[] hash = sha256().digest((name.namespace() + '\0' + name.local()).getBytes(StandardCharsets.UTF_8));
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(hash);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** Value of the attribute for a property. */
    static Setting setting(XmlElement property) {
        ByteArrayOutputStream value = new ByteArrayOutputStream();
        value.writeBytes(
                (property.name().namespace() + '\0' + property.name().local() + '\0').getBytes(StandardCharsets.UTF_8));
        value.writeBytes(XmlOutput.standalone(property));
        return new Setting(value.toByteArray());
    }

    /** The properties among an entry's attributes: elements by name. */
    static Map<PropertyName, byte[]> of(Map<String, byte[]> attributes) {
        if (attributes.isEmpty()) {
            return Map.of();
        }
        Map<PropertyName, byte[]> properties = new LinkedHashMap<>();
        attributes.forEach((name, value) -> {
            if (name.startsWith(PREFIX)) {
                put(value, properties);
            }
        });
        return properties;
    }

    private static void put(byte[] value, Map<PropertyName, byte[]> properties) {
        int first = indexOfNul(value, 0);
        int second = indexOfNul(value, first + 1);
        PropertyName name = new PropertyName(
                new String(value, 0, first, StandardCharsets.UTF_8),
                new String(value, first + 1, second - first - 1, StandardCharsets.UTF_8));
        properties.put(name, Arrays.copyOfRange(value, second + 1, value.length));
    }

    private static int indexOfNul(byte[] value, int from) {
        int at = from;
        while (at < value.length && value[at] != 0) {
            at++;
        }
        return at;
    }
}
