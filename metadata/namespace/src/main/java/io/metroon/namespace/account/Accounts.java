package io.metroon.namespace.account;

import io.metroon.namespace.AccountQuery;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.Token;
import io.metroon.namespace.model.User;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.Principal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The users and tokens at one revision, and whom they let in. As thread-safe as its view. */
public record Accounts(View view) {

    /** All 10,000 users or tokens fit into a page, unless they have many groups or long paths. */
    private static final int PAGE_BYTES = 4 << 20;

    private static final int ITEM_BYTES = 100;

    /** By so much at most a restart prolongs the life of a token, beyond the time in which the cluster is down. */
    private static final long UNSTORED_MILLIS_MAX = 600_000;

    /**
     * Whether the log needs an entry for the sake of a token. A node that restarts counts from the last entry, so a token that has expired since
     * would work again.
     *
     * @param storedMillis the log clock at the last entry
     */
    public boolean isClockDue(long storedMillis, long nowMillis) {
        AccountIndex index = new AccountIndex(view);
        long next = Math.min(index.nextExpiry(false, storedMillis), index.nextExpiry(true, storedMillis));
        return next != Long.MAX_VALUE && nowMillis >= Math.min(next, storedMillis + UNSTORED_MILLIS_MAX);
    }

    /** Whether there is any user. */
    public boolean any() {
        return view.contains(new AccountKey.OfUser(Caller.ROOT));
    }

    @Nullable User user(String name) {
        RowKey key = new AccountKey.OfUser(name);
        byte[] value = view.get(key);
        return value == null ? null : user(new Row(key.bytes(), value));
    }

    /** A user with the current groups. */
    public Optional<Caller> caller(String name) {
        return Optional.ofNullable(user(name)).map(user -> new Caller(name, user.groups()));
    }

    public @Nullable Token token(long number) {
        RowKey key = new AccountKey.OfToken(number);
        byte[] value = view.get(key);
        return value == null ? null : token(new Row(key.bytes(), value));
    }

    /** The users after a name. */
    Stream<User> users(String after) {
        return view.scan(new AccountKey.OfUser(after + '\0'), 0).stream().map(Accounts::user);
    }

    /** The tokens after a number. */
    Stream<Token> tokens(long after) {
        return view.scan(new AccountKey.OfToken(after + 1), 0).stream().map(Accounts::token);
    }

    /** Whether a token is limited to one of these entries. Reads all tokens. */
    public boolean hasTokenFor(Set<Long> inodes) {
        return tokens(0).anyMatch(token -> inodes.contains(token.scope().inode()));
    }

    public static byte[] encode(User user, long revision) {
        ByteWriter bytes = RowFormat.begin(revision, 32 + user.password().length)
                .int64(user.passwordRevision())
                .bytes(user.password())
                .int16(user.groups().size());
        user.groups().forEach(bytes::string);
        if (user.addedRevision() != 0 || !user.actsFor().isEmpty()) {
            bytes.int64(user.addedRevision()).int16(user.actsFor().size());
            user.actsFor().forEach(bytes::string);
        }
        return bytes.toBytes();
    }

    static User user(Row row) {
        ByteReader in = RowFormat.payload(row.value());
        long passwordRevision = in.int64();
        byte[] password = in.bytes();
        List<String> groups = names(in);
        String name = new String(row.key(), StandardCharsets.UTF_8);
        return in.atEnd()
                ? new User(name, groups, password, passwordRevision)
                : new User(name, groups, password, passwordRevision, in.int64(), names(in));
    }

    private static List<String> names(ByteReader in) {
        List<String> names = new ArrayList<>();
        for (int count = in.int16(); count > 0; count--) {
            names.add(in.string());
        }
        return names;
    }

    public static byte[] encode(Token token, long revision) {
        Token.Scope scope = token.scope();
        ByteWriter bytes = RowFormat.begin(revision, 128).string(token.user()).bytes(token.hash());
        bytes.int64(scope.inode()).bool(scope.readOnly());
        bytes.int64(token.expiryMillis()).string(token.label()).int64(token.parent());
        scope.path().write(bytes);
        if (token.isOfJob() || !token.keyId().isEmpty()) {
            bytes.string(token.jobUser());
        }
        if (!token.keyId().isEmpty()) {
            bytes.string(token.keyId());
        }
        return bytes.toBytes();
    }

    static Token token(Row row) {
        ByteReader in = RowFormat.payload(row.value());
        String user = in.string();
        byte[] hash = in.bytes();
        long inode = in.int64();
        boolean readOnly = in.bool();
        long expiryMillis = in.int64();
        String label = in.string();
        long parent = in.int64();
        Token.Scope scope = new Token.Scope(inode, FilePath.read(in), readOnly);
        return new Token(
                row.keyNumber(0),
                user,
                hash,
                scope,
                expiryMillis,
                label,
                parent,
                in.atEnd() ? "" : in.string(),
                in.atEnd() ? "" : in.string());
    }

    /** A job token counts as expired once one of its users, or a token that it descends from, is gone. */
    private Token current(Token token) {
        boolean orphan = token.isOfJob()
                && !(predates(token.user(), token)
                        && predates(token.jobUser(), token)
                        && lineage(token).anyMatch(one -> !one.isOfJob() || one.parent() == 0));
        return orphan ? token.ended() : token;
    }

    private boolean predates(String name, Token token) {
        User user = user(name);
        return user != null && user.addedRevision() < token.number();
    }

    /** A token, its parent, and so on, as far as they exist. */
    Stream<Token> lineage(@Nullable Token token) {
        return Stream.iterate(token, Objects::nonNull, child -> token(child.parent()));
    }

    /**
     * Lets a caller in, with the user's current groups. While there are no users, callers aren't checked, and requests
     * without a caller are the system's.
     *
     * @throws RefusedException EAUTH if there is no such user, or the credential is not valid; EPERM for a proxy who may not act for the user
     */
    public Principal admit(@Nullable Caller caller, long clockMillis) {
        if (!any()) {
            return new Principal(caller, null);
        }
        User user = caller == null ? null : user(caller.login());
        if (caller == null || user == null) {
            throw new RefusedException(
                    ErrorCode.EAUTH, caller == null ? "this cluster has users: log in" : "no user " + caller.login());
        }
        Token token = shownToken(caller, user, clockMillis);
        if (token != null && token.isOfJob() && !token.jobUser().equals(caller.user())) {
            throw new RefusedException(ErrorCode.EPERM, "this job token acts only for " + token.jobUser());
        }
        User acting = caller.isProxied() ? user(caller.user()) : user;
        if (acting == null || (caller.isProxied() && !user.mayActFor(acting))) {
            throw new RefusedException(
                    ErrorCode.EPERM,
                    user.name() + " is not allowed to impersonate " + caller.user()
                            + ": see metroon user change --acts-for");
        }
        return new Principal(
                new Caller(acting.name(), acting.groups(), caller.umask(), caller.credential(), caller.proxy()), token);
    }

    private @Nullable Token shownToken(Caller caller, User user, long clockMillis) {
        if (caller.credential() == 0 || caller.credential() == user.passwordRevision()) {
            return null;
        }
        Token token = token(caller.credential());
        if (token == null || !token.user().equals(user.name()) || current(token).isExpired(clockMillis)) {
            throw new RefusedException(ErrorCode.EAUTH, "the password or token is no longer valid");
        }
        return token;
    }

    /** Answers a question of somebody who was let in. */
    public Reply answer(AccountQuery about, Principal principal, Permissions permissions, long clockMillis) {
        if (about instanceof AccountQuery.Credentials wanted) {
            User user = wanted.user().isEmpty() ? null : user(wanted.user());
            Token token = wanted.token() != 0
                    ? token(wanted.token())
                    : wanted.keyId().isEmpty() ? null : new AccountIndex(view).withKeyId(wanted.keyId());
            return new Reply.Accounts(
                    user == null ? List.of() : List.of(user),
                    token == null || current(token).isExpired(clockMillis) ? List.of() : List.of(token),
                    clockMillis,
                    false,
                    false);
        }
        if (about instanceof AccountQuery.Operator operator) {
            permissions.requireOperator();
            return operator.changes()
                            && principal.token() != null
                            && principal.token().scope().readOnly()
                    ? new Refusal(ErrorCode.EACCES, "the token only reads", null)
                    : new Reply.Done();
        }
        if (about instanceof AccountQuery.Self) {
            User self = permissions.caller() == null ? null : user(permissions.user());
            return new Reply.Accounts(
                    self == null ? List.of() : List.of(self.withoutSecret()),
                    Stream.ofNullable(principal.token())
                            .map(Token::withoutSecret)
                            .toList(),
                    clockMillis,
                    false,
                    false);
        }
        if (about instanceof AccountQuery.Superuser) {
            return permissions.isSuperuser() ? new Reply.Done() : new Refusal(ErrorCode.EPERM, "not a superuser", null);
        }
        if (about instanceof AccountQuery.Monitor) {
            Caller caller = permissions.caller();
            return permissions.isOperator() || (caller != null && caller.isIn(AccountQuery.Monitor.GROUP))
                    ? new Reply.Done()
                    : new Refusal(
                            ErrorCode.EPERM,
                            "only superusers and members of the group " + AccountQuery.Monitor.GROUP
                                    + " may read metrics",
                            null);
        }
        AccountQuery.Visible page = (AccountQuery.Visible) about;
        boolean all = permissions.isOperator();
        String self = permissions.user();
        Iterator<User> users = (all
                        ? users(page.afterUser())
                        : Stream.ofNullable(page.afterUser().isEmpty() ? user(self) : null))
                .map(User::withoutSecret)
                .iterator();
        Iterator<Token> tokens = (all
                        ? tokens(page.afterToken())
                        : new AccountIndex(view).allTokensOf(self, page.afterToken(), PAGE_BYTES / ITEM_BYTES + 2))
                .map(this::current)
                .map(Token::withoutSecret)
                .iterator();
        return new Reply.Accounts(
                page(
                        users,
                        user -> user.name().length()
                                + Stream.concat(user.groups().stream(), user.actsFor().stream())
                                        .mapToInt(group -> ITEM_BYTES / 2 + group.length())
                                        .sum()),
                page(
                        tokens,
                        token -> token.user().length()
                                + token.jobUser().length()
                                + token.label().length()
                                + token.scope().path().heapBytes()),
                clockMillis,
                users.hasNext(),
                tokens.hasNext());
    }

    private static <T> List<T> page(Iterator<T> items, ToIntFunction<T> textBytes) {
        List<T> page = new ArrayList<>();
        long bytes = 0;
        while (bytes < PAGE_BYTES && items.hasNext()) {
            T item = items.next();
            page.add(item);
            bytes += ITEM_BYTES + textBytes.applyAsInt(item);
        }
        return page;
    }
}
