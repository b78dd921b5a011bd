package io.metroon.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.util.FileSize;
import io.metroon.node.config.NodeDirectory;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log of a node's process: on standard output, or in the file named by the property {@code metroon.node.log}, of which two older
 * ones are kept. Logback finds this class as a service. In Java, since reading the same from XML takes a tenth of a node's start.
 *
 * <p>Leaves alone the configuration of other programs, which may embed a node, and one for which {@code logback.configurationFile} is set.
 */
public final class NodeLog extends ContextAwareBase implements Configurator {
    private static final String ON = "metroon.node.logs";
    private static final String FILE = "metroon.node.log";
    private static final String AUDIT = "metroon.audit";
    private static final String AUDIT_LOGGER = "io.metroon.audit";
    private static final String PATTERN = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0}: %msg%n%ex";
    private static final long FILE_BYTES_MAX = 8 << 20;
    private static final int OLD_FILES = 2;
    private static final int WAITING_CHARS_MAX = 1 << 20;
    private static final Duration FLUSH_MAX = Duration.ofSeconds(2);

    private static final class Messages extends QueuedAppender {
        private final PatternLayout layout = new PatternLayout();
        private final ch.qos.logback.classic.Logger own;

        Messages(LoggerContext log, OutputStreamAppender<String> out) {
            super(log, "metroon-messages", out, WAITING_CHARS_MAX, Duration.ZERO);
            own = log.getLogger(NodeLog.class);
            layout.setContext(log);
            layout.setPattern(PATTERN);
            layout.start();
        }

        @Override
        String format(ILoggingEvent event) {
            return layout.doLayout(event);
        }

        @Override
        boolean reportDropped(long messages) {
            String text = "messages missing in this log, since its output was too slow: " + messages;
            return write(format(new LoggingEvent(own.getName(), own, Level.WARN, text, null, null)));
        }
    }

    /** Turns it on for this process. Call it before the first logger is created. */
    static void turnOn() {
        System.setProperty(ON, "true");
    }

    @Override
    public ExecutionStatus configure(LoggerContext log) {
        if (!isOurs()) {
            quietLibraries(log);
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        write(log, System.getProperty(FILE));
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** A program with {@code lib/*} on its class path has Logback without asking for it, and would print Netty's debugging. */
    private static void quietLibraries(LoggerContext log) {
        if (System.getProperty("logback.configurationFile") == null
                && NodeLog.class.getResource("/logback.xml") == null
                && NodeLog.class.getResource("/logback-test.xml") == null) {
            log.getLogger("io.netty").setLevel(Level.INFO);
            log.getLogger("io.vertx").setLevel(Level.INFO);
        }
    }

    /** Writes everything from INFO on to a file, or to standard output. */
    static void write(LoggerContext log, @Nullable String file) {
        Messages out = new Messages(log, file == null ? new ConsoleAppender<>() : rolling(log, file));
        out.start();
        ch.qos.logback.classic.Logger root = log.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.INFO);
        root.addAppender(out);
    }

    /** Gives the waiting messages two seconds to be written. Call it before the process ends. */
    static void flush() {
        flush(LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME), FLUSH_MAX);
    }

    static void flush(Logger logger, Duration timeout) {
        if (logger instanceof ch.qos.logback.classic.Logger ofLogback) {
            ofLogback.iteratorForAppenders().forEachRemaining(appender -> {
                if (appender instanceof QueuedAppender queued) {
                    queued.flush(timeout);
                }
            });
        }
    }

    /** The same for the audit log. */
    static void flushAudit() {
        flushAudit(FLUSH_MAX);
    }

    static void flushAudit(Duration timeout) {
        flush(LoggerFactory.getLogger(AUDIT_LOGGER), timeout);
    }

    static RollingFileAppender<String> rolling(LoggerContext log, String file) {
        return roll(new RollingFileAppender<>(), log, file, FILE_BYTES_MAX, OLD_FILES);
    }

    /**
     * Makes an appender write to this file, which is renamed when it is full.
     *
     * @param bytesMax when it is full; checked each second
     * @param oldFiles so many older ones are kept
     */
    static <E> RollingFileAppender<E> roll(
            RollingFileAppender<E> out, LoggerContext log, String file, long bytesMax, int oldFiles) {
        out.setContext(log);
        out.setFile(file);
        FixedWindowRollingPolicy names = new FixedWindowRollingPolicy();
        names.setContext(log);
        names.setParent(out);
        names.setFileNamePattern(file + ".%i");
        names.setMinIndex(1);
        names.setMaxIndex(oldFiles);
        names.start();
        out.setRollingPolicy(names);
        SizeBasedTriggeringPolicy<E> size = new SizeBasedTriggeringPolicy<>();
        size.setContext(log);
        size.setMaxFileSize(new FileSize(bytesMax));
        size.setCheckIncrement(ch.qos.logback.core.util.Duration.buildBySeconds(1));
        size.start();
        out.setTriggeringPolicy(size);
        return out;
    }

    /** Writes the audit log to the node's directory, unless this process has its own configuration of Logback. */
    static void audit(Path directory) {
        if (isOurs()
                && !"false".equals(System.getProperty(AUDIT))
                && LoggerFactory.getILoggerFactory() instanceof LoggerContext log) {
            audit(log, directory);
        }
    }

    static void audit(LoggerContext log, Path directory) {
        AuditAppender out = new AuditAppender(log, new NodeDirectory(directory).auditLog());
        out.start();
        ch.qos.logback.classic.Logger audit = log.getLogger(AUDIT_LOGGER);
        audit.setLevel(Level.TRACE);
        audit.setAdditive(false);
        audit.addAppender(out);
    }

    private static boolean isOurs() {
        return System.getProperty(ON) != null && System.getProperty("logback.configurationFile") == null;
    }
}
