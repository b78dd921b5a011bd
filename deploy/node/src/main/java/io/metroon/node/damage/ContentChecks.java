package io.metroon.node.damage;

import io.metroon.namespace.model.FilePath;
import java.io.IOException;

/** Begins checks of the content. Thread-safe. */
public interface ContentChecks {
    /** With {@code read}, each copy is read and verified. Blocks. */
    ContentCheck begin(FilePath path, boolean read) throws IOException;
}
