package io.metroon.testing;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * By default Awaitility fails a wait when any thread of the JVM ends with an exception, also one of another test whose Vert.x has just
 * closed. This turns that off. JUnit finds it on the class path.
 */
public final class IsolatedWaits implements BeforeAllCallback {
    @Override
    public void beforeAll(ExtensionContext context) {
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
    }
}
