package io.patchbay.security;

import static io.patchbay.security.SecurityHarness.done;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.auth.ticket.TicketScope;
import io.patchbay.security.record.RecordId;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.spi.realm.LoginAttempt;
import io.patchbay.spi.token.AccessTokens.Grant;
import io.patchbay.spi.token.PresentedToken;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;
import java.util.Optional;

/** Every kind of expiring credential obeys the same rules of renewal. */
class RenewalTest {
    private static final Uri REALM = Uri.of("shop");
    private static final String REALMS =
            """
            [{"uri": "shop", "authmethods": ["trust", "ticket", "cookie", "oauth2", "jwt", "plugin"],
              "groups": [{"name": "staff"}, {"name": "ops"}, {"name": "banned"}],
              "users": [
                {"username": "joe", "groups": ["staff", "ops"], "aliases": ["id#joe", "other#joe"]},
                {"username": "ann", "groups": ["staff", "ops"], "aliases": ["id#ann"]}],
              "sources": [
                {"usernames": "all", "authmethod": "trust", "cidr": "0.0.0.0/0"},
                {"usernames": "all", "authmethod": "ticket", "cidr": "0.0.0.0/0"},
                {"usernames": "all", "authmethod": "cookie", "cidr": "0.0.0.0/0"},
                {"usernames": "all", "authmethod": "oauth2", "cidr": "0.0.0.0/0"},
                {"usernames": "all", "authmethod": "jwt", "cidr": "0.0.0.0/0"},
                {"usernames": "all", "authmethod": "plugin", "cidr": "0.0.0.0/0"}],
              "grants": [
                {"roles": ["ops"], "permissions": ["wamp.call"], "uri": "restart"},
                {"roles": ["banned"], "permissions": ["wamp.call"], "uri": "restart", "effect": "deny"}]}]
            """;

    enum Kind {
        TICKET,
        OAUTH2,
        COOKIE,
        JWT,
        LINKED_JWT,
        PLUGIN
    }

    private final SecurityHarness node = new SecurityHarness(REALMS);
    private int devices;

    @AfterEach
    void close() {
        node.close();
    }

    /** Returns what the method establishes from a new credential that lasts 900 seconds. */
    private Identity credential(Kind kind, String user, String client, String... roles) {
        var expiry =
                Authentication.unbound(REALM, node.now.getEpochSecond() + 900).withClient(client);
        JoinDecision login =
                node.begin(REALM, user)
                        .authorizeJoin(
                                Identity.ofUser(user, "trust"),
                                Dict.of("x_authroles", List.of(roles)));
        Identity issuer =
                login instanceof JoinDecision.Admitted admitted ? admitted.identity() : null;
        var scope = new TicketScope(REALM, client, "device" + devices++);
        return switch (kind) {
            case TICKET ->
                    verify(
                            TokenKind.TICKET,
                            "ticket",
                            done(node.tickets.issue(REALM, issuer, 0, scope, 900)).token());
            case OAUTH2 ->
                    verify(
                            TokenKind.ACCESS_TOKEN,
                            "oauth2",
                            done(node.tokens.grant(REALM, new Grant(issuer, client, "", false)))
                                    .orElseThrow()
                                    .accessToken());
            case COOKIE ->
                    verify(
                            TokenKind.TICKET,
                            "cookie",
                            node.browserLogin(REALM, "id#" + user, roles));
            case JWT ->
                    Identity.ofExternal("id#" + user, List.of(roles), "jwt", "jwt")
                            .withAuthentication(expiry);
            case LINKED_JWT -> Identity.ofUser("id#" + user, "jwt").withAuthentication(expiry);
            case PLUGIN ->
                    Identity.ofExternal(user, List.of(roles), "plugin", "plugin")
                            .withAuthentication(expiry);
        };
    }

    private Identity credential(Kind kind) {
        return credential(kind, "joe", "app", "staff");
    }

    private Identity verify(TokenKind kind, String method, String token) {
        return done(done(node.begin(REALM, null).renewalPrincipal(method, 0, Dict.EMPTY))
                        .verifyToken(kind, token, method))
                .orElseThrow();
    }

    private Session join(Identity credential) {
        return node.join(REALM, node.begin(REALM, null), credential).orElseThrow();
    }

    private Optional<Session> renew(Session session, Identity credential) {
        LoginAttempt attempt = node.begin(REALM, null);
        if (!(attempt.authorizeRenewal(session, credential, node.now.getEpochSecond())
                instanceof JoinDecision.Admitted admitted)) {
            return Optional.empty();
        }
        node.sessions.remove(session);
        assertThat(attempt.confirmJoin(admitted.identity())).isTrue();
        return Optional.of(node.open(REALM, admitted.identity()));
    }

    private void advance(long seconds) {
        node.now = node.now.plusSeconds(seconds);
        node.settle();
    }

    private void revoke(Identity credential) {
        node.remove(RecordId.of(PresentedToken.of(credential.authentication()).current()));
    }

    private static boolean mayRestart(Session session) {
        return session.permissions().isAllowed(Action.CALL, Uri.of("restart"), MatchPolicy.EXACT);
    }

    @ParameterizedTest
    @EnumSource
    void sessionEndsWithNewCredential(Kind kind) {
        Session session = join(credential(kind));
        advance(600);
        Session renewed = renew(session, credential(kind)).orElseThrow();
        advance(899);
        credential(kind); // discards the expired record
        node.settle();
        assertThat(node.sessions).containsExactly(renewed);
        advance(1);
        assertThat(node.sessions).isEmpty();
        assertThat(renew(renewed, credential(kind))).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void refusesOtherUserClientOrKind(Kind kind) {
        Session session = join(credential(kind));
        assertThat(renew(session, credential(kind, "ann", "app", "staff"))).isEmpty();
        assertThat(renew(session, credential(kind).withExtra(Dict.of("tenant", "other"))))
                .isEmpty();
        if (kind != Kind.COOKIE) {
            assertThat(renew(session, credential(kind, "joe", "other", "staff"))).isEmpty();
        }
        for (Kind other : Kind.values()) {
            assertThat(renew(session, credential(other)).isPresent()).isEqualTo(other == kind);
        }
    }

    @Test
    void refusesOtherIssuerOfSameUserAndCredentialWithoutExpiry() {
        Identity first = credential(Kind.LINKED_JWT);
        Session session = join(first);
        assertThat(
                        renew(
                                session,
                                Identity.ofUser("other#joe", "jwt")
                                        .withAuthentication(first.authentication())))
                .isEmpty();
        var endless = Authentication.unbound(REALM, Long.MAX_VALUE).withClient("app");
        assertThat(renew(session, first.withAuthentication(endless))).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = "LINKED_JWT", mode = EnumSource.Mode.EXCLUDE)
    void ignoresAddedRolesAndRefusesMissingOnes(Kind kind) {
        Identity wide = credential(kind, "joe", "app", "staff", "ops");
        assertThat(mayRestart(join(wide))).isTrue();
        assertThat(mayRestart(renew(join(credential(kind)), wide).orElseThrow())).isFalse();
        assertThat(renew(join(wide), credential(kind))).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"COOKIE", "JWT", "PLUGIN"})
    void appliesDenyRulesOfAddedRoles(Kind kind) {
        Session session = join(credential(kind, "joe", "app", "ops"));
        Identity banned = credential(kind, "joe", "app", "ops", "banned");
        assertThat(mayRestart(renew(session, banned).orElseThrow())).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"TICKET", "OAUTH2", "COOKIE"})
    void revocationOfEitherCredentialWinsAtEveryStep(Kind kind) {
        for (int revoked = 0; revoked < 2; revoked++) {
            List<Identity> both = List.of(credential(kind), credential(kind));
            Session session = join(both.getFirst());
            Session renewed = renew(session, both.getLast()).orElseThrow();
            revoke(both.get(revoked));

            assertThat(renew(session, both.getLast())).as("before the decision").isEmpty();
            assertThat(node.begin(REALM, null).confirmJoin(renewed.identity())).isFalse();
            node.settle();
            assertThat(node.sessions).as("after the renewal").isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void disablingUserEndsRenewedSession(Kind kind) {
        Identity next = credential(kind);
        Session renewed = renew(join(credential(kind)), next).orElseThrow();
        node.realms.loadRealms(REALMS.replace("\"joe\",", "\"joe\", \"enabled\": false,"));
        assertThat(renew(renewed, next)).isEmpty();
        node.settle();
        assertThat(node.sessions).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"TICKET", "OAUTH2", "LINKED_JWT"})
    void renewalDoesNotEscapeKeyRemoval(Kind kind) {
        String key =
                "\"authorized_keys\": [\"d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a\"],";
        node.realms.loadRealms(REALMS.replace("\"joe\",", "\"joe\", " + key));
        Session renewed = renew(join(credential(kind)), credential(kind)).orElseThrow();
        node.realms.loadRealms(REALMS);
        assertThat(renew(renewed, credential(kind))).isEmpty();
        node.settle();
        assertThat(node.sessions).isEmpty();
    }

    private Identity ticketOfSameScope() {
        Session issuer = node.login(REALM, "joe", "trust", "").orElseThrow();
        node.sessions.remove(issuer);
        var scope = new TicketScope(REALM, null, null);
        String ticket = done(node.tickets.issue(REALM, issuer.identity(), 0, scope, 900)).token();
        return verify(TokenKind.TICKET, "ticket", ticket);
    }

    @Test
    void onlySessionsThatRenewOutliveReplacementOfTheirTicket() {
        Identity first = ticketOfSameScope();
        Session owner = join(first);
        Session thief = join(first);
        var pooled = thief.permissions();

        ticketOfSameScope(); // the response is lost
        advance(30);
        assertThat(node.sessions).containsExactlyInAnyOrder(owner, thief);
        assertThat(pooled.isCurrent()).as("a gateway verifies the ticket again").isFalse();
        assertThat(node.join(REALM, node.begin(REALM, null), first)).isEmpty();
        assertThat(renew(thief, first)).isEmpty();
        Identity next = ticketOfSameScope();
        advance(29);
        Session renewed = renew(owner, next).orElseThrow();
        advance(1);

        assertThat(node.sessions).containsExactly(renewed);
        assertThat(renew(thief, next)).isEmpty();
    }

    @Test
    void revocationEndsSessionsOfReplacedTicketAtOnce() {
        Session session = join(ticketOfSameScope());
        revoke(ticketOfSameScope());

        assertThat(renew(session, ticketOfSameScope())).isEmpty();
        node.settle();
        assertThat(node.sessions).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"TICKET", "OAUTH2"})
    void cleanupByNodeWithFastClockIsNoRevocation(Kind kind) {
        Session session = join(credential(kind));
        advance(450);
        Session renewed = renew(session, credential(kind)).orElseThrow();

        node.now = node.now.plusSeconds(450);
        credential(kind);
        advance(-1);

        assertThat(node.sessions).containsExactly(renewed);
    }
}
