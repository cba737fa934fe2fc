package io.patchbay.security;

import static io.patchbay.security.SecurityHarness.done;
import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.auth.Principal;
import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.session.WampException;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.spi.realm.RealmSecurity;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.MemoryStore;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.osgi.framework.BundleContext;

import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

class SecurityComponentTest {
    @TempDir Path baseDir;

    private final MemoryStore store = new MemoryStore();

    private SecurityComponent activate() throws Exception {
        Path etc = Files.createDirectories(baseDir.resolve("etc"));
        Files.writeString(
                etc.resolve("realms.json"),
                """
                [{"uri": "com.realm", "authmethods": ["wamp-scram"],
                  "sources": [{"usernames": "all", "authmethod": "wamp-scram", "cidr": "0.0.0.0/0"}]}]
                """);
        return new SecurityComponent(context(), Map.of(), store);
    }

    /** Waits for the administrator, whose password file would otherwise outlive the directory. */
    private static void deactivate(SecurityComponent security) {
        await().until(() -> security.unmetCondition().isEmpty());
        security.deactivate();
    }

    private BundleContext context() {
        return (BundleContext)
                Proxy.newProxyInstance(
                        BundleContext.class.getClassLoader(),
                        new Class<?>[] {BundleContext.class},
                        (proxy, method, arguments) ->
                                method.getName().equals("getProperty") ? baseDir.toString() : null);
    }

    /** Returns the realms that the component reports to a new listener. */
    private static Map<String, RealmSecurity> realms(SecurityComponent security) {
        var realms = new HashMap<String, RealmSecurity>();
        security.watch(
                        new RealmDirectory.Listener() {
                            @Override
                            public void onSnapshot(Collection<RealmSecurity> snapshot) {
                                snapshot.forEach(
                                        realm -> realms.put(realm.uri().toString(), realm));
                            }

                            @Override
                            public void changed(RealmSecurity realm) {}

                            @Override
                            public void removed(RealmSecurity realm) {}
                        })
                .close();
        return realms;
    }

    private static byte[] salt(SecurityComponent security, String authid) {
        return realms(security)
                .get("com.realm")
                .login(authid, TestClient.from(InetAddress.getLoopbackAddress()))
                .principal("wamp-scram", 1, Dict.EMPTY)
                .toCompletableFuture()
                .join()
                .scram()
                .salt();
    }

    @Test
    void becomesReadyOnceAdministratorExists() throws Exception {
        SecurityComponent security = activate();
        assertThat(security.unmetCondition())
                .contains("the initial administrator has not been created yet");
        assertThat(realms(security)).containsOnlyKeys("com.realm");

        await().until(() -> security.unmetCondition().isEmpty());

        assertThat(realms(security)).containsOnlyKeys("com.realm", "com.leapsight.bondy");
        deactivate(security);
        SecurityComponent restarted = activate();
        assertThat(restarted.unmetCondition()).isEmpty();
        deactivate(restarted);
    }

    @ParameterizedTest
    @EnumSource(TokenKind.class)
    void tokenLoginIsUnavailableWithoutTheBundleThatVerifiesIt(TokenKind kind) throws Exception {
        SecurityComponent security = activate();
        var client = TestClient.from(InetAddress.getLoopbackAddress());
        Principal principal =
                done(
                        realms(security)
                                .get("com.realm")
                                .login(null, client)
                                .principal("cookie", 1, Dict.EMPTY));

        assertThatThrownBy(() -> done(principal.verifyToken(kind, "token", "cookie")))
                .cause()
                .isInstanceOfSatisfying(
                        WampException.class,
                        e -> assertThat(e.error()).isEqualTo(WampError.UNAVAILABLE));
        deactivate(security);
    }

    @Test
    void keepsSaltsOfUnknownUsersAcrossRestart() throws Exception {
        SecurityComponent security = activate();
        byte[] salt = salt(security, "nobody");
        assertThat(salt(security, "nobody")).isEqualTo(salt);
        assertThat(salt(security, "no-one")).isNotEqualTo(salt);
        deactivate(security);

        SecurityComponent restarted = activate();

        assertThat(salt(restarted, "nobody")).isEqualTo(salt);
        deactivate(restarted);
    }
}
