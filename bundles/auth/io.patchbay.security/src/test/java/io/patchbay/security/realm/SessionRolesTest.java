package io.patchbay.security.realm;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.json.Json;
import io.patchbay.security.RealmFixture;
import io.patchbay.security.dynamic.DynamicAuthResult;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.spi.token.TokenSubject;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/** Checks the rules for roles in docs/reference/realms.md with every kind of identity. */
class SessionRolesTest {
    private static final Uri REALM = Uri.of("com.realm");
    private static final List<String> GROUPS = List.of("g0", "g1", "g2", "g3", "g4");
    private static final List<String> URIS =
            Stream.concat(Stream.of("a", "b"), GROUPS.stream()).map(name -> "app." + name).toList();

    /** What a session is and may do. */
    private record Rights(String authrole, List<String> grantedUris, List<Uri> authorizers) {}

    private final Map<String, List<String>> parents = new HashMap<>();
    private final Map<String, String> authorizers = new HashMap<>();
    private final List<Map<String, Object>> grants = new ArrayList<>();
    private List<String> listed;
    private StoredRealmSecurity security;

    @Property(tries = 50, seed = "1")
    void choosingAddsNoRightAndAllIdentitiesAgree(@ForAll long seed) {
        generateRealm(new Random(seed));
        var own = new HashSet<>(listed);
        listed.forEach(group -> own.removeAll(ancestors(group)));
        Rights all = rights(join(identities().getFirst(), List.of()));
        assertThat(all.authrole).isEqualTo(own.size() == 1 ? own.iterator().next() : "default");
        assertThat(all.grantedUris)
                .filteredOn(uri -> uri.startsWith("app.g"))
                .isSubsetOf(own.stream().map(group -> "app." + group).toList());

        for (List<String> requested : subsets()) {
            List<JoinDecision> decisions =
                    identities().stream().map(identity -> join(identity, requested)).toList();
            if (!own.containsAll(requested)) {
                assertThat(decisions).extracting("reason").containsOnly(WampError.NO_SUCH_ROLE);
                continue;
            }
            Rights chosen = rights(decisions.getFirst());
            assertThat(decisions).map(this::rights).containsOnly(chosen);
            assertThat(chosen.grantedUris).isSubsetOf(all.grantedUris);
            assertThat(chosen.authorizers).isEqualTo(all.authorizers);
            if (!requested.isEmpty()) {
                assertThat(chosen.authrole)
                        .isEqualTo(requested.size() == 1 ? requested.getFirst() : "default");
                assertThat(rights(join(ticketFor(requested), List.of()))).isEqualTo(chosen);
            }
        }
    }

    @Example
    void groupStopsBeingTheAuthroleWhenItBecomesAnAncestor() {
        listed = List.of("g0", "g1");
        RealmFixture fixture = load();
        var sessions = new ArrayList<JoinDecision>();
        identities().forEach(identity -> sessions.add(join(identity, List.of("g0"))));
        assertThat(sessions).map(session -> rights(session).authrole).containsOnly("g0");

        parents.put("g1", List.of("g0"));
        fixture.loadRealms(realmFile());
        sessions.add(join(ticketFor(List.of("g0")), List.of()));

        assertThat(sessions).map(session -> rights(session).authrole).containsOnly("default");
    }

    @Example
    void reservedRolesCannotBeReachedBySpellingOrChoice() {
        listed = List.of("g0");
        load();
        Identity trusted = Identity.ofExternal("eve", List.of("Patchbay.Trusted"), "key", "plugin");
        Identity mixed = Identity.ofExternal("eve", List.of("g0", "Anonymous"), "key", "plugin");

        assertThat(join(trusted, List.of())).isEqualTo(JoinDecision.AUTHENTICATION_FAILED);
        assertThat(join(mixed, List.of("anonymous"))).isInstanceOf(JoinDecision.Rejected.class);
    }

    @Example
    void denialWithPlaceholderAlsoCoversListedAncestors() {
        listed = List.of("g0", "g1");
        parents.put("g1", List.of("g0"));
        grant("g0", "allow", "app.");
        grant("g0", "deny", "app.{group}");
        load();

        for (Identity identity : identities()) {
            assertThat(rights(join(identity, List.of())).grantedUris)
                    .contains("app.g2")
                    .doesNotContain("app.g0", "app.g1");
        }
    }

    /** Returns the same client as each kind of login presents it. */
    private List<Identity> identities() {
        List<String> claimed =
                listed.reversed().stream().map(group -> group.toUpperCase(Locale.ROOT)).toList();
        var unbound = Authentication.unbound(REALM, Authentication.NO_EXPIRY);
        return List.of(
                Identity.ofUser("joe", "password"),
                Identity.ofUser("joe", "tls"),
                ticketFor(listed),
                Identity.ofExternal("https://idp#1", claimed, "jwt", "jwt"),
                new TokenSubject("https://idp#1", claimed, unbound).identity("cookie"),
                Identity.ofExternal("guest", claimed, "ticket", DynamicAuthResult.PROVIDER),
                Identity.ofExternal("guest", claimed, "key", "plugin"));
    }

    private Identity ticketFor(List<String> roles) {
        Account account = security.account("joe").orElseThrow();
        return TokenSubject.ofUser(
                        "joe", account.authentication(REALM, roles, Authentication.NO_EXPIRY))
                .identity("ticket");
    }

    private JoinDecision join(Identity identity, List<String> requested) {
        return security.authorizeJoin(identity, Dict.of("x_authroles", requested));
    }

    private Rights rights(JoinDecision decision) {
        var permissions = security.permissions(((JoinDecision.Admitted) decision).identity());
        return new Rights(
                permissions.identity().authrole(),
                URIS.stream()
                        .filter(
                                uri ->
                                        permissions.isGranted(
                                                Action.CALL, Uri.of(uri), MatchPolicy.EXACT))
                        .toList(),
                permissions instanceof DynamicPermissions dynamic
                        ? dynamic.roleAuthorizers()
                        : List.of());
    }

    private void generateRealm(Random random) {
        grants.clear();
        authorizers.clear();
        for (String group : GROUPS) {
            List<String> earlier = GROUPS.subList(0, GROUPS.indexOf(group));
            parents.put(group, earlier.stream().filter(any -> random.nextInt(3) == 0).toList());
            if (random.nextInt(3) == 0) {
                authorizers.put(group, "auth." + group);
            }
            for (String uri : List.of("app.a", "app.b", "app.{group}")) {
                if (random.nextBoolean()) {
                    grant(group, random.nextInt(5) == 0 ? "deny" : "allow", uri);
                }
            }
        }
        listed = subsets().get(random.nextInt(1, 1 << GROUPS.size()));
        load();
    }

    private void grant(String group, String effect, String uri) {
        grants.add(
                Map.of(
                        "roles",
                        List.of(group),
                        "permissions",
                        List.of("wamp.call"),
                        "uri",
                        uri,
                        "effect",
                        effect));
    }

    private RealmFixture load() {
        var fixture = new RealmFixture(realmFile());
        security = fixture.security(REALM.toString());
        return fixture;
    }

    private String realmFile() {
        var groups = new ArrayList<Map<String, Object>>();
        for (String group : GROUPS) {
            groups.add(Map.of("name", group, "groups", parents.getOrDefault(group, List.of())));
        }
        Map<String, Object> realm =
                Map.of(
                        "uri", REALM.toString(),
                        "groups", groups,
                        "users", List.of(Map.of("username", "joe", "groups", listed)),
                        "grants", grants,
                        "role_authorizers", authorizers);
        return new String(Json.write(List.of(realm)), UTF_8);
    }

    private Set<String> ancestors(String group) {
        var ancestors = new HashSet<>(parents.get(group));
        parents.get(group).forEach(parent -> ancestors.addAll(ancestors(parent)));
        return ancestors;
    }

    /** Returns all subsets of the groups, starting with the empty one. */
    private static List<List<String>> subsets() {
        var subsets = new ArrayList<List<String>>(List.of(List.of()));
        for (String group : GROUPS) {
            for (List<String> subset : List.copyOf(subsets)) {
                subsets.add(Stream.concat(subset.stream(), Stream.of(group)).toList());
            }
        }
        return subsets;
    }
}
