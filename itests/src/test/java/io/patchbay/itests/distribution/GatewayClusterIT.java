package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import io.patchbay.itests.client.Caller;

import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Tests the replication of API specifications between two nodes. */
class GatewayClusterIT {
    private static final String API = "bondy.http_gateway.api.";

    @TempDir private Path folder;

    private final HttpClient http = HttpClient.newHttpClient();

    private ManagedRouter node(String name, String seeds) throws IOException {
        return ManagedRouter.start(
                folder.resolve(name), "PATCHBAY_NODE_NAME", name, "PATCHBAY_CLUSTER_SEEDS", seeds);
    }

    /** Allows time for anti-entropy, which pulls missed updates about every ten seconds. */
    private static ConditionFactory awaitReplication() {
        return eventually().atMost(Duration.ofSeconds(60));
    }

    private int status(ManagedRouter node) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + node.process().port("http-public") + "/shared");
        return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.discarding())
                .statusCode();
    }

    @Test
    void replicatesApiLoadAndDelete() throws Exception {
        try (ManagedRouter n1 = node("n1", "");
                ManagedRouter n2 = node("n2", "127.0.0.1:" + n1.process().port("cluster"));
                Caller admin1 = n1.admin();
                Caller admin2 = n2.admin()) {
            eventually().until(() -> admin1.call(API + "list").error() == null);
            eventually().until(() -> admin2.call(API + "list").error() == null);

            awaitReplication()
                    .until(
                            () ->
                                    admin2.result("bondy.cluster.members")
                                            .equals(List.of("n1", "n2")));

            admin1.result(API + "load", spec());
            awaitReplication().until(() -> status(n2) == 200);

            admin2.result(API + "delete", "com.example.shared");
            awaitReplication().until(() -> status(n1) == 404);
        }
    }

    private static Map<String, Object> spec() {
        Map<String, Object> get =
                Map.of(
                        "action",
                        Map.of("type", "static"),
                        "response",
                        Map.of("on_result", Map.of("body", "here")));
        return Map.of(
                "id",
                "com.example.shared",
                "realm_uri",
                "com.acme",
                "versions",
                Map.of(
                        "1",
                        Map.of("base_path", "/", "paths", Map.of("/shared", Map.of("get", get)))));
    }
}
