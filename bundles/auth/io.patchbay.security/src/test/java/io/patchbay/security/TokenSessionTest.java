package io.patchbay.security;

import static io.patchbay.security.SecurityHarness.done;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.auth.ticket.TicketScope;
import io.patchbay.spi.realm.LoginAttempt;
import io.patchbay.spi.token.AccessTokens.Grant;
import io.patchbay.spi.token.FederatedLogins.Login;
import io.patchbay.spi.token.FederatedLogins.ProviderSession;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** A session ends with the ticket or token that it presented. */
class TokenSessionTest {
    private static final Uri REALM = Uri.of("shop");
    private static final String REALMS =
            """
            [{"uri": "base", "is_prototype": true, "description": "defaults"},
             {"uri": "shop", "prototype_uri": "base",
              "authmethods": ["trust", "ticket", "oauth2", "jwt"],
              "users": [{"username": "joe"}],
              "sources": [
                {"usernames": "all", "authmethod": "trust", "cidr": "0.0.0.0/0"},
                {"usernames": "all", "authmethod": "ticket", "cidr": "0.0.0.0/0"},
                {"usernames": "all", "authmethod": "oauth2", "cidr": "0.0.0.0/0"},
                {"usernames": "all", "authmethod": "jwt", "cidr": "0.0.0.0/0"}],
              "grants": [{"roles": "all", "permissions": ["bondy.issue"], "uri": ""}]}]
            """;

    private final SecurityHarness node = new SecurityHarness(REALMS);
    private final Session joe = login("joe", "trust", "");

    @AfterEach
    void close() {
        node.close();
    }

    private Session login(String authid, String method, String secret) {
        return node.login(REALM, authid, method, secret).orElseThrow();
    }

    private String ticket(String device) {
        return node.issueTicket(joe, Map.of("device_id", device, "expiry_time_secs", 900L))
                .orElseThrow();
    }

    private String guestTicket() {
        return node.browserLogin(REALM, "guest", "staff");
    }

    private void revoke(String ticket) {
        done(node.tickets.revoke(node.tickets.verify(REALM, ticket).orElseThrow()));
    }

    private void advance(long seconds) {
        node.now = node.now.plusSeconds(seconds);
        node.settle();
    }

    /** Opens a session with each kind of token. All tokens expire in 900 seconds. */
    private void openTokenSessions() {
        login("joe", "ticket", ticket("phone"));
        login(null, "ticket", guestTicket());
        login(
                "joe",
                "oauth2",
                done(node.tokens.grant(REALM, new Grant(joe.identity(), "app", "", false)))
                        .orElseThrow()
                        .accessToken());
        var expiry = Authentication.unbound(REALM, node.now.getEpochSecond() + 900);
        for (Identity jwt :
                List.of(
                        Identity.ofUser("joe", "jwt"),
                        Identity.ofExternal("guest", List.of("staff"), "jwt", "jwt"))) {
            node.join(REALM, node.begin(REALM, jwt.authid()), jwt.withAuthentication(expiry))
                    .orElseThrow();
        }
    }

    @Test
    void closesSessionsOfAllTokenKindsAtExpiry() {
        openTokenSessions();
        advance(899);
        Session later = login("joe", "ticket", ticket("tablet"));
        assertThat(node.sessions).hasSize(7);

        advance(1);
        assertThat(node.sessions).containsExactlyInAnyOrder(joe, later);
        advance(899);
        assertThat(node.sessions).containsExactly(joe);
    }

    @Test
    void keepsExpiredSessionsWhilePrototypeOptsOut() {
        node.realms.loadRealms(
                REALMS.replace(
                        "\"description\": \"defaults\"", "\"close_on_token_expiry\": false"));
        openTokenSessions();
        advance(900);
        ticket("tablet"); // issuing would otherwise remove the expired records
        done(node.tokens.grant(REALM, new Grant(joe.identity(), "other", "", false)));
        node.settle();
        assertThat(node.sessions).as("all but the browser login").hasSize(5);

        node.realms.loadRealms(REALMS);
        node.settle();
        assertThat(node.sessions).containsExactly(joe);
    }

    @Test
    void endsBrowserLoginsAndDerivedTicketsEvenIfRealmOptsOut() {
        node.realms.loadRealms(
                REALMS.replace(
                        "\"description\": \"defaults\"", "\"close_on_token_expiry\": false"));
        Session browser = login("joe", "ticket", node.browserLogin(REALM, "joe"));
        var scope = new TicketScope(REALM, null, "derived");
        login(
                "joe",
                "ticket",
                done(node.tickets.issue(REALM, browser.identity(), 0, scope, 0)).token());
        login(null, "ticket", guestTicket());

        advance(899);
        assertThat(node.sessions).hasSize(4);
        advance(1);
        assertThat(node.sessions).containsExactly(joe);
    }

    @Test
    void logoutEndsAllLoginsOfOneBrowser() {
        String firstTab = guestTicket();
        var again = new Login("guest", List.of("staff"), 900, new ProviderSession("work", "new"));
        String secondTab = done(node.tickets.issueFederated(REALM, again, firstTab)).token();
        login(null, "ticket", firstTab);
        login(null, "ticket", secondTab);
        Session otherBrowser = login(null, "ticket", guestTicket());

        assertThat(done(node.tickets.logout(REALM, secondTab))).contains(again.session());
        node.settle();

        assertThat(node.sessions).containsExactlyInAnyOrder(joe, otherBrowser);
    }

    @Test
    void keepsExpiredLoginForLogoutDuringOneDay() {
        String recent = guestTicket();
        String abandoned = guestTicket();
        advance(900);
        guestTicket(); // on another device
        long now = node.now.getEpochSecond();

        node.issuers.revoker.removeAbandoned(now + 86_399);
        node.settle();
        assertThat(done(node.tickets.logout(REALM, recent))).isPresent();

        node.issuers.revoker.removeAbandoned(now + 86_400);
        node.settle();
        assertThat(done(node.tickets.logout(REALM, abandoned))).isEmpty();
    }

    @Test
    void sizeOfTicketDoesNotDependOnRoles() {
        String[] roles = IntStream.range(0, 500).mapToObj(i -> "group" + i).toArray(String[]::new);

        String ticket = node.browserLogin(REALM, "guest", roles);

        assertThat(ticket).hasSameSizeAs(guestTicket());
        assertThat(login(null, "ticket", ticket).identity().roles()).containsExactly(roles);
    }

    @Test
    void closesOnlySessionsOfRevokedOrReplacedTickets() {
        String phone = ticket("phone");
        String guest = guestTicket();
        SessionPermissions phonePermissions = login("joe", "ticket", phone).permissions();
        SessionPermissions guestPermissions = login(null, "ticket", guest).permissions();
        login("joe", "ticket", ticket("laptop"));
        Session tablet = login("joe", "ticket", ticket("tablet"));

        revoke(phone);
        revoke(guest);
        assertThat(phonePermissions.isCurrent()).isFalse();
        assertThat(guestPermissions.isCurrent()).isFalse();
        ticket("laptop");
        node.settle();
        assertThat(node.sessions).as("the laptop may still renew").hasSize(3);
        advance(60);

        assertThat(node.sessions).containsExactlyInAnyOrder(joe, tablet);
    }

    @Test
    void replicasOfOneClientKeepTheirSessions() {
        for (int i = 0; i < 2; i++) {
            var grant = new Grant(joe.identity(), "joe", "", false);
            login(
                    "joe",
                    "oauth2",
                    done(node.tokens.grant(REALM, grant)).orElseThrow().accessToken());
        }
        node.settle();

        assertThat(node.sessions).hasSize(3);
    }

    @Test
    void refreshKeepsSessionAndReuseOfRefreshTokenClosesIt() {
        var issued =
                done(node.tokens.grant(REALM, new Grant(joe.identity(), "app", "", true)))
                        .orElseThrow();
        Session session = login("joe", "oauth2", issued.accessToken());

        var next = done(node.tokens.refresh(REALM, "app", issued.refreshToken().orElseThrow()));
        done(node.tokens.refresh(REALM, "app", next.orElseThrow().refreshToken().orElseThrow()));
        node.settle();
        assertThat(node.sessions).contains(session);

        done(node.tokens.refresh(REALM, "app", issued.refreshToken().orElseThrow()));
        node.settle();
        assertThat(node.sessions).containsExactly(joe);
    }

    @Test
    void refusesLoginWhoseTicketIsRevokedAfterVerification() {
        String ticket = ticket("phone");
        LoginAttempt attempt = node.begin(REALM, "joe");
        Identity proven =
                done(done(attempt.principal("ticket", 0, Dict.EMPTY))
                                .verifyToken(TokenKind.TICKET, ticket, "ticket"))
                        .orElseThrow();

        revoke(ticket);

        assertThat(node.join(REALM, attempt, proven)).isEmpty();
    }

    @Test
    void appliesRevocationsMissedWithoutTerminator() {
        String ticket = ticket("phone");
        login("joe", "ticket", ticket);
        node.tokenCloser.setTerminator(null);
        revoke(ticket);
        node.settle();

        node.tokenCloser.setTerminator(node);
        node.settle();

        assertThat(node.sessions).containsExactly(joe);
    }
}
