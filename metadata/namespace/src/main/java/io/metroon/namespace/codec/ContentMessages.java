package io.metroon.namespace.codec;

import com.google.protobuf.ByteString;
import io.metroon.namespace.Command;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.ContentChange.Run;
import io.metroon.namespace.model.DataKey;
import io.metroon.namespace.model.Keyring;
import io.metroon.namespace.model.RetentionSettings;
import io.metroon.namespace.wire.ContentChangeMessage;
import io.metroon.namespace.wire.DeclareLockBoundMessage;
import io.metroon.namespace.wire.DeclareMessage;
import io.metroon.namespace.wire.PackMessage;
import io.metroon.namespace.wire.PackedMessage;
import io.metroon.namespace.wire.RunMessage;
import io.metroon.namespace.wire.SetKeysMessage;
import io.metroon.namespace.wire.UseArchiveMessage;
import io.metroon.namespace.wire.UseBucketMessage;
import java.util.List;

/** A {@link ContentChange} as a message, and back. */
final class ContentMessages {
    private ContentMessages() {}

    static ContentChangeMessage.Builder change(ContentChange change) {
        ContentChangeMessage.Builder message = ContentChangeMessage.newBuilder();
        if (change instanceof ContentChange.Abandon abandon) {
            return message.setAbandon(
                    OperationMessages.stageChunks(new Command.StageChunks(abandon.upload(), abandon.chunks())));
        } else if (change instanceof ContentChange.Collect collect) {
            return message.setCollect(OperationMessages.stageChunks(new Command.StageChunks(null, collect.chunks())));
        } else if (change instanceof ContentChange.Pack pack) {
            return message.setPack(PackMessage.newBuilder()
                    .setContent(pack.content())
                    .setRevision(pack.revision())
                    .addAllRuns(pack.runs().stream().map(ContentMessages::run).toList())
                    .setChunk(OperationMessages.chunk(pack.chunk())));
        } else if (change instanceof ContentChange.Packed packed) {
            return message.setPacked(
                    PackedMessage.newBuilder().addAllContents(packed.contents()).setRevision(packed.revision()));
        } else if (change instanceof ContentChange.EndMove end) {
            return message.setEndMove(end.cluster());
        } else if (change instanceof ContentChange.DeclareLockBound bound) {
            return message.setDeclareLockBound(DeclareLockBoundMessage.newBuilder()
                    .setCluster(bound.cluster())
                    .setNode(bound.node())
                    .setMillis(bound.millis()));
        } else if (change instanceof ContentChange.BoundLocks bound) {
            return message.setLockBoundMillis(bound.millis());
        } else if (change instanceof ContentChange.Declare declare) {
            return message.setDeclare(declare(declare));
        } else if (change instanceof ContentChange.SetKeys set) {
            return message.setSetKeys(setKeys(set));
        } else if (change instanceof ContentChange.UseArchive archive) {
            return message.setUseArchive(
                    UseArchiveMessage.newBuilder().setCluster(archive.cluster()).setPlace(archive.place()));
        }
        ContentChange.UseBucket use = (ContentChange.UseBucket) change;
        return message.setUseBucket(UseBucketMessage.newBuilder()
                .setCluster(use.cluster())
                .setLocation(use.location())
                .setReplaces(use.replaces()));
    }

    static ContentChange change(ContentChangeMessage message) {
        return switch (message.getChangeCase()) {
            case ABANDON -> {
                Command.StageChunks upload = OperationMessages.stageChunks(message.getAbandon());
                yield new ContentChange.Abandon(upload.upload(), upload.chunks());
            }
            case COLLECT ->
                new ContentChange.Collect(
                        OperationMessages.stageChunks(message.getCollect()).chunks());
            case PACK -> {
                PackMessage pack = message.getPack();
                List<Run> runs =
                        pack.getRunsList().stream().map(ContentMessages::run).toList();
                yield new ContentChange.Pack(
                        pack.getContent(), pack.getRevision(), runs, OperationMessages.chunk(pack.getChunk()));
            }
            case PACKED ->
                new ContentChange.Packed(
                        List.copyOf(message.getPacked().getContentsList()),
                        message.getPacked().getRevision());
            case USE_BUCKET -> {
                UseBucketMessage use = message.getUseBucket();
                yield new ContentChange.UseBucket(use.getCluster(), use.getLocation(), use.getReplaces());
            }
            case DECLARE_LOCK_BOUND -> {
                DeclareLockBoundMessage bound = message.getDeclareLockBound();
                yield new ContentChange.DeclareLockBound(bound.getCluster(), bound.getNode(), bound.getMillis());
            }
            case LOCK_BOUND_MILLIS -> new ContentChange.BoundLocks(message.getLockBoundMillis());
            case END_MOVE -> new ContentChange.EndMove(message.getEndMove());
            case DECLARE -> declare(message.getDeclare());
            case SET_KEYS -> setKeys(message.getSetKeys());
            case USE_ARCHIVE ->
                new ContentChange.UseArchive(
                        message.getUseArchive().getCluster(),
                        message.getUseArchive().getPlace());
            case CHANGE_NOT_SET -> throw new IllegalArgumentException("unknown change of content");
        };
    }

    private static DeclareMessage.Builder declare(ContentChange.Declare declare) {
        RetentionSettings settings = declare.settings();
        return DeclareMessage.newBuilder()
                .setCluster(declare.cluster())
                .setNode(declare.node())
                .setLingerMillis(settings.lingerMillis())
                .setKeepHours(settings.keepHours())
                .setArchive(settings.archive())
                .setArchiveKeepHours(settings.archiveKeepHours())
                .setArchiveBytesMax(settings.archiveBytesMax())
                .setCopyBucket(settings.copyBucket());
    }

    private static ContentChange declare(DeclareMessage message) {
        return new ContentChange.Declare(
                message.getCluster(),
                message.getNode(),
                new RetentionSettings(
                        message.getLingerMillis(),
                        message.getKeepHours(),
                        message.getArchive(),
                        message.getArchiveKeepHours(),
                        message.getArchiveBytesMax(),
                        message.getCopyBucket()));
    }

    private static RunMessage run(Run run) {
        RunMessage.Builder message = RunMessage.newBuilder()
                .setStart(run.start())
                .setLength(run.length())
                .setChunkOffset(run.chunkOffset());
        if (run.chunk() != null) {
            message.setChunk(OperationMessages.chunk(run.chunk()));
        }
        return message.build();
    }

    private static Run run(RunMessage message) {
        Chunk chunk = message.hasChunk() ? OperationMessages.chunk(message.getChunk()) : null;
        return new Run(message.getStart(), message.getLength(), chunk, message.getChunkOffset());
    }

    private static SetKeysMessage.Builder setKeys(ContentChange.SetKeys set) {
        return SetKeysMessage.newBuilder()
                .setCluster(set.cluster())
                .addAllKeys(set.keys().keys().stream()
                        .map(key -> ByteString.copyFrom(key.bytes()))
                        .toList())
                .addAllRecipients(set.keys().recipients())
                .setPlainChunks(set.keys().plainChunks());
    }

    private static ContentChange setKeys(SetKeysMessage message) {
        List<DataKey> keys = message.getKeysList().stream()
                .map(key -> new DataKey(key.toByteArray()))
                .toList();
        return new ContentChange.SetKeys(
                message.getCluster(), new Keyring(keys, message.getRecipientsList(), message.getPlainChunks()));
    }
}
