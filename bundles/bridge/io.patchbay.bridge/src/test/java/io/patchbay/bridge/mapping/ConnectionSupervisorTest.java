package io.patchbay.bridge.mapping;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.spi.deploy.UpdateCheck.Baseline;
import io.patchbay.spi.deploy.UpdateCheck.Failure;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.support.spec.UnknownKeyPolicy;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

class ConnectionSupervisorTest {
    private static final Duration NEVER = Duration.ofHours(1);

    private static BridgeConnector connectorWithError(Supplier<Optional<String>> error) {
        return (name, settings) ->
                new BrokerConnection() {
                    @Override
                    public Optional<String> currentError() {
                        return error.get();
                    }

                    @Override
                    public void close() {}
                };
    }

    @Test
    void updatedConnectorMustConnectAndNotOnlyOpen() {
        var spec = new LinkSpec("link", "test", Map.of(), UnknownKeyPolicy.REJECT);
        var error = new AtomicReference<>(Optional.of("not connected yet"));
        try (var link = new ConnectionSupervisor("link", settings -> settings, () -> NEVER)) {
            link.update(spec, connectorWithError(Optional::empty));
            await().until(link::isOpen);
            Baseline baseline = link.beforeUpdate();

            link.update(spec, connectorWithError(error::get));
            await().until(link::isOpen);

            assertThat(baseline.regression())
                    .hasValue("link link no longer opens: not connected yet");
            error.set(Optional.empty());
            await().until(() -> baseline.regression().isEmpty());
        }
    }

    @Test
    void distinguishesDefectiveConnectorFromBrokerThatIsDown() {
        var spec = new LinkSpec("link", "test", Map.of(), UnknownKeyPolicy.REJECT);
        BridgeConnector defective =
                (name, settings) -> {
                    throw new NoClassDefFoundError("Client");
                };
        BridgeConnector refused =
                (name, settings) -> {
                    throw new IOException("refused");
                };
        try (var link = new ConnectionSupervisor("link", settings -> settings, () -> NEVER)) {
            link.update(spec, null);
            awaitFailure(link, Failure.Kind.MISSING);
            link.update(spec, PluginGuard.guard(BridgeConnector.class, defective));
            awaitFailure(link, Failure.Kind.DEFECTIVE);
            link.update(spec, PluginGuard.guard(BridgeConnector.class, refused));
            awaitFailure(link, Failure.Kind.UNAVAILABLE);
        }
    }

    private static void awaitFailure(ConnectionSupervisor link, Failure.Kind kind) {
        await().until(() -> link.failure().orElseThrow().kind() == kind);
    }
}
