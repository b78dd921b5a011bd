package io.metroon.namespace.codec;

import io.metroon.namespace.TrashChange;
import io.metroon.namespace.model.TrashLimits;
import io.metroon.namespace.wire.MakeRoomMessage;
import io.metroon.namespace.wire.TrashLimitsMessage;
import io.metroon.namespace.wire.TrashMessage;
import io.metroon.namespace.wire.UndeleteMessage;

/** Converts changes of the trash to protobuf messages and back. */
final class TrashMessages {
    private TrashMessages() {}

    static TrashMessage change(TrashChange change) {
        return change.dispatch(new MessageBuilder(TrashMessage.newBuilder())).build();
    }

    static TrashChange change(TrashMessage message) {
        UndeleteMessage undelete = message.getUndelete();
        TrashLimitsMessage limits = message.getSetLimits();
        return switch (message.getChangeCase()) {
            case UNDELETE ->
                new TrashChange.Undelete(
                        OperationMessages.path(undelete.getPath()),
                        undelete.getId(),
                        OperationMessages.path(undelete.getTo()));
            case EMPTY -> new TrashChange.Empty(message.getEmpty());
            case SET_LIMITS -> new TrashChange.SetLimits(new TrashLimits(limits.getKeepMillis(), limits.getBytesMax()));
            case MAKE_ROOM -> new TrashChange.MakeRoom();
            case CHANGE_NOT_SET -> throw new IllegalArgumentException("unknown kind of change");
        };
    }

    private record MessageBuilder(TrashMessage.Builder message) implements TrashChange.Handler<TrashMessage.Builder> {
        @Override
        public TrashMessage.Builder handle(TrashChange.Undelete undelete) {
            return message.setUndelete(UndeleteMessage.newBuilder()
                    .setPath(OperationMessages.path(undelete.path()))
                    .setId(undelete.id())
                    .setTo(OperationMessages.path(undelete.to())));
        }

        @Override
        public TrashMessage.Builder handle(TrashChange.Empty empty) {
            return message.setEmpty(empty.id());
        }

        @Override
        public TrashMessage.Builder handle(TrashChange.SetLimits set) {
            return message.setSetLimits(TrashLimitsMessage.newBuilder()
                    .setKeepMillis(set.limits().keepMillis())
                    .setBytesMax(set.limits().bytesMax()));
        }

        @Override
        public TrashMessage.Builder handle(TrashChange.MakeRoom makeRoom) {
            return message.setMakeRoom(MakeRoomMessage.getDefaultInstance());
        }
    }
}
