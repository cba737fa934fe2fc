package io.patchbay.itests.chaos;

import io.patchbay.itests.client.Background;
import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A workload that creates and revokes grants on random nodes and tracks the expected final state.
 */
final class GrantWorkload implements AutoCloseable {
    private static final String REALM = "realm1";
    private static final int INTERVAL_MS = 300;

    private final List<InetSocketAddress> nodes;
    private final Map<String, Boolean> acknowledged = new TreeMap<>();
    private final Thread thread;
    private int count;

    GrantWorkload(List<InetSocketAddress> nodes) {
        this.nodes = nodes;
        this.thread = Background.start(this::run);
    }

    private static Caller joinAsOperator(InetSocketAddress node) throws IOException {
        return Caller.join(RawSocketClientConnection.connect(node, Format.JSON), REALM, "boss");
    }

    private void run() {
        try {
            while (true) {
                updateGrant(nodes.get(ThreadLocalRandom.current().nextInt(nodes.size())));
                Thread.sleep(INTERVAL_MS);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Creates a grant and revokes every second one. An unacknowledged change may or may not take
     * effect.
     */
    private void updateGrant(InetSocketAddress node) {
        String uri = "com.chaos.grant." + ++count;
        Map<String, Object> grant =
                Map.of("roles", List.of("boss"), "permissions", List.of("wamp.call"), "uri", uri);
        try (Caller operator = joinAsOperator(node)) {
            operator.result("bondy.grant.create", grant);
            setExpected(uri, true);
            if (count % 2 == 0) {
                setExpected(uri, null);
                operator.result("bondy.grant.revoke", grant);
                setExpected(uri, false);
            }
        } catch (IOException | AssertionError | NullPointerException unavailable) {
            // The node is unavailable; the next iteration picks a node again.
        }
    }

    private synchronized void setExpected(String uri, Boolean granted) {
        if (granted == null) {
            acknowledged.remove(uri);
        } else {
            acknowledged.put(uri, granted);
        }
    }

    /**
     * Describes the first grant on the node that differs from the expected state, or returns an
     * empty string.
     */
    synchronized String differenceAt(InetSocketAddress node) throws IOException {
        Set<String> actual = new HashSet<>();
        try (Caller operator = joinAsOperator(node)) {
            for (Object grant : Caller.list(operator.result("bondy.user.grants", "boss"))) {
                Object resource = Caller.dict(grant).get("resource");
                actual.add((String) Caller.dict(resource).get("uri"));
            }
        }
        for (var grant : acknowledged.entrySet()) {
            if (actual.contains(grant.getKey()) != grant.getValue()) {
                return "%s has %s, which was %s"
                        .formatted(
                                node,
                                grant.getValue() ? "no " + grant.getKey() : grant.getKey(),
                                grant.getValue() ? "granted" : "revoked");
            }
        }
        return "";
    }

    int size() {
        return acknowledged.size();
    }

    /** Stops the workload and waits for its thread. */
    void stop() throws InterruptedException {
        thread.interrupt();
        thread.join();
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
