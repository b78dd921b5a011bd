package io.metroon.namespace.lease;

import io.metroon.namespace.Command;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.model.RangeLock;
import io.metroon.namespace.store.View;

/** The commands of a token that only reads: those that a shared lock needs, under a lease that such a token has taken. */
public record ReadersLeases(View view) {
    public boolean allow(Command command) {
        if (command instanceof Command.As as) {
            return allow(as.command());
        }
        if (command instanceof Command.Batch batch) {
            return batch.items().stream().anyMatch(item -> item.operation() instanceof Command)
                    && batch.items().stream()
                            .allMatch(item -> !(item.operation() instanceof Command part) || allow(part));
        }
        return command instanceof Command.Lease lease && allow(lease.change());
    }

    private boolean allow(LeaseChange change) {
        if (change instanceof LeaseChange.Renew renew) {
            return isReaders(renew.id());
        } else if (change instanceof LeaseChange.End end) {
            return isReaders(end.id());
        } else if (change instanceof LeaseChange.Close close) {
            return isReaders(close.handle().lease());
        } else if (change instanceof LeaseChange.Lock lock) {
            return lock.lock().type() != RangeLock.Type.EXCLUSIVE
                    && isReaders(lock.handle().lease());
        } else if (change instanceof LeaseChange.Wait wait) {
            return allow(new LeaseChange.Lock(wait.handle(), wait.lock()));
        } else if (change instanceof LeaseChange.Open open) {
            return open.access() == LeaseChange.Access.READ
                    && open.create() == null
                    && !open.truncate()
                    && isReaders(open.handle().lease());
        }
        return change instanceof LeaseChange.Acquire;
    }

    /** One that has ended passes, so that its client hears EFENCED. */
    private boolean isReaders(long lease) {
        return !view.contains(new LeaseKey.Held(lease))
                || new Leases(view).require(lease).readOnly();
    }
}
