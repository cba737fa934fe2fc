package io.patchbay.bridge;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.SettingTypes;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.Setting;
import io.patchbay.bridge.mapping.RunningMapping;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.spi.store.Change;
import io.patchbay.support.spec.UnknownKeyPolicy;
import io.patchbay.testsupport.MemoryStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Version;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class BridgeComponentTest {
    @TempDir Path base;

    private BundleContext context() {
        return context(base);
    }

    static BundleContext context(Path base) {
        return stub(
                BundleContext.class,
                Map.of(
                        "getProperty",
                        base.toString(),
                        "getServiceReferences",
                        List.of(),
                        "getBundle",
                        stub(Bundle.class, Map.of("getVersion", Version.emptyVersion))));
    }

    /** Creates a stub that returns a fixed value per method name. */
    private static <T> T stub(Class<T> type, Map<String, Object> returnValues) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (self, method, arguments) -> returnValues.get(method.getName())));
    }

    private static final class UrlConnector implements BridgeConnector {
        record Link(
                @Setting(key = "url") Optional<String> url,
                @Setting(key = "pin", secret = true) Optional<String> pin) {}

        @Override
        public SettingTypes settingTypes() {
            return new SettingTypes(Link.class, SettingTypes.Any.class, SettingTypes.Any.class);
        }

        @Override
        public void validateTopic(ConfigReader topic) {
            if (topic.asString().contains("#")) {
                throw topic.invalid("no wildcard");
            }
        }

        @Override
        public void validateSink(ConfigReader settings, ConfigReader options) {
            if (options.has("ttl") && !settings.has("url")) {
                throw options.invalid("ttl", "a link with a URL");
            }
        }

        @Override
        public void validateSource(
                ConfigReader settings, ConfigReader options, int shards, boolean answersRequests) {
            if (shards > 1 || answersRequests) {
                throw options.error("is not supported");
            }
        }

        @Override
        public BrokerConnection open(String name, ConfigReader settings) throws IOException {
            throw new IOException("unreachable");
        }
    }

    private void reload(BridgeComponent component, String json) throws IOException {
        Files.writeString(base.resolve("etc/bridges.json"), json.replace('`', '"'));
        component.modified(Map.of());
        component.controller().reconcile().toCompletableFuture().join();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{`links`: [],}",
                "{`mappings`: [{`link`: `erp`, `from`: {}, `action`: {`realm`: `a`, `topic`: `{{a |> hed}}`}}]}",
                "{`mappings`: [{`link`: `erp`, `from`: {`encoding`: `jsno`}, `action`: {`realm`: `a`}}]}",
                "{`links`: [{`name`: `erp`, `ulr`: `a`}]}",
                "{`mappings`: [{`link`: `erp`, `from`: {}, `action`: {`relm`: `a`}}]}"
            })
    void invalidFileBlocksReadinessAtStartupAndIsIgnoredOnReload(String invalid)
            throws IOException {
        Files.createDirectories(base.resolve("etc"));
        Files.writeString(base.resolve("etc/bridges.json"), invalid.replace('`', '"'));
        var realm = new FakeRealm();
        var component =
                new BridgeComponent(
                        context(), Map.of(), realm, realm, OutboundService.standalone());
        try {
            component.addConnector(new UrlConnector(), Map.of(BridgeConnector.NAME, "erp"));
            assertThat(component.unmetCondition().orElseThrow()).contains("bridges.json");

            reload(component, "{`links`: [{`name`: `erp`, `url`: `valid`}]}");
            reload(component, invalid);

            assertThat(component.unmetCondition()).isEmpty();
            assertThat(component.specs().linkRepository().require("erp").settings())
                    .isEqualTo(Map.of("url", "valid"));
        } finally {
            component.deactivate();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    /match/realm; `match`: {`realm`: `a b`}, `action`: {}
                    /match/topic; `match`: {`realm`: `a`, `topic`: `a b`}, `action`: {}
                    /action/topic; `match`: {`realm`: `a`, `topic`: `a`}, `action`: {`topic`: `a#`}
                    /action/options/ttl; `match`: {`realm`: `a`, `topic`: `a`}, `action`: {`options`: {`ttl`: 1}}
                    /match/topic; `match`: {`realm`: `a`}, `action`: {}
                    /match/topic; `match`: {`realm`: `a`, `options`: {`match`: `exact`}}, `action`: {}
                    /match/topic; `match`: {`realm`: `a`, `topic`: `a.`, `options`: {`match`: `exact`}}, `action`: {}
                    /match/topic; `match`: {`realm`: `a`, `topic`: `a..b`, `options`: {`match`: `prefix`}}, `action`: {}
                    /match/topic; `match`: {`realm`: `a`, `topic`: `a.*`}, `action`: {}
                    /match/topic; `match`: {`realm`: `a`, `topic`: `a.........................................................b`, `options`: {`match`: `wildcard`}}, `action`: {}
                    /action/realm; `from`: {}, `action`: {`realm`: `{{record.key}}`}
                    /action/topic; `from`: {}, `action`: {`realm`: `a`, `topic`: `a..{{record.key}}`}
                    /action/topic; `from`: {}, `action`: {`realm`: `a`, `topic`: `\\`wamp.{{record.key}}\\``}
                    /action/procedure; `from`: {}, `action`: {`type`: `wamp_call`, `realm`: `a`, `procedure`: `bondy.{{record.key}}`}
                    /action/realm; `from`: {}, `action`: {`realm`: `a b`}
                    /action/topic; `from`: {}, `action`: {`realm`: `a`, `topic`: `a..b`}
                    /action/procedure; `from`: {}, `action`: {`type`: `wamp_call`, `realm`: `a`, `procedure`: `a b`}
                    /dead_letters/topic; `from`: {}, `action`: {`realm`: `a`}, `dead_letters`: {`topic`: `a#`}
                    /from; `from`: {}, `action`: {`realm`: `a`}, `shards`: 2
                    /from; `from`: {}, `action`: {`type`: `wamp_call`, `realm`: `a`, `procedure`: `a`, `authid`: `u`, `reply`: {`topic_prefix`: `r`}}
                    """)
    void rejectsMappingThatCanNeverDeliver(String pointer, String members) throws IOException {
        Files.createDirectories(base.resolve("etc"));
        Files.writeString(base.resolve("etc/bridges.json"), "invalid");
        var realm = new FakeRealm();
        var component =
                new BridgeComponent(
                        context(), Map.of(), realm, realm, OutboundService.standalone());
        try {
            component.addConnector(new UrlConnector(), Map.of(BridgeConnector.NAME, "erp"));

            reload(
                    component,
                    "{`links`: [{`name`: `erp`}], `mappings`: [{`link`: `erp`, " + members + "}]}");

            assertThat(component.unmetCondition().orElseThrow()).contains(pointer + " is ");
        } finally {
            component.deactivate();
        }
    }

    @Test
    void redactsAndRestoresSecretsOfLinksAndMappings() {
        var realm = new FakeRealm();
        var component =
                new BridgeComponent(
                        context(), Map.of(), realm, realm, OutboundService.standalone());
        var redactor = new SpecRedactor(component.bridges());
        var link =
                new LinkSpec(
                        "erp",
                        "erp",
                        Map.of("url", "a", "pin", "hunter2"),
                        UnknownKeyPolicy.REJECT);
        var headers =
                List.of(
                        Map.of("name", "X-Api-Key", "value", "hunter2"),
                        Map.of("name", "a", "value", "b"));
        var options =
                Map.of(
                        "pin",
                        "hunter2",
                        "key_encoding",
                        Map.of("type", "absent", "code", "hunter2"));
        Map<String, Object> mapping =
                Map.of(
                        "name",
                        "m",
                        "link",
                        "erp",
                        "match",
                        Map.of("realm", "r"),
                        "action",
                        Map.of("headers", headers, "options", options));
        try {
            assertThat(redactor.redact(link))
                    .containsEntry("url", "***")
                    .containsEntry("pin", "***");

            component.addConnector(new UrlConnector(), Map.of(BridgeConnector.NAME, "erp"));
            Map<String, Object> shown = redactor.redact(MappingSpec.read(mapping), link);

            assertThat(redactor.redact(link)).containsEntry("url", "a").containsEntry("pin", "***");
            assertThat(shown)
                    .asString()
                    .contains("value=b", "type=absent")
                    .doesNotContain("hunter2");
            assertThat(SpecRedactor.restore(shown, mapping)).isEqualTo(mapping);
        } finally {
            component.deactivate();
        }
    }

    @Test
    void requiredMappingBlocksReadinessUnlessItsLinkIsQuarantined() throws IOException {
        Files.createDirectories(base.resolve("etc"));
        var realm = new FakeRealm();
        var store = new MemoryStore();
        var component =
                new BridgeComponent(
                        context(), Map.of(), realm, realm, OutboundService.standalone());
        try {
            component.addStore(store);
            reload(
                    component,
                    "{`mappings`: [{`name`: `orders`, `link`: `erp`, `ready`: true,"
                            + " `match`: {`realm`: `a`, `topic`: `a`}, `action`: {}}]}");
            await().until(() -> component.unmetCondition().orElse("").contains("link erp"));

            store.commit(List.of(Change.put("bridge.links", "erp", new byte[] {'?'})));

            await().until(() -> component.unmetCondition().isEmpty());
        } finally {
            component.deactivate();
        }
    }

    private BridgeComponent start(MemoryStore store, Map<String, Object> properties) {
        var realm = new FakeRealm();
        var component =
                new BridgeComponent(
                        context(), properties, realm, realm, OutboundService.standalone());
        component.addConnector(new UrlConnector(), Map.of(BridgeConnector.NAME, "erp"));
        component.addStore(store);
        return component;
    }

    private void writeFile(String json) throws IOException {
        Files.createDirectories(base.resolve("etc"));
        Files.writeString(base.resolve("etc/bridges.json"), json.replace('`', '"'));
    }

    @Test
    void keepsSecretsOutOfStoreAndCache() throws IOException {
        writeFile(
                """
                {`links`: [{`name`: `shop`, `connector`: `erp`, `pin`: `hunter1`,
                   `url`: `$[env:URL]`}],
                 `mappings`: [{`name`: `m`, `link`: `shop`, `match`: {`realm`: `a`, `topic`: `a`},
                   `action`: {`headers`: {`Authorization`: `hunter2`}}}]}
                """);
        var store = new MemoryStore();

        for (int start = 0; start < 2; start++) {
            BridgeComponent component = start(store, Map.of());
            try {
                await().until(() -> component.unmetCondition().isEmpty());
                var stored = new StringBuilder();
                for (String map : List.of("bridge.links", "bridge.mappings")) {
                    store.map(map)
                            .forEach("", (key, json) -> stored.append(new String(json, UTF_8)));
                }

                assertThat(stored).contains("$[env:URL]", "Authorization").doesNotContain("hunter");
                assertThat(base.resolve("data/bridge/specifications.json"))
                        .content()
                        .doesNotContain("hunter");
                assertThat(List.of(component.specs().links(), component.specs().mappings()))
                        .asString()
                        .contains("hunter1", "hunter2");
            } finally {
                component.deactivate();
            }
        }
    }

    @Test
    void startsAfterTheManagementApiHasReplacedWhatADeclarationNeeds() throws IOException {
        writeFile(
                "{`mappings`: [{`name`: `m`, `link`: `erp`, `match`: {`realm`: `a`, `topic`: `a`},"
                        + " `action`: {`options`: {`ttl`: `{{event.topic}}`}}}]}");
        var store = new MemoryStore();
        BridgeComponent first = start(store, Map.of());
        await().until(() -> first.unmetCondition().isEmpty());
        first.specs().mappingRepository().remove(store, "m");
        first.specs().linkRepository().put(store, "erp", Map.of("name", "erp"));
        first.controller().reconcile().toCompletableFuture().join();
        first.deactivate();

        BridgeComponent restarted = start(store, Map.of());
        try {
            await().until(() -> restarted.unmetCondition().isEmpty());
        } finally {
            restarted.deactivate();
        }
    }

    @Test
    void excludesSecondManagerFromTheQueueDirectory() {
        var realm = new FakeRealm();
        var first =
                new BridgeComponent(
                        context(), Map.of(), realm, realm, OutboundService.standalone());
        try {
            assertThatThrownBy(
                            () ->
                                    new BridgeComponent(
                                            context(),
                                            Map.of(),
                                            realm,
                                            realm,
                                            OutboundService.standalone()))
                    .hasMessageContaining("another bridge manager");
        } finally {
            first.deactivate();
        }

        new BridgeComponent(context(), Map.of(), realm, realm, OutboundService.standalone())
                .deactivate();
    }

    @Test
    void keepsMappingRunningAcrossConfigurationChange() throws Exception {
        Files.createDirectories(base.resolve("etc"));
        Files.writeString(
                base.resolve("etc/bridges.json"),
                """
                {"id": "shop", "mappings": [{
                  "name": "orders", "link": "erp", "action": {},
                  "match": {"realm": "realm1", "topic": "com.example.orders"}}]}
                """);
        var realm = new FakeRealm();
        var component =
                new BridgeComponent(
                        context(), Map.of(), realm, realm, OutboundService.standalone());
        try {
            RunningMapping before = component.bridges().mapping("orders").orElseThrow();

            component.modified(Map.of("connector.timeout", "1m"));
            component.controller().reconcile().toCompletableFuture().join();

            assertThat(component.bridges().mapping("orders")).containsSame(before);
        } finally {
            component.deactivate();
        }
    }

    @Test
    void missingConfiguredFileBlocksReadinessAtStartupAndIsIgnoredOnReload() throws IOException {
        var realm = new FakeRealm();
        Map<String, Object> properties = Map.of("file", "a.json");
        var component =
                new BridgeComponent(
                        context(), properties, realm, realm, OutboundService.standalone());
        try {
            assertThat(component.unmetCondition().orElseThrow()).contains("a.json: no such file");

            Files.writeString(base.resolve("a.json"), "{\"links\": [{\"name\": \"erp\"}]}");
            component.modified(properties);
            component.controller().reconcile().toCompletableFuture().join();
            Files.delete(base.resolve("a.json"));
            component.modified(properties);
            component.modified(Map.of("file", "b.json"));
            component.controller().reconcile().toCompletableFuture().join();

            assertThat(component.unmetCondition()).isEmpty();
            assertThat(component.specs().links()).hasSize(1);
        } finally {
            component.deactivate();
        }
    }
}
