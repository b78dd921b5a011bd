package io.metroon.nio;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.metroon.client.Accounts;
import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.client.Quota;
import io.metroon.client.RefusedException;
import io.metroon.embedded.InMemoryNode;
import io.metroon.testing.Relay;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.Channels;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.CompletionHandler;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.ReadOnlyFileSystemException;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two file systems of one node stand for two machines. */
class ProviderTest {
    private static final int SECONDS = 30;

    private final InMemoryNode node = InMemoryNode.start();
    private FileSystem here;
    private FileSystem there;

    static FileSystem open(InMemoryNode node, String host) throws IOException {
        return FileSystems.newFileSystem(
                URI.create("metroon://" + host + ":" + URI.create(node.url()).getPort()), Map.of());
    }

    @BeforeEach
    void start() throws IOException {
        here = open(node, "127.0.0.1");
        there = open(node, "localhost");
    }

    @AfterEach
    void stop() throws IOException {
        here.close();
        there.close();
        node.close();
    }

    @Test
    void aLock_excludesOtherMachines_untilItIsReleasedOrItsChannelIsClosed() throws IOException {
        try (FileChannel other =
                FileChannel.open(there.getPath("/f"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            try (FileChannel own = FileChannel.open(here.getPath("/f"), StandardOpenOption.WRITE)) {
                FileLock first = own.lock(0, 10, false);
                FileLock second = own.lock(10, 10, false);
                assertThatThrownBy(own::tryLock).isInstanceOf(OverlappingFileLockException.class);
                assertThat(other.tryLock(5, 1, false)).isNull();
                first.release();
                assertThat(other.tryLock(5, 1, false)).isNotNull();
                assertThat(other.tryLock(15, 1, false)).isNull();
                assertThat(second.isValid()).isTrue();
            }
            assertThat(other.tryLock(15, 1, false)).isNotNull();
        }
    }

    @Test
    void aLockWithoutAnAnswer_isReleased_andTheChannelKeepsItsOthers() throws IOException {
        Path file = Files.createFile(there.getPath("/f"));
        try (Relay relay = new Relay(node.url());
                FileSystem behind = FileSystems.newFileSystem(
                        URI.create(relay.url().replace("http", "metroon")), Map.of("timeout", "2"));
                FileChannel own = FileChannel.open(behind.getPath("/f"), StandardOpenOption.WRITE);
                FileChannel other = FileChannel.open(file, StandardOpenOption.WRITE)) {
            FileLock earlier = own.lock(0, 10, false);
            relay.holdReplies();
            assertThatThrownBy(() -> own.tryLock(10, 10, false)).hasCauseInstanceOf(OutcomeUnknownException.class);
            relay.release();

            await().atMost(SECONDS, TimeUnit.SECONDS).until(() -> own.tryLock(10, 10, false) != null);

            assertThat(earlier.isValid()).isTrue();
            assertThat(other.tryLock(0, 10, false)).isNull();
        }
    }

    @Test
    void aReleaseWithoutAnAnswer_endsTheLock_onBothSides() throws IOException {
        Path file = Files.createFile(there.getPath("/f"));
        try (Relay relay = new Relay(node.url());
                FileSystem behind = FileSystems.newFileSystem(
                        URI.create(relay.url().replace("http", "metroon")), Map.of("timeout", "2"));
                FileChannel own = FileChannel.open(behind.getPath("/f"), StandardOpenOption.WRITE);
                FileChannel other = FileChannel.open(file, StandardOpenOption.WRITE)) {
            FileLock lock = own.lock();
            relay.holdReplies();
            assertThatThrownBy(lock::release).hasCauseInstanceOf(OutcomeUnknownException.class);
            relay.release();

            await().atMost(SECONDS, TimeUnit.SECONDS).until(() -> other.tryLock() != null);

            assertThat(lock.isValid()).isFalse();
        }
    }

    /** A batch has at most 1,000 operations. */
    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"released", "refused", "held"})
    void aChannelWithManyLocks_storesItsWrites_andEndsThemAll(String fate) throws IOException {
        Path file = Files.createFile(here.getPath("/f"));
        try (FileChannel other = FileChannel.open(there.getPath("/f"), StandardOpenOption.WRITE);
                FileChannel staying = FileChannel.open(file, StandardOpenOption.WRITE)) {
            FileLock foreign = other.lock(fate.equals("refused") ? 0 : 2_000, 2_000, false);
            try (FileChannel own = FileChannel.open(file, StandardOpenOption.WRITE)) {
                for (int i = 0; i < 1_001; i++) {
                    FileLock lock = own.tryLock(i, 1, false);
                    if (fate.equals("released")) {
                        lock.release();
                    }
                }
                own.lock(5_000, 1, false);
                own.write(ByteBuffer.allocate(3));
            }
            foreign.release();

            assertThat(staying.size()).isEqualTo(3);
            assertThat(other.tryLock()).isNotNull();
        }
    }

    @Test
    void anAsynchronousChannel_writesAndReads_andFailsThroughItsFutureWhenItIsClosed() throws Exception {
        CompletableFuture<Integer> written = new CompletableFuture<>();
        try (AsynchronousFileChannel out =
                AsynchronousFileChannel.open(here.getPath("/f"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            out.write(
                    ByteBuffer.wrap(new byte[] {7, 8}),
                    1,
                    written,
                    new CompletionHandler<Integer, CompletableFuture<Integer>>() {
                        @Override
                        public void completed(Integer bytes, CompletableFuture<Integer> result) {
                            result.complete(bytes);
                        }

                        @Override
                        public void failed(Throwable failure, CompletableFuture<Integer> result) {
                            result.completeExceptionally(failure);
                        }
                    });
            assertThat(written.get(SECONDS, TimeUnit.SECONDS)).isEqualTo(2);
        }
        ByteBuffer bytes = ByteBuffer.allocate(4);
        AsynchronousFileChannel in = AsynchronousFileChannel.open(there.getPath("/f"));

        assertThat(in.read(bytes, 0).get()).isEqualTo(3);

        assertThat(bytes.array()).containsExactly(0, 7, 8, 0);
        assertThat(in.read(bytes, 3).get()).isEqualTo(-1);
        assertThatThrownBy(() -> in.write(bytes, 0).get()).isInstanceOf(NonWritableChannelException.class);
        there.close();
        assertThatThrownBy(in.read(bytes, 0)::get).hasCauseExactlyInstanceOf(ClosedChannelException.class);
    }

    @Test
    void anAsynchronousLock_waitsUntilItIsFreeOrTheChannelCloses_andIsNotKeptForNobody() throws Exception {
        ExecutorService inOrder = Executors.newSingleThreadExecutor();
        try (FileChannel other =
                FileChannel.open(there.getPath("/f"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            AsynchronousFileChannel own =
                    AsynchronousFileChannel.open(here.getPath("/f"), Set.of(StandardOpenOption.WRITE), inOrder);
            FileLock obstacle = other.lock();
            assertThat(own.tryLock()).isNull();
            assertThat(own.lock(0, 1, false).cancel(false)).isTrue();
            Future<FileLock> wanted = own.lock(1, 1, false);
            assertThatThrownBy(() -> own.lock(1, 1, false).get()).isInstanceOf(OverlappingFileLockException.class);

            obstacle.release();

            assertThat(wanted.get(SECONDS, TimeUnit.SECONDS).acquiredBy()).isSameAs(own);
            assertThat(other.tryLock(1, 1, false)).isNull();
            assertThat(other.tryLock(0, 1, false)).as("the cancelled one").isNotNull();
            Future<FileLock> waiting = own.lock(0, 1, false);
            inOrder.shutdown();
            assertThatThrownBy(() -> own.lock(2, 1, false).get()).isInstanceOf(RejectedExecutionException.class);
            assertThat(own.tryLock(2, 1, false)).as("the rejected one").isNotNull();
            own.close();
            assertThatThrownBy(() -> waiting.get(SECONDS, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(AsynchronousCloseException.class);
            assertThat(wanted.get().isValid()).isFalse();
        } finally {
            inOrder.shutdownNow();
        }
    }

    @Test
    void aReadOnlyFileSystem_isTheSourceOfCopies_andOfNoChange() throws IOException {
        Files.setAttribute(Files.writeString(here.getPath("/f"), "text"), "user:k", new byte[1]);
        URI uri = there.getPath("/").toUri();
        there.close();
        assertThatThrownBy(() -> FileSystems.newFileSystem(uri, Map.of("readOnly", "yes")))
                .hasMessageContaining("true or false");
        there = FileSystems.newFileSystem(uri, Map.of("readOnly", true));
        Path file = there.getPath("/f");

        for (ThrowingCallable change : List.<ThrowingCallable>of(
                () -> Files.move(file, here.getPath("/g")),
                () -> Files.setAttribute(file, "user:k", new byte[2]),
                () -> Files.getFileAttributeView(file, UserDefinedFileAttributeView.class)
                        .delete("k"),
                () -> FileChannel.open(file, StandardOpenOption.DELETE_ON_CLOSE))) {
            assertThatThrownBy(change).isInstanceOf(ReadOnlyFileSystemException.class);
        }

        assertThat(Files.readString(Files.copy(file, here.getPath("/g")))).isEqualTo("text");
    }

    @Test
    void aFileStore_hasTheSpaceOfTheTightestQuota_alsoThroughALink() throws IOException {
        Path file = Files.createDirectories(here.getPath("/d/e")).resolve("f");
        try (FileChannel out = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            out.transferFrom(Channels.newChannel(new ByteArrayInputStream(new byte[30])), 0, Long.MAX_VALUE);
        }
        BlockingMetroonClient cluster = node.client().blocking();
        cluster.quotas().set(new Quota.Directory(MetroonPath.of("/d")), Quota.NONE.withBytes(100));
        cluster.quotas().set(new Quota.Directory(MetroonPath.of("/d/e")), Quota.NONE.withBytes(200));

        FileStore store = Files.getFileStore(Files.createSymbolicLink(here.getPath("/link"), file));

        assertThat(List.of(store.getTotalSpace(), store.getUsableSpace())).containsExactly(100L, 70L);
        assertThat(Files.getFileStore(here.getPath("/")).getUsableSpace()).isGreaterThan(200);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 100_000, 3 << 20})
    void aFileBehindALink_isReadAndLocked_andOutlastsItsDelete(int size) throws IOException {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        Path file = Files.write(there.getPath("/f"), bytes);
        Path link = Files.createSymbolicLink(here.getPath("/link"), here.getPath("f"));

        assertThat(Files.readAllBytes(link)).isEqualTo(bytes);
        try (FileChannel channel = FileChannel.open(link)) {
            assertThat(channel.tryLock(0, 1, true)).isNotNull();
        }
        try (InputStream in = Files.newInputStream(link)) {
            Files.delete(file);
            assertThat(in.readAllBytes()).isEqualTo(bytes);
        }
    }

    @Test
    void aWatch_tellsTheChangesOfAnotherMachine_andEndsWithItsDirectory() throws Exception {
        Path directory = there.getPath("/d");
        Files.createDirectories(directory.resolve("sub"));
        WatchService watches = here.newWatchService();
        WatchKey key = here.getPath("/d")
                .register(watches, StandardWatchEventKinds.ENTRY_CREATE, StandardWatchEventKinds.ENTRY_DELETE);

        Files.createFile(directory.resolve("sub/deeper"));
        Files.move(Files.createFile(directory.resolve("a")), directory.resolve("b"));
        Files.move(directory, there.getPath("/elsewhere"));

        List<WatchEvent<?>> events = new ArrayList<>();
        do {
            assertThat(watches.poll(SECONDS, TimeUnit.SECONDS)).isSameAs(key);
            events.addAll(key.pollEvents());
        } while (key.reset());
        events.addAll(key.pollEvents());
        assertThat(events)
                .map(event -> event.kind() + " " + event.context())
                .containsExactly("ENTRY_CREATE a", "ENTRY_DELETE a", "ENTRY_CREATE b");
    }

    @Test
    void anOpenFile_canBeRead_afterItsDirectoryWasMovedAndItWasDeleted() throws IOException {
        byte[] content = new byte[1 << 20];
        new Random(1).nextBytes(content);
        Path file = Files.write(Files.createDirectory(here.getPath("/d")).resolve("f"), content);
        try (InputStream moved = Files.newInputStream(file)) {
            Files.move(here.getPath("/d"), here.getPath("/e"));
            try (InputStream deleted = Files.newInputStream(here.getPath("/e/f"))) {
                Files.delete(here.getPath("/e/f"));
                assertThat(deleted.readAllBytes()).isEqualTo(content);
            }
            assertThat(moved.readAllBytes()).isEqualTo(content);
        }
    }

    @Test
    void anInterrupt_closesTheChannel_andWhatWasWrittenIsStored() throws IOException {
        try (FileChannel file =
                FileChannel.open(here.getPath("/f"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(3));
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> file.write(ByteBuffer.allocate(1))).isInstanceOf(ClosedByInterruptException.class);
            assertThat(Thread.interrupted()).isTrue();
        }
        assertThat(Files.size(there.getPath("/f"))).isEqualTo(3);
    }

    @Test
    void attributes_areSetReadAndCopied() throws IOException {
        Path file = Files.createFile(
                here.getPath("/f"), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-----")));
        FileTime time = FileTime.from(Instant.parse("2001-02-03T04:05:06.000000007Z"));
        Files.setAttribute(file, "user:k", new byte[] {7});
        Files.setLastModifiedTime(file, time);
        Files.setOwner(file, here.getUserPrincipalLookupService().lookupPrincipalByName("ada"));

        Path copy = Files.copy(file, there.getPath("/g"), StandardCopyOption.COPY_ATTRIBUTES);

        assertThat(Files.getOwner(file).getName()).isEqualTo("ada");
        assertThat(Files.readAttributes(copy, "posix:permissions,lastModifiedTime"))
                .isEqualTo(
                        Map.of("permissions", PosixFilePermissions.fromString("rwxr-----"), "lastModifiedTime", time));
        assertThat((byte[]) Files.getAttribute(copy, "user:k")).containsExactly(7);
        assertThat(Files.isExecutable(copy)).isTrue();
    }

    @Test
    @Tag("full")
    void aUser_copiesAReadOnlyFile_withItsAttributes() throws IOException {
        URI uri = there.getPath("/").toUri();
        there.close();
        node.client().blocking().setMode("/", 0777);
        node.client().blocking().accounts().addUser("root", List.of(), "a long password");
        try (MetroonClient root =
                Connection.open(uri.getAuthority(), Map.of("user", "root", "password", "a long password"), Map.of())) {
            root.blocking().accounts().addUser("ada", List.of(), "a long password");
        }
        there = FileSystems.newFileSystem(uri, Map.of("user", "ada", "password", "a long password"));
        Path file = Files.setAttribute(Files.writeString(there.getPath("/f"), "text"), "user:k", new byte[] {7});
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r--r--"));

        Path copy = Files.copy(file, there.getPath("/g"), StandardCopyOption.COPY_ATTRIBUTES);

        assertThat((byte[]) Files.getAttribute(copy, "user:k")).containsExactly(7);
    }

    @Test
    void aTransferBeyondTheEnd_makesTheFileGrow() throws IOException {
        try (FileChannel file =
                FileChannel.open(here.getPath("/f"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            assertThat(file.transferFrom(Channels.newChannel(new ByteArrayInputStream(new byte[] {7})), 2, 1))
                    .isOne();
        }

        assertThat(Files.readAllBytes(there.getPath("/f"))).containsExactly(0, 0, 7);
    }

    @Test
    @Tag("full")
    void aForgottenStream_givesItsHandleBack_andOneInUseKeepsIt() throws IOException {
        Files.write(here.getPath("/f"), new byte[] {7});
        Files.write(here.getPath("/g"), new byte[1]);
        await().until(() -> handles() == 0);
        try (InputStream kept = Files.newInputStream(here.getPath("/f"))) {
            List<InputStream> forgotten = new ArrayList<>(List.of(Files.newInputStream(here.getPath("/g"))));
            await().until(() -> handles() == 2);

            assertThat(forgotten.remove(0).read()).isZero();

            await().until(() -> {
                System.gc();
                return handles() == 1;
            });
            Files.delete(there.getPath("/f"));
            assertThat(kept.read()).isEqualTo(7);
        }
    }

    private long handles() {
        return node.client().blocking().leases().list().stream()
                .mapToLong(lease -> lease.handles())
                .sum();
    }

    @Test
    void anUnfinishedCopyToAnotherFileSystem_isPrivate() throws IOException {
        Path file = Files.write(here.getPath("/f"), new byte[100]);
        Path copy = Files.createDirectory(there.getPath("/d")).resolve("f");
        node.client().blocking().quotas().set(new Quota.Directory(MetroonPath.of("/d")), Quota.NONE.withBytes(10));

        assertThatThrownBy(() -> Files.copy(file, copy)).hasMessageContaining("the quota");

        assertThat(Files.getPosixFilePermissions(copy)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void aMoveToItself_throughAnotherFileSystem_losesNothing() throws IOException {
        Files.move(
                Files.writeString(here.getPath("/f"), "kept"),
                there.getPath("/f"),
                StandardCopyOption.REPLACE_EXISTING);

        assertThat(Files.readString(here.getPath("/f"))).isEqualTo("kept");
    }

    @Test
    void aCopyOfASymlink_hasTheContentOfItsTarget() throws IOException {
        Path link = Files.createSymbolicLink(here.getPath("/link"), Files.writeString(here.getPath("/f"), "text"));

        Path copy = Files.copy(link, here.getPath("/copy"));

        assertThat(Files.isSymbolicLink(copy)).isFalse();
        assertThat(Files.readString(copy)).isEqualTo("text");
    }

    @Test
    void aFileOfASnapshot_replacesTheLiveOne_andAQuotaRefusesWithItsName() throws IOException {
        Path file = Files.writeString(Files.createDirectory(here.getPath("/d")).resolve("f"), "old");
        BlockingMetroonClient cluster = node.client().blocking();
        Octets snapshot = cluster.snapshots().create(MetroonPath.of("/d")).name();
        Files.writeString(file, "newer");

        Files.copy(here.getPath("/d/.snapshot/" + snapshot + "/f"), file, StandardCopyOption.REPLACE_EXISTING);

        assertThat(Files.readString(file)).isEqualTo("old");
        cluster.quotas().set(new Quota.Directory(MetroonPath.of("/d")), Quota.NONE.withBytes(10));
        assertThatThrownBy(() -> Files.write(file, new byte[11])).hasMessageContaining("/d: the quota");
    }

    @Test
    void aFileBehindALinkIntoASnapshot_isNotTakenForTheLiveOne() throws IOException {
        Path file = Files.writeString(Files.createDirectory(here.getPath("/d")).resolve("f"), "old");
        node.client().blocking().snapshots().create(MetroonPath.of("/d"), Octets.of("s"), false);
        Path earlier = Files.createSymbolicLink(here.getPath("/latest"), here.getPath("d/.snapshot/s"))
                .resolve("f");
        Files.writeString(file, "newer");

        assertThat(Files.isSameFile(earlier, file)).isFalse();
        assertThat(Files.isSameFile(earlier, here.getPath("/d/.snapshot/s/f"))).isTrue();
        assertThat(Files.mismatch(earlier, file)).isZero();
        assertThat(Files.getAttribute(earlier, "fileKey")).isNull();
        try (FileChannel open = FileChannel.open(file)) {
            assertThat(List.of(Files.size(earlier), open.size())).containsExactly(3L, 5L);
        }
        Files.copy(earlier, file, StandardCopyOption.REPLACE_EXISTING);
        assertThat(Files.readString(file)).isEqualTo("old");
    }

    @Test
    void aGatheringAppendThatFails_leavesItsBuffersForTheNextTry() throws IOException {
        Path file = Files.createFile(Files.createDirectory(here.getPath("/d")).resolve("f"));
        Quota.Directory directory = new Quota.Directory(MetroonPath.of("/d"));
        ByteBuffer[] parts = {ByteBuffer.wrap(new byte[] {1, 2}), ByteBuffer.wrap(new byte[] {3})};
        node.client().blocking().quotas().set(directory, Quota.NONE.withBytes(2));
        try (FileChannel log = FileChannel.open(file, StandardOpenOption.APPEND)) {
            assertThatThrownBy(() -> log.write(parts)).hasMessageContaining("/d: the quota");
            node.client().blocking().quotas().set(directory, Quota.NONE.withBytes(3));

            assertThat(log.write(parts)).isEqualTo(3);
        }
        assertThat(parts).noneMatch(ByteBuffer::hasRemaining);
        assertThat(Files.readAllBytes(file)).containsExactly(1, 2, 3);
    }

    @Test
    void aNameThatIsNotUtf8_leadsToItsFile() throws IOException {
        node.client().blocking().putContent(MetroonPath.ofEncoded("/caf%E9"), "text");

        try (Stream<Path> all = Files.list(here.getPath("/"))) {
            assertThat(Files.readString(Path.of(all.toList().get(0).toUri()))).isEqualTo("text");
        }
    }

    @Test
    void theTokenOfTheEnvironment_goesOnlyToTheEndpointsOfTheEnvironment() {
        Map<String, String> variables = Map.of("METROON_ENDPOINTS", node.url(), "METROON_TOKEN", "wrong");
        node.client().blocking().accounts().addUser("root", List.of(), "a long password");

        try (MetroonClient named = Connection.open(URI.create(node.url()).getAuthority(), Map.of(), variables);
                MetroonClient unnamed = Connection.open("", Map.of(), variables);
                MetroonClient user = Connection.open(
                        "",
                        Map.of("user", "root", "password", "a long password"),
                        Map.of("METROON_ENDPOINTS", node.url()))) {
            String withoutToken =
                    catchThrowable(() -> named.blocking().stat("/")).getMessage();
            assertThatThrownBy(() -> unnamed.blocking().stat("/"))
                    .isInstanceOf(RefusedException.class)
                    .message()
                    .isNotEqualTo(withoutToken);
            assertThat(user.blocking().stat("/").isDirectory()).isTrue();
        }
        assertThatThrownBy(() -> Connection.open("", Map.of("tokn", "x"), variables))
                .hasMessageContaining("unknown setting tokn");
    }

    @Test
    void aTokenForOneDirectory_findsItsRealPathAndStore_andWatchesIt() throws Exception {
        URI uri = Files.createDirectories(there.getPath("/home/ada")).toUri();
        there.close();
        node.client().blocking().accounts().addUser("root", List.of(), "a long password");
        try (MetroonClient root =
                Connection.open(uri.getAuthority(), Map.of("user", "root", "password", "a long password"), Map.of())) {
            Accounts.TokenRequest limited =
                    new Accounts.TokenRequest(MetroonPath.of("/home/ada"), false, Optional.empty(), "limited");
            there = FileSystems.newFileSystem(
                    uri,
                    Map.of(
                            "token",
                            root.blocking().accounts().createToken(limited).secret()));
        }
        Path home = Path.of(uri);
        WatchService watches = there.newWatchService();

        WatchKey key = home.register(watches, StandardWatchEventKinds.ENTRY_CREATE);
        Path made = Files.createDirectories(home.resolve("a/b"));

        assertThat(watches.poll(SECONDS, TimeUnit.SECONDS)).isSameAs(key);
        assertThat(made.toRealPath()).isEqualTo(made);
        assertThat(Files.getFileStore(made).getUsableSpace()).isPositive();
        assertThatThrownBy(() -> there.getPath("/home/other").toRealPath()).isInstanceOf(AccessDeniedException.class);
    }

    @Test
    void aLostLock_fencesEveryChange_beforeItsHolderKnows_andUntilItIsReleased() throws IOException {
        Path index = Files.writeString(here.getPath("/index"), "first");
        try (FileChannel own =
                FileChannel.open(here.getPath("/lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            FileLock lock = own.lock();
            Files.delete(Files.move(Files.copy(index, here.getPath("/a")), here.getPath("/b")));
            assertThat(lock.isValid()).isTrue();
            BlockingMetroonClient cluster = node.client().blocking();
            cluster.leases().list().forEach(lease -> cluster.execute(new LeaseOperation.End(lease.id())));
            Files.writeString(there.getPath("/index"), "standby");

            for (ThrowingCallable change : List.<ThrowingCallable>of(
                    () -> Files.delete(index),
                    () -> Files.move(index, here.getPath("/a")),
                    () -> Files.copy(index, here.getPath("/a")),
                    () -> Files.createDirectory(here.getPath("/a")),
                    () -> Files.setAttribute(index, "user:k", new byte[1]),
                    () -> Files.writeString(index, "late"),
                    () -> Files.writeString(index, "later"))) {
                assertThatThrownBy(change)
                        .isInstanceOf(FileSystemException.class)
                        .hasMessageContaining("Close the channels");
            }
            assertThat(lock.isValid()).isFalse();
            assertThat(Files.readString(index)).isEqualTo("standby");
            lock.release();
            Files.delete(index);
        }
    }

    @Test
    void anInterruptedThread_savesItsState_andKeepsItsStatus() throws IOException {
        Thread.currentThread().interrupt();
        try {
            Path file = Files.writeString(here.getPath("/f"), "new");
            assertThat(Files.exists(file)).isTrue();
            assertThat(Files.readString(file)).isEqualTo("new");
            here.close();
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void theThreadOfAPool_needsNoOtherForItsCalls() throws Exception {
        ForkJoinPool alone = new ForkJoinPool(
                1, ForkJoinPool.defaultForkJoinWorkerThreadFactory, null, false, 1, 1, 1, null, 1, TimeUnit.MINUTES);
        CompletableFuture<String> read = new CompletableFuture<>();
        try {
            alone.execute(() -> {
                try {
                    read.complete(Files.readString(Files.writeString(here.getPath("/f"), "text")));
                } catch (IOException | RuntimeException failed) {
                    read.completeExceptionally(failed);
                }
            });
            assertThat(read.get()).isEqualTo("text");
        } finally {
            alone.shutdown();
        }
    }

    @Test
    void aDirectoryStream_neverReachesWhatHasTakenThePlaceOfItsDirectory() throws IOException {
        Path name = here.getPath("f");
        Path directory = Files.createDirectory(here.getPath("/d"));
        Path kept =
                Files.createFile(Files.createDirectory(here.getPath("/other")).resolve(name));
        try (DirectoryStream<Path> opened = Files.newDirectoryStream(directory)) {
            SecureDirectoryStream<Path> stream = (SecureDirectoryStream<Path>) opened;
            stream.newByteChannel(name, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE))
                    .close();
            stream.move(name, stream, here.getPath("g"));
            stream.deleteFile(here.getPath("g"));
            Files.delete(directory);
            Files.createSymbolicLink(directory, kept.getParent());

            assertThatThrownBy(() -> stream.deleteFile(name)).isInstanceOf(FileSystemException.class);
            assertThatThrownBy(() -> stream.move(name, stream, here.getPath("/g")))
                    .isInstanceOf(FileSystemException.class);
        }
        assertThat(Files.isSameFile(Path.of(directory.toUri().resolve("f")), there.getPath("/other/f")))
                .isTrue();
    }

    @Test
    void aFileOfAnotherCluster_withTheSameNumberAndTimes_isAnotherFile() throws IOException {
        try (InMemoryNode second = InMemoryNode.start();
                FileSystem restored = open(second, "127.0.0.1")) {
            Path live = Files.setAttribute(
                    Files.writeString(here.getPath("/f"), "evil"), "lastAccessTime", FileTime.fromMillis(0));
            Path saved = Files.setAttribute(
                    Files.writeString(restored.getPath("/f"), "good"), "lastAccessTime", FileTime.fromMillis(0));
            assertThat(Files.getAttribute(live, "fileKey")).isEqualTo(Files.getAttribute(saved, "fileKey"));

            assertThat(Files.readString(Files.copy(saved, live, StandardCopyOption.REPLACE_EXISTING)))
                    .isEqualTo("good");
        }
    }

    @Test
    void rightsAreTheClusters_aNewTokenFileCounts_andAWatchGoesOnBehindAClosedDirectory(@TempDir Path local)
            throws Exception {
        URI uri = Files.createDirectories(there.getPath("/top/between/d")).toUri();
        there.close();
        node.client().blocking().accounts().addUser("root", List.of(), "a long password");
        try (MetroonClient root = Connection.open(
                        uri.getAuthority(), Map.of("user", "root", "password", "a long password"), Map.of());
                MetroonClient ada = Connection.open(
                        uri.getAuthority(), Map.of("user", "ada", "password", "a long password"), Map.of())) {
            root.blocking().accounts().addUser("ada", List.of(), "a long password");
            root.blocking()
                    .setAttributes(
                            "/top/between/d",
                            Attributes.NONE.xattr(
                                    "system.acl",
                                    Octets.of("user::rwx\nuser:ada:rwx\ngroup::---\nmask::rwx\nother::---\n")));
            Accounts.NewToken reading = ada.blocking()
                    .accounts()
                    .createToken(new Accounts.TokenRequest(MetroonPath.ROOT, true, Optional.empty(), ""));
            Path token = Files.writeString(local.resolve("token"), reading.secret());
            there = FileSystems.newFileSystem(uri, Map.of("token.file", token, "timeout", "1m"));
            Path directory = Path.of(uri);
            assertThat(List.of(Files.isReadable(directory), Files.isWritable(directory)))
                    .containsExactly(true, false);
            Files.writeString(
                    token,
                    ada.blocking()
                            .accounts()
                            .createToken(new Accounts.TokenRequest(MetroonPath.ROOT, false, Optional.empty(), ""))
                            .secret());
            ada.blocking().accounts().revokeToken(reading.id());
            assertThat(Files.isWritable(directory)).isTrue();

            WatchService watches = there.newWatchService();
            there.getPath("/top").register(watches, StandardWatchEventKinds.ENTRY_CREATE);
            WatchKey key = directory.register(watches, StandardWatchEventKinds.ENTRY_CREATE);
            root.blocking().setMode("/top/between", 0711);
            // As a program would: after each OVERFLOW it relies on the key again.
            do {
                Files.createTempFile(directory, "", "");
                assertThat(watches.poll(SECONDS, TimeUnit.SECONDS)).isSameAs(key);
            } while (key.pollEvents().stream().allMatch(event -> event.context() == null) && key.reset());
            assertThat(key.isValid()).isTrue();
            assertThatThrownBy(
                            () -> there.getPath("/top/between").register(watches, StandardWatchEventKinds.ENTRY_CREATE))
                    .isInstanceOf(AccessDeniedException.class);
        }
    }

    @Test
    @Tag("full")
    @Tag("clients")
    void moreDirectoriesThanANodeHasStreams_allTellTheirEvents() throws Exception {
        WatchService watches = here.newWatchService();
        Set<WatchKey> silent = new HashSet<>();
        for (int i = 0; i < 1_100; i++) {
            Path directory = Files.createDirectory(here.getPath("/d" + i));
            silent.add(directory.register(watches, StandardWatchEventKinds.ENTRY_CREATE));
            Files.createDirectory(directory.resolve("new"));
        }
        while (!silent.isEmpty()) {
            WatchKey key = watches.poll(SECONDS, TimeUnit.SECONDS);
            assertThat(silent.remove(key)).isTrue();
            assertThat(key.pollEvents())
                    .map(event -> String.valueOf(event.context()))
                    .containsExactly("new");
        }
    }
}
