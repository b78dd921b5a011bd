package io.metroon.client;

import io.metroon.client.wire.AcquireMessage;
import io.metroon.client.wire.AttributesMessage;
import io.metroon.client.wire.DelegateMessage;
import io.metroon.client.wire.DelegationMessage;
import io.metroon.client.wire.HandleMessage;
import io.metroon.client.wire.LeaseIdMessage;
import io.metroon.client.wire.LeaseMessage;
import io.metroon.client.wire.LockMessage;
import io.metroon.client.wire.OpenMessage;
import io.metroon.client.wire.OperationMessage;
import io.metroon.client.wire.RangeLockMessage;
import io.metroon.client.wire.StampMessage;
import io.metroon.client.wire.WriterMessage;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/** Leases, handles and locks as messages of {@code metroon.proto}. */
final class LeaseProtobuf {
    private LeaseProtobuf() {}

    static OperationMessage.Builder render(LeaseOperation operation) {
        OperationMessage.Builder message = OperationMessage.newBuilder();
        if (operation instanceof LeaseOperation.Acquire acquire) {
            return message.setAcquire(AcquireMessage.newBuilder().setLabel(acquire.label()));
        } else if (operation instanceof LeaseOperation.Renew renew) {
            return message.setRenew(LeaseIdMessage.newBuilder().setLease(renew.lease()));
        } else if (operation instanceof LeaseOperation.End end) {
            return message.setEnd(LeaseIdMessage.newBuilder().setLease(end.lease()));
        } else if (operation instanceof LeaseOperation.Get get) {
            return message.setLease(LeaseIdMessage.newBuilder().setLease(get.lease()));
        } else if (operation instanceof LeaseOperation.Delegate delegate) {
            return message.setDelegate(DelegateMessage.newBuilder()
                    .setPath(OperationProtobuf.bytes(delegate.path()))
                    .setLabel(delegate.label())
                    .setWide(delegate.wide())
                    .setReadOnly(delegate.readOnly())
                    .setFiles(delegate.files()));
        } else if (operation instanceof LeaseOperation.Stamp stamp) {
            return message.setStamp(StampMessage.newBuilder()
                    .setLease(stamp.lease())
                    .setInode(stamp.inode())
                    .setTime(OperationProtobuf.nanos(stamp.time())));
        } else if (operation instanceof LeaseOperation.Open open) {
            return message.setOpen(open(open));
        } else if (operation instanceof LeaseOperation.Close close) {
            return message.setClose(handle(close.handle()));
        } else if (operation instanceof LeaseOperation.Recover recover) {
            return message.setRecover(WriterMessage.newBuilder().setPath(OperationProtobuf.bytes(recover.path())));
        } else if (operation instanceof LeaseOperation.GetWriter writer) {
            return message.setWriter(WriterMessage.newBuilder().setPath(OperationProtobuf.bytes(writer.path())));
        } else if (operation instanceof LeaseOperation.Lock lock) {
            return message.setLock(lock(lock.handle(), lock.lock()));
        } else if (operation instanceof LeaseOperation.Wait wait) {
            return message.setWait(lock(wait.handle(), wait.lock()));
        }
        LeaseOperation.GetConflict get = (LeaseOperation.GetConflict) operation;
        return message.setConflict(lock(get.handle(), get.lock()));
    }

    static HandleMessage.Builder handle(Handle handle) {
        return HandleMessage.newBuilder().setLease(handle.lease()).setId(handle.id());
    }

    private static OpenMessage.Builder open(LeaseOperation.Open open) {
        OpenMessage.Builder message = OpenMessage.newBuilder()
                .setHandle(handle(open.handle()))
                .setPath(OperationProtobuf.bytes(open.path()))
                .setAccess(OpenMessage.Access.valueOf(open.access().name()))
                .setExclusive(open.exclusive())
                .setTruncate(open.truncate());
        if (open.create() != null) {
            message.setCreate(Objects.requireNonNullElse(
                    OperationProtobuf.attributes(open.create()), AttributesMessage.getDefaultInstance()));
        }
        return message;
    }

    private static LockMessage.Builder lock(Handle handle, RangeLock lock) {
        RangeLockMessage.Builder range = RangeLockMessage.newBuilder()
                .setOwner(lock.owner())
                .setFlock(lock.flock())
                .setType(RangeLockMessage.Type.valueOf(lock.type().name()))
                .setStart(lock.start())
                .setPid(lock.pid());
        if (lock.end() != RangeLock.TO_THE_END) {
            range.setEnd(lock.end());
        }
        return LockMessage.newBuilder().setHandle(handle(handle)).setLock(range);
    }

    static Lease lease(LeaseMessage message) {
        DelegationMessage held = message.getDelegation();
        return new Lease(
                message.getId(),
                message.getUser(),
                message.getLabel(),
                message.getHandles(),
                Duration.ofMillis(message.getRemainingMillis()),
                message.hasDelegation()
                        ? Optional.of(new Lease.Delegation(held.getRecalled(), held.getNextInode(), held.getEndInode()))
                        : Optional.empty(),
                message.getChecksLateWrites());
    }

    static RangeLock lock(RangeLockMessage message) {
        return new RangeLock(
                message.getOwner(),
                message.getFlock(),
                message.getType() == RangeLockMessage.Type.SHARED ? RangeLock.Type.SHARED : RangeLock.Type.EXCLUSIVE,
                message.getStart(),
                message.hasEnd() ? message.getEnd() : RangeLock.TO_THE_END,
                message.getPid());
    }
}
