package io.metroon.embedded;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonClient;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Gives tests of JUnit 5 and 6 an {@link InMemoryNode}, or its {@link MetroonClient} or {@link BlockingMetroonClient}, as parameters.
 * Register it with {@code @ExtendWith(MetroonExtension.class)}.
 *
 * <p>Each test gets an empty node, which is closed after it. If a {@code @BeforeAll} method or the constructor has such a parameter,
 * all tests of the class share that node. Thread-safe.
 */
public final class MetroonExtension implements ParameterResolver, AfterEachCallback, AfterAllCallback {
    private static final ExtensionContext.Namespace NODES = ExtensionContext.Namespace.create(MetroonExtension.class);
    private static final Map<Class<?>, Function<InMemoryNode, Object>> PARAMETERS = Map.of(
            InMemoryNode.class, node -> node,
            MetroonClient.class, InMemoryNode::client,
            BlockingMetroonClient.class, node -> node.client().blocking());

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return PARAMETERS.containsKey(parameter.getParameter().getType());
    }

    @Override
    public synchronized Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        // JUnit 5 and 6 have different names for "compute if absent".
        InMemoryNode node = context.getStore(NODES).get(InMemoryNode.class, InMemoryNode.class);
        if (node == null) {
            node = InMemoryNode.start();
            context.getStore(NODES).put(InMemoryNode.class, node);
        }
        return Objects.requireNonNull(PARAMETERS.get(parameter.getParameter().getType()))
                .apply(node);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        closeOwnNode(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        closeOwnNode(context);
    }

    /** Unlike {@code get}, {@code remove} doesn't find the node of an enclosing class. */
    private static void closeOwnNode(ExtensionContext context) {
        if (context.getStore(NODES).remove(InMemoryNode.class) instanceof InMemoryNode node) {
            node.close();
        }
    }
}
