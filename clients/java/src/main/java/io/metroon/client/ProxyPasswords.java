package io.metroon.client;

import java.net.Authenticator;
import java.net.PasswordAuthentication;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Passes the questions of an HTTP proxy to the JVM's default {@link Authenticator}, and gives up when that repeats an answer within a request. The JDK
 * would try a wrong password twenty times, which can lock an account. The questions of a node get no answer, since it might be the proxy's password.
 */
final class ProxyPasswords extends Authenticator {
    /** The JDK keeps logins and connections apart for each instance. */
    static final ProxyPasswords ONCE_EACH = new ProxyPasswords();

    @SuppressWarnings("ThreadLocalUsage") // there is one instance
    private final ThreadLocal<Set<List<String>>> given = ThreadLocal.withInitial(HashSet::new);

    private ProxyPasswords() {}

    @Override
    protected @Nullable PasswordAuthentication getPasswordAuthentication() {
        if (getRequestorType() != RequestorType.PROXY) {
            return null;
        }
        PasswordAuthentication login = requestPasswordAuthentication(
                getRequestingHost(),
                getRequestingSite(),
                getRequestingPort(),
                getRequestingProtocol(),
                getRequestingPrompt(),
                getRequestingScheme(),
                getRequestingURL(),
                RequestorType.PROXY);
        if (login == null) {
            return null;
        }
        List<String> answer = List.of(getRequestingScheme(), login.getUserName(), new String(login.getPassword()));
        return given.get().add(answer) ? login : null;
    }

    /** Call it in the thread of the request. */
    void endRequest() {
        given.remove();
    }
}
