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
 * But a login that the JDK has kept is sent without a question.
 */
final class ProxyPasswords extends Authenticator {
    private static final ThreadLocal<Request> REQUEST = ThreadLocal.withInitial(Request::new);

    /** The JDK keeps logins and connections apart for each instance. */
    private static volatile ProxyPasswords current = new ProxyPasswords();

    /** The request that a thread sends. */
    private static final class Request {
        final Set<List<String>> answers = new HashSet<>();
        boolean mayAnswer = true;
        boolean gaveUp;
    }

    private ProxyPasswords() {}

    static Authenticator current() {
        return current;
    }

    /** After a refusal. The JDK would keep a login of NTLM for ever, also when its password has changed. */
    static void forgetLogins() {
        current = new ProxyPasswords();
    }

    /** Until this thread's request ends. */
    static void answerNoMore() {
        REQUEST.get().mayAnswer = false;
    }

    /** Whether the proxy's last question to this thread's request has got no answer. */
    static boolean hasGivenUp() {
        return REQUEST.get().gaveUp;
    }

    static void endRequest() {
        REQUEST.remove();
    }

    @Override
    protected @Nullable PasswordAuthentication getPasswordAuthentication() {
        Request request = REQUEST.get();
        if (getRequestorType() != RequestorType.PROXY || !request.mayAnswer) {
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
        request.gaveUp = login == null || !request.answers.add(answer(login));
        return request.gaveUp ? null : login;
    }

    private List<String> answer(PasswordAuthentication login) {
        return List.of(getRequestingScheme(), login.getUserName(), new String(login.getPassword()));
    }
}
