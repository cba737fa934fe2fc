package io.patchbay.gateway.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.gateway.ActionRequest;
import io.patchbay.api.gateway.ActionResult;
import io.patchbay.api.gateway.GatewayActionHandler;
import io.patchbay.gateway.rest.action.UpstreamClients;
import io.patchbay.json.Json;
import io.patchbay.spi.store.Store;
import io.patchbay.support.reload.FileOwnership;
import io.patchbay.testsupport.MemoryCluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

class ApiFileLoaderTest {
    private final MemoryCluster cluster = new MemoryCluster();
    private final Store a = cluster.addNode("a");
    private final ApiSpecRepository repository = new ApiSpecRepository(a);
    private ApiRegistry registry;
    private ApiFileLoader loader;
    private final RecordingAction action = new RecordingAction();
    @TempDir Path directory;

    private static Map<String, Object> api(String id, String name) {
        Map<String, Object> version = Map.of("base_path", "/" + id, "paths", Map.of());
        return Map.of(
                "id", id, "name", name, "realm_uri", "shop", "versions", Map.of("1", version));
    }

    /** Starts a node with a file. The APIs get no requests, so they need no request services. */
    private FileOwnership start(Store store, Object... apis) throws Exception {
        var specs = new ApiSpecRepository(store);
        registry =
                new ApiRegistry(
                        specs,
                        () -> Map.of(action.name(), action),
                        List::of,
                        null,
                        new UpstreamClients(null),
                        () -> 1,
                        realm -> false,
                        enabled -> {});
        loader = new ApiFileLoader(registry, specs, store);
        load(apis);
        return loader.ownership();
    }

    private void load(Object... apis) throws Exception {
        loader.load(Files.write(directory.resolve("apis.json"), Json.write(List.of(apis))));
    }

    private Object name(String id) {
        return repository.get(id).map(stored -> stored.spec().get("name")).orElse("deleted");
    }

    @Test
    void managementChangesSurviveRestartsAndJoins() throws Exception {
        Object[] file = {api("changed", "file"), api("gone", "file")};
        start(a, file);
        repository.put("changed", api("changed", "managed"), "admin");
        repository.remove("gone");

        start(a, file);
        start(cluster.addNode("b"), file);

        assertThat(List.of(name("changed"), name("gone"))).containsExactly("managed", "deleted");
        FileOwnership edited = start(a, api("changed", "edited"), api("gone", "file"));
        assertThat(name("changed")).isEqualTo("managed");
        edited.apply(edited.plan().orElseThrow().id());
        assertThat(List.of(name("changed"), name("gone"))).containsExactly("edited", "deleted");
    }

    @Test
    void joiningNodeDoesNotReplaceTheVersionThatAnotherNodeDeclares() throws Exception {
        start(a, api("shop", "current"));

        start(cluster.addNode("b"), api("shop", "outdated"));

        assertThat(name("shop")).isEqualTo("current");
    }

    @Test
    void deletesRemovedApiUnlessItWasReplaced() throws Exception {
        start(a, api("shop", "file"), api("replaced", "file"));
        repository.put("replaced", api("replaced", "managed"), "admin");

        start(a, api("replaced", "file"));
        start(a);

        assertThat(List.of(name("shop"), name("replaced"))).containsExactly("deleted", "managed");
    }

    /** The action is not part of a path, so that the API needs no request services. */
    private static Map<String, Object> apiWithSecret(String header, String secret) {
        var api = new HashMap<>(api("shop", "file"));
        api.put("meta", Map.of("type", "forward", "secret_headers", Map.of(header, secret)));
        return api;
    }

    @Test
    void keepsLiteralSecretsOutOfTheStore() throws Exception {
        start(a, apiWithSecret("a", "hunter1"));
        start(a, apiWithSecret("a", "hunter2"));

        Map<String, Object> stored = repository.get("shop").orElseThrow().spec();
        assertThat(stored).asString().doesNotContain("hunter");
        assertThat(repository.history("shop")).hasSize(1);
        assertThat(ApiRedactor.redact(stored)).isEqualTo(apiWithSecret("a", "***"));
        assertThat(registry.errors()).isEmpty();
        registry.fileSecrets().declare("shop", apiWithSecret("moved", "hunter3"), stored);
        assertThat(registry.fileSecrets().resolve(stored)).isEqualTo(apiWithSecret("a", "hunter2"));

        start(cluster.addNode("b"));
        registry.refresh();
        assertThat(registry.errors().get("shop")).contains("which this node lacks");
        registry.close();
    }

    /** Records the fields with which it is compiled. */
    private static final class RecordingAction implements GatewayActionHandler {
        final List<String> compiled = new ArrayList<>();

        @Override
        public String name() {
            return "recording";
        }

        @Override
        public Map<String, Object> defaults() {
            return Map.of("data", "");
        }

        @Override
        public Map<String, String> validate(Map<String, ?> constants, Set<String> dynamicFields) {
            compiled.add(constants.toString());
            return Map.of();
        }

        @Override
        public CompletionStage<ActionResult> perform(ActionRequest request) {
            throw new UnsupportedOperationException();
        }
    }

    /** All of these APIs have the same path. */
    private static Map<String, Object> recordingApi(String id, String secret) {
        var data = Map.of("type", "forward", "secret_headers", Map.of("a", secret));
        var get = Map.of("action", Map.of("type", "recording", "data", data));
        var version = Map.of("base_path", "/v1", "paths", Map.of("/x", Map.of("get", get)));
        return Map.of("id", id, "realm_uri", "shop", "versions", Map.of("1", version));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void appliesSecretThatWasEditedInARejectedFile(boolean isManaged) throws Exception {
        start(a, recordingApi("shop", "hunter1"));
        if (isManaged) {
            var managed = new HashMap<>(repository.get("shop").orElseThrow().spec());
            managed.put("name", "managed");
            repository.put("shop", managed, "admin");
            registry.refresh();
        }
        assertThatThrownBy(() -> load(recordingApi("shop", "hunter2"), recordingApi("twin", "x")))
                .hasMessageContaining("conflicts");
        action.compiled.clear();

        load(recordingApi("shop", "hunter2"));

        assertThat(action.compiled).last().asString().contains("hunter2");
        registry.close();
    }

    @Test
    void storesLargeApiCompressed() throws Exception {
        String name = "large ".repeat(100_000);

        start(a, api("shop", name));

        assertThat(name("shop")).isEqualTo(name);
        assertThat(repository.get("shop", 1)).isPresent();
        assertThat(repository.all().get("shop")).hasSizeLessThan(10_000);
    }
}
