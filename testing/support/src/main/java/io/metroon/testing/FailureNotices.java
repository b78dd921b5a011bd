package io.metroon.testing;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

/** Prints each failure at once. Maven reports only at the end of a class, and {@code .ci/soak} may stop the class before that. */
public final class FailureNotices implements TestWatcher {
    @Override
    public void testFailed(ExtensionContext context, @Nullable Throwable cause) {
        String test = context.getRequiredTestClass().getName() + "#"
                + context.getRequiredTestMethod().getName();
        System.out.println("\nFAILED: " + test + " " + cause);
    }
}
