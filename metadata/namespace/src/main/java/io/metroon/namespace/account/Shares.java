package io.metroon.namespace.account;

import io.metroon.namespace.Feature;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.Token;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Counts who holds how much of each {@link Pool}, and refuses more than a share. Each item has a claim that names its holder, so whoever
 * ends the item gives it back to the right one. Apply thread only.
 *
 * <p>A holder is a user, with all tokens. Tenants often get a superuser's token for one directory, so such a token and those made with it
 * are a holder of their own. Operators have no share: only the size of the pool limits them.
 *
 * <p>Without {@link Feature#SHARES} this does nothing. Items from that time have no claim and count for nobody. So a table that one user
 * has filled has room again after the upgrade, and holds at most twice the size of its pool.
 */
public record Shares(Tree tree) {
    private static final String OPERATOR = "";

    /** The holder for which the current caller acts. */
    public String caller() {
        Permissions caller = tree.permissions();
        if (!tree.has(Feature.SHARES) || caller.isOperator()) {
            return OPERATOR;
        }
        if (!caller.isSuperuser()) {
            return caller.user();
        }
        long widest = caller.scope();
        Accounts accounts = new Accounts(tree.rows());
        for (Token token = tree.principal().token();
                token != null && token.scope().inode() != TreeView.ROOT;
                token = accounts.token(token.parent())) {
            widest = token.scope().inode();
        }
        return caller.user() + "/" + widest;
    }

    /** The holder of an item; null if it has no claim. */
    public @Nullable String holder(Pool pool, RowKey item) {
        byte[] claim = tree.has(Feature.SHARES) ? tree.rows().get(new ShareKey.Claim(pool.tag, item)) : null;
        return claim == null ? null : holder(claim);
    }

    static String holder(byte[] claim) {
        ByteReader in = RowFormat.payload(claim);
        in.int64();
        return in.string();
    }

    long held(Pool pool, String holder) {
        return tree.rows().number(new ShareKey.Held(pool.tag, holder));
    }

    private long used(Pool pool) {
        return tree.rows().number(new ShareKey.Used(pool.tag));
    }

    /** Whether less than a quarter of a pool is in use. */
    public boolean isAmple(Pool pool) {
        return used(pool) < pool.size() / 4;
    }

    /** Whether a holder may take so much more. */
    public boolean hasRoom(Pool pool, String holder, long more) {
        long used = used(pool) + more;
        return holder.equals(OPERATOR)
                ? used <= pool.size()
                : Pool.isFair(pool.size(), used, held(pool, holder) + more);
    }

    /** Takes one for an item of the caller, or refuses. An item that has its claim keeps it. */
    public void take(Pool pool, RowKey item) {
        resize(pool, item, 1);
    }

    /** Gives back what an item has taken. */
    public void release(Pool pool, RowKey item) {
        resize(pool, item, 0);
    }

    /** Sets how much an item takes, or refuses. A new claim is the caller's. */
    public void resize(Pool pool, RowKey item, long amount) {
        long more = tree.has(Feature.SHARES) ? amount - tree.rows().number(new ShareKey.Claim(pool.tag, item)) : 0;
        if (more == 0) {
            return;
        }
        String holder = Objects.requireNonNullElseGet(holder(pool, item), this::caller);
        if (more > 0 && !hasRoom(pool, holder, more)) {
            throw refused(pool);
        }
        charge(pool, item, holder, more);
    }

    /** Takes an amount that never comes back, if the caller's share has room. What operators spend is not counted. */
    public boolean trySpend(Pool pool, long amount) {
        String holder = caller();
        if (holder.equals(OPERATOR)) {
            return true;
        }
        boolean fits = hasRoom(pool, holder, amount);
        if (fits) {
            charge(pool, new AccountKey.OfUser(holder), holder, amount);
        }
        return fits;
    }

    /** The same, or refuses. */
    public void spend(Pool pool, long amount) {
        if (!trySpend(pool, amount)) {
            throw refused(pool);
        }
    }

    /** Adds to the claim of an item, without a check. Needs {@link Feature#SHARES}. */
    public void charge(Pool pool, RowKey item, String holder, long more) {
        Rows rows = tree.rows();
        RowKey claim = new ShareKey.Claim(pool.tag, item);
        long amount = rows.number(claim) + more;
        if (amount == 0) {
            rows.remove(claim);
        } else {
            rows.putPayload(
                    claim, new ByteWriter(32).int64(amount).string(holder).toBytes());
        }
        rows.add(new ShareKey.Held(pool.tag, holder), more);
        rows.add(new ShareKey.Used(pool.tag), more);
    }

    private RefusedException refused(Pool pool) {
        String holder = caller();
        return new RefusedException(
                pool.refusal,
                holder.equals(OPERATOR) || used(pool) >= pool.size()
                        ? "there are " + pool.size() + " " + pool.noun + ", which is the limit"
                        : tree.permissions().user() + " has " + held(pool, holder) + " of the cluster's " + pool.size()
                                + " " + pool.noun + ", and the rest is kept for others");
    }
}
