package io.metroon.namespace.tree;

import io.metroon.namespace.Token;
import io.metroon.namespace.User;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Finds some users or tokens without reading all. The first byte of a key in {@link Table#ACCOUNT_INDEX} tells the kind of row, and no row
 * has a payload:
 *
 * <ul>
 *   <li>{@code E}, expiry (8), token (8): the tokens that expire;
 *   <li>{@code G}, group, user: the members of each group;
 *   <li>{@code T}, user, token (8): the tokens of each user.
 * </ul>
 *
 * Before the eleventh feature level there are no such rows and no {@link RowCounter}, and all users or tokens are read instead. As
 * thread-safe as its view.
 */
record AccountIndex(View view) {
    private static final byte EXPIRY = 'E';
    private static final byte MEMBER = 'G';
    private static final byte OF_USER = 'T';

    private static byte[] prefix(byte kind, String name) {
        return new ByteWriter(32).int8(kind).string(name).toBytes();
    }

    static List<byte[]> keys(User user) {
        return user.groups().stream()
                .distinct()
                .map(group -> new ByteWriter(64)
                        .raw(prefix(MEMBER, group))
                        .string(user.name())
                        .toBytes())
                .toList();
    }

    static List<byte[]> keys(Token token) {
        byte[] own = keyOfUser(token.user(), token.number());
        return token.expiryMillis() == 0
                ? List.of(own)
                : List.of(
                        own,
                        new ByteWriter(17)
                                .int8(EXPIRY)
                                .int64(token.expiryMillis())
                                .int64(token.number())
                                .toBytes());
    }

    private static byte[] keyOfUser(String user, long token) {
        return new ByteWriter(48).raw(prefix(OF_USER, user)).int64(token).toBytes();
    }

    private boolean exists() {
        return RowCounter.USERS.of(view) > 0;
    }

    private Accounts accounts() {
        return new Accounts(view);
    }

    long users() {
        return exists() ? RowCounter.USERS.of(view) : accounts().users("").count();
    }

    long tokens() {
        return exists() ? RowCounter.TOKENS.of(view) : accounts().tokens(0).count();
    }

    long tokensOf(String user) {
        return exists() ? rowsOfUser(user, 0).count() : tokensOf(user, 0).count();
    }

    /** The tokens of a user after a number, oldest first. */
    Stream<Token> tokensOf(String user, long after) {
        return exists()
                ? rowsOfUser(user, after).map(this::token)
                : accounts().tokens(after).filter(token -> token.user().equals(user));
    }

    private Stream<Row> rowsOfUser(String user, long after) {
        return view.scan(Table.ACCOUNT_INDEX, keyOfUser(user, after + 1), prefix(OF_USER, user).length).stream();
    }

    /** The tokens that have expired at a time of the log clock. */
    Stream<Token> expired(long clockMillis) {
        return exists()
                ? view.scan(Table.ACCOUNT_INDEX, new byte[] {EXPIRY}, 1).stream()
                        .takeWhile(row -> ByteWriter.int64At(row.key(), 1) <= clockMillis)
                        .map(this::token)
                : accounts().tokens(0).filter(token -> token.isExpired(clockMillis));
    }

    private Token token(Row row) {
        return Objects.requireNonNull(accounts().token(TrashView.lastNumber(row)));
    }

    /** Whether anybody was put into a group. Only from the eleventh feature level on. */
    boolean hasMembers(String group) {
        byte[] prefix = prefix(MEMBER, group);
        return view.scan(Table.ACCOUNT_INDEX, prefix, prefix.length).hasNext();
    }
}
