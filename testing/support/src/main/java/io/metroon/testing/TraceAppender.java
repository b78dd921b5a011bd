package io.metroon.testing;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;

/** Tells {@link StackTraces} of the traces that nodes in this process log. A module turns it on in its {@code logback-test.xml}. */
public final class TraceAppender extends AppenderBase<ILoggingEvent> {
    @Override
    protected void append(ILoggingEvent event) {
        if (event.getThrowableProxy() instanceof ThrowableProxy failure) {
            StackTraces.report(event.getFormattedMessage(), failure.getThrowable());
        }
    }
}
