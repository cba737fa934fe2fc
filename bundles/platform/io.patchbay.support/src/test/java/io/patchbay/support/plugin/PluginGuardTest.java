package io.patchbay.support.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.SecretProvider;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.wamp.format.ValueReader;

import org.junit.jupiter.api.Test;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleReference;
import org.osgi.framework.Version;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;

class PluginGuardTest {
    private static final ConfigReader NO_SETTINGS = ConfigReader.of(Map.of());

    private final Providers<SecretProvider> providers = new Providers<>(SecretProvider.class);

    private static final class BundleLoader extends ClassLoader implements BundleReference {
        private final Bundle bundle;

        BundleLoader(String name, String version) {
            super(PluginGuardTest.class.getClassLoader());
            InvocationHandler handler =
                    (proxy, method, args) ->
                            method.getName().equals("getVersion") ? new Version(version) : name;
            bundle = (Bundle) Proxy.newProxyInstance(this, new Class<?>[] {Bundle.class}, handler);
        }

        @Override
        public Bundle getBundle() {
            return bundle;
        }
    }

    /** Returns a service of a bundle whose methods all run the body. */
    private static <T> T service(Class<T> type, String bundle, String version, Callable<?> body) {
        return type.cast(
                Proxy.newProxyInstance(
                        new BundleLoader(bundle, version),
                        new Class<?>[] {type},
                        (proxy, method, args) -> body.call()));
    }

    private static BridgeConnector guardedConnector(Callable<?> open) {
        return PluginGuard.guard(
                BridgeConnector.class, service(BridgeConnector.class, "com.acme", "1.2.0", open));
    }

    @Test
    void convertsErrorsAndNullResultsButNotDeclaredExceptions() {
        var error = new ServiceConfigurationError("no provider");
        var declared = new IOException("refused");

        assertThatThrownBy(
                        () ->
                                guardedConnector(
                                                () -> {
                                                    throw error;
                                                })
                                        .open("a", NO_SETTINGS))
                .isInstanceOf(PluginException.class)
                .hasMessageStartingWith("bundle com.acme 1.2.0 failed in open")
                .hasCause(error);
        assertThatThrownBy(() -> guardedConnector(() -> null).open("a", NO_SETTINGS))
                .hasMessage("bundle com.acme 1.2.0 returned null from open");
        assertThatThrownBy(
                        () ->
                                guardedConnector(
                                                () -> {
                                                    throw declared;
                                                })
                                        .open("a", NO_SETTINGS))
                .isSameAs(declared);
    }

    @Test
    void setsContextClassLoaderForObjectsThatTheServiceReturns() throws Exception {
        var seen = new AtomicReference<ClassLoader>();
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        BrokerConnection connection = () -> seen.set(new Thread().getContextClassLoader());
        BridgeConnector connector = guardedConnector(() -> connection);

        connector.open("a", NO_SETTINGS).close();

        assertThat(seen.get()).isSameAs(PluginGuard.unwrap(connector).getClass().getClassLoader());
        assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(before);
    }

    @Test
    void guardsOnlyThirdPartySerializers() {
        Serializer builtIn = service(Serializer.class, "io.patchbay.serializer.x", "1", () -> null);
        ValueReader failing =
                service(
                        ValueReader.class,
                        "com.acme",
                        "1",
                        () -> {
                            throw new AssertionError();
                        });
        Serializer thirdParty = service(Serializer.class, "com.acme", "1", () -> failing);

        assertThat(PluginGuard.guard(Serializer.class, builtIn) == builtIn).isTrue();
        assertThatThrownBy(() -> PluginGuard.guard(Serializer.class, thirdParty).newReader().read())
                .isInstanceOf(PluginException.class);
    }

    @Test
    void proxiesOfOneServiceAreEqual() {
        ReadyCheck check = Optional::empty;

        assertThat(PluginGuard.guard(ReadyCheck.class, check))
                .isEqualTo(PluginGuard.guard(ReadyCheck.class, check))
                .hasSameHashCodeAs(PluginGuard.guard(ReadyCheck.class, check))
                .isNotEqualTo(PluginGuard.guard(ReadyCheck.class, () -> Optional.of("other")));
    }

    private SecretProvider add(String version, int ranking, long id) {
        SecretProvider provider = service(SecretProvider.class, "com.acme", version, () -> "vault");
        providers.add(
                provider,
                Map.of("service.ranking", ranking, "service.id", id),
                SecretProvider::name);
        return provider;
    }

    @Test
    void serviceThatIsBoundTwiceIsOneProvider() {
        SecretProvider provider = add("1", 0, 1);
        providers.add(provider, Map.of("service.id", 1L), SecretProvider::name);

        assertThat(providers.remove(provider)).hasSize(1);
    }

    @Test
    void selectsProviderByRankingThenVersionThenAge() {
        SecretProvider ranked = add("1", 5, 1);
        SecretProvider newer = add("2", 0, 3);
        SecretProvider older = add("2", 0, 2);
        SecretProvider lowerVersion = add("1.9", 0, 4);

        for (SecretProvider expected : new SecretProvider[] {ranked, newer, older, lowerVersion}) {
            assertThat(PluginGuard.unwrap(providers.get("vault")) == expected).isTrue();
            providers.remove(expected);
        }
        assertThat(providers.asMap()).isEmpty();
    }

    @Test
    void ignoresProviderWhoseNameFails() {
        SecretProvider broken =
                service(
                        SecretProvider.class,
                        "com.acme",
                        "1",
                        () -> {
                            throw new NoClassDefFoundError();
                        });

        providers.add(broken, Map.of(), SecretProvider::name);

        assertThat(providers.asMap()).isEmpty();
        assertThat(providers.remove(broken)).isEmpty();
    }
}
