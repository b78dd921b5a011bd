package io.metroon.gateway.rest;

import static io.metroon.gateway.rest.OperationProtobuf.count;
import static io.metroon.gateway.rest.OperationProtobuf.known;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.wire.HandleMessage;
import io.metroon.gateway.wire.LockMessage;
import io.metroon.gateway.wire.OpenMessage;
import io.metroon.gateway.wire.OperationMessage;
import io.metroon.gateway.wire.RangeLockMessage;
import io.metroon.gateway.wire.StampMessage;
import io.metroon.namespace.Command;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RangeLock;

/** Parses the operations on leases, handles and advisory locks in protobuf, and writes their results. */
final class LeaseProtobuf {
    private LeaseProtobuf() {}

    /** Any of these operations that names no path. */
    static Operation withoutPath(OperationMessage message, int index) {
        if (message.hasLease()) {
            return new Query.GetLease(
                    count("lease", known(message.getLease(), index).getLease()));
        }
        if (message.hasConflict()) {
            LockMessage asked = known(message.getConflict(), index);
            return new Query.GetConflict(handle(asked.getHandle(), index), lock(asked.getLock(), index));
        }
        return new Command.Lease(change(message, index));
    }

    private static LeaseChange change(OperationMessage message, int index) {
        if (message.hasAcquire()) {
            return new LeaseChange.Acquire(known(message.getAcquire(), index).getLabel());
        } else if (message.hasRenew()) {
            return new LeaseChange.Renew(
                    count("lease", known(message.getRenew(), index).getLease()));
        } else if (message.hasEnd()) {
            return new LeaseChange.End(
                    count("lease", known(message.getEnd(), index).getLease()));
        } else if (message.hasStamp()) {
            StampMessage stamp = known(message.getStamp(), index);
            return new LeaseChange.Stamp(
                    count("lease", stamp.getLease()), count("inode", stamp.getInode()), stamp.getTime());
        } else if (message.hasClose()) {
            return new LeaseChange.Close(handle(message.getClose(), index));
        } else if (message.hasWait()) {
            LockMessage awaited = known(message.getWait(), index);
            return new LeaseChange.Wait(handle(awaited.getHandle(), index), lock(awaited.getLock(), index));
        }
        LockMessage wanted = known(message.getLock(), index);
        return new LeaseChange.Lock(handle(wanted.getHandle(), index), lock(wanted.getLock(), index));
    }

    static Anchor.Handle handle(HandleMessage message, int index) {
        return new Anchor.Handle(count("lease", known(message, index).getLease()), count("id", message.getId()));
    }

    static Command.Lease open(OpenMessage message, FilePath path, int index) {
        LeaseChange.Access access = switch (known(message, index).getAccess()) {
            case READ -> LeaseChange.Access.READ;
            case WRITE -> LeaseChange.Access.WRITE;
            case READ_WRITE -> LeaseChange.Access.READ_WRITE;
            case SOLE_WRITE -> LeaseChange.Access.SOLE_WRITE;
            case TEMPORARY -> LeaseChange.Access.TEMPORARY;
            case UNRECOGNIZED ->
                throw HttpErrors.invalid("\"access\" must be READ, WRITE, READ_WRITE, SOLE_WRITE or TEMPORARY");
        };
        return new Command.Lease(new LeaseChange.Open(
                handle(message.getHandle(), index),
                path,
                access,
                message.hasCreate() ? OperationProtobuf.attributes(true, message.getCreate(), index) : null,
                message.getExclusive(),
                message.getTruncate()));
    }

    private static RangeLock lock(RangeLockMessage message, int index) {
        RangeLock.Type type = switch (known(message, index).getType()) {
            case NONE -> RangeLock.Type.NONE;
            case SHARED -> RangeLock.Type.SHARED;
            case EXCLUSIVE -> RangeLock.Type.EXCLUSIVE;
            case UNRECOGNIZED -> throw HttpErrors.invalid("\"type\" must be SHARED, EXCLUSIVE or NONE");
        };
        return LeaseRoutes.valid(new RangeLock(
                message.getOwner(),
                message.getFlock(),
                type,
                message.getStart(),
                message.hasEnd() ? message.getEnd() : Long.MAX_VALUE,
                message.getPid()));
    }
}
