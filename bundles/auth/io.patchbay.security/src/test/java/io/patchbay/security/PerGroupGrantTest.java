package io.patchbay.security;

import static io.patchbay.wamp.MatchPolicy.EXACT;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.stream.Stream;

/** Tests grants whose pattern contains {@code {group}}. */
class PerGroupGrantTest {
    private static final Uri REALM = Uri.of("shop");
    private static final String REALMS =
            """
            [{"uri": "shop", "authmethods": ["trust"],
              "groups": [{"name": "viewers"}, {"name": "editors", "groups": ["viewers"]},
                         {"name": "resource_owners"},
                         {"name": "acme", "groups": ["viewers"]},
                         {"name": "acme.eu", "groups": ["viewers"]},
                         {"name": "globex", "groups": ["editors"]}],
              "users": [{"username": "ann", "groups": ["acme", "resource_owners"]},
                        {"username": "eve", "groups": ["acme.eu"]},
                        {"username": "sam", "groups": ["acme", "globex"]},
                        {"username": "tim"}],
              "sources": [{"usernames": "all", "authmethod": "trust", "cidr": "0.0.0.0/0"}],
              "grants": [
                {"roles": "viewers", "permissions": ["wamp.subscribe"], "uri": "orders.{group}."},
                {"roles": "editors", "permissions": ["wamp.publish"], "uri": "orders.{group}."},
                {"roles": "all", "permissions": ["wamp.call", "wamp.register"], "uri": "vote."},
                {"roles": "all", "permissions": ["wamp.call", "wamp.register"], "uri": "vote.for.{group}", "effect": "deny"}]}]
            """;

    private final SecurityHarness node = new SecurityHarness(REALMS);

    @AfterEach
    void close() {
        node.close();
    }

    private Session login(String user) {
        return node.login(REALM, user, "trust", "").orElseThrow();
    }

    private Session withRole(String user, String role) {
        return node.open(
                REALM,
                new Identity(user, role, "trust", Identity.REALM_USER, Dict.EMPTY, List.of(role)));
    }

    private static List<String> roomsOf(Session session, Action action) {
        return Stream.of(
                        "acme",
                        "acme.eu",
                        "acme%2Eeu",
                        "globex",
                        "viewers",
                        "resource_owners",
                        "{group}")
                .filter(
                        name ->
                                session.permissions()
                                        .isAllowed(
                                                action, Uri.of("orders." + name + ".new"), EXACT))
                .toList();
    }

    @Test
    void standsForEachOwnGroupThroughWhichTheUserHasTheGrant() {
        assertThat(roomsOf(login("ann"), Action.SUBSCRIBE)).containsExactly("acme", "acme.eu");
        assertThat(roomsOf(login("eve"), Action.SUBSCRIBE)).containsExactly("acme%2Eeu");
        assertThat(roomsOf(login("sam"), Action.SUBSCRIBE))
                .containsExactly("acme", "acme.eu", "globex");
        assertThat(roomsOf(login("sam"), Action.PUBLISH)).containsExactly("globex");
        assertThat(roomsOf(login("tim"), Action.SUBSCRIBE)).isEmpty();
    }

    @Test
    void followsTheRolesOfTheSession() {
        Session external =
                node.open(REALM, Identity.ofExternal("joe", List.of("Globex"), "jwt", "test"));

        assertThat(roomsOf(external, Action.SUBSCRIBE)).containsExactly("globex");
        assertThat(roomsOf(withRole("sam", "globex"), Action.SUBSCRIBE)).containsExactly("globex");
        assertThat(roomsOf(withRole("sam", "viewers"), Action.SUBSCRIBE)).isEmpty();
        assertThat(
                        withRole("sam", "globex")
                                .permissions()
                                .isAllowed(Action.CALL, Uri.of("vote.for.acme"), EXACT))
                .as("a denial applies to inactive groups")
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "ann, SUBSCRIBE, orders.acme., PREFIX, true",
        "ann, SUBSCRIBE, orders.acme..new, WILDCARD, true",
        "ann, SUBSCRIBE, orders.acme, PREFIX, false",
        "ann, SUBSCRIBE, orders., PREFIX, false",
        "ann, SUBSCRIBE, orders..new, WILDCARD, false",
        "ann, CALL, vote.for.acme, EXACT, false",
        "ann, CALL, vote.for.globex, EXACT, true",
        "ann, REGISTER, vote., PREFIX, false",
        "ann, REGISTER, vote.for.ac, PREFIX, false",
        "ann, REGISTER, vote.for.gl, PREFIX, true",
        "ann, REGISTER, vote.for., WILDCARD, false",
        "tim, REGISTER, vote., PREFIX, true"
    })
    void decidesLikeItsExpansion(
            String user, Action action, String uri, MatchPolicy match, boolean isAllowed) {
        assertThat(login(user).permissions().isAllowed(action, Uri.of(uri), match))
                .isEqualTo(isAllowed);
    }

    @Test
    void groupForBrowserLoginsDoesNotChangeTheAuthrole() {
        assertThat(login("ann").identity().authrole()).isEqualTo("acme");
        assertThat(login("sam").identity().authrole()).isEqualTo("default");
    }
}
