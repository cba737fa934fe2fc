package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Caller;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Tests that security records are replicated to all nodes. */
class StoreReplicationIT {
    private static final String ADD = "bondy.user.add";
    private static final Map<String, Object> OTHER_KEYS =
            Map.of("authorized_keys", List.of("ab".repeat(32)));

    @TempDir private Path folder;

    @Test
    void replicatesChangesToRunningAndRestartedNodes() throws IOException {
        try (ManagedRouter n1 = ManagedRouter.start(folder.resolve("n1"), nodeEnv("n1"));
                ManagedRouter n2 =
                        ManagedRouter.start(folder.resolve("n2"), seededNodeEnv("n2", n1));
                Caller operator = n1.operator()) {
            operator.result(ADD, Map.of("username", "ann"));
            awaitUser(n2, "ann");
            try (Caller ann = n2.caller(ManagedRouter.REALM, "ann")) {
                operator.result("bondy.user.update", "ann", OTHER_KEYS);
                assertThat(ann.awaitClosed()).isTrue();
            }
            try (Caller ann = n2.caller(ManagedRouter.REALM, "ann")) {
                operator.result("bondy.user.delete", "ann");
                assertThat(ann.awaitClosed()).isTrue();
            }

            n2.process().kill();
            operator.result(ADD, Map.of("username", "bob"));
            n2.process().start();

            awaitUser(n2, "bob");
            try (Caller remoteOperator = n2.operator()) {
                remoteOperator.result(ADD, Map.of("username", "carol"));
            }
            awaitUser(n1, "carol");
        }
    }

    private static String[] nodeEnv(String name) {
        return new String[] {"PATCHBAY_NODE_NAME", name};
    }

    private static String[] seededNodeEnv(String name, ManagedRouter seedNode) {
        String seed = "127.0.0.1:" + seedNode.process().port("cluster");
        return new String[] {"PATCHBAY_NODE_NAME", name, "PATCHBAY_CLUSTER_SEEDS", seed};
    }

    private static void awaitUser(ManagedRouter node, String username) {
        eventually()
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(
                        () -> {
                            try (Caller operator = node.operator()) {
                                return operator.call("bondy.user.get", username).error() == null;
                            }
                        });
    }
}
