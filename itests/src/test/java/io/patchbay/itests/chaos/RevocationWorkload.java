package io.patchbay.itests.chaos;

import io.patchbay.itests.client.Background;
import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A workload that creates users, revokes their access on one node and edits them on another.
 * Revoked access must never return on the node that acknowledged the revocation, and must finally
 * be gone on all nodes.
 */
final class RevocationWorkload implements AutoCloseable {
    private static final String GROUP = "ops";
    private static final int INTERVAL_MS = 300;

    /** The number of iterations that a user has to reach the other nodes. */
    private static final int USER_AGE = 5;

    private final List<InetSocketAddress> nodes;
    private final Violations violations;
    private final List<Revocation> acknowledged = new CopyOnWriteArrayList<>();
    private final Thread thread;
    private volatile boolean stopped;

    private record Revocation(String user, String procedure, InetSocketAddress node) {}

    private interface Operation {
        void run(Caller operator) throws IOException;
    }

    RevocationWorkload(List<InetSocketAddress> nodes, Violations violations) {
        this.nodes = nodes;
        this.violations = violations;
        this.thread = Background.start(this::run);
    }

    private static <T> T pick(List<T> items) {
        return items.get(ThreadLocalRandom.current().nextInt(items.size()));
    }

    private static Caller joinAsOperator(InetSocketAddress node) throws IOException {
        return Caller.join(RawSocketClientConnection.connect(node, Format.JSON), "realm1", "boss");
    }

    private void run() {
        try {
            for (int count = 0; !stopped; count++) {
                var user = Map.of("username", "user" + count, "groups", List.of(GROUP));
                attempt(pick(nodes), operator -> operator.result("bondy.user.add", user));
                if (count >= USER_AGE) {
                    revokeAndEdit("user" + (count - USER_AGE));
                }
                if (!acknowledged.isEmpty()) {
                    verify(pick(acknowledged));
                }
                Thread.sleep(INTERVAL_MS);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void revokeAndEdit(String user) {
        String procedure = "bondy.user." + pick(List.of("remove_group", "disable", "delete"));
        Object[] arguments =
                procedure.endsWith("group") ? new Object[] {user, GROUP} : new Object[] {user};
        InetSocketAddress node = pick(nodes);
        attempt(
                node,
                operator -> {
                    operator.result(procedure, arguments);
                    acknowledged.add(new Revocation(user, procedure, node));
                });
        var edit = Map.of("meta", Map.of("edited", true));
        attempt(pick(nodes), operator -> operator.result("bondy.user.update", user, edit));
    }

    private void verify(Revocation revocation) {
        attempt(
                revocation.node,
                operator ->
                        violations.check(
                                !hasAccess(operator, revocation.user),
                                "Access returned after %s",
                                revocation));
    }

    private static void attempt(InetSocketAddress node, Operation operation) {
        try (Caller operator = joinAsOperator(node)) {
            operation.run(operator);
        } catch (IOException | AssertionError | NullPointerException unavailable) {
            // The node is unavailable or does not have the user.
        }
    }

    private static boolean hasAccess(Caller operator, String username) throws IOException {
        Caller.Response response = operator.call("bondy.user.get", username);
        if (response.error() != null) {
            if (!response.error().endsWith("not_found")) {
                throw new IOException(response.toString());
            }
            return false;
        }
        Map<String, Object> user = Caller.dict(response.args().getFirst());
        return (boolean) user.get("enabled") && Caller.list(user.get("groups")).contains(GROUP);
    }

    /** Describes the first revocation that a node lacks, or returns an empty string. */
    String differenceAt(InetSocketAddress node) throws IOException {
        try (Caller operator = joinAsOperator(node)) {
            for (Revocation revocation : acknowledged) {
                if (hasAccess(operator, revocation.user)) {
                    return node + " lacks " + revocation;
                }
            }
        }
        return "";
    }

    int size() {
        return acknowledged.size();
    }

    /** Stops the workload and waits for its thread. */
    void stop() throws InterruptedException {
        stopped = true;
        thread.join();
    }

    @Override
    public void close() {
        stopped = true;
        thread.interrupt();
    }
}
