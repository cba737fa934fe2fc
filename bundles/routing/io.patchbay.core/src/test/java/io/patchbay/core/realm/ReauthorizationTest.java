package io.patchbay.core.realm;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.access.Decision;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.core.RouterKit;
import io.patchbay.core.ScriptedAuth;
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
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/** Tests that every kind of session loses its subscriptions and registrations with its grants. */
class ReauthorizationTest {
    private static final Uri URI = Uri.of("app.news");
    private static final String REALM =
            """
            [{"uri": "realm1", "authmethods": ["anonymous", "ticket"], %s
              "groups": [{"name": "staff"}], "users": [{"username": "joe", "groups": ["staff"]}],
              "sources": [
                {"usernames": "anonymous", "authmethod": "anonymous", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "ticket", "cidr": "127.0.0.0/8"}],
              "grants": [%s]}]
            """;
    private static final String GRANT =
            """
            {"roles": ["anonymous", "staff"], "uri": "app.",
              "permissions": ["wamp.subscribe", "wamp.register", "wamp.disclose_caller"]}""";
    private static final String DENIAL = GRANT.replace("{", "{\"effect\": \"deny\", ");

    /** Transports, including SSE, differ only below the session. Gateways join in process. */
    private enum Client {
        ANONYMOUS,
        USER,
        EXTERNAL,
        IN_PROCESS
    }

    private enum Check {
        GRANTS_ONLY,
        PLUGIN,
        REALM_AUTHORIZER,
        ROLE_AUTHORIZER,
        CACHED_AUTHORIZER
    }

    private enum Loss {
        DENIED,
        REVOKED
    }

    private final RouterKit kit = new RouterKit();

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    static Stream<Arguments> kinds() {
        var kinds = new ArrayList<Arguments>();
        for (Client client : Client.values()) {
            for (Check check : Check.values()) {
                Stream.of(Loss.values())
                        .forEach(loss -> kinds.add(Arguments.of(client, check, loss)));
            }
        }
        return kinds.stream();
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void endsSubscriptionsAndRegistrationsWithTheirGrant(Client client, Check check, Loss loss) {
        String settings =
                switch (check) {
                    case GRANTS_ONLY, PLUGIN -> "";
                    case ROLE_AUTHORIZER ->
                            "\"role_authorizers\": {\"staff\": \"check\", \"anonymous\": \"check\"},";
                    default -> "\"dynamic_authorizer\": \"check\",";
                };
        kit.realms(REALM.formatted(settings, GRANT));
        LocalSession backend = kit.local(Identity.TRUSTED);
        Payload approval =
                Payload.of(Map.of("allow", true, "cache", check == Check.CACHED_AUTHORIZER));
        backend.register(
                Uri.of("check"),
                Dict.EMPTY,
                (details, payload) -> CompletableFuture.completedStage(approval));
        if (check == Check.PLUGIN) {
            kit.authorizer((session, action, uri, match) -> Decision.ALLOW);
        }
        kit.settle();
        IntSupplier deliveries = subscribeAndRegister(client);

        kit.realms(REALM.formatted(settings, GRANT + "," + GRANT.replace("app.", "other.")));
        publishAndCall(backend);
        assertThat(deliveries.getAsInt()).isEqualTo(2);

        kit.realms(REALM.formatted(settings, loss == Loss.DENIED ? GRANT + "," + DENIAL : ""));
        publishAndCall(backend);
        assertThat(deliveries.getAsInt()).isEqualTo(2);
    }

    @Test
    void endsRegistrationThatMayNoLongerLearnItsCallers() {
        kit.realms(REALM.formatted("", GRANT));
        TestClient callee = kit.join();
        callee.send(
                new Message.Register(callee.nextRequest(), Dict.of("disclose_caller", true), URI));
        callee.next(Message.Registered.class);

        kit.realms(REALM.formatted("", GRANT.replace("wamp.disclose_caller", "wamp.call")));

        TestClient caller = kit.join();
        caller.call(URI.toString());
        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.NO_SUCH_PROCEDURE);
    }

    @Test
    void idleSessionDoesNotRetainAReplacedPolicy() {
        kit.realms(REALM.formatted("", GRANT));
        LocalSession idle = kit.local("staff");
        kit.settle();
        var replaced = new WeakReference<>(idle.permissions());

        kit.realms(REALM.formatted("", DENIAL));

        await().until(
                        () -> {
                            System.gc();
                            return replaced.get() == null;
                        });
        assertThat(idle.permissions().isAllowed(Action.SUBSCRIBE, URI, MatchPolicy.EXACT))
                .isFalse();
    }

    /** Returns the number of events and invocations that the new session has received so far. */
    private IntSupplier subscribeAndRegister(Client kind) {
        var received = new ArrayList<Object>();
        if (kind == Client.IN_PROCESS) {
            LocalSession session = kit.local("staff");
            session.subscribe(URI, Dict.EMPTY, (id, details, payload) -> received.add(payload));
            session.register(
                    URI,
                    Dict.EMPTY,
                    (details, payload) -> {
                        received.add(payload);
                        return CompletableFuture.completedStage(payload);
                    });
            kit.settle();
            return received::size;
        }
        TestClient client =
                switch (kind) {
                    case USER -> joinAsUser();
                    case EXTERNAL -> kit.joinAs(0, "guest", "staff");
                    default -> kit.join();
                };
        client.subscribe(URI.toString());
        client.register(URI.toString());
        return () -> {
            client.received().stream()
                    .filter(Message.WithPayload.class::isInstance)
                    .forEach(received::add);
            return received.size();
        };
    }

    private TestClient joinAsUser() {
        AuthOutcome outcome = new AuthOutcome.Accepted(Identity.ofUser("joe", "ticket"));
        var accepted = CompletableFuture.completedStage(outcome);
        kit.addAuthMethod("ticket", new ScriptedAuth(() -> accepted, signature -> accepted));
        TestClient client = kit.connect();
        client.join(
                RouterKit.REALM,
                TestClient.ALL_ROLES.with("authmethods", List.of("ticket")).with("authid", "joe"));
        return client;
    }

    private void publishAndCall(LocalSession backend) {
        backend.publish(URI, Dict.EMPTY, Payload.EMPTY);
        backend.call(URI, Dict.EMPTY, Payload.EMPTY);
        kit.settle();
    }
}
