package io.patchbay.security.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.session.Identity;
import io.patchbay.api.session.WampException;
import io.patchbay.auth.ticket.TicketIssuer;
import io.patchbay.auth.ticket.TicketRequest;
import io.patchbay.auth.ticket.TicketScope;
import io.patchbay.security.RealmFixture;
import io.patchbay.security.TokenFixture;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.SigningKeyProvider;
import io.patchbay.security.record.RecordId;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.testsupport.Timeouts;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

class TicketIssuerTest {
    private static final Uri REALM = Uri.of("com.realm");
    private static final Uri OTHER = Uri.of("com.other");
    private static final Uri FOREIGN = Uri.of("com.foreign");
    private static final Uri SSO = Uri.of("com.sso");
    private static final String REALMS =
            """
            [{"uri": "com.sso", "is_sso_realm": true,
              "users": [{"username": "jane", "password": "secret"}]},
             {"uri": "com.realm", "sso_realm_uri": "com.sso",
              "users": [{"username": "joe", "password": "secret", "aliases": ["josef"]},
                {"username": "app", "password": "secret"},
                {"username": "tom", "password": "secret", "enabled": false},
                {"username": "jane", "sso_realm_uri": "com.sso"}]},
             {"uri": "com.other", "sso_realm_uri": "com.sso",
              "users": [{"username": "joe", "password": "secret"},
                {"username": "jane", "sso_realm_uri": "com.sso"}]},
             {"uri": "com.foreign",
              "users": [{"username": "jane", "password": "secret"}]}]
            """;

    private final RealmFixture fixture = new RealmFixture(REALMS);
    private final OperationExecutor executor = new OperationExecutor(fixture.repository());
    private final SigningKeyProvider keys = new SigningKeyProvider(fixture.directory(), executor);
    private Instant now = Instant.ofEpochSecond(1_700_000_000);
    private final TokenFixture issuers =
            new TokenFixture(fixture, executor, () -> now, 3, Map.of());
    private final TicketIssuer tickets = issuers.tickets;

    @AfterEach
    void close() {
        issuers.close();
        executor.close();
    }

    private static TicketRequest request(
            @Nullable String clientTicket, @Nullable String clientId, @Nullable String deviceId) {
        return new TicketRequest(0, true, clientTicket, clientId, deviceId);
    }

    private TicketIssuer.IssuedTicket issue(String username) {
        return issue(username, request(null, null, null));
    }

    private TicketIssuer.IssuedTicket issue(String username, TicketRequest request) {
        Identity user = fixture.authenticated(REALM, username);
        TicketScope scope = tickets.resolveScope(REALM, user, request);
        return tickets.issue(REALM, user, 0, scope, request.lifetimeS())
                .toCompletableFuture()
                .join();
    }

    private boolean isValid(Uri realm, TicketIssuer.IssuedTicket issued) {
        return tickets.verify(realm, issued.token()).isPresent();
    }

    @Test
    void tenantCannotDisplaceRevocationsFromMasterRealm() {
        var started = new CompletableFuture<Boolean>();
        var released = new CompletableFuture<Boolean>();
        issuers.authority.update(
                OTHER, "", transaction -> started.complete(true) && released.join());
        started.join();
        CompletableFuture<Boolean> flood;
        do {
            flood = issuers.authority.update(REALM, "", transaction -> true).toCompletableFuture();
        } while (!flood.isDone()); // until the queue is full

        var revocations =
                List.of(
                        tickets.revokeAll(REALM, "joe", true, RealmDirectory.MASTER),
                        issuers.tokens.revokeAll(REALM, "app", "joe", RealmDirectory.MASTER));
        released.complete(true);

        for (var revocation : revocations) {
            assertThat(revocation).succeedsWithin(Timeouts.WAIT);
        }
    }

    @Test
    void ticketIsValidOnlyInIssuingRealm() {
        TicketIssuer.IssuedTicket issued = issue("joe");

        assertThat(tickets.verify(REALM, issued.token())).contains(issued.ticket());
        assertThat(issued.ticket().authid()).isEqualTo("joe");
        assertThat(issued.ticket().authrealm()).isEqualTo(REALM);
        assertThat(issued.ticket().issuedAt()).isEqualTo(now.getEpochSecond());
        assertThat(issued.ticket().expiresAt()).isEqualTo(now.getEpochSecond() + 1000);
        assertThat(issued.ticket().scope()).isEqualTo(new TicketScope(REALM, null, null));
        assertThat(isValid(OTHER, issued)).isFalse();
    }

    @Test
    void ssoTicketIsValidInAllRealmsSharingTheUser() {
        TicketIssuer.IssuedTicket issued = issue("jane");

        assertThat(issued.ticket().authrealm()).isEqualTo(SSO);
        assertThat(issued.ticket().scope()).isEqualTo(new TicketScope(null, null, null));
        assertThat(isValid(REALM, issued)).isTrue();
        assertThat(isValid(OTHER, issued)).isTrue();
        assertThat(isValid(FOREIGN, issued)).isFalse();
    }

    @Test
    void issuesLocalTicketWhenSsoIsDisallowed() {
        TicketIssuer.IssuedTicket issued =
                issue("jane", new TicketRequest(0, false, null, null, null));

        assertThat(issued.ticket().scope().resource())
                .isEqualTo(Uri.of("bondy.ticket.scope.local"));
        assertThat(isValid(REALM, issued)).isTrue();
        assertThat(isValid(OTHER, issued)).isFalse();
    }

    @Test
    void ticketExpires() {
        TicketIssuer.IssuedTicket issued =
                issue("joe", new TicketRequest(60, true, null, null, null));

        now = now.plusSeconds(59);
        assertThat(isValid(REALM, issued)).isTrue();
        now = now.plusSeconds(1);
        assertThat(isValid(REALM, issued)).isFalse();
    }

    @Test
    void capsLifetimeAtConfiguredMaximum() {
        TicketIssuer.IssuedTicket issued =
                issue("joe", new TicketRequest(5000, true, null, null, null));

        assertThat(issued.ticket().expiresAt()).isEqualTo(now.getEpochSecond() + 1000);
    }

    @Test
    void revokesSingleTicket() {
        TicketIssuer.IssuedTicket first = issue("joe");
        TicketIssuer.IssuedTicket other = issue("joe", request(null, null, "d1"));

        tickets.revoke(first.ticket()).toCompletableFuture().join();

        assertThat(isValid(REALM, first)).isFalse();
        assertThat(isValid(REALM, other)).isTrue();
    }

    @Test
    void revokesAllTicketsOfUser() {
        TicketIssuer.IssuedTicket local =
                issue("jane", new TicketRequest(0, false, null, null, null));
        TicketIssuer.IssuedTicket ssoTicket = issue("jane");
        TicketIssuer.IssuedTicket another = issue("joe");

        tickets.revokeAll(REALM, "jane", false, REALM).toCompletableFuture().join();

        assertThat(isValid(REALM, local)).isFalse();
        assertThat(isValid(REALM, ssoTicket)).isFalse();
        assertThat(isValid(REALM, another)).isTrue();
    }

    @Test
    void replacesTicketWithSameScope() {
        TicketIssuer.IssuedTicket before = issue("joe", request(null, "app", "d1"));
        TicketIssuer.IssuedTicket after = issue("joe", request(null, "app", "d1"));
        TicketIssuer.IssuedTicket otherDevice = issue("joe", request(null, "app", "d2"));

        assertThat(isValid(REALM, before)).isFalse();
        assertThat(isValid(REALM, after)).isTrue();
        assertThat(isValid(REALM, otherDevice)).isTrue();
    }

    @Test
    void enforcesPerUserLimit() {
        TicketIssuer.IssuedTicket first = issue("joe", request(null, null, "d1"));
        for (String device : new String[] {"d2", "d3", "d4"}) {
            now = now.plusSeconds(1);
            issue("joe", request(null, null, device));
        }

        assertThat(isValid(REALM, first)).isFalse();
        assertThat(fixture.store().map(RecordId.TICKETS).size()).isEqualTo(3);
    }

    @Test
    void evictsExpiredTickets() {
        issue("joe", request(null, null, "d1"));
        now = now.plusSeconds(1060);

        issue("joe", request(null, null, "d2"));

        assertThat(fixture.store().map(RecordId.TICKETS).size()).isOne();
    }

    @Test
    void passwordChangeInvalidatesTickets() {
        TicketIssuer.IssuedTicket local = issue("joe");
        TicketIssuer.IssuedTicket ssoTicket = issue("jane");

        fixture.loadRealms(REALMS.replace("\"secret\"", "\"another\""));

        assertThat(isValid(REALM, local)).isFalse();
        assertThat(isValid(REALM, ssoTicket)).isFalse();
    }

    @Test
    void ticketsOfDeletedUserStayInvalidAfterRecreation() {
        TicketIssuer.IssuedTicket issued = issue("joe");
        String user =
                "{\"username\": \"joe\", \"password\": \"secret\", \"aliases\": [\"josef\"]},";

        fixture.loadRealms(REALMS.replace(user, ""));
        executor.execute((transaction, events) -> {}).toCompletableFuture().join();
        fixture.loadRealms(REALMS);

        assertThat(isValid(REALM, issued)).isFalse();
        assertThat(fixture.store().map(RecordId.TICKETS).size()).isZero();
    }

    @Test
    void deletingRealmDeletesItsTickets() {
        issue("joe");

        fixture.loadRealms("[]");

        assertThat(fixture.store().map(RecordId.TICKETS).size()).isZero();
    }

    @Test
    void rejectsUnknownOrDisabledUser() {
        for (String username : new String[] {"tom", "nobody"}) {
            assertThatThrownBy(() -> issue(username))
                    .isInstanceOfSatisfying(
                            WampException.class,
                            rejection ->
                                    assertThat(rejection.error())
                                            .hasToString("bondy.error.no_such_users"));
        }
    }

    @Test
    void derivesClientIdFromClientTicket() {
        TicketIssuer.IssuedTicket app = issue("app");

        TicketIssuer.IssuedTicket issued = issue("joe", request(app.token(), null, "d1"));

        assertThat(issued.ticket().scope()).isEqualTo(new TicketScope(REALM, "app", "d1"));
        assertThat(issued.ticket().scope().resource())
                .isEqualTo(Uri.of("bondy.ticket.scope.client_local"));
    }

    @Test
    void rejectsInvalidClientTicket() {
        TicketIssuer.IssuedTicket app = issue("app");
        TicketIssuer.IssuedTicket own = issue("joe", request(null, null, "d0"));
        TicketIssuer.IssuedTicket nested = issue("joe", request(app.token(), null, null));

        assertRejected(
                "joe", request(own.token(), null, null), "'client_ticket' must be the ticket");
        assertRejected(
                "app",
                request(nested.token(), null, null),
                "must be a ticket without a client scope");
        assertRejected("joe", request("nonsense", null, null), "must be a valid ticket");
        assertRejected(
                "joe",
                request(app.token(), "other", null),
                "'client_id' must be no value or the authid of");
    }

    private void assertRejected(String username, TicketRequest request, String message) {
        assertThatThrownBy(() -> issue(username, request))
                .isInstanceOfSatisfying(
                        WampException.class,
                        rejection ->
                                assertThat(rejection.payload().args().toString())
                                        .contains(message));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "..", "a.b.c", "e30.e30.", "ÿ", "e30.e30.AAAA.AAAA"})
    void rejectsMalformedTicket(String text) {
        assertThat(tickets.verify(REALM, text)).isEmpty();
    }

    @Test
    void rejectsTamperedClaimsOrForeignSignature() {
        TicketIssuer.IssuedTicket issued = issue("joe");
        String[] parts = issued.token().split("\\.");
        String claims =
                new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.UTF_8)
                        .replace("\"joe\"", "\"app\"");
        String changed =
                Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(claims.getBytes(StandardCharsets.UTF_8));
        var otherKey = keys.getOrCreate(OTHER).toCompletableFuture().join();
        Map<String, Object> renamed = new LinkedHashMap<>(issued.ticket().claims());
        renamed.put("kid", otherKey.kid());

        assertThat(tickets.verify(REALM, parts[0] + "." + changed + "." + parts[2])).isEmpty();
        assertThat(tickets.verify(REALM, parts[0] + "." + parts[1] + ".")).isEmpty();
        assertThat(tickets.verify(REALM, otherKey.sign(issued.ticket().claims()))).isEmpty();
        assertThat(tickets.verify(REALM, otherKey.sign(renamed))).isEmpty();
    }

    @Test
    void omitsSignatureFromStoreAndToString() {
        TicketIssuer.IssuedTicket issued = issue("joe");

        fixture.store()
                .map(RecordId.TICKETS)
                .forEach(
                        "",
                        (key, value) ->
                                assertThat(new String(value, StandardCharsets.UTF_8))
                                        .doesNotContain(issued.token().split("\\.")[2]));
        assertThat(issued.toString()).doesNotContain(issued.token());
        assertThat(Optional.of(issued).toString()).doesNotContain(issued.token());
    }
}
