package io.metroon.content;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

class DirectoryObjectStoreTest extends ObjectStoreContract {
    @TempDir
    Path temporary;

    @Override
    protected String location() {
        return temporary.resolve("store").toString();
    }
}
