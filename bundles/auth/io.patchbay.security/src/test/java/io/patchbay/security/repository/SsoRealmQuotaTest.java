package io.patchbay.security.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.session.Identity;
import io.patchbay.auth.ticket.TicketScope;
import io.patchbay.security.RealmFixture;
import io.patchbay.security.TokenFixture;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.UserOperations;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Tests which realm is charged for the records of a shared SSO realm. */
class SsoRealmQuotaTest {
    private static final Uri SSO = Uri.of("sso");
    private static final Uri TENANT = Uri.of("shop");
    private static final RecordId MARKER =
            RecordId.revocation(RecordId.TICKETS, SSO, "jane", "shop");
    private static final String REALMS =
            """
            [{"uri": "sso", "is_sso_realm": true,
              "users": [{"username": "jane", "password": "secret"}]},
             {"uri": "shop", "sso_realm_uri": "sso",
              "users": [{"username": "jane", "sso_realm_uri": "sso"}]},
             {"uri": "bank", "sso_realm_uri": "sso",
              "users": [{"username": "jane", "sso_realm_uri": "sso"}]}]
            """;

    private final RealmFixture fixture = new RealmFixture(REALMS);
    private final OperationExecutor executor = new OperationExecutor(fixture.repository());
    private final TokenFixture issuers =
            new TokenFixture(fixture, executor, InstantSource.system(), 3, Map.of());

    @AfterEach
    void close() {
        issuers.close();
        executor.close();
    }

    private static void await(CompletionStage<?> stage) {
        stage.toCompletableFuture().join();
    }

    private UserOperations usersFor(Uri caller) {
        return new UserOperations(executor, null).forCaller(0, caller);
    }

    /** Returns the charged realm of each record of the SSO realm that has the prefix. */
    private List<String> chargedRealms(String map, String prefix) {
        var realms = new ArrayList<String>();
        for (RecordId id : fixture.repository().ids(map, RecordId.prefix(SSO) + prefix)) {
            byte[] value = fixture.store().map(map).get(id.key()).orElseThrow();
            realms.add(new SecurityMap(map).chargedRealm(id.key(), value).orElse("sso"));
        }
        return realms;
    }

    @Test
    void chargesTenantForItsSsoUserEvenAfterItHasRemovedTheLink() {
        await(usersFor(TENANT).add(TENANT, Map.of("username", "joe", "sso_realm_uri", "sso")));
        await(usersFor(TENANT).remove(TENANT, "joe"));
        await(usersFor(SSO).update(SSO, "joe", Map.of("meta", Map.of("a", "b"))));

        assertThat(chargedRealms(RecordId.USERS, "joe")).containsExactly("shop");
    }

    @Test
    void chargesSsoRealmForTheUsersOfOperators() {
        Map<String, Object> meta = Map.of("created_in", "shop");
        await(usersFor(SSO).add(SSO, Map.of("username", "ann", "meta", meta)));
        await(
                usersFor(RealmRecord.MASTER)
                        .add(TENANT, Map.of("username", "joe", "sso_realm_uri", "sso")));

        assertThat(chargedRealms(RecordId.USERS, "")).containsExactly("sso", "sso", "sso");
    }

    /** Returns the realm that is charged for the tombstone of a record. */
    private static String chargedAfterRemoval(RecordId id) {
        return new SecurityMap(id.map()).chargedRealm(id.key(), null).orElse("sso");
    }

    private String issueSsoTicket(Uri realm) {
        Identity jane = fixture.authenticated(realm, "jane");
        var scope = new TicketScope(null, "app", "phone");
        return issuers.tickets.issue(realm, jane, 0, scope, 0).toCompletableFuture().join().token();
    }

    @Test
    void chargesEachTenantForTheTombstonesOfItsSsoTickets() {
        String first = issueSsoTicket(TENANT);
        issueSsoTicket(Uri.of("bank"));

        assertThat(fixture.repository().ids(RecordId.TICKETS, RecordId.prefix(SSO)))
                .map(SsoRealmQuotaTest::chargedAfterRemoval)
                .containsExactlyInAnyOrder("shop", "bank");
        assertThat(issuers.tickets.verify(Uri.of("bank"), first)).isPresent();
    }

    @Test
    void chargesTenantForSsoTicketsAndTheirRevocation() {
        issueSsoTicket(TENANT);
        assertThat(chargedRealms(RecordId.TICKETS, "")).containsExactly("shop");

        await(issuers.tickets.revokeAll(TENANT, "jane", false, TENANT));
        assertThat(fixture.store().map(RecordId.REVOCATIONS).get(MARKER.key()))
                .flatMap(it -> new SecurityMap(MARKER.map()).chargedRealm(MARKER.key(), it))
                .contains("shop");
        assertThat(chargedAfterRemoval(MARKER)).isEqualTo("shop");
    }
}
