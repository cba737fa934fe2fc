package io.patchbay.core.realm;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.core.RouterKit;
import io.patchbay.core.ScriptedAuth;
import io.patchbay.security.authentication.RealmPasswordHasher;
import io.patchbay.security.operation.GroupOperations;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.SessionCloser;
import io.patchbay.security.operation.UserOperations;
import io.patchbay.security.password.PasswordHashExecutor;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Tests how changes to user accounts affect their sessions. */
class UserChangeSessionTest {
    private static final Uri REALM = Uri.of(RouterKit.REALM);
    private static final Uri SSO = Uri.of("com.sso");
    private static final String REALMS =
            """
            [{"uri": "realm1", "authmethods": ["anonymous", "ticket", "test"],
              "sso_realm_uri": "com.sso",
              "password_opts": {"params": {"iterations": 1, "memory": 8}},
              "groups": [{"name": "ops"}, {"name": "staff"}],
              "users": [{"username": "joe", "groups": ["ops"], "password": "correct horse"},
                {"username": "jane", "groups": ["ops"]},
                {"username": "sam", "sso_realm_uri": "com.sso", "groups": ["ops"]}],
              "sources": [
                {"usernames": "all", "authmethod": "ticket", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "test", "cidr": "127.0.0.0/8"}],
              "grants": [{"roles": "ops", "uri": "", "match": "prefix",
                "permissions": ["wamp.publish", "wamp.subscribe", "wamp.register"]}]},
             {"uri": "com.sso", "is_sso_realm": true,
              "password_opts": {"params": {"iterations": 1, "memory": 8}},
              "users": [{"username": "sam", "password": "battery staple"}]}]
            """;

    private final RouterKit kit = new RouterKit(2);
    private final OperationExecutor operations = new OperationExecutor(kit.repository());
    private final PasswordHashExecutor hashExecutor =
            new PasswordHashExecutor(new PasswordHashExecutor.Limits(1, 64));
    private final UserOperations users =
            new UserOperations(operations, new RealmPasswordHasher(hashExecutor));
    private final SessionCloser closer = new SessionCloser(kit.directory(), kit.repository());

    @BeforeEach
    void realms() {
        kit.realms(REALMS);
        operations.addListener(closer);
        closer.setTerminator(
                (realm, filter, reason, message) ->
                        kit.realms()
                                .find(realm)
                                .orElseThrow()
                                .killSessions(filter, reason, Dict.of("message", message)));
    }

    @AfterEach
    void closeAndCheckForLeaks() {
        operations.close();
        hashExecutor.close();
        kit.close();
    }

    /** Joins a client authenticated as the given user. */
    private TestClient join(int loop, String username) {
        var identity = new Identity(username, "", "test", Identity.REALM_USER, Dict.EMPTY);
        CompletionStage<AuthOutcome> accepted =
                CompletableFuture.completedStage(new AuthOutcome.Accepted(identity));
        kit.handshakeService()
                .add("ticket", new ScriptedAuth(() -> accepted, signature -> accepted));
        TestClient client = kit.connect(loop, RouterKit.MSGPACK);
        client.join(RouterKit.REALM, TestClient.ALL_ROLES.with("authmethods", List.of("ticket")));
        return client;
    }

    private <T> T awaitResult(CompletionStage<T> stage) {
        T result = stage.toCompletableFuture().join();
        kit.settle();
        return result;
    }

    private void assertKilled(TestClient client, String message) {
        Message.Goodbye goodbye = client.next(Message.Goodbye.class);
        assertThat(goodbye.reason()).isEqualTo(WampError.KILLED);
        assertThat(goodbye.details().string("message")).isEqualTo(message);
        client.send(new Message.Goodbye(Dict.EMPTY, WampError.GOODBYE_AND_OUT));
        kit.settle();
        assertThat(client.connection().closeReason()).isEqualTo(CloseReason.GOING_AWAY);
    }

    private static void assertStillOpen(TestClient client) {
        assertThat(client.received()).isEmpty();
        assertThat(client.connection().isClosed()).isFalse();
    }

    @Test
    void passwordChangeKillsUsersOtherSessions() {
        TestClient caller = join(0, "joe");
        TestClient other = join(1, "joe");
        TestClient jane = join(0, "jane");

        awaitResult(
                users.forCaller(caller.session(), REALM)
                        .changePassword(REALM, "joe", "another one", "correct horse"));

        assertKilled(other, "the credentials have changed");
        assertStillOpen(caller);
        assertStillOpen(jane);
    }

    @Test
    void keyChangeByAnotherPartyKillsAllUserSessions() {
        TestClient joe = join(0, "joe");

        awaitResult(
                users.update(REALM, "joe", Map.of("authorized_keys", List.of("ab".repeat(32)))));

        assertKilled(joe, "the credentials have changed");
    }

    @Test
    void killsSessionsOfDisabledOrDeletedUser() {
        TestClient joe = join(0, "joe");
        TestClient jane = join(1, "jane");

        awaitResult(users.disable(REALM, "joe"));
        awaitResult(users.remove(REALM, "jane"));

        assertKilled(joe, "the user was disabled or deleted");
        assertKilled(jane, "the user was disabled or deleted");
    }

    @Test
    void killsFederatedSessionsMatchingUsernameOrAlias() {
        awaitResult(users.addAlias(REALM, "jane", "janet"));
        TestClient joe = kit.joinAs(0, "Joe", "guest");
        TestClient jane = kit.joinAs(0, "janet", "guest");
        TestClient other = kit.joinAs(1, "joseph", "guest");

        awaitResult(users.remove(REALM, "joe"));
        awaitResult(users.disable(REALM, "jane"));

        assertKilled(joe, "the user was disabled or deleted");
        assertKilled(jane, "the user was disabled or deleted");
        assertStillOpen(other);
        assertStillOpen(kit.joinAs(0, "joe", "guest"));
    }

    @Test
    void keepsFederatedSessionOnOtherUserChanges() {
        TestClient federated = kit.joinAs(0, "joe", "guest");
        TestClient unrelated = kit.joinAs(1, "sally", "guest");
        awaitResult(users.add(SSO, Map.of("username", "sally")));

        awaitResult(users.changePassword(REALM, "joe", "another one", null));
        awaitResult(users.update(SSO, "sally", Map.of("meta", Map.of("floor", 1))));
        awaitResult(users.remove(SSO, "sally"));

        assertStillOpen(federated);
        assertStillOpen(unrelated);
    }

    @Test
    void keepsInProcessSessions() {
        Identity federated = new Identity("jane", "guest", "test", "test", Dict.EMPTY);
        var local = kit.localSessions().open(REALM, federated).orElseThrow();

        awaitResult(users.remove(REALM, "jane"));

        assertThat(kit.realm().session(local.id())).isNotNull();
        local.close();
    }

    @Test
    void revokesSubscriptionsAndRegistrationsOnGroupRemoval() {
        TestClient joe = join(0, "joe");
        TestClient jane = join(1, "jane");
        joe.subscribe("com.example.topic");
        joe.register("com.example.procedure");
        jane.subscribe("com.example.topic");

        awaitResult(users.removeGroups(REALM, "joe", List.of("ops")));

        assertThat(kit.realm().dealer().registrationCount()).isZero();
        jane.publish("com.example.topic");
        assertThat(joe.received()).isEmpty();
        assertThat(kit.realm().broker().subscriptionCount()).isOne();
    }

    /** Returns a client whose authentication is in progress. */
    private TestClient startLogin(CompletableFuture<AuthOutcome> outcome) {
        kit.handshakeService().add("ticket", new ScriptedAuth(() -> outcome, signature -> outcome));
        TestClient client = kit.connect(0, RouterKit.MSGPACK);
        Dict details =
                TestClient.ALL_ROLES.with("authmethods", List.of("ticket")).with("authid", "joe");
        client.send(new Message.Hello(REALM, details));
        kit.settle();
        return client;
    }

    @Test
    void abortsLoginWhenPasswordChangesConcurrently() {
        var outcome = new CompletableFuture<AuthOutcome>();
        TestClient joe = startLogin(outcome);

        awaitResult(users.changePassword(REALM, "joe", "another one", null));
        outcome.complete(new AuthOutcome.Accepted(Identity.ofUser("joe", "ticket")));
        kit.settle();

        assertThat(joe.next(Message.Abort.class).reason())
                .isEqualTo(WampError.AUTHENTICATION_FAILED);
        assertStillOpen(join(0, "joe"));
    }

    @Test
    void abortsLoginWhenUserIsDisabledConcurrently() {
        var outcome = new CompletableFuture<AuthOutcome>();
        TestClient user = startLogin(outcome);

        awaitResult(users.disable(REALM, "joe"));
        outcome.complete(new AuthOutcome.Accepted(Identity.ofUser("joe", "ticket")));
        kit.settle();

        assertThat(user.next(Message.Abort.class).reason())
                .isEqualTo(WampError.AUTHENTICATION_FAILED);
    }

    @Test
    void completesLoginDespiteUnrelatedChanges() {
        var outcome = new CompletableFuture<AuthOutcome>();
        TestClient joe = startLogin(outcome);

        awaitResult(users.update(REALM, "joe", Map.of("meta", Map.of("floor", 1))));
        awaitResult(users.changePassword(REALM, "jane", "another one", null));
        outcome.complete(new AuthOutcome.Accepted(Identity.ofUser("joe", "ticket")));
        kit.settle();

        joe.next(Message.Welcome.class);
        assertStillOpen(joe);
    }

    @Test
    void killsSessionsOfUsersDisabledOrRemovedByRealmFile() {
        TestClient joe = join(0, "joe");
        TestClient jane = join(1, "jane");
        TestClient sam = join(0, "sam");
        TestClient federated = kit.joinAs(1, "jane", "guest");

        kit.realms(
                REALMS.replace("{\"username\": \"jane\", \"groups\": [\"ops\"]},", "")
                        .replace(
                                "{\"username\": \"joe\",",
                                "{\"username\": \"joe\", \"enabled\": false,"));

        assertKilled(joe, "the user was disabled or deleted");
        assertKilled(jane, "the user was disabled or deleted");
        assertKilled(federated, "the user was disabled or deleted");
        assertStillOpen(sam);
    }

    @Test
    void killsSessionsWhenRealmFileChangesCredentials() {
        TestClient joe = join(0, "joe");
        TestClient jane = join(1, "jane");
        TestClient sam = join(0, "sam");

        kit.realms(
                REALMS.replace("correct horse", "another one")
                        .replace("battery staple", "another one"));
        closer.sweep();
        kit.settle();

        assertKilled(joe, "the user account has changed");
        assertKilled(sam, "the user account has changed");
        assertStillOpen(jane);
    }

    @Test
    void ssoRealmChangesKillSessionsInMemberRealms() {
        TestClient sam = join(0, "sam");
        TestClient joe = join(1, "joe");

        awaitResult(users.changePassword(SSO, "sam", "another one", null));

        assertKilled(sam, "the credentials have changed");
        assertStillOpen(joe);
        sam = join(0, "sam");
        awaitResult(users.disable(SSO, "sam"));
        assertKilled(sam, "the user was disabled or deleted");
    }

    @Test
    void appliesGroupChangesWithoutKillingSession() {
        TestClient joe = join(0, "joe");
        joe.publish("com.a", Dict.of("acknowledge", true), Payload.EMPTY);
        joe.next(Message.Published.class);

        awaitResult(users.update(REALM, "joe", Map.of("groups", List.of("staff"))));
        joe.publish("com.a", Dict.of("acknowledge", true), Payload.EMPTY);
        assertThat(joe.next(Message.Error.class).error()).isEqualTo(WampError.NOT_AUTHORIZED);

        awaitResult(
                new GroupOperations(operations)
                        .update(REALM, "staff", Map.of("groups", List.of("ops"))));
        joe.publish("com.a", Dict.of("acknowledge", true), Payload.EMPTY);
        joe.next(Message.Published.class);
        assertStillOpen(joe);
    }

    @Test
    void neverKillsTrustedSessions() {
        var trusted = kit.local(Identity.TRUSTED);
        TestClient joe = join(0, "joe");

        assertThat(kit.realm().killSessions(session -> true, WampError.NORMAL, Dict.EMPTY)).isOne();

        kit.settle();
        assertThat(joe.next(Message.Goodbye.class).reason()).isEqualTo(WampError.NORMAL);
        assertThat(kit.realm().session(trusted.id())).isNotNull();
    }

    @Test
    void abortsInProcessLoginWhenPasswordChangesConcurrently() {
        var outcome = new CompletableFuture<AuthOutcome>();
        kit.handshakeService().add("ticket", new ScriptedAuth(() -> outcome, signature -> outcome));
        CompletableFuture<LocalSession> joining =
                kit.localSessions()
                        .join(
                                REALM,
                                Dict.of("authmethods", List.of("ticket")).with("authid", "joe"),
                                "",
                                TestClient.local(),
                                Optional.empty())
                        .toCompletableFuture();
        kit.settle();

        awaitResult(users.changePassword(REALM, "joe", "another one", null));
        outcome.complete(new AuthOutcome.Accepted(Identity.ofUser("joe", "ticket")));
        kit.settle();

        assertThat(joining).isCompletedExceptionally();
        assertThat(kit.realm().sessionCount()).isZero();
    }

    @Test
    void linkingAUserToTheSsoRealmEndsItsSessions() {
        TestClient joe = join(0, "joe");
        TestClient jane = join(1, "jane");

        awaitResult(users.update(REALM, "joe", Map.of("sso_realm_uri", "com.sso")));

        assertKilled(joe, "the user account was replaced");
        assertStillOpen(jane);
    }
}
