package io.patchbay.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.access.Action;
import io.patchbay.api.auth.AccessTokens.Grant;
import io.patchbay.api.auth.AccessTokens.Granted;
import io.patchbay.api.realm.Admission;
import io.patchbay.api.realm.Login;
import io.patchbay.api.session.Identity;
import io.patchbay.security.login.Gate;
import io.patchbay.security.login.Holder;
import io.patchbay.security.login.KeptPasswords;
import io.patchbay.security.oauth.OAuthSettings;
import io.patchbay.security.oauth.Tokens;
import io.patchbay.security.operation.Operations;
import io.patchbay.security.operation.PasswordHashing;
import io.patchbay.security.operation.Refusal;
import io.patchbay.security.operation.SigningKeys;
import io.patchbay.security.operation.UserOperations;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.ticket.TicketRequest;
import io.patchbay.security.ticket.TicketSettings;
import io.patchbay.security.ticket.Tickets;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Decisions after login depend on what was authenticated, not on the current owner of a name. */
class AuthenticationRecordTest {
    private static final Uri A = Uri.of("tenant.a");
    private static final Uri B = Uri.of("tenant.b");
    private static final Uri SSO = Uri.of("sso");
    private static final long SESSION = 7;
    private static final String PASSWORD = "correct horse";
    private static final Map<String, Object> LINKED_CAROL =
            Map.of("username", "carol", "sso_realm_uri", "sso");
    private static final String REALMS =
            """
            [{"uri": "sso", "is_sso_realm": true, %1$s,
              "users": [{"username": "carol", "password": "known to carol"}]},
             {"uri": "tenant.a", "sso_realm_uri": "sso", %1$s,
              "users": [{"username": "joe", "password": "correct horse", "groups": ["staff"]}]},
             {"uri": "tenant.b", "sso_realm_uri": "sso", %1$s,
              "users": [{"username": "carol", "sso_realm_uri": "sso", "groups": ["staff", "ops"]}]}]
            """
                    .formatted(
                            """
            "authmethods": ["password", "trust", "ticket"],
            "password_opts": {"params": {"iterations": 1, "memory": 8}},
            "groups": [{"name": "staff"}, {"name": "ops"}, {"name": "banned"}],
            "sources": [
              {"usernames": "all", "authmethod": "password", "cidr": "0.0.0.0/0"},
              {"usernames": "all", "authmethod": "trust", "cidr": "0.0.0.0/0"},
              {"usernames": "all", "authmethod": "ticket", "cidr": "0.0.0.0/0"}],
            "grants": [
              {"roles": ["ops"], "permissions": ["wamp.call"], "uri": "app.admin"},
              {"roles": ["banned"], "permissions": ["wamp.call"], "uri": "app.admin",
               "effect": "deny"}]
            """);

    private final GateKit gate = new GateKit(Gate.Failures.USUAL);
    private final RealmKit kit = new RealmKit(REALMS, gate);
    private final Operations operations = new Operations(kit.records());
    private final KeptPasswords passwords = new KeptPasswords(gate.passwords());
    private final UserOperations users = new UserOperations(operations, passwords);
    private final SigningKeys keys = new SigningKeys(kit.directory(), operations);
    private Instant now = Instant.ofEpochSecond(1_700_000_000);
    private final Tickets tickets =
            new Tickets(
                    kit.directory(),
                    operations,
                    kit.records(),
                    keys,
                    new TicketSettings(Set.of(), 1000, 10),
                    () -> now);
    private final Tokens tokens =
            new Tokens(
                    kit.directory(),
                    operations,
                    kit.records(),
                    keys,
                    new OAuthSettings(900, 1000, 10),
                    () -> now);

    @AfterEach
    void close() {
        tickets.close();
        operations.close();
        gate.passwords().close();
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private Login hello(Uri realm, String authid) {
        return kit.guard(realm.toString()).login(authid, TestClient.local());
    }

    private Identity login(Uri realm, Identity proven, String... roles) {
        return ((Admission.Admitted)
                        hello(realm, proven.authid())
                                .enter(proven, Dict.of("x_authroles", List.of(roles))))
                .identity();
    }

    private Identity login(Uri realm, String user, String... roles) {
        return login(realm, Identity.ofUser(user, "password"), roles);
    }

    private static Identity proven(Optional<Holder> holder) {
        return Identity.ofUser(holder.orElseThrow().authid(), "ticket")
                .withAuthentication(holder.orElseThrow().authentication());
    }

    private Identity redeem(Uri realm, Tickets.Issued issued) {
        return login(realm, proven(tickets.holder(realm, issued.text())));
    }

    private Tickets.Issued issue(Uri realm, Identity user) {
        var request = new TicketRequest(0, true, null, null, null);
        return done(tickets.issue(realm, user, SESSION, tickets.scope(realm, user, request), 0));
    }

    private Optional<Granted> grant(Identity user) {
        return done(tokens.grant(A, new Grant(user, "app", "", true)));
    }

    private boolean isAdmin(Uri realm, Identity user) {
        return kit.guard(realm.toString())
                .rights(user)
                .allow(Action.CALL, Uri.of("app.admin"), MatchPolicy.EXACT);
    }

    @Test
    void localLoginIssuesNothingAfterTheUserIsLinked() {
        done(users.add(A, Map.of("username", "carol", "password", PASSWORD)));
        Identity local = login(A, "carol");
        done(users.update(A, "carol", LINKED_CAROL));

        assertThatThrownBy(() -> issue(A, local)).isInstanceOf(Refusal.class);
        assertThat(grant(local)).isEmpty();
    }

    @Test
    void linkingBetweenChallengeAndResponseFailsTheLogin() {
        done(users.add(A, Map.of("username", "carol", "password", PASSWORD)));
        Login pending = hello(A, "carol");
        done(users.update(A, "carol", LINKED_CAROL));

        assertThat(pending.enter(Identity.ofUser("carol", "password"), Dict.EMPTY))
                .isEqualTo(Admission.UNPROVEN);
    }

    @Test
    void onlySsoCredentialsYieldAnSsoTicket() {
        done(users.add(A, LINKED_CAROL));
        Tickets.Issued trusted = issue(A, login(A, Identity.ofUser("carol", "trust")));

        assertThat(tickets.holder(B, trusted.text())).isEmpty();
        assertThat(tickets.holder(B, issue(A, redeem(A, trusted)).text())).isEmpty();
        assertThat(isAdmin(B, redeem(B, issue(A, login(A, "carol"))))).isTrue();
    }

    @Test
    void ticketKeepsTheRoleRestrictionInEveryRealm() {
        done(users.add(A, LINKED_CAROL));
        done(users.addGroups(A, "carol", List.of("ops")));
        Tickets.Issued issued = issue(B, login(B, "carol", "staff"));

        assertThat(redeem(B, issued).activeRoles()).containsExactly("staff");
        assertThat(isAdmin(B, redeem(B, issued))).isFalse();
        assertThat(isAdmin(A, redeem(A, issued))).isFalse();
        assertThat(
                        hello(B, "carol")
                                .enter(
                                        proven(tickets.holder(B, issued.text())),
                                        Dict.of("authrole", "ops")))
                .isInstanceOf(Admission.Refused.class);
    }

    @Test
    void ticketFromTicketKeepsRolesAndExpiry() {
        Tickets.Issued first = issue(B, login(B, "carol", "staff"));
        now = now.plusSeconds(500);
        Tickets.Issued second = issue(B, redeem(B, first));

        assertThat(second.ticket().expiresAt()).isEqualTo(first.ticket().expiresAt());
        assertThat(isAdmin(B, redeem(B, second))).isFalse();
    }

    @Test
    void credentialsDoNotGainGroupsAddedLater() {
        Identity joe = login(A, "joe");
        Tickets.Issued issued = issue(A, joe);
        Identity open = redeem(A, issued);
        String refreshToken = grant(joe).orElseThrow().refreshToken().orElseThrow();
        done(users.addGroups(A, "joe", List.of("ops")));
        Granted refreshed = done(tokens.refresh(A, "app", refreshToken)).orElseThrow();

        assertThat(isAdmin(A, joe)).isTrue();
        assertThat(isAdmin(A, open)).isFalse();
        assertThat(isAdmin(A, redeem(A, issued))).isFalse();
        assertThat(refreshed.scope()).isEqualTo("staff");
        assertThat(isAdmin(A, login(A, proven(tokens.holder(A, refreshed.accessToken())))))
                .isFalse();
    }

    @Test
    void sessionDoesNotInheritARecreatedUserOrAnAlias() {
        done(users.add(A, Map.of("username", "kim")));
        Identity old = login(A, Identity.ofUser("kim", "trust"));
        done(users.remove(A, "kim"));

        done(users.add(A, Map.of("username", "kim", "groups", List.of("ops"))));
        assertThat(isAdmin(A, old)).isFalse();
        assertThatThrownBy(() -> issue(A, old)).isInstanceOf(Refusal.class);

        done(users.remove(A, "kim"));
        done(users.update(A, "joe", Map.of("aliases", List.of("kim"), "groups", List.of("ops"))));
        assertThat(isAdmin(A, old)).isFalse();
    }

    @Test
    void realmFileDoesNotReviveTokens() {
        String token = grant(login(A, "joe")).orElseThrow().accessToken();
        kit.realms(REALMS.replace("joe", "jim"));
        done(operations.perform((draft, happenings) -> {}));
        kit.realms(REALMS);

        assertThat(tokens.holder(A, token)).isEmpty();
    }

    @Test
    void recreatedClientCannotRefresh() {
        done(users.add(A, Map.of("username", "app")));
        String token = grant(login(A, "joe")).orElseThrow().refreshToken().orElseThrow();
        done(users.remove(A, "app"));
        done(users.add(A, Map.of("username", "app")));

        assertThat(done(tokens.refresh(A, "app", token))).isEmpty();
    }

    @Test
    void onlyTheSessionThatChangedThePasswordStillIssuesTickets() {
        Identity joe = login(A, "joe");

        done(users.by(SESSION, A).changePassword(A, "joe", "second password", PASSWORD));
        assertThat(redeem(A, issue(A, joe)).authid()).isEqualTo("joe");

        done(users.by(SESSION + 1, A).changePassword(A, "joe", "third password", null));
        assertThatThrownBy(() -> issue(A, joe)).isInstanceOf(Refusal.class);
    }

    @Test
    void rehashingKeepsTicketsValidUntilThePasswordChanges() {
        Identity joe = login(A, "joe");
        var before = kit.records().find(A, "joe").orElseThrow().password();
        done(
                users.renewPassword(
                        A,
                        "joe",
                        before,
                        done(passwords.hash(PASSWORD, kit.records().realm(A).orElseThrow()))));
        String ticket = issue(A, joe).text();

        done(users.addAlias(A, "joe", "josef"));
        assertThat(tickets.holder(A, ticket)).isPresent();

        done(users.changePassword(A, "joe", "second password", null));
        assertThat(tickets.holder(A, ticket)).isEmpty();
    }

    @Test
    void oldLocalPasswordDoesNotChangeTheSsoPassword() {
        var verification = new CompletableFuture<Boolean>();
        var delayed =
                new PasswordHashing() {
                    @Override
                    public CompletionStage<Map<String, Object>> hash(
                            String password, RealmRecord realm) {
                        return passwords.hash(password, realm);
                    }

                    @Override
                    public CompletionStage<Boolean> verify(
                            Map<String, Object> kept, String password) {
                        return verification;
                    }
                };
        done(users.add(A, Map.of("username", "carol", "password", PASSWORD)));
        var change =
                new UserOperations(operations, delayed)
                        .by(SESSION, A)
                        .changePassword(A, "carol", "chosen by ann", PASSWORD);

        done(users.update(A, "carol", LINKED_CAROL));
        verification.complete(true);

        assertThatThrownBy(() -> done(change)).hasMessageContaining("old password");
    }

    @Test
    void tenantCannotRecreateAnSsoUserThatAnotherTenantLinksTo() {
        done(users.remove(SSO, "carol"));
        Map<String, Object> carol =
                Map.of("username", "carol", "sso_realm_uri", "sso", "password", PASSWORD);

        assertThatThrownBy(() -> done(users.by(SESSION, A).add(A, carol)))
                .hasMessageContaining("kept by sso");
    }

    @Test
    void guestCannotDropADenialBySelectingRoles() {
        var guest =
                new Identity(
                        "guest",
                        "banned",
                        "jwt",
                        "jwt",
                        Dict.EMPTY,
                        List.of("banned", "ops", "staff"));
        Identity admitted = login(A, guest, "ops", "staff");

        assertThat(admitted.authrole()).isEqualTo("ops");
        assertThat(isAdmin(A, admitted)).isFalse();
    }

    @Test
    void ticketStoredByAnEarlierVersionStaysValid() {
        Tickets.Issued issued = issue(A, login(A, "joe"));
        Map<String, Object> stored = issued.ticket().claims();
        stored.put("credentials", kit.records().find(A, "joe").orElseThrow().credentials());
        done(
                operations.perform(
                        (draft, happenings) ->
                                draft.put(RecordId.ticket(A, "joe", "local", "", ""), stored)));

        assertThat(redeem(A, issued).activeRoles()).containsExactly("staff");
    }
}
