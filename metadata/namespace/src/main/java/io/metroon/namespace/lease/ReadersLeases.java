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
        return switch (change) {
            case LeaseChange.Renew renew -> isReaders(renew.id());
            case LeaseChange.End end -> isReaders(end.id());
            case LeaseChange.Close close -> isReaders(close.handle().lease());
            case LeaseChange.Lock lock ->
                lock.lock().type() != RangeLock.Type.EXCLUSIVE
                        && isReaders(lock.handle().lease());
            case LeaseChange.Wait wait -> allow(new LeaseChange.Lock(wait.handle(), wait.lock()));
            case LeaseChange.Open open ->
                open.access() == LeaseChange.Access.READ
                        && open.create() == null
                        && !open.truncate()
                        && isReaders(open.handle().lease());
            case LeaseChange.Acquire _ -> true;
            case LeaseChange.Recover _, LeaseChange.Delegate _, LeaseChange.Stamp _, LeaseChange.Recall _ -> false;
        };
    }

    /** One that has ended passes, so that its client hears EFENCED. */
    private boolean isReaders(long lease) {
        return !view.contains(new LeaseKey.Held(lease))
                || new Leases(view).require(lease).readOnly();
    }
}
