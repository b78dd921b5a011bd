package io.metroon.hadoop;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSMainOperationsBaseTest;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileContextCreateMkdirBaseTest;
import org.apache.hadoop.fs.FileContextMainOperationsBaseTest;
import org.apache.hadoop.fs.FileContextPermissionBase;
import org.apache.hadoop.fs.FileContextTestHelper;
import org.apache.hadoop.fs.FileContextURIBase;
import org.apache.hadoop.fs.FileContextUtilBase;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.contract.AbstractContractBulkDeleteTest;
import org.apache.hadoop.fs.contract.AbstractContractCopyFromLocalTest;
import org.apache.hadoop.fs.contract.AbstractContractEtagTest;
import org.apache.hadoop.fs.contract.AbstractContractGetEnclosingRoot;
import org.apache.hadoop.fs.contract.AbstractContractLeaseRecoveryTest;
import org.apache.hadoop.fs.contract.AbstractContractMultipartUploaderTest;
import org.apache.hadoop.fs.contract.AbstractContractPathHandleTest;
import org.apache.hadoop.fs.contract.AbstractContractStreamIOStatisticsTest;
import org.apache.hadoop.fs.contract.AbstractContractUnbufferTest;
import org.apache.hadoop.fs.contract.AbstractContractVectoredReadTest;
import org.apache.hadoop.fs.contract.AbstractFSContract;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The contract tests that only the plugin can run, besides {@link ContractTests}. That of safe mode doesn't apply, since a cluster has
 * none.
 */
final class PluginContractTests {
    private PluginContractTests() {}

    /** All but {@link MainOperations}, which needs a user whom permissions concern. */
    static List<Class<?>> all() {
        return Stream.of(PluginContractTests.class.getDeclaredClasses())
                .filter(suite -> suite != MainOperations.class)
                .toList();
    }

    private static FileContext context() throws IOException {
        return FileContext.getFileContext(EndpointContract.endpoint(), new Configuration());
    }

    private static FileContext atHome() throws IOException {
        FileContext context = context();
        context.mkdir(context.getHomeDirectory(), FileContext.DEFAULT_PERM, true);
        return context;
    }

    static final class BulkDelete extends AbstractContractBulkDeleteTest {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new EndpointContract(configuration);
        }
    }

    static final class CopyFromLocal extends AbstractContractCopyFromLocalTest {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new EndpointContract(configuration);
        }
    }

    static final class Etag extends AbstractContractEtagTest {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new EndpointContract(configuration);
        }
    }

    static final class LeaseRecovery extends AbstractContractLeaseRecoveryTest {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new EndpointContract(configuration);
        }
    }

    static final class MultipartUploader extends AbstractContractMultipartUploaderTest {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new EndpointContract(configuration);
        }

        @Override
        protected int partSizeInBytes() {
            return 1024;
        }

        @Override
        protected boolean finalizeConsumesUploadIdImmediately() {
            return true;
        }

        @Override
        protected boolean supportsConcurrentUploadsToSamePath() {
            return true;
        }
    }

    static final class PathHandle extends AbstractContractPathHandleTest {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new EndpointContract(configuration);
        }
    }

    static final class StreamIOStatistics extends AbstractContractStreamIOStatisticsTest {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new EndpointContract(configuration);
        }
    }

    static final class Unbuffer extends AbstractContractUnbufferTest {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new EndpointContract(configuration);
        }
    }

    static final class EnclosingRoot extends AbstractContractGetEnclosingRoot {
        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new EndpointContract(configuration);
        }
    }

    @ParameterizedClass
    @MethodSource("params")
    static final class VectoredRead extends AbstractContractVectoredReadTest {
        VectoredRead(String buffers) {
            super(buffers);
        }

        @Override
        protected AbstractFSContract createContract(Configuration configuration) {
            return new EndpointContract(configuration);
        }
    }

    static final class MainOperations extends FSMainOperationsBaseTest {
        static Configuration login = new Configuration();

        MainOperations() {
            super("/main-operations");
        }

        @Override
        protected FileSystem createFileSystem() throws IOException {
            return FileSystem.newInstance(EndpointContract.endpoint(), login);
        }
    }

    static final class ContextMainOperations extends FileContextMainOperationsBaseTest {
        @BeforeAll
        static void connect() throws IOException {
            fc = atHome();
        }

        @Override
        protected FileContextTestHelper createFileContextHelper() {
            return new FileContextTestHelper("/context-operations");
        }

        @Override
        protected Path getDefaultWorkingDirectory() {
            return fc.getHomeDirectory();
        }

        @Override
        protected boolean listCorruptedBlocksSupported() {
            return false;
        }
    }

    static final class ContextCreateMkdir extends FileContextCreateMkdirBaseTest {
        @BeforeAll
        static void connect() throws IOException {
            fc = atHome();
        }

        @Override
        protected FileContextTestHelper createFileContextHelper() {
            return new FileContextTestHelper("/context-create");
        }
    }

    static final class ContextPermission extends FileContextPermissionBase {
        @Override
        protected FileContext getFileContext() throws IOException {
            return context();
        }

        @Override
        protected FileContextTestHelper getFileContextHelper() {
            return new FileContextTestHelper("/context-permission");
        }
    }

    static final class ContextUri extends FileContextURIBase {
        ContextUri() throws IOException {
            fc1 = context();
            fc2 = context();
        }
    }

    static final class ContextUtil extends FileContextUtilBase {
        ContextUtil() throws IOException {
            fc = context();
        }
    }
}
