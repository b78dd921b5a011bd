package io.metroon.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.Authenticator;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The login at a proxy. For Basic (RFC 7617), the JVM's {@link Authenticator} gets the same question as from {@code HttpURLConnection}. It may
 * ask a person, so its answer is kept until the proxy refuses it.
 *
 * <p>Calls are retried many times a second, and a few wrong passwords can lock an account. So without a better login there is a pause, in which
 * none is sent or asked for. Thread-safe.
 */
final class ProxyLogin {
    static final int REQUIRED = 407;
    static final String HEADER = "proxy-authorization";

    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** After a login that has worked: the proxy may only have failed to check it. */
    private static final long SHORT_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private volatile @Nullable String value;
    private volatile boolean worked;
    private volatile long pausedUntilNanos = System.nanoTime();

    /** For {@link #HEADER}; null until the proxy has asked, and during a pause. */
    @Nullable String value() {
        return value;
    }

    /**
     * Takes a 407, and returns whether there is another login to try. May block.
     *
     * @param proxy the address that has answered
     * @param refused the login of that request
     * @param challenges its {@code Proxy-Authenticate}
     */
    synchronized boolean renew(Route route, InetSocketAddress proxy, @Nullable String refused, String challenges)
            throws IOException {
        // Otherwise a request that was refused at the same time has asked already.
        if (Objects.equals(value, refused) && !isPaused()) {
            String answer = ask(route, proxy, challenges);
            value = Objects.equals(answer, refused) ? null : answer;
            if (value == null && refused != null) {
                pause();
            }
        }
        return value != null;
    }

    /** Notes that the proxy has let a request or a tunnel pass. */
    void accepted() {
        worked = true;
    }

    /** Connections that are refused at the same time count as one. */
    synchronized void pause() {
        if (!isPaused()) {
            pausedUntilNanos = System.nanoTime() + (worked ? SHORT_PAUSE_NANOS : PAUSE_NANOS);
            worked = false;
        }
    }

    boolean isPaused() {
        return System.nanoTime() - pausedUntilNanos < 0;
    }

    private static @Nullable String ask(Route route, InetSocketAddress proxy, String challenges) throws IOException {
        Matcher basic = Pattern.compile("(?i)(?:^|,)\\s*Basic\\b(.*)").matcher(challenges);
        if (!basic.find() || isDisabled(route.hasTls() ? "tunneling" : "proxying")) {
            return null;
        }
        PasswordAuthentication login = Authenticator.requestPasswordAuthentication(
                route.firstHop().getHostString(),
                proxy.getAddress(),
                proxy.getPort(),
                "http",
                parameter(basic.group(1), "realm"),
                "basic",
                route.endpoint().toURL(),
                Authenticator.RequestorType.PROXY);
        if (login == null) {
            return null;
        }
        boolean utf8 = parameter(basic.group(1), "charset").equalsIgnoreCase("UTF-8");
        String both = login.getUserName() + ":" + new String(login.getPassword());
        return "Basic " + Base64.getEncoder().encodeToString(both.getBytes(utf8 ? UTF_8 : ISO_8859_1));
    }

    private static String parameter(String challenge, String name) {
        Matcher found = Pattern.compile("(?i)\\b" + name + "\\s*=\\s*(?:\"([^\"]*)\"|([^\\s,]*))")
                .matcher(challenge);
        return found.find() ? Objects.requireNonNullElse(found.group(1), found.group(2)) : "";
    }

    /** The JDK's default stands in a file, which no public class reads. */
    private static boolean isDisabled(String use) {
        Properties defaults = new Properties();
        try (InputStream in =
                Files.newInputStream(Path.of(System.getProperty("java.home"), "conf", "net.properties"))) {
            defaults.load(in);
        } catch (IOException unreadable) {
            // The JDK, too, then has no defaults.
        }
        String name = "jdk.http.auth." + use + ".disabledSchemes";
        String schemes = System.getProperty(name, defaults.getProperty(name, ""));
        return Arrays.stream(schemes.split(",")).map(String::strip).anyMatch("Basic"::equalsIgnoreCase);
    }
}
