package io.metroon.namespace.codec;

import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Query;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.RangeLock;
import io.metroon.namespace.wire.DelegateMessage;
import io.metroon.namespace.wire.LeaseMessage;
import io.metroon.namespace.wire.OpenMessage;
import io.metroon.namespace.wire.RangeLockMessage;
import io.metroon.namespace.wire.RecallMessage;
import io.metroon.namespace.wire.StampMessage;

/** Converts the requests about leases to protobuf messages and back. */
final class LeaseMessages {
    private LeaseMessages() {}

    static LeaseMessage change(LeaseChange change) {
        LeaseMessage.Builder message = LeaseMessage.newBuilder();
        switch (change) {
            case LeaseChange.Acquire acquire -> message.setAcquire(acquire.label());
            case LeaseChange.Renew renew -> message.setRenew(renew.id());
            case LeaseChange.End end -> message.setEnd(end.id());
            case LeaseChange.Open open -> message.setOpen(open(open));
            case LeaseChange.Recover recover -> message.setRecover(OperationMessages.path(recover.path()));
            case LeaseChange.Delegate delegate ->
                message.setDelegate(DelegateMessage.newBuilder()
                        .setPath(OperationMessages.path(delegate.path()))
                        .setLabel(delegate.label())
                        .setWide(delegate.wide())
                        .setReadOnly(delegate.readOnly())
                        .setFiles(delegate.files()));
            case LeaseChange.Stamp stamp ->
                message.setStamp(StampMessage.newBuilder()
                        .setLease(stamp.lease())
                        .setInode(stamp.inode())
                        .setTimeNanos(stamp.timeNanos()));
            case LeaseChange.Recall recall ->
                message.setRecall(RecallMessage.newBuilder()
                        .setDirectory(recall.directory())
                        .setDepth(recall.depth()));
            case LeaseChange.Lock lock -> message.setLock(lock(lock.handle(), lock.lock()));
            case LeaseChange.Wait wait -> message.setWait(lock(wait.handle(), wait.lock()));
            case LeaseChange.Close close -> message.setClose(OperationMessages.handle(close.handle()));
        }
        return message.build();
    }

    static LeaseChange change(LeaseMessage message) {
        return switch (message.getChangeCase()) {
            case ACQUIRE -> new LeaseChange.Acquire(message.getAcquire());
            case RENEW -> new LeaseChange.Renew(message.getRenew());
            case END -> new LeaseChange.End(message.getEnd());
            case OPEN -> open(message.getOpen());
            case RECOVER -> new LeaseChange.Recover(OperationMessages.path(message.getRecover()));
            case CLOSE -> new LeaseChange.Close(OperationMessages.handle(message.getClose()));
            case LOCK ->
                new LeaseChange.Lock(OperationMessages.handle(message.getLock().getHandle()), lock(message.getLock()));
            case WAIT ->
                new LeaseChange.Wait(OperationMessages.handle(message.getWait().getHandle()), lock(message.getWait()));
            case DELEGATE ->
                new LeaseChange.Delegate(
                        OperationMessages.path(message.getDelegate().getPath()),
                        message.getDelegate().getLabel(),
                        message.getDelegate().getWide(),
                        message.getDelegate().getFiles(),
                        message.getDelegate().getReadOnly());
            case STAMP ->
                new LeaseChange.Stamp(
                        message.getStamp().getLease(),
                        message.getStamp().getInode(),
                        message.getStamp().getTimeNanos());
            case RECALL ->
                new LeaseChange.Recall(
                        message.getRecall().getDirectory(), message.getRecall().getDepth());
            case CHANGE_NOT_SET -> throw new IllegalArgumentException("unknown change of a lease");
        };
    }

    static Query.GetConflict getConflict(RangeLockMessage message) {
        return new Query.GetConflict(OperationMessages.handle(message.getHandle()), lock(message));
    }

    private static OpenMessage open(LeaseChange.Open open) {
        OpenMessage.Builder message = OpenMessage.newBuilder()
                .setHandle(OperationMessages.handle(open.handle()))
                .setPath(OperationMessages.path(open.path()))
                .setAccess(OpenMessage.Access.valueOf(open.access().name()))
                .setExclusive(open.exclusive())
                .setTruncate(open.truncate());
        if (open.create() != null) {
            message.setCreate(OperationMessages.attributes(open.create()));
        }
        return message.build();
    }

    private static LeaseChange.Open open(OpenMessage message) {
        return new LeaseChange.Open(
                OperationMessages.handle(message.getHandle()),
                OperationMessages.path(message.getPath()),
                LeaseChange.Access.valueOf(message.getAccess().name()),
                message.hasCreate() ? OperationMessages.attributes(message.getCreate()) : null,
                message.getExclusive(),
                message.getTruncate());
    }

    static RangeLockMessage lock(Anchor.Handle handle, RangeLock lock) {
        return RangeLockMessage.newBuilder()
                .setHandle(OperationMessages.handle(handle))
                .setOwner(lock.owner())
                .setFlock(lock.flock())
                .setType(RangeLockMessage.Type.valueOf(lock.type().name()))
                .setStart(lock.start())
                .setEnd(lock.end())
                .setPid(lock.pid())
                .build();
    }

    private static RangeLock lock(RangeLockMessage message) {
        return new RangeLock(
                message.getOwner(),
                message.getFlock(),
                RangeLock.Type.valueOf(message.getType().name()),
                message.getStart(),
                message.getEnd(),
                message.getPid());
    }
}
