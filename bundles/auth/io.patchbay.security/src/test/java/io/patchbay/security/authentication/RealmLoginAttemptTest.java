package io.patchbay.security.authentication;

import static io.patchbay.security.LoginFixture.fail;
import static io.patchbay.security.LoginFixture.rejection;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.auth.CredentialType;
import io.patchbay.api.auth.Principal;
import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.security.LoginFixture;
import io.patchbay.security.RealmFixture;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.spi.realm.LoginAttempt;
import io.patchbay.spi.token.TokenSubject;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

@Tag("slow")
class RealmLoginAttemptTest {
    private static final String KEY = "ab".repeat(32);
    private static final String REMOTE_ADDRESS = "192.0.2.1";
    private static final String LOOPBACK = "127.0.0.1";
    private static final String REALMS =
            """
            [{"uri": "com.realm",
              "authmethods": ["anonymous", "password", "wampcra", "wamp-scram", "cryptosign",
                "trust", "tls"],
              "password_opts": {"params": {"iterations": 1, "memory": 8}},
              "users": [
                {"username": "joe", "password": "secret", "aliases": ["josef"]},
                {"username": "kim", "authorized_keys": ["%s"]},
                {"username": "tom", "password": "secret", "enabled": false},
                {"username": "local", "password": "secret"},
                {"username": "none"}],
              "sources": [
                {"usernames": "all", "authmethod": "password", "cidr": "0.0.0.0/0"},
                {"usernames": "all", "authmethod": "cryptosign", "cidr": "0.0.0.0/0"},
                {"usernames": ["local"], "authmethod": "trust", "cidr": "127.0.0.0/8"},
                {"usernames": ["joe"], "authmethod": "tls", "cidr": "192.0.2.0/24"},
                {"usernames": "anonymous", "authmethod": "anonymous", "cidr": "127.0.0.0/8"}]},
             {"uri": "com.scram", "authmethods": ["wamp-scram"],
              "password_opts": {"params": {"kdf": "pbkdf2", "iterations": 5000}},
              "users": [{"username": "joe", "password": "secret"}],
              "sources": [{"usernames": "all", "authmethod": "wamp-scram", "cidr": "0.0.0.0/0"}]},
             {"uri": "com.far", "authmethods": ["password", "jwt"],
              "users": [{"username": "local"}],
              "sources": [
                {"usernames": "all", "authmethod": "jwt", "cidr": "10.0.0.0/8"},
                {"usernames": ["local"], "authmethod": "password", "cidr": "192.0.2.0/24"},
                {"usernames": ["local"], "authmethod": "jwt", "cidr": "127.0.0.0/8"}]},
             {"uri": "com.closed", "allow_connections": false, "authmethods": ["password"],
              "password_opts": {"params": {"iterations": 1, "memory": 8}},
              "users": [{"username": "joe", "password": "secret"}],
              "sources": [{"usernames": "all", "authmethod": "password", "cidr": "0.0.0.0/0"}]}]
            """
                    .formatted(KEY);

    private final LoginFixture loginFixture =
            new LoginFixture(new LoginService.ThrottleSettings(10, 3));
    private final RealmFixture realmFixture = new RealmFixture(REALMS, loginFixture);

    private LoginAttempt login(@Nullable String authid) {
        return login("com.realm", authid, LOOPBACK);
    }

    private LoginAttempt login(String realm, @Nullable String authid, String address) {
        try {
            return realmFixture
                    .security(realm)
                    .login(authid, TestClient.from(InetAddress.getByName(address)));
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }

    private static Principal principal(LoginAttempt login) {
        return login.principal("password", 1, Dict.EMPTY).toCompletableFuture().join();
    }

    private static boolean verify(Principal principal, String password) {
        return principal.verifyPassword(password).toCompletableFuture().join();
    }

    private static JoinDecision authorizeJoin(LoginAttempt login, String authid, String method) {
        return login.authorizeJoin(
                new Identity(authid, "", method, Identity.REALM_USER, Dict.EMPTY), Dict.EMPTY);
    }

    @Test
    void pendingLoginUsesTheCurrentPolicy() {
        LoginAttempt user = login("joe");
        LoginAttempt anonymous = login(null);
        var guest = new Identity("guest", "anonymous", "anonymous", "anonymous", Dict.EMPTY);
        assertThat(anonymous.authorizeJoin(guest, Dict.EMPTY))
                .isInstanceOf(JoinDecision.Admitted.class);

        realmFixture.loadRealms(REALMS.replace("0.0.0.0/0", "10.0.0.0/8").replace("127.", "10."));

        assertThat(authorizeJoin(user, "joe", "password"))
                .isEqualTo(JoinDecision.AUTHENTICATION_FAILED);
        assertThat(anonymous.authorizeJoin(guest, Dict.EMPTY))
                .isEqualTo(JoinDecision.AUTHENTICATION_FAILED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"new", "disabled", "remote"})
    void acceptsTokenThatArrivesWithTheChangeThatAdmitsItsUser(String username) {
        String realm =
                """
                [{"uri": "com.realm", "users": [%s],
                  "sources": [{"usernames": %s, "authmethod": "ticket", "cidr": "0.0.0.0/0"}]}]
                """;
        var arrival = new CompletableFuture<Optional<TokenSubject>>();
        var fixture =
                new RealmFixture(
                        realm.formatted(
                                "{\"username\": \"disabled\", \"enabled\": false}, {\"username\": \"remote\"}",
                                "[\"disabled\"]"),
                        new LoginFixture(
                                LoginService.ThrottleSettings.DEFAULT,
                                (uri, kind, token) -> arrival));
        var security = fixture.security("com.realm");
        LoginAttempt attempt =
                security.login(username, TestClient.from(InetAddress.getLoopbackAddress()));
        var verified =
                attempt.principal("ticket", 1, Dict.EMPTY)
                        .thenCompose(user -> user.verifyToken(TokenKind.TICKET, "token", "ticket"));

        fixture.loadRealms(realm.formatted("{\"username\": \"" + username + "\"}", "\"all\""));
        var login =
                security.account(username).orElseThrow().authentication(security.uri(), "ticket");
        arrival.complete(Optional.of(TokenSubject.ofUser(username, login)));

        Identity identity = verified.toCompletableFuture().join().orElseThrow();
        assertThat(attempt.authorizeJoin(identity, Dict.EMPTY))
                .isInstanceOf(JoinDecision.Admitted.class);
        assertThat(attempt.confirmJoin(identity)).isTrue();
    }

    @Test
    void verifiesUserPassword() {
        Principal joe = principal(login("joe"));

        assertThat(joe.username()).isEqualTo("joe");
        assertThat(joe.has(CredentialType.PASSWORD)).isTrue();
        assertThat(joe.has(CredentialType.SCRAM)).isTrue();
        assertThat(joe.has(CredentialType.CRA)).isTrue();
        assertThat(joe.has(CredentialType.KEY)).isFalse();
        assertThat(verify(joe, "secret")).isTrue();
        assertThat(verify(joe, "Secret")).isFalse();
        assertThat(joe.scram().kdf()).isEqualTo("argon2id13");
        assertThat(joe.scram().memory()).isEqualTo(8);
        assertThat(joe.cra().iterations()).isEqualTo(10_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"josef", "JOSEF", "Joe"})
    void resolvesUsernameAndAliasIgnoringCase(String authid) {
        assertThat(principal(login(authid)).username()).isEqualTo("joe");
        assertThat(verify(principal(login(authid)), "secret")).isTrue();
    }

    @Test
    void exposesAuthorizedKeys() {
        Principal kim = principal(login("kim"));

        assertThat(kim.has(CredentialType.KEY)).isTrue();
        assertThat(kim.has(CredentialType.PASSWORD)).isFalse();
        assertThat(kim.authorizedKeys()).hasSize(1);
        assertThat(kim.authorizedKeys().get(0)).hasSize(32).containsOnly(0xab);
        assertThat(verify(kim, "")).isFalse();
    }

    @Test
    void storesNoCraKeyWhenRealmDisallowsCra() {
        Principal joe =
                login("com.scram", "joe", LOOPBACK)
                        .principal("wamp-scram", 1, Dict.EMPTY)
                        .toCompletableFuture()
                        .join();

        assertThat(joe.has(CredentialType.CRA)).isFalse();
        assertThat(joe.scram().kdf()).isEqualTo("pbkdf2");
        assertThat(joe.scram().iterations()).isEqualTo(5000);
        assertThat(verify(joe, "secret")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"nobody", "tom", "x", "no such name, and far too long for one"})
    void usesDummyPrincipalForUnknownOrDisabledUser(String authid) {
        Principal dummy = principal(login(authid));

        for (CredentialType credential : CredentialType.values()) {
            assertThat(dummy.has(credential)).isTrue();
        }
        assertThat(verify(dummy, "secret")).isFalse();
        assertThat(dummy.authorizedKeys()).isEmpty();
        assertThat(dummy.cra()).isEqualTo(principal(login(authid)).cra());
        assertThat(dummy.scram()).isEqualTo(principal(login(authid)).scram());
        assertThat(dummy.scram().kdf()).isEqualTo("argon2id13");
        assertThat(dummy.scram().memory()).isEqualTo(8);
        assertThat(dummy.username()).isEqualTo(authid);
    }

    @Test
    void hashesOnceWhetherOrNotUserExists() {
        for (String authid : new String[] {"joe", "kim", "tom", "nobody"}) {
            long before = loginFixture.hashExecutor().hashCount();

            verify(principal(login(authid)), "guess");

            assertThat(loginFixture.hashExecutor().hashCount() - before).as(authid).isOne();
        }
    }

    @Test
    void hasNoCredentialsWithoutAuthid() {
        Principal unnamed = principal(login(null));

        for (CredentialType credential : CredentialType.values()) {
            assertThat(unnamed.has(credential)).isFalse();
        }
    }

    @Test
    void allowsMethodOnlyIfRealmAndSourcePermitIt() {
        assertThat(login("joe").allowsMethod("password")).isTrue();
        assertThat(login("joe").allowsMethod("wampcra")).isFalse();
        assertThat(login("joe").allowsMethod("ticket")).isFalse();

        assertThat(login("local").allowsMethod("trust")).isTrue();
        assertThat(login("com.realm", "local", REMOTE_ADDRESS).allowsMethod("trust")).isFalse();
        assertThat(login("joe").allowsMethod("tls")).isFalse();
        assertThat(login("com.realm", "joe", REMOTE_ADDRESS).allowsMethod("tls")).isTrue();
        assertThat(login(null).allowsMethod("anonymous")).isTrue();
        assertThat(login("com.realm", null, REMOTE_ADDRESS).allowsMethod("anonymous")).isFalse();
        assertThat(login("com.closed", "joe", LOOPBACK).allowsMethod("password")).isFalse();
    }

    @Test
    void offersUnknownUserTheMethodsOfAnyUser() {
        assertThat(login("nobody").allowsMethod("trust")).isTrue();
        assertThat(login("com.realm", "nobody", REMOTE_ADDRESS).allowsMethod("trust")).isFalse();
        assertThat(login("nobody").allowsMethod("ticket")).isFalse();
        assertThat(authorizeJoin(login("nobody"), "nobody", "trust"))
                .isEqualTo(JoinDecision.AUTHENTICATION_FAILED);
    }

    @Test
    void checksSourcesOfAuthenticatedIdentity() {
        assertThat(authorizeJoin(login("com.realm", null, REMOTE_ADDRESS), "joe", "tls"))
                .isInstanceOf(JoinDecision.Admitted.class);
        assertThat(authorizeJoin(login("com.realm", null, REMOTE_ADDRESS), "kim", "tls"))
                .isEqualTo(JoinDecision.AUTHENTICATION_FAILED);
        assertThat(authorizeJoin(login("com.realm", null, LOOPBACK), "joe", "tls"))
                .isEqualTo(JoinDecision.AUTHENTICATION_FAILED);
    }

    @Test
    void rejectsDisabledUserAfterAuthentication() {
        assertThat(authorizeJoin(login("tom"), "tom", "password"))
                .isEqualTo(JoinDecision.AUTHENTICATION_FAILED);
    }

    @Test
    void throttlesOnlyTheAuthidWithRepeatedFailures() {
        for (String authid : new String[] {"joe", "nobody"}) {
            for (int i = 0; i < 3; i++) {
                assertThat(rejection(login(authid), "password")).isEmpty();
                fail(login(authid), "password");
            }

            assertThat(rejection(login(authid), "password"))
                    .hasValueSatisfying(RealmLoginAttemptTest::assertThrottled);
            assertThat(rejection(login(authid.toUpperCase(Locale.ROOT)), "password")).isPresent();
            loginFixture.advance(Duration.ofSeconds(1));
            assertThat(rejection(login(authid), "password")).isEmpty();
        }
        assertThat(rejection(login("kim"), "password")).isEmpty();
        assertThat(rejection(login("com.scram", "joe", LOOPBACK), "password")).isEmpty();
        assertThat(metrics())
                .containsEntry("patchbay_logins_failed_total[]", 6.0)
                .containsEntry("patchbay_logins_throttled_total[scope, authid]", 4.0);
    }

    @ParameterizedTest
    @CsvSource({
        "joe, anonymous, anonymous",
        "nobody, anonymous, anonymous",
        "joe, guest, password",
        "nobody, guest, password"
    })
    void loginAsAnotherIdentityDoesNotResetThrottleOfClaimedAuthid(
            String claimed, String role, String method) {
        fail(login(claimed), "password");
        fail(login(claimed), "password");

        var other = new Identity("eve", role, method, "dynamic", Dict.EMPTY);
        assertThat(login(claimed).authorizeJoin(other, Dict.EMPTY))
                .isInstanceOf(JoinDecision.Admitted.class);
        fail(login(claimed), "password");

        assertThat(rejection(login(claimed), "password")).isPresent();
    }

    private static void assertThrottled(JoinDecision.Rejected rejected) {
        assertThat(rejected.reason()).isEqualTo(JoinDecision.AUTHENTICATION_FAILED.reason());
        assertThat(rejected.message()).contains("try again later");
    }

    @Test
    void throttlesAddressWithRepeatedFailures() {
        for (int i = 0; i < 10; i++) {
            fail(login("user" + i), "password");
        }

        assertThat(rejection(login("joe"), "password")).isPresent();
        assertThat(rejection(login("com.scram", "joe", LOOPBACK), "password")).isEmpty();
        assertThat(rejection(login("com.realm", "joe", REMOTE_ADDRESS), "password")).isEmpty();
        assertThat(rejection(login(null), "cryptosign")).isEmpty();
        assertThat(metrics()).containsEntry("patchbay_logins_throttled_total[scope, address]", 1.0);
    }

    @Test
    void resetsFailureCountAfterSuccessfulLogin() {
        fail(login("joe"), "password");
        fail(login("joe"), "password");

        assertThat(authorizeJoin(login("joe"), "joe", "password"))
                .isInstanceOf(JoinDecision.Admitted.class);

        fail(login("joe"), "password");
        fail(login("joe"), "password");
        assertThat(rejection(login("joe"), "password")).isEmpty();
    }

    @Test
    void keepsPasswordRecordOnReloadUnlessPasswordChanges() {
        var before = principal(login("joe")).scram();

        realmFixture.loadRealms(REALMS.replace("\"username\": \"none\"", "\"username\": \"some\""));

        assertThat(principal(login("joe")).scram()).isEqualTo(before);
        realmFixture.loadRealms(
                REALMS.replace(
                        "\"password\": \"secret\", \"aliases\"",
                        "\"password\": \"another\", \"aliases\""));
        assertThat(principal(login("joe")).scram()).isNotEqualTo(before);
        assertThat(verify(principal(login("joe")), "another")).isTrue();
    }

    private Map<String, Double> metrics() {
        var metrics = new TreeMap<String, Double>();
        loginFixture
                .loginService()
                .collect(
                        new MetricSource.Sink() {
                            @Override
                            public void counter(
                                    String name, String help, double value, String... labels) {
                                metrics.put(name + Arrays.toString(labels), value);
                            }

                            @Override
                            public void gauge(
                                    String name, String help, double value, String... labels) {
                                metrics.put(name + Arrays.toString(labels), value);
                            }
                        });
        return metrics;
    }

    @Test
    void exemptionEndsWhenAliasPassesToAnotherUser() {
        authorizeJoin(login("josef"), "joe", "password");
        for (int i = 0; i < 10; i++) {
            fail(login("user" + i), "password");
        }
        assertThat(rejection(login("josef"), "password")).isEmpty();

        realmFixture.loadRealms(
                REALMS.replace(", \"aliases\": [\"josef\"]", "")
                        .replace("\"none\"", "\"none\", \"aliases\": [\"josef\"]"));

        assertThat(rejection(login("josef"), "password")).isPresent();
    }

    @Test
    void saltOfDeclaredUserDoesNotProveThatItExists() {
        long lookAlikes =
                IntStream.range(0, 40)
                        .mapToObj(i -> "user" + i)
                        .filter(
                                name -> {
                                    var declared =
                                            loginFixture
                                                    .hashExecutor()
                                                    .hashDeterministic(
                                                            "com.realm",
                                                            name,
                                                            "secret",
                                                            realmFixture
                                                                    .security("com.realm")
                                                                    .policy()
                                                                    .passwordOptions());
                                    Principal dummy = principal(login(name));
                                    return Arrays.equals(
                                                    declared.scram().salt(), dummy.scram().salt())
                                            && declared.cra().salt().equals(dummy.cra().salt());
                                })
                        .count();

        assertThat(lookAlikes).isBetween(10L, 30L);
    }

    @Test
    void failuresDoNotLockOutOtherAddressesOrListeners() {
        for (int i = 0; i < 10; i++) {
            fail(login("joe"), "password");
        }
        ConnectionInfo local = TestClient.local();
        var otherListener =
                new ConnectionInfo(local.transport(), "admin", local.remote(), false, List.of());

        assertThat(rejection(login("joe"), "password")).isPresent();
        assertThat(rejection(login("com.realm", "joe", REMOTE_ADDRESS), "password")).isEmpty();
        assertThat(
                        rejection(
                                realmFixture.security("com.realm").login("joe", otherListener),
                                "password"))
                .isEmpty();
    }

    @Test
    void knownUserIsExemptFromAddressThrottleUntilItFails() {
        authorizeJoin(login("joe"), "joe", "password");
        for (int i = 0; i < 10; i++) {
            fail(login("user" + i), "password");
        }

        assertThat(rejection(login("joe"), "password")).isEmpty();
        fail(login("joe"), "password");
        assertThat(rejection(login("joe"), "password")).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ticket", "cookie", "oauth2", "jwt"})
    void signedTokensNeitherCauseNorSufferThrottling(String method) {
        for (int i = 0; i < 10; i++) {
            fail(login("joe"), method);
        }
        assertThat(rejection(login("joe"), "password")).isEmpty();

        for (int i = 0; i < 10; i++) {
            fail(login("joe"), "password");
        }
        assertThat(rejection(login("joe"), method)).isEmpty();
    }

    @Test
    void appliesUserSourcesToExternalIdentityWithSameName() {
        assertThat(authorizeExternalJoin("local", "192.0.2.1"))
                .isEqualTo(JoinDecision.AUTHENTICATION_FAILED);
        assertThat(authorizeExternalJoin("local", LOOPBACK))
                .isInstanceOf(JoinDecision.Admitted.class);
    }

    @Test
    void namesClaimedRolesThatAreNotGroups() {
        LoginAttempt login = login("com.far", null, "10.0.0.1");

        login.authorizeJoin(
                Identity.ofExternal("https://idp#Ann", List.of("x", "y"), "jwt", "jwt"),
                Dict.EMPTY);

        assertThat(login.failureReason("jwt")).endsWith("is a group of the realm: [x, y]");
    }

    @Test
    void namesExternalIdThatIsNotLinked() {
        LoginAttempt login = login("com.far", null, "10.0.0.1");

        assertThat(login.authorizeJoin(Identity.ofUser("https://idp#Ann", "jwt"), Dict.EMPTY))
                .isEqualTo(JoinDecision.AUTHENTICATION_FAILED);
        assertThat(login.failureReason("jwt")).isEqualTo("no user has the alias https://idp#Ann");
    }

    @Test
    void requiresSourceForAllOfExternalIdentityWithoutUser() {
        LoginAttempt login = login("com.far", null, LOOPBACK);
        var stranger = new Identity("stranger", "guest", "jwt", "elsewhere", Dict.EMPTY);

        assertThat(login.authorizeJoin(stranger, Dict.EMPTY))
                .isEqualTo(JoinDecision.AUTHENTICATION_FAILED);
        assertThat(login.failureReason("jwt")).startsWith("no source allows");
        assertThat(authorizeExternalJoin("stranger", "10.0.0.1"))
                .isInstanceOf(JoinDecision.Admitted.class);
    }

    private JoinDecision authorizeExternalJoin(String authid, String address) {
        return login("com.far", null, address)
                .authorizeJoin(
                        new Identity(authid, "guest", "jwt", "elsewhere", Dict.EMPTY), Dict.EMPTY);
    }
}
