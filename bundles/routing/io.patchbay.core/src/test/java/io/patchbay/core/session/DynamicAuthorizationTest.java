package io.patchbay.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.AuthorizationRequest;
import io.patchbay.api.permission.AuthorizerDecision;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.core.RouterKit;
import io.patchbay.security.dynamic.AuthProcedureClient;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

class DynamicAuthorizationTest {
    private static final String PROCEDURE = "com.example.authorize";
    private static final String REALM =
            """
            [{"uri": "realm1", "authmethods": ["anonymous", "ticket"],
              "dynamic_authorizer": "com.example.authorize",
              "groups": [{"name": "staff"}],
              "sources": [
                {"usernames": "anonymous", "authmethod": "anonymous", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "ticket", "cidr": "127.0.0.0/8"}],
              "grants": [
                {"roles": ["anonymous"], "uri": "", "match": "prefix",
                  "permissions": ["wamp.register"]},
                {"roles": ["staff"], "uri": "com.", "match": "prefix",
                  "permissions": ["wamp.call", "wamp.publish", "wamp.subscribe", "wamp.register",
                    "wamp.unsubscribe"]}]}]
            """;

    private static final Map<String, Object> CACHED_ALLOW = Map.of("allow", true, "cache", true);

    private final RouterKit kit = new RouterKit();
    private final TestClient backend;
    private final TestClient client;

    DynamicAuthorizationTest() {
        kit.realms(REALM);
        backend = kit.join();
        backend.register(PROCEDURE);
        client = kit.joinAs(0, "joe", "staff");
    }

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    private Message.Invocation nextInvocation() {
        return backend.next(Message.Invocation.class);
    }

    private void subscribe(TestClient subscriber, String topic) {
        subscriber.send(new Message.Subscribe(subscriber.nextRequest(), Dict.EMPTY, Uri.of(topic)));
    }

    private Uri nextError() {
        return client.next(Message.Error.class).error();
    }

    @Test
    void cachedDecisionDoesNotRetainTheIdentity() {
        var roles = new WeakReference<>(cacheDecisionForRoles("staff", "other"));
        System.gc();

        assertThat(roles.get()).isNull();
    }

    private List<String> cacheDecisionForRoles(String... roles) {
        Identity identity = Identity.ofExternal("ann", List.of(roles), "ticket", "test");
        var request =
                new AuthorizationRequest(
                        Action.CALL, Uri.of("com.a"), MatchPolicy.EXACT, Dict.EMPTY, 0, null);
        var decision = kit.realm().policy().security().permissions(identity).askAuthorizer(request);
        backend.yield(nextInvocation().request(), CACHED_ALLOW);
        kit.settle();
        assertThat(decision).isCompletedWithValue(AuthorizerDecision.ALLOW);
        return identity.roles();
    }

    @Test
    void passesSessionUriAndActionToAuthorizer() {
        client.send(
                new Message.Subscribe(
                        client.nextRequest(), Dict.of("match", "prefix"), Uri.of("com.news.")));

        Message.Invocation invocation = nextInvocation();

        assertThat(invocation.payload().args().subList(1, 4))
                .containsExactly("com.news.", "subscribe", Map.of("match", "prefix"));
        @SuppressWarnings("unchecked")
        var sessionDetails = (Map<String, Object>) invocation.payload().args().get(0);
        assertThat(sessionDetails)
                .containsEntry("realm", "realm1")
                .containsEntry("authid", "joe")
                .containsEntry("authrole", "staff")
                .containsEntry("session", client.session())
                .containsKeys("authextra", "transport");
        backend.yield(invocation.request(), true);
        client.next(Message.Subscribed.class);
    }

    @Test
    void rejectsDeniedRequest() {
        subscribe(client, "com.news");

        backend.yield(nextInvocation().request(), false);

        assertThat(nextError()).isEqualTo(WampError.NOT_AUTHORIZED);
    }

    @Test
    void skipsAuthorizerIfGrantsDeny() {
        subscribe(client, "org.news");

        assertThat(nextError()).isEqualTo(WampError.NOT_AUTHORIZED);
        assertThat(backend.received()).isEmpty();
    }

    @Test
    void queuesMessagesWhileAuthorizationIsPending() {
        subscribe(client, "com.news");
        client.call("com.nowhere");
        client.send(new Message.Goodbye(Dict.EMPTY, WampError.CLOSE_REALM));
        assertThat(client.received()).isEmpty();

        backend.yield(nextInvocation().request(), true);
        client.next(Message.Subscribed.class);
        backend.yield(nextInvocation().request(), true);

        assertThat(nextError()).isEqualTo(WampError.NO_SUCH_PROCEDURE);
        client.next(Message.Goodbye.class);
    }

    @Test
    void preservesEventOrder() {
        subscribe(client, "com.news");
        backend.yield(nextInvocation().request(), true);
        client.next(Message.Subscribed.class);
        TestClient publisher = kit.joinAs(0, "kim", "staff");
        for (int i = 0; i < 3; i++) {
            publisher.publish("com.news", (long) i);
        }
        kit.settle();
        for (int i = 0; i < 3; i++) {
            backend.yield(nextInvocation().request(), true);
        }
        assertThat(client.received(Message.Event.class))
                .extracting(event -> event.payload().args().get(0))
                .containsExactly(0L, 1L, 2L);
        assertThat(backend.received()).isEmpty();
    }

    @Test
    void cachesDecisionOnRequestPerIdentityUntilExpiry() {
        subscribe(client, "com.news");
        backend.yield(nextInvocation().request(), CACHED_ALLOW);
        client.next(Message.Subscribed.class);

        TestClient secondSession = kit.joinAs(0, "joe", "staff");
        subscribe(secondSession, "com.news");
        secondSession.next(Message.Subscribed.class);
        TestClient kim = kit.joinAs(0, "kim", "staff");
        subscribe(kim, "com.news");
        backend.yield(nextInvocation().request(), false);
        kim.next(Message.Error.class);

        kit.advanceAuthCacheClock(Duration.ofSeconds(61));
        subscribe(secondSession, "com.news");
        backend.yield(nextInvocation().request(), false);
        secondSession.next(Message.Error.class);
    }

    @Test
    void doesNotCacheByDefault() {
        for (boolean allow : new boolean[] {true, false}) {
            client.call("com.nowhere");
            backend.yield(nextInvocation().request(), Map.of("allow", allow));
            assertThat(nextError())
                    .isEqualTo(allow ? WampError.NO_SUCH_PROCEDURE : WampError.NOT_AUTHORIZED);
        }
    }

    @ParameterizedTest
    @MethodSource("invalidResults")
    void deniesOnInvalidResult(Object result) {
        subscribe(client, "com.news");

        backend.yield(nextInvocation().request(), result);
        assertThat(nextError()).isEqualTo(WampError.AUTHORIZATION_FAILED);
    }

    static Stream<Object> invalidResults() {
        return Stream.of(1L, "true", List.of(true), Map.of(), Map.of("allow", "yes"));
    }

    @Test
    void asksAgainAfterAuthorizerError() {
        subscribe(client, "com.news");
        backend.fail(nextInvocation().request(), "com.example.error");
        assertThat(nextError()).isEqualTo(WampError.AUTHORIZATION_FAILED);

        subscribe(client, "com.news");
        backend.yield(nextInvocation().request(), true);
        client.next(Message.Subscribed.class);
    }

    @Test
    void deniesOnAuthorizerTimeout() {
        kit.authProcedures().setLimits(new AuthProcedureClient.Limits(10, Duration.ofMillis(1)));
        subscribe(client, "com.news");
        nextInvocation();

        kit.advance(Duration.ofSeconds(1));
        assertThat(nextError()).isEqualTo(WampError.AUTHORIZATION_FAILED);
    }

    @Test
    void discardsPendingRequestAfterDisconnect() {
        subscribe(client, "com.news");
        Message.Invocation invocation = nextInvocation();
        client.disconnect();

        backend.yield(invocation.request(), true);
        kit.settle();

        assertThat(kit.realm().broker().subscriptionCount()).isZero();
    }

    @Test
    void abortsOnQueuedProtocolViolation() {
        subscribe(client, "com.news");
        client.send(new Message.Subscribe(4711, Dict.EMPTY, Uri.of("com.news")));
        backend.yield(nextInvocation().request(), true);

        client.next(Message.Subscribed.class);
        backend.yield(nextInvocation().request(), true);
        assertThat(client.next(Message.Abort.class).reason())
                .isEqualTo(WampError.PROTOCOL_VIOLATION);
    }

    @Test
    void authorizesInProcessSessions() {
        LocalSession local = kit.local("staff");
        var rejected =
                local.call(Uri.of("com.nowhere"), Dict.EMPTY, Payload.EMPTY).toCompletableFuture();
        kit.settle();
        assertThat(rejected).isNotDone();

        backend.yield(nextInvocation().request(), false);
        kit.settle();

        assertThat(rejected).isCompletedExceptionally();
    }

    @Test
    void usesOnlyGrantsAfterAuthorizerIsRemoved() {
        kit.realms(REALM.replace("\"dynamic_authorizer\": \"com.example.authorize\",", ""));

        assertThat(client.subscribe("com.news")).isPositive();
        assertThat(backend.received()).isEmpty();
    }

    /** The authorizer's responses must not queue behind its own requests. */
    @Test
    void doesNotDeadlockOnAuthorizersOwnRequests() {
        subscribe(client, "com.news");
        Message.Invocation clientCheck = nextInvocation();
        backend.send(
                new Message.Register(backend.nextRequest(), Dict.EMPTY, Uri.of("com.example.b")));
        Message.Invocation backendCheck = nextInvocation();

        backend.yield(clientCheck.request(), true);
        client.next(Message.Subscribed.class);
        backend.yield(backendCheck.request(), true);

        backend.next(Message.Registered.class);
    }

    @Test
    void pausesReadingWhenQueueIsLarge() {
        subscribe(client, "com.news");
        Message.Invocation invocation = nextInvocation();
        int sent = 0;
        while (client.connection().isReading()) {
            client.publish("com.news");
            kit.settle();
            assertThat(++sent).isLessThan(10_000);
        }
        assertThat(sent).isGreaterThan(100);

        backend.yield(invocation.request(), true);
        backend.yield(nextInvocation().request(), CACHED_ALLOW);
        kit.settle();

        assertThat(client.connection().isReading()).isTrue();
    }

    @Test
    void passesRequestOptionsAndDisclosesPublisherOnRequest() {
        subscribe(client, "com.news");
        backend.yield(nextInvocation().request(), true);
        client.next(Message.Subscribed.class);
        TestClient kim = kit.joinAs(0, "kim", "staff");

        for (boolean disclose : new boolean[] {true, false}) {
            kim.send(
                    new Message.Publish(
                            kim.nextRequest(),
                            Dict.of("retain", true),
                            Uri.of("com.news"),
                            Payload.EMPTY));
            Message.Invocation check = nextInvocation();
            assertThat(check.payload().args().get(3))
                    .isEqualTo(Map.of("retain", true, "match", "exact"));
            backend.yield(check.request(), Map.of("allow", true, "disclose", disclose));

            assertThat(client.next(Message.Event.class).details().string("publisher_authid"))
                    .isEqualTo(disclose ? "kim" : null);
        }
    }

    @ParameterizedTest
    @CsvSource({"on_request, kim", "never,"})
    void disclosesCallerOnRequestUnlessRealmForbidsIt(String policy, String disclosed) {
        kit.realms(
                REALM.replace(
                        "\"groups\"", "\"caller_disclosure\": \"" + policy + "\", \"groups\""));
        client.send(new Message.Register(client.nextRequest(), Dict.EMPTY, Uri.of("com.add")));
        backend.yield(nextInvocation().request(), true);
        client.next(Message.Registered.class);

        kit.joinAs(0, "kim", "staff").call("com.add");
        backend.yield(nextInvocation().request(), Map.of("allow", true, "disclose", true));

        assertThat(client.next(Message.Invocation.class).details().string("caller_authid"))
                .isEqualTo(disclosed);
    }

    @Test
    void keepsConcurrentDecisionsForOneIdentityApart() {
        TestClient secondSession = kit.joinAs(0, "joe", "staff");
        subscribe(client, "com.news");
        long first = nextInvocation().request();
        subscribe(secondSession, "com.news");
        long second = nextInvocation().request();

        backend.yield(first, false);
        backend.yield(second, true);

        assertThat(nextError()).isEqualTo(WampError.NOT_AUTHORIZED);
        secondSession.next(Message.Subscribed.class);
    }

    @Test
    void deniesRequestWhoseGrantWasRevokedWhileWaiting() {
        subscribe(client, "com.news");
        long check = nextInvocation().request();
        kit.realms(REALM.replace("\"uri\": \"com.\"", "\"uri\": \"org.\""));

        backend.yield(check, true);

        assertThat(nextError()).isEqualTo(WampError.NOT_AUTHORIZED);
    }

    @Test
    void asksAuthorizerWhenTestamentIsAddedAndPublished() {
        kit.realms(REALM.replace("\"uri\": \"com.\"", "\"uri\": \"\""));
        subscribe(client, "com.gone");
        backend.yield(nextInvocation().request(), true);
        client.next(Message.Subscribed.class);
        TestClient kim = kit.joinAs(0, "kim", "staff");

        kim.call("wamp.session.add_testament", "com.gone", List.of(), Map.of());
        backend.yield(nextInvocation().request(), true);
        backend.yield(nextInvocation().request(), true);
        kim.next(Message.Result.class);
        kim.disconnect();
        backend.yield(nextInvocation().request(), true);

        client.next(Message.Event.class);
    }

    @Test
    void asksAuthorizerOnlyAboutTheTopicOfPresence() {
        kit.setPresenceRunning(true);

        client.call("wamp.presence.enter", "com.room");
        backend.yield(nextInvocation().request(), false);
        assertThat(client.next(Message.Error.class).error()).isEqualTo(WampError.NOT_AUTHORIZED);

        client.call("wamp.presence.read", "com.room");
        backend.yield(nextInvocation().request(), true);
        client.next(Message.Result.class);
    }

    @Test
    void doesNotEnterATopicThatWasLeftDuringTheAuthorization() {
        kit.setPresenceRunning(true);
        client.call("wamp.presence.enter", "com.room");
        client.call("wamp.presence.leave", "com.room");
        client.next(Message.Result.class);

        backend.yield(nextInvocation().request(), true);

        assertThat(client.next(Message.Error.class).error()).isEqualTo(WampError.CANCELED);
    }

    private static String withRoleAuthorizer() {
        return REALM.replace(
                        "\"dynamic_authorizer\": \"com.example.authorize\"",
                        "\"role_authorizers\": {\"Staff\": \"com.example.authorize\"}")
                .replace(
                        "[{\"name\": \"staff\"}]",
                        "[{\"name\": \"staff\"}, {\"name\": \"leads\", \"groups\": [\"staff\"]}]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"staff", "leads"})
    void asksRoleAuthorizerOnlyForItsRoleAndSubgroups(String role) {
        kit.realms(withRoleAuthorizer());
        backend.register("com.example.unchecked");
        TestClient member = kit.joinAs(0, "kim", role);

        subscribe(member, "com.news");
        backend.yield(nextInvocation().request(), false);

        assertThat(member.next(Message.Error.class).error()).isEqualTo(WampError.NOT_AUTHORIZED);
    }

    @Test
    void roleCannotRegisterItsOwnAuthorizer() {
        kit.realms(withRoleAuthorizer());
        backend.disconnect();
        kit.untrack(backend);

        client.send(new Message.Register(client.nextRequest(), Dict.EMPTY, Uri.of(PROCEDURE)));

        assertThat(nextError()).isEqualTo(WampError.AUTHORIZATION_FAILED);
    }
}
