package io.metroon.csi;

import io.metroon.client.Accounts;
import io.metroon.client.MetroonPath;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.UUID;

/** What another process must know to serve a mount. The keepers hold it in memory, and later releases read it. */
record Staging(MetroonPath path, Path directory, List<String> options, Accounts.NewToken token) {
    static Staging parse(String description) throws IOException {
        Properties all = new Properties();
        all.load(new StringReader(description));
        return new Staging(
                MetroonPath.ofEncoded(all.getProperty("path", "")),
                Path.of(all.getProperty("directory", "")),
                all.getProperty("options", "").lines().toList(),
                new Accounts.NewToken(Long.parseLong(all.getProperty("tokenId", "0")), all.getProperty("token", "")));
    }

    String description() throws IOException {
        Properties all = new Properties();
        // Keeps the descriptions of two mounts apart.
        all.setProperty("id", UUID.randomUUID().toString());
        all.setProperty("path", path.encoded());
        all.setProperty("directory", directory.toString());
        all.setProperty("options", String.join("\n", options));
        all.setProperty("tokenId", Long.toString(token.id()));
        all.setProperty("token", token.secret());
        StringWriter text = new StringWriter();
        all.store(text, null);
        return text.toString();
    }
}
