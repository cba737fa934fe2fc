package io.patchbay.core.connection;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.CraKey;
import io.patchbay.api.auth.CredentialType;
import io.patchbay.api.auth.Principal;
import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.auth.ticket.TicketAuth;
import io.patchbay.core.RouterKit;
import io.patchbay.security.dynamic.AuthProcedureClient;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

class DynamicAuthenticationTest {
    private static final String PROCEDURE = "com.example.authenticate";
    private static final String REALM =
            """
            [{"uri": "realm1", "authmethods": ["anonymous", "ticket", "wampcra", "cryptosign"],
              "dynamic_authenticators": {"ticket": "com.example.authenticate",
                "wampcra": "com.example.authenticate", "cryptosign": "com.example.authenticate"},
              "users": [{"username": "tom", "enabled": false}],
              "groups": [{"name": "staff"}, {"name": "shop"}],
              "sources": [
                {"usernames": "anonymous", "authmethod": "anonymous", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "ticket", "cidr": "127.0.0.0/8"}],
              "grants": [
                {"roles": ["anonymous"], "uri": "", "match": "prefix",
                  "permissions": ["wamp.register", "wamp.call"]},
                {"roles": ["staff"], "uri": "com.staff.", "match": "prefix",
                  "permissions": ["wamp.subscribe"]}]}]
            """;
    private static final AuthMethod TICKET = new TicketAuth();

    private final RouterKit kit = new RouterKit();
    private final TestClient backend;

    DynamicAuthenticationTest() {
        kit.realms(REALM);
        kit.handshakeService().add("ticket", TICKET);
        backend = kit.join();
        backend.register(PROCEDURE);
    }

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    private TestClient challenged(String authid) {
        return challenged(Dict.of("authid", authid));
    }

    private TestClient challenged(Dict extraDetails) {
        TestClient client = kit.connect();
        Dict details = TestClient.ALL_ROLES.with("authmethods", List.of("ticket"));
        for (var entry : extraDetails.asMap().entrySet()) {
            details = details.with(entry.getKey(), entry.getValue());
        }
        client.send(new Message.Hello(Uri.of(RouterKit.REALM), details));
        client.next(Message.Challenge.class);
        return client;
    }

    private static void authenticate(TestClient client, String ticket) {
        client.send(new Message.Authenticate(ticket, Dict.EMPTY));
    }

    private Message.Invocation nextInvocation() {
        return backend.next(Message.Invocation.class);
    }

    private static void assertUnavailable(TestClient client) {
        client.expectDisconnect(CloseReason.TRY_AGAIN_LATER);
    }

    private static void assertGenericFailure(TestClient client) {
        Message.Abort abort = client.next(Message.Abort.class);
        assertThat(abort.reason()).isEqualTo(WampError.AUTHENTICATION_FAILED);
        assertThat(abort.details().string("message")).isEqualTo("authentication failed");
    }

    @Test
    void passesClientDetailsAndTicketToAuthenticator() {
        TestClient client =
                challenged(
                        Dict.of("authid", "joe")
                                .with("authextra", Map.of("device", "d1"))
                                .with("authrole", "staff"));
        authenticate(client, "let me in");

        Payload request = nextInvocation().payload();

        assertThat(request.args().subList(0, 2)).containsExactly("realm1", "joe");
        @SuppressWarnings("unchecked")
        var details = (Map<String, Object>) request.args().get(2);
        assertThat(details)
                .containsEntry("authmethod", "ticket")
                .containsEntry("ticket", "let me in")
                .containsEntry("authrole", "staff")
                .containsEntry("authextra", Map.of("device", "d1"))
                .containsKey("session");
        assertThat(Dict.of(details).dict("transport").asMap())
                .containsEntry("type", "memory")
                .containsEntry("is_secure", false)
                .containsEntry("address", "127.0.0.1")
                .containsKey("http_headers_received");
        assertThat(Dict.of(details).dict("transport").string("peer")).startsWith("tcp4:127.0.0.1:");
    }

    @Test
    void grantsPermissionsOfReturnedRole() {
        TestClient client = challenged("joe");
        authenticate(client, "let me in");

        backend.yield(nextInvocation().request(), "staff");

        Message.Welcome welcome = client.next(Message.Welcome.class);
        assertThat(welcome.details().string("authid")).isEqualTo("joe");
        assertThat(welcome.details().string("authrole")).isEqualTo("staff");
        assertThat(welcome.details().string("authmethod")).isEqualTo("ticket");
        assertThat(welcome.details().string("authprovider")).isEqualTo("dynamic");
        client.subscribe("com.staff.news");
        client.send(
                new Message.Subscribe(client.nextRequest(), Dict.EMPTY, Uri.of("com.shop.news")));
        assertThat(client.next(Message.Error.class).error()).isEqualTo(WampError.NOT_AUTHORIZED);
    }

    @Test
    void appliesReturnedAuthidRolesAndExtra() {
        TestClient client = challenged("joe@example.com");
        authenticate(client, "let me in");

        backend.yield(
                nextInvocation().request(),
                Map.of(
                        "authid", "joe",
                        "roles", List.of("Staff", "shop"),
                        "extra", Map.of("lang", "en")));

        Message.Welcome welcome = client.next(Message.Welcome.class);
        assertThat(welcome.details().string("authid")).isEqualTo("joe");
        assertThat(welcome.details().string("authrole")).isEqualTo("default");
        assertThat(welcome.details().dict("authextra").asMap()).isEqualTo(Map.of("lang", "en"));
        client.subscribe("com.staff.news");
    }

    @Test
    void abortsWithAuthenticatorsError() {
        TestClient client = challenged("joe");
        authenticate(client, "let me in");

        backend.fail(nextInvocation().request(), "com.example.no_such_user", "who is joe?");

        Message.Abort abort = client.next(Message.Abort.class);
        assertThat(abort.reason()).isEqualTo(Uri.of("com.example.no_such_user"));
        assertThat(abort.details().string("message")).isEqualTo("who is joe?");
    }

    @ParameterizedTest
    @ValueSource(strings = {"wamp.error.authentication_failed", "wamp.error.runtime_error"})
    void withholdsTextOfGenericErrors(String error) {
        TestClient client = challenged("joe");
        authenticate(client, "let me in");

        backend.fail(nextInvocation().request(), error, "secret reasons");

        assertGenericFailure(client);
    }

    @Test
    void reportsOutageIfAuthenticatorIsNotRegistered() {
        backend.disconnect();
        kit.untrack(backend);
        TestClient client = challenged("joe");

        authenticate(client, "let me in");

        assertUnavailable(client);
    }

    @ParameterizedTest
    @MethodSource("invalidResults")
    void rejectsClientOnInvalidResult(Object result) {
        TestClient client = challenged("joe");
        authenticate(client, "let me in");

        backend.yield(nextInvocation().request(), result);

        assertGenericFailure(client);
    }

    static Stream<Object> invalidResults() {
        return Stream.of(
                true,
                7L,
                "",
                "x".repeat(255),
                List.of("staff"),
                Map.of(),
                Map.of("role", ""),
                Map.of("role", 7L),
                Map.of("roles", "staff"),
                Map.of("roles", List.of("staff", 1L)),
                Map.of("role", "staff", "authid", 1L),
                Map.of("role", "staff", "extra", 1L),
                Map.of("role", "staff", "pubkey", "xyz"),
                Map.of("role", "staff", "secret", 5L),
                Map.of("role", "staff", "secret", "s", "salt", "a", "iterations", 0L),
                Map.of("role", "Patchbay.Trusted"),
                Map.of("role", "patchbay.trusted"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ann", "ANN", "annie", "https://id.example.com#4711"})
    void clientCannotChooseNameOfAnotherUserUnlessAuthenticatorAssignsIt(String name) {
        String ann =
                "{\"username\": \"ann\", \"aliases\": [\"annie\"], \"authorized_keys\": [\"%s\"]}, "
                        .formatted("ab".repeat(32));
        kit.realms(REALM.replace("\"users\": [", "\"users\": [" + ann));
        TestClient chosen = challenged(name);
        authenticate(chosen, "let me in");
        backend.yield(nextInvocation().request(), "staff");
        assertGenericFailure(chosen);

        TestClient assigned = challenged(name);
        authenticate(assigned, "let me in");
        backend.yield(nextInvocation().request(), Map.of("role", "staff", "authid", name));
        assigned.next(Message.Welcome.class);
    }

    @Test
    void rejectsDisabledUserRegardlessOfResult() {
        TestClient client = challenged("tom");
        authenticate(client, "let me in");

        backend.yield(nextInvocation().request(), "staff");

        assertGenericFailure(client);
    }

    @ParameterizedTest
    @ValueSource(strings = {"staff", "anonymous"})
    void rejectsClientIfTheOnlySourceIsForAnotherUser(String role) {
        kit.realms(REALM.replace("\"usernames\": \"all\"", "\"usernames\": \"tom\""));
        TestClient client = challenged("joe");
        authenticate(client, "let me in");

        backend.yield(nextInvocation().request(), role);

        assertGenericFailure(client);
    }

    @Test
    void limitsConcurrentAuthenticatorCalls() {
        kit.authProcedures().setLimits(new AuthProcedureClient.Limits(1, Duration.ofMillis(5000)));
        TestClient first = challenged("joe");
        authenticate(first, "let me in");
        TestClient second = challenged("kim");
        authenticate(second, "let me in");

        second.expectDisconnect(CloseReason.TRY_AGAIN_LATER);

        backend.yield(nextInvocation().request(), "staff");
        first.next(Message.Welcome.class);
        assertThat(kit.authProcedures().inFlight()).isZero();
    }

    @Test
    void rejectsClientOnAuthenticatorTimeout() {
        kit.authProcedures().setLimits(new AuthProcedureClient.Limits(10, Duration.ofMillis(1)));
        TestClient client = challenged("joe");
        authenticate(client, "let me in");
        nextInvocation();

        await().untilAsserted(() -> assertUnavailable(client));
    }

    @Test
    void callsAuthenticatorAfterRealmIsRecreated() {
        TestClient before = challenged("joe");
        authenticate(before, "let me in");
        backend.yield(nextInvocation().request(), "staff");
        before.next(Message.Welcome.class);
        kit.realms("[]");
        kit.authProcedures().closeSession(Uri.of(RouterKit.REALM));
        kit.realms(REALM);
        TestClient newBackend = kit.join();
        newBackend.register(PROCEDURE);
        TestClient client = challenged("joe");

        authenticate(client, "let me in");

        newBackend.yield(newBackend.next(Message.Invocation.class).request(), "staff");
        client.next(Message.Welcome.class);
    }

    @Test
    void usesReturnedKeyForCryptosign() {
        var pendingPrincipal = principal("cryptosign");
        backend.yield(
                nextInvocation().request(), Map.of("role", "staff", "pubkey", "ab".repeat(32)));
        kit.settle();

        Principal joe = pendingPrincipal.join();
        assertThat(joe.has(CredentialType.KEY)).isTrue();
        assertThat(joe.authorizedKeys()).hasSize(1);
        assertThat(joe.authorizedKeys().get(0)).hasSize(32).containsOnly(0xab);
        assertThat(joe.identity("cryptosign").authrole()).isEqualTo("staff");
    }

    @Test
    void usesReturnedSecretForWampCra() {
        var pendingPrincipal = principal("wampcra");
        backend.yield(
                nextInvocation().request(),
                Map.of(
                        "role", "staff",
                        "secret", "c2VjcmV0",
                        "salt", "salty",
                        "iterations", 1000L,
                        "keylen", 32L));
        kit.settle();

        Principal joe = pendingPrincipal.join();
        assertThat(joe.has(CredentialType.CRA)).isTrue();
        assertThat(joe.cra().salt()).isEqualTo("salty");
        assertThat(joe.cra().iterations()).isEqualTo(1000);
        assertThat(joe.cra().keyLength()).isEqualTo(32);
        assertThat(joe.cra().secret()).asString().isEqualTo("c2VjcmV0");
    }

    @Test
    void usesDummyCredentialsForUnknownUser() {
        var pendingPrincipal = principal("wampcra");
        backend.fail(nextInvocation().request(), "wamp.error.authentication_failed");
        kit.settle();

        Principal dummy = pendingPrincipal.join();
        assertThat(dummy.has(CredentialType.CRA)).isFalse();
        assertThat(dummy.cra().salt()).isNotEmpty();
        assertThat(dummy.authorizedKeys()).isEmpty();
        assertThat(
                        AuthOutcome.of(
                                dummy.verifyToken(TokenKind.TICKET, "x", "ticket")
                                        .toCompletableFuture()
                                        .getNow(Optional.empty())))
                .isEqualTo(new AuthOutcome.Rejected());
    }

    private CompletableFuture<Principal> principal(String method) {
        CompletionStage<Principal> stage =
                kit.realm()
                        .security()
                        .login("joe", TestClient.local())
                        .principal(method, 1, Dict.of("authid", "joe"));
        kit.settle();
        return stage.toCompletableFuture();
    }

    @Test
    void clientAssignedToAnotherRealmIsRefused() {
        TestClient client = challenged("joe");
        authenticate(client, "let me in");
        backend.yield(nextInvocation().request(), Map.of("realm", "other", "role", "staff"));

        assertGenericFailure(client);
    }

    @Test
    void clientAssignedToTheRequestedRealmIsAdmitted() {
        TestClient client = challenged("joe");
        authenticate(client, "let me in");
        backend.yield(nextInvocation().request(), Map.of("realm", "Realm1", "role", "staff"));

        assertThat(client.next(Message.Welcome.class).details().string("realm"))
                .isEqualTo("realm1");
    }

    @Test
    void usesUnsaltedSecretForWampCra() {
        var pendingPrincipal = principal("wampcra");

        backend.yield(nextInvocation().request(), Map.of("role", "staff", "secret", "plain"));
        kit.settle();

        assertThat(pendingPrincipal.join().cra()).isEqualTo(CraKey.unsalted("plain"));
    }

    @Test
    void assignsAuthidAndOverridesRequestedRole() {
        TestClient client = challenged(Dict.of("authrole", "shop"));
        authenticate(client, "let me in");
        Message.Invocation call = nextInvocation();
        assertThat(call.payload().args().get(1)).isNull();

        backend.yield(call.request(), Map.of("authid", "kim", "role", "staff"));

        assertThat(client.next(Message.Welcome.class).details().asMap())
                .containsEntry("authid", "kim")
                .containsEntry("authrole", "staff");
    }

    @Test
    void rejectsClientWithoutAnyAuthid() {
        TestClient client = challenged(Dict.EMPTY);
        authenticate(client, "let me in");

        backend.yield(nextInvocation().request(), "staff");

        assertGenericFailure(client);
    }

    /** Returns realm1, with the procedure, and the realms a and b, which use it. */
    private static String sharedBy(String sharedWith, String cidrOfB) {
        String tenant =
                """
            {"uri": "%s", "authmethods": ["ticket"],
             "dynamic_authenticators": {"ticket": {"procedure": "com.example.authenticate",
               "realm": "realm1", "default_role": "staff"}},
             "sources": [{"usernames": "all", "authmethod": "ticket", "cidr": "%s"}]},
            """;
        String host =
                REALM.substring(1)
                        .replace(
                                "\"users\"",
                                "\"shared_authenticators\": {\""
                                        + PROCEDURE
                                        + "\": "
                                        + sharedWith
                                        + "}, \"users\"");
        return "[" + tenant.formatted("a", "127.0.0.0/8") + tenant.formatted("b", cidrOfB) + host;
    }

    private TestClient authenticatedIn(String realm) {
        TestClient client = kit.connect();
        Dict details =
                TestClient.ALL_ROLES.with("authmethods", List.of("ticket")).with("authid", "joe");
        client.send(new Message.Hello(Uri.of(realm), details));
        client.next(Message.Challenge.class);
        authenticate(client, "let me in");
        return client;
    }

    @Test
    void callsAuthenticatorInAnotherRealmOnlyIfThatRealmSharesIt() {
        kit.realms(sharedBy("[\"a\"]", "127.0.0.0/8"));

        assertUnavailable(authenticatedIn("b"));
        assertThat(backend.received()).isEmpty();

        TestClient client = authenticatedIn("a");
        Message.Invocation call = nextInvocation();
        assertThat(call.payload().args().getFirst()).isEqualTo("a");
        backend.yield(call.request(), Map.of());
        assertThat(client.next(Message.Welcome.class).details().asMap())
                .containsEntry("realm", "a")
                .containsEntry("authrole", "staff");
    }

    @Test
    void letsAuthenticatorChooseRealmIfHelloNamesNone() {
        kit.realms(sharedBy("[\"a\", \"b\"]", "127.0.0.0/8"));
        kit.handshakeService().setDefaultRealm(Uri.of("a"));
        TestClient client = authenticatedIn("");
        Message.Invocation call = nextInvocation();
        assertThat(call.payload().args().getFirst()).isNull();

        backend.yield(call.request(), Map.of("realm", "b"));

        assertThat(client.next(Message.Welcome.class).details().string("realm")).isEqualTo("b");
    }

    static Stream<String> realmsInWhichBRefusesRedirects() {
        return Stream.of(
                sharedBy("[\"a\"]", "127.0.0.0/8"),
                sharedBy("[\"a\", \"b\"]", "10.0.0.0/8"),
                sharedBy("[\"a\", \"b\"]", "127.0.0.0/8")
                        .replaceFirst("(?s)(\"uri\": \"b\".*?)\"realm\": \"realm1\",", "$1"));
    }

    @ParameterizedTest
    @MethodSource("realmsInWhichBRefusesRedirects")
    void refusesRedirectToRealmThatDoesNotAcceptIt(String realms) {
        kit.realms(realms);
        TestClient client = authenticatedIn("a");

        backend.yield(nextInvocation().request(), Map.of("realm", "b"));

        assertGenericFailure(client);
    }

    /** The expected key is from RFC 7914, section 11. */
    @Test
    void derivesWampCraKeyFromReturnedPassword() {
        var pendingPrincipal = principal("wampcra");

        backend.yield(
                nextInvocation().request(),
                Map.of(
                        "role",
                        "staff",
                        "secret",
                        "passwd",
                        "salt",
                        "salt",
                        "iterations",
                        1L,
                        "keylen",
                        8L));
        kit.settle();

        assertThat(pendingPrincipal.join().craSecrets())
                .contains(Base64.getEncoder().encode(HexFormat.of().parseHex("55ac046e56e3089f")));
    }
}
