package io.metroon.namespace.account;

import io.metroon.namespace.AccountChange;
import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Reply;
import io.metroon.namespace.TrashChange;
import io.metroon.namespace.lease.ReadersLeases;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.Token;
import io.metroon.namespace.model.User;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.Principal;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Changes users and tokens, and lets commands in.  Apply thread only, except {@link #any}.
 */
public final class AccountHandler implements AccountChange.Handler<Reply> {
    private static final int USERS_MAX = 10_000;

    private static final int TOKENS_OF_USER_MAX = 1_000;
    /** Each use of a job token reads its ancestors. */
    private static final int JOB_GENERATIONS_MAX = 16;
    /** How many expired job tokens a new one removes. */
    private static final int SWEPT_MAX = 64;

    private static final int HASH_BYTES = 32;
    private static final int PASSWORD_BYTES_MAX = 1_024;
    private static final int LABEL_CHARS_MAX = 255;

    private final Rows rows;
    private final Tree tree;

    private final Accounts accounts;
    private final AccountIndex index;
    private volatile boolean any;
    private volatile long changedRevision;

    public AccountHandler(Tree tree) {
        this.tree = tree;
        rows = tree.rows();
        accounts = new Accounts(rows);
        index = new AccountIndex(rows);
    }

    /** To be called when the rows were replaced. */
    public void reset() {
        any = accounts.any();
        changedRevision = rows.revision();
    }

    /** The revision, perhaps not published yet, after which no user or token has changed. Any thread. */
    public long changedRevision() {
        return changedRevision;
    }

    /** Whether there is any user. Any thread. */
    public boolean any() {
        return any;
    }

    /** Lets the caller of a command in. Housekeeping is always the system's. */
    public Principal admit(Command command) {
        Caller caller = command instanceof Command.As as ? as.caller() : null;
        boolean housekeeping = command instanceof Command.Reclaim
                || command instanceof Command.RaiseLevel
                || command instanceof Command.Content
                || (command instanceof Command.Lease lease && lease.change() instanceof LeaseChange.Recall)
                || (command instanceof Command.Trash of && of.change() instanceof TrashChange.MakeRoom);
        if (!any || housekeeping) {
            return new Principal(caller, null);
        }
        Principal principal = accounts.admit(caller, tree.clockMillis());
        if (principal.isReadOnly() && !(tree.has(Feature.READERS_LEASES) && new ReadersLeases(rows).allow(command))) {
            throw new RefusedException(ErrorCode.EACCES, "the token only reads");
        }
        return principal;
    }

    @Override
    public Reply handle(AccountChange.PutUser put) {
        User before = accounts.user(put.name());
        requireMayPut(put, before);
        List<String> groups = put.groups();
        byte[] password = put.password();
        User after = new User(
                put.name(),
                groups != null ? groups : before == null ? List.of() : before.groups(),
                password != null ? password : before == null ? new byte[0] : before.password(),
                password != null || before == null ? rows.revision() : before.passwordRevision(),
                before != null ? before.addedRevision() : tree.has(Feature.PROXY_USERS) ? rows.revision() : 0,
                Objects.requireNonNullElse(put.actsFor(), before == null ? List.of() : before.actsFor()));
        requireLegal(after);
        if (before != null) {
            unindex(new AccountKey.UserCount(), AccountIndex.keys(before));
        }
        if (after.groups().isEmpty() && (before == null || !before.groups().isEmpty())) {
            requireOwnGroupUnused(after.name(), before);
        }
        rows.put(new AccountKey.OfUser(after.name()), Accounts.encode(after, rows.revision()));
        index(new AccountKey.UserCount(), AccountIndex.keys(after));
        if (before == null || !before.groups().equals(after.groups())) {
            tree.regrouped(after.name());
        }
        any = true;
        return new Reply.Done();
    }

    /** A user without groups is in the group with that name, which must not make anybody a member by accident. As in useradd(8). */
    private void requireOwnGroupUnused(String name, @Nullable User before) {
        boolean member =
                name.equals(Caller.ROOT) || (before != null && before.groups().contains(name));
        if (tree.has(Feature.STRICT_RIGHTS)
                && !member
                && (name.equals(tree.permissions().superusers()) || index.hasMembers(name))) {
            throw new RefusedException(
                    ErrorCode.EPERM,
                    "a user without groups would be in the group " + name
                            + ", which is in use: name the user's groups");
        }
    }

    /** Indexes the users and tokens of earlier feature levels. */
    public void buildIndex() {
        accounts.users("").forEach(user -> index(new AccountKey.UserCount(), AccountIndex.keys(user)));
        accounts.tokens(0).forEach(token -> index(new AccountKey.TokenCount(), AccountIndex.keys(token)));
    }

    /** Every change of a user or token passes here or through {@link #unindex}. */
    private void index(RowKey counter, List<RowKey> keys) {
        changedRevision = rows.revision();
        if (tree.has(Feature.INDEXES)) {
            keys.forEach(rows::mark);
            rows.add(counter, 1);
        }
    }

    private void unindex(RowKey counter, List<RowKey> keys) {
        changedRevision = rows.revision();
        if (tree.has(Feature.INDEXES)) {
            keys.forEach(rows::remove);
            rows.add(counter, -1);
        }
    }

    private void requireMayPut(AccountChange.PutUser put, @Nullable User before) {
        boolean ownPassword = !put.create() && put.groups() == null && put.actsFor() == null && isSelf(put.name());
        if (!ownPassword) {
            tree.permissions().requireOperator();
        }
        if (!any && !put.name().equals(Caller.ROOT)) {
            throw new RefusedException(ErrorCode.EPERM, "the first user must be " + Caller.ROOT);
        }
        if (put.create() && before != null) {
            throw new RefusedException(ErrorCode.EEXIST, "user " + put.name() + " exists already");
        }
        if (!put.create() && before == null) {
            throw new RefusedException(ErrorCode.ENOENT, "there is no user " + put.name());
        }
        if (put.passwordRevision() != 0 && (before == null || before.passwordRevision() != put.passwordRevision())) {
            throw new RefusedException(ErrorCode.ECONDITION, "user " + put.name() + " has changed");
        }
        if (put.create() && index.users() >= USERS_MAX) {
            throw new RefusedException(ErrorCode.E2BIG, "there are " + USERS_MAX + " users, which is the limit");
        }
    }

    /** Whether callers change their own account, and not with a token or as a proxy, which could give more than it has. */
    private boolean isSelf(String name) {
        return tree.principal().token() == null
                && !tree.permissions().isProxied()
                && tree.permissions().user().equals(name);
    }

    private static void requireLegal(User user) {
        if (user.password().length == 0 || user.password().length > PASSWORD_BYTES_MAX) {
            throw Checks.invalid("a user has a password, whose hash has at most " + PASSWORD_BYTES_MAX + " bytes");
        }
        try {
            Caller unused = new Caller(user.name(), user.groups());
            Caller unusedToo = new Caller(user.name(), user.actsFor()); // they have the limits of groups
        } catch (IllegalArgumentException e) {
            throw Checks.invalid(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public Reply handle(AccountChange.DeleteUser delete) {
        tree.permissions().requireOperator();
        if (delete.name().equals(Caller.ROOT)) {
            throw new RefusedException(
                    ErrorCode.EBUSY, Caller.ROOT + " stays: without users everybody could do everything");
        }
        User user = accounts.user(delete.name());
        if (user == null) {
            throw new RefusedException(ErrorCode.ENOENT, "there is no user " + delete.name());
        }
        index.tokensOf(user.name(), 0).forEach(this::remove);
        rows.remove(new AccountKey.OfUser(user.name()));
        unindex(new AccountKey.UserCount(), AccountIndex.keys(user));
        return new Reply.Done();
    }

    private void remove(Token token) {
        rows.remove(new AccountKey.OfToken(token.number()));
        new Shares(tree).release(pool(token), new AccountKey.OfToken(token.number()));
        unindex(new AccountKey.TokenCount(), AccountIndex.keys(token));
    }

    @Override
    public Reply handle(AccountChange.CreateToken create) {
        AccountChange.CreateToken.Given given = create.given();
        Token parent = given == null ? tree.principal().token() : null;
        String user = given == null ? tree.permissions().user() : given.user();
        String keyId = given == null ? "" : given.keyId();
        if (!any || user.isEmpty()) {
            throw Checks.invalid("a token belongs to a user, and there is none yet");
        }
        if (given != null) {
            requireMayGive(create, user);
        }
        if ((keyId.isEmpty() ? create.hash().length != HASH_BYTES : create.hash().length > PASSWORD_BYTES_MAX)
                || keyId.length() > LABEL_CHARS_MAX
                || create.lifeMillis() < 0
                || create.lifeMillis() > Long.MAX_VALUE / 2
                || create.label().length() > LABEL_CHARS_MAX) {
            throw Checks.invalid("a token has a hash of " + HASH_BYTES + " bytes, a positive life and a short label");
        }
        boolean job = create.job() || tree.permissions().isProxied() || (parent != null && parent.isOfJob());
        if (job) {
            makeRoomForJob(create, parent);
        } else {
            makeRoom(user);
        }
        if (!keyId.isEmpty() && index.withKeyId(keyId) != null) {
            throw new RefusedException(ErrorCode.EEXIST, "the key " + keyId + " exists already");
        }
        // Resolved with the rights of the caller, so that it is within the scope of the token in use.
        LookupResult place = create.literal() ? tree.openLiteral(create.path()) : tree.open(create.path(), true);
        if (Checks.requireDentry(place).type() == EntryType.SYMLINK) {
            throw Checks.refused(ErrorCode.ELOOP, create.path(), "is a symlink");
        }
        Token.Scope scope = new Token.Scope(Checks.requireDentry(place).inode(), create.path(), create.readOnly());
        Token token = new Token(
                rows.revision(),
                given == null ? login() : user,
                create.hash(),
                scope,
                expiry(create.lifeMillis(), parent),
                create.label(),
                parent == null ? 0 : parent.number(),
                job ? user : "",
                keyId);
        new Shares(tree).take(pool(token), new AccountKey.OfToken(token.number()));
        rows.put(new AccountKey.OfToken(token.number()), Accounts.encode(token, rows.revision()));
        index(new AccountKey.TokenCount(), AccountIndex.keys(token));
        return new Reply.Done();
    }

    private void requireMayGive(AccountChange.CreateToken create, String user) {
        tree.permissions().requireOperator();
        Token used = tree.principal().token();
        if (create.job() || (used != null && used.isOfJob())) {
            throw new RefusedException(ErrorCode.EPERM, "a job gives no keys to users");
        }
        if (accounts.user(user) == null) {
            throw new RefusedException(ErrorCode.ENOENT, "there is no user " + user);
        }
    }

    private String login() {
        return Objects.requireNonNull(tree.principal().caller()).login();
    }

    private static Pool pool(Token token) {
        return token.isOfJob() ? Pool.JOB_TOKENS : Pool.TOKENS;
    }

    private void makeRoomForJob(AccountChange.CreateToken create, @Nullable Token parent) {
        if (expiry(create.lifeMillis(), parent) == 0) {
            throw Checks.invalid("a job token, and a token that a proxy creates, must have an end");
        }
        if (accounts.lineage(parent).takeWhile(Token::isOfJob).count() >= JOB_GENERATIONS_MAX) {
            throw new RefusedException(
                    ErrorCode.E2BIG,
                    "job tokens create each other for at most " + JOB_GENERATIONS_MAX + " generations");
        }
        index.expired(true, tree.clockMillis()).limit(SWEPT_MAX).toList().forEach(this::remove);
    }

    private long expiry(long lifeMillis, @Nullable Token parent) {
        long own = lifeMillis == 0 ? 0 : tree.clockMillis() + lifeMillis;
        long parents = parent == null ? 0 : parent.expiryMillis();
        return own == 0 || parents == 0 ? Math.max(own, parents) : Math.min(own, parents);
    }

    /** A token that is limited to a directory ends itself, those that it has made, and those that it oversees. */
    private boolean mayRevoke(Token token) {
        Permissions permissions = tree.permissions();
        Token used = tree.principal().token();
        boolean limited = permissions.scope() != TreeView.ROOT && used != null && used.number() != token.number();
        boolean own = permissions.isProxied()
                ? token.user().equals(login()) && token.jobUser().equals(permissions.user())
                : token.user().equals(permissions.user());
        return permissions.isOperator() || (own && (!limited || isNested(token)));
    }

    private boolean isNested(Token token) {
        Token used = Objects.requireNonNull(tree.principal().token());
        return tree.has(Feature.NESTED_TOKENS)
                && (token.parent() == used.number()
                        || (token.scope().inode() == used.scope().inode() && isFromOperator(used))
                        || tree.permissions()
                                .oversees(token.user(), token.scope().inode()));
    }

    /** Such a token stands for its whole directory. One that it has made, as for a mount, must not end it or its other ones. */
    private boolean isFromOperator(Token used) {
        Token parent = accounts.token(used.parent());
        return tree.permissions().isSuperuser()
                && (parent == null || parent.scope().inode() == TreeView.ROOT);
    }

    /** Removes expired tokens, and refuses one more than the limits. */
    private void makeRoom(String user) {
        index.expired(false, tree.clockMillis()).forEach(this::remove);
        long all = index.tokens();
        long own = index.tokensOf(user);
        if ((!tree.has(Feature.SHARES) && all >= Pool.TOKENS.size()) || own >= TOKENS_OF_USER_MAX) {
            throw new RefusedException(
                    ErrorCode.E2BIG,
                    user + " has " + own + " tokens of at most " + TOKENS_OF_USER_MAX + ", and the cluster " + all
                            + " of at most " + Pool.TOKENS.size() + ": revoke some");
        }
        // The tenants that have tokens of one superuser also share that user's limit.
        Shares shares = new Shares(tree);
        if (tree.has(Feature.SHARES)
                && tree.permissions().scope() != TreeView.ROOT
                && !Pool.isFair(TOKENS_OF_USER_MAX, own + 1, shares.held(Pool.TOKENS, shares.caller()) + 1)) {
            throw new RefusedException(
                    ErrorCode.E2BIG, "this token has made its share of the tokens of " + user + ": revoke some");
        }
    }

    @Override
    public Reply handle(AccountChange.RevokeToken revoke) {
        Token token = accounts.token(revoke.number());
        if (token == null || !mayRevoke(token)) {
            throw new RefusedException(ErrorCode.ENOENT, "there is no token " + revoke.number());
        }
        if (token.isOfJob()) {
            remove(token);
            return new Reply.Done();
        }
        // Tokens are in order of creation, so each comes after the one that created it.
        Set<Long> revoked = new HashSet<>(Set.of(revoke.number()));
        index.tokensOf(token.user(), token.number() - 1).forEach(other -> {
            if (revoked.contains(other.number()) || revoked.contains(other.parent())) {
                revoked.add(other.number());
                remove(other);
            }
        });
        return new Reply.Done();
    }
}
