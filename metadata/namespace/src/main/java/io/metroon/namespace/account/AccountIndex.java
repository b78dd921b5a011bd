package io.metroon.namespace.account;

import io.metroon.namespace.model.Token;
import io.metroon.namespace.model.User;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds some users or tokens without reading all, which it must without {@code Feature.INDEXES}. As thread-safe as its view. */
record AccountIndex(View view) {
    static List<RowKey> keys(User user) {
        return user.groups().stream()
                .distinct()
                .<RowKey>map(group -> new AccountKey.Member(group, user.name()))
                .toList();
    }

    static List<RowKey> keys(Token token) {
        List<RowKey> keys =
                new ArrayList<>(List.of(new AccountKey.UserToken(token.isOfJob(), token.user(), token.number())));
        if (token.expiryMillis() != 0) {
            keys.add(new AccountKey.Expiry(token.isOfJob(), token.expiryMillis(), token.number()));
        }
        if (!token.keyId().isEmpty()) {
            keys.add(new AccountKey.KeyId(token.keyId(), token.number()));
        }
        return keys;
    }

    @Nullable Token withKeyId(String id) {
        RowKey from = new AccountKey.KeyId(id, 0);
        Row first = view.scan(from, from.bytes().length - Long.BYTES).peek();
        return first == null ? null : token(first);
    }

    private boolean exists() {
        return view.number(new AccountKey.UserCount()) > 0;
    }

    private Accounts accounts() {
        return new Accounts(view);
    }

    long users() {
        return exists()
                ? view.number(new AccountKey.UserCount())
                : accounts().users("").count();
    }

    long tokens() {
        return exists()
                ? view.number(new AccountKey.TokenCount())
                : accounts().tokens(0).count();
    }

    long tokensOf(String user) {
        return exists() ? rowsOfUser(false, user, 0).count() : tokensOf(user, 0).count();
    }

    /** The ordinary tokens of a user after a number, oldest first. */
    Stream<Token> tokensOf(String user, long after) {
        return exists()
                ? rowsOfUser(false, user, after).map(this::token)
                : accounts().tokens(after).filter(token -> token.user().equals(user));
    }

    /** The first so many of them and of the user's job tokens. */
    Stream<Token> allTokensOf(String user, long after, int most) {
        return exists()
                ? Stream.concat(
                                rowsOfUser(false, user, after),
                                rowsOfUser(true, user, after).limit(most))
                        .sorted(Comparator.comparingLong(Row::lastKeyNumber))
                        .limit(most)
                        .toList()
                        .stream()
                        .map(this::token)
                : tokensOf(user, after);
    }

    private Stream<Row> rowsOfUser(boolean job, String user, long after) {
        RowKey from = new AccountKey.UserToken(job, user, after + 1);
        return view.scan(from, from.bytes().length - Long.BYTES).stream();
    }

    /** The tokens that have expired at a time of the log clock. */
    Stream<Token> expired(boolean job, long clockMillis) {
        return exists()
                ? view.scan(new AccountKey.Expiry(job, 0, 0), 1).stream()
                        .takeWhile(row -> row.keyNumber(1) <= clockMillis)
                        .map(this::token)
                : accounts().tokens(0).filter(token -> token.isExpired(clockMillis));
    }

    /** The first time after this one at which a token expires; {@link Long#MAX_VALUE} if none does. Needs the index. */
    long nextExpiry(boolean job, long clockMillis) {
        Row next = view.scan(new AccountKey.Expiry(job, clockMillis + 1, 0), 1).peek();
        return next == null ? Long.MAX_VALUE : next.keyNumber(1);
    }

    private Token token(Row row) {
        return Objects.requireNonNull(accounts().token(row.lastKeyNumber()));
    }

    /** Whether anybody was put into a group. Needs the index. */
    boolean hasMembers(String group) {
        RowKey from = new AccountKey.Member(group, "");
        return view.scan(from, from.bytes().length - Short.BYTES).hasNext();
    }
}
