package io.patchbay.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.WampException;
import io.patchbay.auth.oauth2.OAuthTokenIssuer;
import io.patchbay.auth.ticket.TicketIssuer;
import io.patchbay.auth.ticket.TicketRequest;
import io.patchbay.security.authentication.LoginService;
import io.patchbay.security.authentication.RealmPasswordHasher;
import io.patchbay.security.operation.AsyncPasswordHasher;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.UserOperations;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.spi.realm.LoginAttempt;
import io.patchbay.spi.token.AccessTokens.Grant;
import io.patchbay.spi.token.AccessTokens.TokenResponse;
import io.patchbay.spi.token.TokenSubject;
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
            "authmethods": ["password", "trust", "ticket", "jwt"],
            "password_opts": {"params": {"iterations": 1, "memory": 8}},
            "groups": [{"name": "staff"}, {"name": "ops"}, {"name": "banned"}],
            "sources": [
              {"usernames": "all", "authmethod": "password", "cidr": "0.0.0.0/0"},
              {"usernames": "all", "authmethod": "trust", "cidr": "0.0.0.0/0"},
              {"usernames": "all", "authmethod": "jwt", "cidr": "0.0.0.0/0"},
              {"usernames": "all", "authmethod": "ticket", "cidr": "0.0.0.0/0"}],
            "grants": [
              {"roles": ["ops"], "permissions": ["wamp.call"], "uri": "app.admin"},
              {"roles": ["banned"], "permissions": ["wamp.call"], "uri": "app.admin",
               "effect": "deny"}]
            """);

    private final LoginFixture gate = new LoginFixture(LoginService.ThrottleSettings.DEFAULT);
    private final RealmFixture kit = new RealmFixture(REALMS, gate);
    private final OperationExecutor operations = new OperationExecutor(kit.repository());
    private final RealmPasswordHasher passwords = new RealmPasswordHasher(gate.hashExecutor());
    private final UserOperations users = new UserOperations(operations, passwords);
    private Instant now = Instant.ofEpochSecond(1_700_000_000);
    private final TokenFixture issuers = new TokenFixture(kit, operations, () -> now);
    private final TicketIssuer tickets = issuers.tickets;
    private final OAuthTokenIssuer tokens = issuers.tokens;

    @AfterEach
    void close() {
        issuers.close();
        operations.close();
        gate.hashExecutor().close();
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private LoginAttempt hello(Uri realm, String authid) {
        return kit.security(realm.toString()).login(authid, TestClient.local());
    }

    private Identity login(Uri realm, Identity proven, String... roles) {
        return ((JoinDecision.Admitted)
                        hello(realm, proven.authid())
                                .authorizeJoin(proven, Dict.of("x_authroles", List.of(roles))))
                .identity();
    }

    private Identity login(Uri realm, String user, String... roles) {
        return login(realm, Identity.ofUser(user, "password"), roles);
    }

    private static Identity proven(Optional<TokenSubject> holder) {
        return Identity.ofUser(holder.orElseThrow().authid(), "ticket")
                .withAuthentication(holder.orElseThrow().authentication());
    }

    private Identity redeem(Uri realm, TicketIssuer.IssuedTicket issued) {
        return login(realm, proven(issuers.ticketHolder(realm, issued.token())));
    }

    private TicketIssuer.IssuedTicket issue(Uri realm, Identity user) {
        var request = new TicketRequest(0, true, null, null, null);
        return done(
                tickets.issue(realm, user, SESSION, tickets.resolveScope(realm, user, request), 0));
    }

    private Optional<TokenResponse> grant(Identity user) {
        return done(tokens.grant(A, new Grant(user, "app", "", true)));
    }

    private boolean isAdmin(Uri realm, Identity user) {
        return kit.security(realm.toString())
                .permissions(user)
                .isAllowed(Action.CALL, Uri.of("app.admin"), MatchPolicy.EXACT);
    }

    @Test
    void localLoginIssuesNothingAfterTheUserIsLinked() {
        done(users.add(A, Map.of("username", "carol", "password", PASSWORD)));
        Identity local = login(A, "carol");
        done(users.update(A, "carol", LINKED_CAROL));

        assertThatThrownBy(() -> issue(A, local)).isInstanceOf(WampException.class);
        assertThat(grant(local)).isEmpty();
    }

    @Test
    void linkingBetweenChallengeAndResponseFailsTheLogin() {
        done(users.add(A, Map.of("username", "carol", "password", PASSWORD)));
        LoginAttempt pending = hello(A, "carol");
        done(users.update(A, "carol", LINKED_CAROL));

        assertThat(pending.authorizeJoin(Identity.ofUser("carol", "password"), Dict.EMPTY))
                .isEqualTo(JoinDecision.AUTHENTICATION_FAILED);
    }

    @Test
    void onlySsoCredentialsYieldAnSsoTicket() {
        done(users.add(A, LINKED_CAROL));
        TicketIssuer.IssuedTicket trusted = issue(A, login(A, Identity.ofUser("carol", "trust")));

        assertThat(issuers.ticketHolder(B, trusted.token())).isEmpty();
        assertThat(issuers.ticketHolder(B, issue(A, redeem(A, trusted)).token())).isEmpty();
        assertThat(isAdmin(B, redeem(B, issue(A, login(A, "carol"))))).isTrue();
    }

    @Test
    void ticketKeepsTheRoleRestrictionInEveryRealm() {
        done(users.add(A, LINKED_CAROL));
        done(users.addGroups(A, "carol", List.of("ops")));
        TicketIssuer.IssuedTicket issued = issue(B, login(B, "carol", "staff"));

        assertThat(redeem(B, issued).activeRoles()).containsExactly("staff");
        assertThat(isAdmin(B, redeem(B, issued))).isFalse();
        assertThat(isAdmin(A, redeem(A, issued))).isFalse();
        assertThat(
                        hello(B, "carol")
                                .authorizeJoin(
                                        proven(issuers.ticketHolder(B, issued.token())),
                                        Dict.of("authrole", "ops")))
                .isInstanceOf(JoinDecision.Rejected.class);
    }

    @Test
    void ticketFromTicketKeepsRolesAndExpiry() {
        TicketIssuer.IssuedTicket first = issue(B, login(B, "carol", "staff"));
        now = now.plusSeconds(500);
        TicketIssuer.IssuedTicket second = issue(B, redeem(B, first));

        assertThat(second.ticket().expiresAt()).isEqualTo(first.ticket().expiresAt());
        assertThat(isAdmin(B, redeem(B, second))).isFalse();
    }

    @Test
    void ticketDoesNotOutliveTheJwt() {
        long expiry = now.getEpochSecond() + 60;
        Identity claimed =
                Identity.ofUser("Joe", "jwt").withAuthentication(Authentication.unbound(A, expiry));
        Identity joe = login(A, claimed);

        assertThat(hello(A, null).authorizeJoin(claimed, Dict.EMPTY))
                .isEqualTo(new JoinDecision.Admitted(joe));
        assertThat(issue(A, joe).ticket().expiresAt()).isEqualTo(expiry);

        now = now.plusSeconds(60);
        assertThatThrownBy(() -> issue(A, joe))
                .isInstanceOfSatisfying(
                        WampException.class,
                        e -> assertThat(e.payload().args().toString()).contains("has expired"));
    }

    @Test
    void credentialsDoNotGainGroupsAddedLater() {
        Identity joe = login(A, "joe");
        TicketIssuer.IssuedTicket issued = issue(A, joe);
        Identity open = redeem(A, issued);
        String refreshToken = grant(joe).orElseThrow().refreshToken().orElseThrow();
        done(users.addGroups(A, "joe", List.of("ops")));
        TokenResponse refreshed = done(tokens.refresh(A, "app", refreshToken)).orElseThrow();

        assertThat(isAdmin(A, joe)).isTrue();
        assertThat(isAdmin(A, open)).isFalse();
        assertThat(isAdmin(A, redeem(A, issued))).isFalse();
        assertThat(refreshed.scope()).isEqualTo("staff");
        assertThat(isAdmin(A, login(A, proven(issuers.tokenHolder(A, refreshed.accessToken())))))
                .isFalse();
    }

    @Test
    void sessionDoesNotInheritARecreatedUserOrAnAlias() {
        done(users.add(A, Map.of("username", "kim")));
        Identity old = login(A, Identity.ofUser("kim", "trust"));
        done(users.remove(A, "kim"));

        done(users.add(A, Map.of("username", "kim", "groups", List.of("ops"))));
        assertThat(isAdmin(A, old)).isFalse();
        assertThatThrownBy(() -> issue(A, old)).isInstanceOf(WampException.class);

        done(users.remove(A, "kim"));
        done(users.update(A, "joe", Map.of("aliases", List.of("kim"), "groups", List.of("ops"))));
        assertThat(isAdmin(A, old)).isFalse();
    }

    @Test
    void realmFileDoesNotReviveTokens() {
        String token = grant(login(A, "joe")).orElseThrow().accessToken();
        kit.loadRealms(REALMS.replace("joe", "jim"));
        done(operations.execute((recordTransaction, events) -> {}));
        kit.loadRealms(REALMS);

        assertThat(issuers.tokenHolder(A, token)).isEmpty();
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

        done(users.forCaller(SESSION, A).changePassword(A, "joe", "second password", PASSWORD));
        assertThat(redeem(A, issue(A, joe)).authid()).isEqualTo("joe");

        done(users.forCaller(SESSION + 1, A).changePassword(A, "joe", "third password", null));
        assertThatThrownBy(() -> issue(A, joe)).isInstanceOf(WampException.class);
    }

    @Test
    void rehashingKeepsTicketsValidUntilThePasswordChanges() {
        Identity joe = login(A, "joe");
        var before = kit.repository().findUser(A, "joe").orElseThrow().passwordHash();
        done(
                users.replacePasswordHash(
                        A,
                        "joe",
                        before,
                        done(passwords.hash(PASSWORD, kit.repository().realm(A).orElseThrow()))));
        String ticket = issue(A, joe).token();

        done(users.addAlias(A, "joe", "josef"));
        assertThat(issuers.ticketHolder(A, ticket)).isPresent();

        done(users.changePassword(A, "joe", "second password", null));
        assertThat(issuers.ticketHolder(A, ticket)).isEmpty();
    }

    @Test
    void rehashingKeepsEarlierTicketsAndTokensValid() {
        Identity joe = login(A, "joe");
        String ticket = issue(A, joe).token();
        TokenResponse granted = grant(joe).orElseThrow();
        var oldHash = kit.repository().findUser(A, "joe").orElseThrow().passwordHash();
        var newHash = done(passwords.hash(PASSWORD, kit.repository().realm(A).orElseThrow()));

        done(users.replacePasswordHash(A, "joe", oldHash, newHash));
        done(operations.execute((transaction, events) -> {})); // awaits any revocation

        assertThat(kit.repository().findUser(A, "joe").orElseThrow().passwordHash())
                .isNotEqualTo(oldHash);
        assertThat(issuers.ticketHolder(A, ticket)).isPresent();
        assertThat(issuers.tokenHolder(A, granted.accessToken())).isPresent();
        assertThat(done(tokens.refresh(A, "app", granted.refreshToken().orElseThrow())))
                .isPresent();
        assertThat(grant(joe)).isPresent();
    }

    @Test
    void oldLocalPasswordDoesNotChangeTheSsoPassword() {
        var verification = new CompletableFuture<Boolean>();
        var delayed =
                new AsyncPasswordHasher() {
                    @Override
                    public CompletionStage<Map<String, Object>> hash(
                            String password, RealmRecord realm) {
                        return passwords.hash(password, realm);
                    }

                    @Override
                    public CompletionStage<Boolean> verify(
                            Uri realm, Map<String, Object> kept, String password) {
                        return verification;
                    }
                };
        done(users.add(A, Map.of("username", "carol", "password", PASSWORD)));
        var change =
                new UserOperations(operations, delayed)
                        .forCaller(SESSION, A)
                        .changePassword(A, "carol", "chosen by ann", PASSWORD);

        done(users.update(A, "carol", LINKED_CAROL));
        verification.complete(true);

        assertThatThrownBy(() -> done(change))
                .satisfies(failure -> assertRejection(failure, "old password"));
    }

    @Test
    void tenantCannotRecreateAnSsoUserThatAnotherTenantLinksTo() {
        done(users.remove(SSO, "carol"));
        Map<String, Object> carol =
                Map.of("username", "carol", "sso_realm_uri", "sso", "password", PASSWORD);

        assertThatThrownBy(() -> done(users.forCaller(SESSION, A).add(A, carol)))
                .satisfies(failure -> assertRejection(failure, "stored in SSO realm sso"));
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

        assertThat(admitted.activeRoles()).containsExactly("ops", "staff");
        assertThat(isAdmin(A, admitted)).isFalse();
    }

    private static void assertRejection(Throwable failure, String message) {
        var rejection = (WampException) WampException.unwrap(failure);
        assertThat(rejection.payload().args().getFirst()).asString().contains(message);
    }
}
