package io.patchbay.itests.interop;

import static io.patchbay.itests.interop.PageShell.eventually;

import io.patchbay.itests.brokers.TcpProxy;
import io.patchbay.testkit.TestRouter;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A cluster node that the other nodes reach through a proxy, so that a test can partition the
 * cluster without privileges.
 */
final class ProxiedNode implements AutoCloseable {
    private static final Pattern CLUSTER_PORT = Pattern.compile("cluster listens on \\S*:(\\d+)");

    private final String name;
    private final TestRouter router;
    private final TcpProxy proxy = new TcpProxy(0, ProxiedNode::dialingNode);

    ProxiedNode(String name, TestRouter router) {
        this.name = name;
        this.router = router;
        router.withEnv("PATCHBAY_NODE_NAME", name).withEnv("PATCHBAY_CLUSTER_ADDRESS", address());
    }

    TestRouter router() {
        return router;
    }

    /** Starts the node with the running nodes as seeds, and waits until it is ready. */
    void start(List<ProxiedNode> cluster) throws ExecutionException, InterruptedException {
        router.withEnv(
                "PATCHBAY_CLUSTER_SEEDS",
                cluster.stream()
                        .filter(node -> node.router.isRunning())
                        .map(ProxiedNode::address)
                        .collect(Collectors.joining(",")));
        var starting = new FutureTask<>(router::start);
        Thread.ofPlatform().start(starting);
        // The other nodes dial this one before it is ready.
        eventually()
                .until(
                        () -> {
                            boolean isDone = starting.isDone();
                            CLUSTER_PORT
                                    .matcher(router.isRunning() ? router.log() : "")
                                    .results()
                                    .map(match -> Integer.valueOf(match.group(1)))
                                    .reduce((earlier, later) -> later)
                                    .ifPresent(proxy::setTargetPort);
                            return isDone;
                        });
        starting.get();
    }

    /** Cuts the links between this node and the others, until {@link #heal}. */
    void isolate(List<ProxiedNode> cluster) {
        proxy.block();
        cluster.forEach(node -> node.proxy.block(name));
    }

    static void heal(List<ProxiedNode> cluster) {
        cluster.forEach(node -> node.proxy.unblock());
    }

    private String address() {
        return "127.0.0.1:" + proxy.port();
    }

    /** Reads the name in a link handshake: a frame length, an entry count and pairs of strings. */
    private static String dialingNode(InputStream stream) throws IOException {
        var in = new DataInputStream(stream);
        in.readInt();
        var entries = new HashMap<String, String>();
        for (int count = in.readUnsignedByte(); count > 0; count--) {
            entries.put(in.readUTF(), in.readUTF());
        }
        return entries.get("name");
    }

    @Override
    public void close() {
        router.close();
        proxy.close();
    }
}
