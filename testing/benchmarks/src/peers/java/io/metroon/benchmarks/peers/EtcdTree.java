package io.metroon.benchmarks.peers;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.metroon.cli.bench.FileTree;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The keys of an etcd cluster, all with empty values, over gRPC. Paths are keys; a directory is the range of keys below
 * it. Requests go to all members in turn, as etcd's own client sends them. Field numbers are those of etcd's
 * {@code rpc.proto}.
 */
final class EtcdTree implements FileTree, AutoCloseable {
    private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> RANGE = method("KV/Range");
    private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> TRANSACTION = method("KV/Txn");
    private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> DELETE = method("KV/DeleteRange");
    private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> STATUS = method("Maintenance/Status");
    private static final int NOT_EQUAL = 3;

    private final List<ManagedChannel> members;
    private final AtomicInteger next = new AtomicInteger();

    /** Connects to the members that listen on these ports of this machine. */
    EtcdTree(List<Integer> ports) {
        this.members = ports.stream()
                .map(port -> ManagedChannelBuilder.forAddress("127.0.0.1", port)
                        .usePlaintext()
                        .directExecutor()
                        .build())
                .toList();
    }

    private static MethodDescriptor<UnknownFieldSet, UnknownFieldSet> method(String name) {
        return MethodDescriptor.<UnknownFieldSet, UnknownFieldSet>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("etcdserverpb." + name)
                .setRequestMarshaller(new Messages())
                .setResponseMarshaller(new Messages())
                .build();
    }

    /** Messages as fields by number. */
    private static final class Messages implements MethodDescriptor.Marshaller<UnknownFieldSet> {
        @Override
        public InputStream stream(UnknownFieldSet message) {
            return message.toByteString().newInput();
        }

        @Override
        public UnknownFieldSet parse(InputStream stream) {
            try {
                return UnknownFieldSet.parseFrom(stream);
            } catch (IOException damaged) {
                throw new UncheckedIOException(damaged);
            }
        }
    }

    private static Field bytes(String value) {
        return Field.newBuilder()
                .addLengthDelimited(ByteString.copyFromUtf8(value))
                .build();
    }

    private static Field number(long value) {
        return Field.newBuilder().addVarint(value).build();
    }

    private static Field messages(UnknownFieldSet... messages) {
        Field.Builder field = Field.newBuilder();
        for (UnknownFieldSet message : messages) {
            field.addLengthDelimited(message.toByteString());
        }
        return field.build();
    }

    private static UnknownFieldSet key(String path) {
        return UnknownFieldSet.newBuilder().addField(1, bytes(path)).build();
    }

    private static UnknownFieldSet isAbsent(String path) {
        return UnknownFieldSet.newBuilder().addField(3, bytes(path)).build();
    }

    private static UnknownFieldSet isPresent(String path) {
        return isAbsent(path).toBuilder().addField(1, number(NOT_EQUAL)).build();
    }

    private static UnknownFieldSet put(String path) {
        return UnknownFieldSet.newBuilder().addField(2, messages(key(path))).build();
    }

    private static UnknownFieldSet delete(String path) {
        return UnknownFieldSet.newBuilder().addField(3, messages(key(path))).build();
    }

    private static UnknownFieldSet transaction(Field conditions, Field changes) {
        return UnknownFieldSet.newBuilder()
                .addField(1, conditions)
                .addField(2, changes)
                .build();
    }

    /** Fails if the second field of the answer, which says what was found or done, is absent or 0. */
    private CompletableFuture<?> send(
            MethodDescriptor<UnknownFieldSet, UnknownFieldSet> method, UnknownFieldSet request) {
        return send(
                method,
                request,
                answer -> answer.getField(2).getVarintList().stream().anyMatch(found -> found != 0));
    }

    private CompletableFuture<?> send(
            MethodDescriptor<UnknownFieldSet, UnknownFieldSet> method,
            UnknownFieldSet request,
            Predicate<UnknownFieldSet> succeeded) {
        CompletableFuture<UnknownFieldSet> done = new CompletableFuture<>();
        ManagedChannel member = members.get(Math.floorMod(next.getAndIncrement(), members.size()));
        ClientCalls.asyncUnaryCall(
                member.newCall(method, CallOptions.DEFAULT), request, new StreamObserver<UnknownFieldSet>() {
                    @Override
                    public void onNext(UnknownFieldSet answer) {
                        if (succeeded.test(answer)) {
                            done.complete(answer);
                        } else {
                            done.completeExceptionally(new IOException("refused: " + method.getFullMethodName()));
                        }
                    }

                    @Override
                    public void onError(Throwable failure) {
                        done.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {}
                });
        return done;
    }

    /** Directories need no key. */
    @Override
    public CompletableFuture<?> createDirectory(String path) {
        return CompletableFuture.completedFuture(path);
    }

    @Override
    public CompletableFuture<?> createFile(String path) {
        return send(TRANSACTION, transaction(messages(isAbsent(path)), messages(put(path))));
    }

    @Override
    public CompletableFuture<?> stat(String path) {
        return send(RANGE, key(path), EtcdTree::hasKeys);
    }

    @Override
    public CompletableFuture<?> staleStat(String path) {
        return send(RANGE, key(path).toBuilder().addField(7, number(1)).build(), EtcdTree::hasKeys);
    }

    private static boolean hasKeys(UnknownFieldSet answer) {
        return answer.hasField(2);
    }

    @Override
    public CompletableFuture<?> list(String directory, int entries) {
        UnknownFieldSet range = key(directory + "/").toBuilder()
                .addField(2, bytes(directory + "0")) // the character after the slash
                .addField(3, number(entries))
                .build();
        return send(RANGE, range, EtcdTree::hasKeys);
    }

    /** etcd can't rename: a transaction creates the new key and deletes the old one. */
    @Override
    public CompletableFuture<?> rename(String from, String to) {
        return send(TRANSACTION, transaction(messages(isAbsent(to), isPresent(from)), messages(put(to), delete(from))));
    }

    @Override
    public CompletableFuture<?> deleteFile(String path) {
        return send(DELETE, key(path));
    }

    /** The index of the member that leads; empty if none does. */
    Optional<Integer> leader() {
        return IntStream.range(0, members.size())
                .boxed()
                .filter(member -> leads(members.get(member)))
                .findFirst();
    }

    /** Whether a member answers that it is the leader. */
    private static boolean leads(ManagedChannel member) {
        try {
            UnknownFieldSet status = ClientCalls.blockingUnaryCall(
                    member,
                    STATUS,
                    CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.SECONDS),
                    UnknownFieldSet.getDefaultInstance());
            UnknownFieldSet header = UnknownFieldSet.parseFrom(
                    status.getField(1).getLengthDelimitedList().get(0));
            List<Long> leader = status.getField(4).getVarintList();
            return !leader.isEmpty() && leader.equals(header.getField(2).getVarintList());
        } catch (StatusRuntimeException | InvalidProtocolBufferException silent) {
            return false;
        }
    }

    @Override
    public void close() {
        members.forEach(ManagedChannel::shutdownNow);
    }
}
