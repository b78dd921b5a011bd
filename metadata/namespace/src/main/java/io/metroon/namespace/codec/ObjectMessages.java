package io.metroon.namespace.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.metroon.namespace.Command;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectLock;
import io.metroon.namespace.model.object.ObjectMatch;
import io.metroon.namespace.model.object.ObjectQuery.Publisher;
import io.metroon.namespace.model.object.ObjectSetting;
import io.metroon.namespace.wire.ConfigureBucketMessage;
import io.metroon.namespace.wire.CopyObjectMessage;
import io.metroon.namespace.wire.ExpireObjectMessage;
import io.metroon.namespace.wire.ExpireVersionMessage;
import io.metroon.namespace.wire.ObjectKeyMessage;
import io.metroon.namespace.wire.ObjectMatchMessage;
import io.metroon.namespace.wire.ObjectMessage;
import io.metroon.namespace.wire.PublicRequestMessage;
import io.metroon.namespace.wire.PutObjectMessage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Converts changes of objects to protobuf messages and back. */
final class ObjectMessages {
    private ObjectMessages() {}

    static ObjectMessage command(Command.OnObjects command) {
        ObjectMessage.Builder message = change(command.change());
        Publisher granted = command.granted();
        if (granted != null) {
            message.setGranted(PublicRequestMessage.newBuilder()
                    .setBucket(OperationMessages.path(granted.path()))
                    .setAction(granted.action().name())
                    .setKey(granted.key())
                    .putAllFacts(new TreeMap<>(granted.facts())));
        }
        return message.build();
    }

    static Command.OnObjects command(ObjectMessage message) {
        return new Command.OnObjects(change(message), message.hasGranted() ? granted(message.getGranted()) : null);
    }

    private static Publisher granted(PublicRequestMessage message) {
        return new Publisher(
                OperationMessages.path(message.getBucket()),
                Publisher.Action.valueOf(message.getAction()),
                message.getKey(),
                Map.copyOf(message.getFactsMap()));
    }

    private static ObjectMessage.Builder change(ObjectChange change) {
        ObjectMessage.Builder message = ObjectMessage.newBuilder();
        if (change instanceof ObjectChange.OfKey one) {
            message.setKey(key(one.key()));
        }
        switch (change) {
            case ObjectChange.Put put ->
                message.setInfo(info(put.info()))
                        .setPut(PutObjectMessage.newBuilder()
                                .setBytes(UnsafeByteOperations.unsafeWrap(put.bytes()))
                                .setChunks(OperationMessages.stageChunks(
                                        new Command.StageChunks(put.staged(), put.chunks())))
                                .setMatch(match(put.match())));
            case ObjectChange.Copy copy -> {
                message.setCopy(CopyObjectMessage.newBuilder()
                        .setSource(key(copy.source()))
                        .setLabels(labels(copy.labels()))
                        .setOfSource(match(copy.ofSource()))
                        .setMatch(match(copy.match())));
                if (copy.headers() != null) {
                    message.setInfo(info(ObjectInfo.NONE.with(copy.headers())));
                }
            }
            case ObjectChange.Delete delete ->
                message.setDelete(match(delete.match())).setOverrides(delete.overrides());
            case ObjectChange.Lock lock -> message.setLock(lock.lock().text()).setOverrides(lock.overrides());
            case ObjectChange.ExpireVersion expire ->
                message.setExpireVersion(ExpireVersionMessage.newBuilder()
                        .setRules(expire.rules())
                        .setSeen(expire.seen())
                        .setRank(expire.rank()));
            case ObjectChange.Begin begin ->
                message.setBegin(begin.drawn()).setInfo(info(ObjectInfo.NONE.with(begin.headers())));
            case ObjectChange.Label label -> message.setLabel(labels(label.labels()));
            case ObjectChange.Configure configure -> message.setConfigure(configure(configure));
            case ObjectChange.Expire expire ->
                message.setExpire(ExpireObjectMessage.newBuilder()
                        .setRules(expire.rules())
                        .setSeen(expire.seen())
                        .setMtimeNanos(expire.mtimeNanos()));
            case ObjectChange.Abort abort -> message.setAbort(OperationMessages.path(abort.path()));
            case ObjectChange.DeleteBucket delete -> message.setDeleteBucket(OperationMessages.path(delete.path()));
        }
        return message;
    }

    private static ObjectChange change(ObjectMessage message) {
        ObjectInfo info =
                message.hasInfo() ? ObjectInfo.decode(message.getInfo().toByteArray(), 0) : ObjectInfo.NONE;
        return switch (message.getChangeCase()) {
            case PUT -> {
                PutObjectMessage put = message.getPut();
                Command.StageChunks last = OperationMessages.stageChunks(put.getChunks());
                yield new ObjectChange.Put(
                        key(message.getKey()),
                        put.getBytes().toByteArray(),
                        last.upload(),
                        last.chunks(),
                        info,
                        match(put.getMatch()));
            }
            case COPY ->
                new ObjectChange.Copy(
                        key(message.getKey()),
                        key(message.getCopy().getSource()),
                        match(message.getCopy().getOfSource()),
                        message.hasInfo() ? info.headers() : null,
                        match(message.getCopy().getMatch()),
                        labels(message.getCopy().getLabels()));
            case DELETE ->
                new ObjectChange.Delete(key(message.getKey()), match(message.getDelete()), message.getOverrides());
            case LOCK ->
                new ObjectChange.Lock(
                        key(message.getKey()), ObjectLock.parse(message.getLock()), message.getOverrides());
            case EXPIRE_VERSION ->
                new ObjectChange.ExpireVersion(
                        key(message.getKey()),
                        message.getExpireVersion().getRules(),
                        message.getExpireVersion().getSeen(),
                        message.getExpireVersion().getRank());
            case BEGIN -> new ObjectChange.Begin(key(message.getKey()), message.getBegin(), info.headers());
            case ABORT -> new ObjectChange.Abort(OperationMessages.path(message.getAbort()));
            case DELETE_BUCKET -> new ObjectChange.DeleteBucket(OperationMessages.path(message.getDeleteBucket()));
            case LABEL -> new ObjectChange.Label(key(message.getKey()), labels(message.getLabel()));
            case CONFIGURE -> configure(message.getConfigure());
            case EXPIRE ->
                new ObjectChange.Expire(
                        key(message.getKey()),
                        message.getExpire().getRules(),
                        message.getExpire().getSeen(),
                        message.getExpire().getMtimeNanos());
            case CHANGE_NOT_SET -> throw new IllegalArgumentException("unknown change of objects");
        };
    }

    private static ConfigureBucketMessage.Builder configure(ObjectChange.Configure change) {
        ConfigureBucketMessage.Builder message = ConfigureBucketMessage.newBuilder()
                .setPath(OperationMessages.path(change.path()))
                .setKind(change.kind().name());
        return change.value() == null
                ? message
                : message.setValue(
                        UnsafeByteOperations.unsafeWrap(change.value().encode()));
    }

    private static ObjectChange configure(ConfigureBucketMessage message) {
        try {
            return new ObjectChange.Configure(
                    OperationMessages.path(message.getPath()),
                    ObjectSetting.Kind.valueOf(message.getKind()),
                    message.hasValue()
                            ? ObjectSetting.Value.decode(message.getValue().toByteArray())
                            : null);
        } catch (IndexOutOfBoundsException cut) {
            throw new IllegalArgumentException("the setting of a bucket is cut off", cut);
        }
    }

    private static ByteString labels(Map<String, String> labels) {
        return labels.isEmpty() ? ByteString.EMPTY : info(ObjectInfo.NONE.with(labels));
    }

    private static Map<String, String> labels(ByteString bytes) {
        return bytes.isEmpty()
                ? Map.of()
                : ObjectInfo.decode(bytes.toByteArray(), 0).headers();
    }

    private static ByteString info(ObjectInfo info) {
        return UnsafeByteOperations.unsafeWrap(info.encode(0));
    }

    private static ObjectKeyMessage key(ObjectKey key) {
        ObjectKeyMessage.Builder message = ObjectKeyMessage.newBuilder()
                .setPath(OperationMessages.path(key.path()))
                .setBucketDepth(key.bucketDepth())
                .setDirectory(key.directory());
        return (key.namesVersion() ? message.setVersion(key.version()) : message).build();
    }

    private static ObjectKey key(ObjectKeyMessage message) {
        return new ObjectKey(
                OperationMessages.path(message.getPath()),
                message.getBucketDepth(),
                message.getDirectory(),
                message.hasVersion() ? message.getVersion() : ObjectKey.CURRENT);
    }

    private static ObjectMatchMessage match(ObjectMatch match) {
        return ObjectMatchMessage.newBuilder()
                .addAllIfMatch(match.ifMatch())
                .addAllIfNoneMatch(match.ifNoneMatch())
                .setUnmodifiedSince(match.unmodifiedSince())
                .setModifiedSince(match.modifiedSince())
                .build();
    }

    private static ObjectMatch match(ObjectMatchMessage message) {
        return new ObjectMatch(
                List.copyOf(message.getIfMatchList()),
                List.copyOf(message.getIfNoneMatchList()),
                message.getUnmodifiedSince(),
                message.getModifiedSince());
    }
}
