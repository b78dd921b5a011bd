package io.metroon.hadoop;

import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.PosixAcl;
import io.metroon.client.Precondition;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.hadoop.HadoopIllegalArgumentException;
import org.apache.hadoop.fs.XAttrSetFlag;

/** Extended attributes with the names and flags of HDFS. Their values are too long for the URLs of WebHDFS. */
final class ExtendedAttributes {
    private static final Pattern NAME = Pattern.compile("(?i)(user|trusted|security|system|raw)\\..+");

    private final BlockingMetroonClient client;

    ExtendedAttributes(BlockingMetroonClient client) {
        this.client = client;
    }

    /** All that Hadoop can name, without the access control lists. */
    Map<String, byte[]> all(MetroonPath path) throws IOException {
        Map<String, byte[]> all = new TreeMap<>();
        Failures.ofExisting(path, () -> client.stat(path)).xattrs().forEach((name, value) -> {
            if (isLegal(name)) {
                all.put(name, value.toBytes());
            }
        });
        return all;
    }

    Map<String, byte[]> named(MetroonPath path, List<String> names) throws IOException {
        List<String> wanted = names.stream().map(ExtendedAttributes::normal).toList();
        Map<String, byte[]> found = all(path);
        if (!found.keySet().containsAll(wanted)) {
            throw Failures.named(Failures.NO_XATTR, "At least one of the attributes provided was not found.");
        }
        found.keySet().retainAll(wanted);
        return found;
    }

    void set(MetroonPath path, String name, byte[] value, EnumSet<XAttrSetFlag> flags) throws IOException {
        change(
                path,
                name,
                Attributes.NONE.xattr(normal(name), Octets.of(value)),
                there -> XAttrSetFlag.validate(name, there, flags));
    }

    void remove(MetroonPath path, String name) throws IOException {
        change(path, name, Attributes.NONE.removeXattr(normal(name)), there -> {
            if (!there) {
                throw new IOException("No matching attributes found for remove operation");
            }
        });
    }

    private interface Check {
        void pass(boolean there) throws IOException;
    }

    private void change(MetroonPath path, String name, Attributes attributes, Check check) throws IOException {
        while (true) {
            Stat seen = Failures.ofExisting(path, () -> client.stat(path));
            check.pass(seen.xattrs().containsKey(normal(name)));
            try {
                Outcome.Done unused = client.execute(
                        new Operation.SetAttributes(path, true, attributes, Precondition.unchanged(seen)));
                return;
            } catch (RefusedException refused) {
                if (!refused.isConditionFailed()) {
                    throw refused;
                }
            }
        }
    }

    private static boolean isLegal(String name) {
        return NAME.matcher(name).matches()
                && !name.equals(PosixAcl.Use.ACCESS.inNamespace)
                && !name.equals(PosixAcl.Use.DEFAULT.inNamespace);
    }

    /** HDFS takes the prefix in any case. */
    private static String normal(String name) {
        int dot = Math.max(0, name.indexOf('.'));
        String normal = name.substring(0, dot).toLowerCase(Locale.ROOT) + name.substring(dot);
        if (!isLegal(normal)) {
            throw new HadoopIllegalArgumentException(
                    "An XAttr name must be prefixed with user/trusted/security/system/raw, followed by a '.', and name no ACL: "
                            + name);
        }
        return normal;
    }
}
