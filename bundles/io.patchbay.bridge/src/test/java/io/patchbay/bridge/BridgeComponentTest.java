package io.patchbay.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.bridge.mapping.Mapping;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Version;

import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

class BridgeComponentTest {
    @TempDir Path base;

    private BundleContext context() {
        return stub(
                BundleContext.class,
                Map.of(
                        "getProperty",
                        base.toString(),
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

    @Test
    void keepsMappingRunningAcrossConfigurationChange() throws Exception {
        Files.createDirectories(base.resolve("etc"));
        Files.writeString(
                base.resolve("etc/bridges.json"),
                """
                {"id": "shop", "subscriptions": [{
                  "name": "orders", "bridge": "erp", "action": {},
                  "match": {"realm": "realm1", "topic": "com.example.orders"}}]}
                """);
        var realm = new FakeRealm();
        var component = new BridgeComponent(context(), Map.of(), realm, realm);
        try {
            Mapping before = component.bridges().mapping("orders").orElseThrow();

            component.modified(Map.of("broker_bridge.erp.url", "http://localhost"));
            component.reconcile().toCompletableFuture().join();

            assertThat(component.specs().links()).hasSize(1);
            assertThat(component.bridges().mapping("orders")).containsSame(before);
        } finally {
            component.deactivate();
        }
    }
}
