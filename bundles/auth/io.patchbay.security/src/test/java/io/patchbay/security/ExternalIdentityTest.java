package io.patchbay.security;

import static io.patchbay.security.SecurityHarness.done;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.auth.ExternalIds;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.api.session.WampException;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.spi.token.AccessTokens.Grant;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Tests that an external identity is a user of the realm only through an explicit link. */
class ExternalIdentityTest {
    private static final Uri REALM = Uri.of("shop");
    private static final String LINKED = "https://a#Kate";

    private final SecurityHarness node =
            new SecurityHarness(
                    """
                    [{"uri": "shop", "authmethods": ["jwt", "ticket"],
                      "groups": [{"name": "staff"}],
                      "users": [{"username": "kate", "aliases": ["https://a#Kate"]}],
                      "sources": [
                        {"usernames": "all", "authmethod": "jwt", "cidr": "0.0.0.0/0"},
                        {"usernames": "all", "authmethod": "ticket", "cidr": "0.0.0.0/0"}]}]
                    """);
    private final Session admin =
            node.open(
                    REALM,
                    Identity.ofExternal("admin", List.of(Identity.TRUSTED), "local", "static"));

    @AfterEach
    void close() {
        node.close();
    }

    private Optional<String> loginAsUser(String id) {
        return joinAsUser(id).map(session -> session.identity().authid());
    }

    private Optional<Session> joinAsUser(String id) {
        Identity proven =
                Identity.ofUser(id, "jwt")
                        .withAuthentication(
                                Authentication.unbound(REALM, Authentication.NO_EXPIRY));
        return node.join(REALM, node.begin(REALM, "kate"), proven);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"https://a#kate", "https://a#\u212Aate", "https://A#Kate", "https://b#Kate"})
    void linkMatchesOnlyExactIssuerAndSubject(String other) {
        assertThat(loginAsUser(LINKED)).contains("kate");
        assertThat(loginAsUser(other)).isEmpty();
    }

    @Test
    void administratorLinksAndUnlinksIdentity() {
        Map<String, Object> link = Map.of("username", "kate", "alias", "https://b#X1");

        node.call(admin, "user.add_alias", link).orElseThrow();
        assertThat(loginAsUser("https://b#X1")).contains("kate");

        node.call(admin, "user.remove_alias", link).orElseThrow();
        assertThat(loginAsUser("https://b#X1")).isEmpty();
    }

    @Test
    void unlinkingEndsOnlyTheSessionsAndTokensOfThatIdentity() {
        String other = "https://b#X1";
        Map<String, Object> link = Map.of("username", "kate", "alias", other);
        Session kept = joinAsUser(LINKED).orElseThrow();
        String keptTicket = node.browserLogin(REALM, LINKED);
        node.call(admin, "user.add_alias", link).orElseThrow();
        joinAsUser(other).orElseThrow();
        String ticket = node.browserLogin(REALM, other);
        Session derived = node.login(REALM, "kate", "ticket", ticket).orElseThrow();
        var grant = new Grant(derived.identity(), "app", "", false);
        String token = done(node.tokens.grant(REALM, grant)).orElseThrow().accessToken();
        node.settle();
        assertThat(node.sessions).hasSize(4);

        node.call(admin, "user.remove_alias", link).orElseThrow();
        node.settle();

        assertThat(node.sessions).containsExactlyInAnyOrder(admin, kept);
        node.call(admin, "user.add_alias", link).orElseThrow();
        assertThat(node.login(REALM, "kate", "ticket", ticket)).isEmpty();
        assertThat(node.tokens.introspect(REALM, token).toCompletableFuture().join()).isEmpty();
        assertThat(node.login(REALM, "kate", "ticket", keptTicket)).isPresent();
    }

    @Test
    void ticketsOfExternalIdentityAreSeparateFromThoseOfUsers() {
        String id = "https://b#kate";
        String ticket = node.browserLogin(REALM, id, "staff");

        assertThat(node.login(REALM, "kate", "ticket", ticket)).isEmpty();
        done(node.tickets.revokeAll(REALM, "kate", false, REALM));
        assertThat(node.login(REALM, id, "ticket", ticket)).isPresent();
        done(node.tickets.revokeAll(REALM, id, false, REALM));
        assertThat(node.login(REALM, id, "ticket", ticket)).isEmpty();
    }

    @Test
    void disablingLinkedUserEndsSessionsWithAssertedRoles() {
        Identity external = Identity.ofExternal(LINKED, List.of("staff"), "jwt", "jwt");
        Session session = node.join(REALM, node.begin(REALM, LINKED), external).orElseThrow();

        node.call(admin, "user.disable", Map.of("username", "kate")).orElseThrow();
        node.settle();

        assertThat(node.sessions).doesNotContain(session);
        assertThat(node.join(REALM, node.begin(REALM, LINKED), external)).isEmpty();
    }

    @Test
    void keepsOnlyAssertedRolesThatAreGroupsOfTheRealm() {
        String id = "https://b#joe";
        String[] roles =
                IntStream.rangeClosed(0, 500)
                        .mapToObj(i -> i < 500 ? "directory-" + i : "staff")
                        .toArray(String[]::new);
        Identity jwt = Identity.ofExternal(id, List.of(roles), "jwt", "jwt");

        assertThat(
                        List.of(
                                node.join(REALM, node.begin(REALM, id), jwt),
                                node.login(
                                        REALM, id, "ticket", node.browserLogin(REALM, id, roles))))
                .allSatisfy(
                        session ->
                                assertThat(session.orElseThrow().identity().activeRoles())
                                        .containsExactly("staff"));
    }

    @Test
    void refusesLinkedIdentityWhoseAssertedRolesAreAllUnknown() {
        Identity jwt = Identity.ofExternal(LINKED, List.of("other"), "jwt", "jwt");

        assertThat(node.join(REALM, node.begin(REALM, LINKED), jwt)).isEmpty();
        assertThatThrownBy(() -> node.browserLogin(REALM, LINKED, "other"))
                .isInstanceOf(WampException.class);
    }

    @Test
    void rejectsAmbiguousNames() {
        assertThat(ExternalIds.of("https://a#b", "c")).isEmpty();
        for (String subject : List.of("", "kate\0", "\ud800", "x".repeat(512))) {
            assertThat(ExternalIds.of("https://a", subject)).isEmpty();
        }
        assertThatThrownBy(() -> PrincipalNames.readUsername(ConfigReader.of("user", LINKED)))
                .isInstanceOf(ConfigException.class);
    }
}
