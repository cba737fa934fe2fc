package io.patchbay.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.spi.token.AccessTokens.Grant;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Tests that no procedure that removes access reports an effect that it did not have. */
class AccessRemovalTest {
    private static final Uri REALM = Uri.of("shop");
    private static final String REALMS =
            """
            [{"uri": "open", "security_enabled": false},
             {"uri": "shop", "authmethods": ["trust"],
              "groups": [{"name": "admins"}, {"name": "ops", "groups": ["admins"]},
                {"name": "api_clients"}, {"name": "resource_owners"}],
              "users": [{"username": "joe", "aliases": ["josef"],
                "groups": ["admins", "api_clients", "resource_owners"]}],
              "sources": [{"usernames": "all", "authmethod": "trust", "cidr": "0.0.0.0/0"}],
              "grants": [{"roles": "all", "permissions": ["bondy.issue"], "uri": ""},
                {"roles": "all", "permissions": ["wamp.publish"], "uri": "app."}]}]
            """;

    private final SecurityHarness node = new SecurityHarness(REALMS);
    private final Session admin = admin(REALM);

    @AfterEach
    void close() {
        node.close();
    }

    private Session admin(Uri realm) {
        return node.open(
                realm, new Identity("root", Identity.TRUSTED, "local", "test", Dict.EMPTY));
    }

    /** Selects by name, so that future procedures are covered. */
    static Stream<String> removals() {
        try (var harness = new SecurityHarness(REALMS)) {
            return harness.procedureNames().stream()
                    .filter(
                            name ->
                                    name.matches(
                                            ".*\\.(delete|remove|revoke|disable).*|.*security.enable"))
                    .filter(name -> !name.equals("realm.security.disable"))
                    .sorted();
        }
    }

    @ParameterizedTest
    @MethodSource("removals")
    void reportsEffectOnlyTheFirstTime(String procedure) {
        Session joe = node.login(REALM, "joe", "trust", "").orElseThrow();
        var arguments = new HashMap<String, Object>();
        Stream.of("username", "authid", "client_id").forEach(name -> arguments.put(name, "joe"));
        arguments.putAll(Map.of("name", "ops", "groups", List.of("admins"), "alias", "josef"));
        arguments.putAll(Map.of("usernames", List.of("all"), "cidr", "0.0.0.0/0", "uri", "open"));
        arguments.put("data", grant("allow", "app.", "wamp.publish"));
        arguments.put("ticket", node.issueTicket(joe, Map.of()).orElseThrow());
        arguments.put(
                "token",
                SecurityHarness.done(
                                node.tokens.grant(
                                        REALM, new Grant(joe.identity(), "joe", "", false)))
                        .orElseThrow()
                        .accessToken());

        assertThat(node.call(admin, procedure, arguments).orElseThrow().kwargs()).isEmpty();

        node.call(admin, procedure, arguments)
                .ifPresent(result -> assertThat(result.kwargs()).containsEntry("changed", false));
    }

    @Test
    void namesNearestRule() {
        assertThat(revoke(grant("allow", "app", "wamp.publish")))
                .containsEntry("changed", false)
                .containsEntry(
                        "message",
                        "no grant allows wamp.publish to all on 'app' (exact); the nearest allows wamp.publish to all on 'app.' (prefix)");
        Map<String, Object> typo = Map.of("username", "joe", "groups", List.of("admin"));
        assertThat(node.call(admin, "user.remove_group", typo).orElseThrow().kwargs())
                .containsEntry(
                        "message",
                        "'admin' is not among the groups of user 'joe'; the nearest is 'admins'");
    }

    @Test
    void reportsPartialRevocation() {
        Map<String, Object> outcome = revoke(grant("allow", "app.", "wamp.publish", "wamp.call"));

        assertThat(outcome).containsEntry("changed", true);
        assertThat(outcome.get("message")).asString().startsWith("no grant allows wamp.call to");
    }

    @ParameterizedTest
    @CsvSource({
        "app.admin., exact, false",
        "app..admin, exact, false",
        "app..admin, prefix, false",
        ".admin, prefix, false",
        "app.*, exact, false",
        "app*, prefix, false",
        "app.>, prefix, false",
        "app.+.admin, wildcard, false",
        "app.admin., prefix, true",
        "app..admin, wildcard, true",
        "*, prefix, true"
    })
    void acceptsOnlyGrantsThatCanMatch(String uri, String match, boolean isAccepted) {
        for (String effect : List.of("allow", "deny")) {
            Map<String, Object> grant = grant(effect, uri, "wamp.publish");
            grant.put("match", match);

            assertThat(create(admin, grant).isPresent()).as(effect).isEqualTo(isAccepted);
        }
    }

    @Test
    void refusesSourceWithUnknownMethodAndWarnsIfTheRealmDoesNotAcceptIt() {
        assertThat(addSource("passwd")).isEmpty();
        assertThat(addSource("tls").orElseThrow().kwargs().get("message"))
                .asString()
                .contains("no effect until 'tls'");
        assertThat(addSource("trust").orElseThrow().kwargs()).isEmpty();
    }

    private Optional<Payload> addSource(String method) {
        var source = Map.of("usernames", "all", "authmethod", method, "cidr", "10.0.0.0/8");
        return node.call(admin, "source.add", Map.of("data", source));
    }

    @Test
    void reportsDenialThatAppliesToNothing() {
        assertThat(create(admin, grant("deny", "app."))).isEmpty();
        assertThat(
                        create(admin(Uri.of("open")), grant("deny", "app.", "wamp.call"))
                                .orElseThrow()
                                .kwargs())
                .containsKey("message");
    }

    private Optional<Payload> create(Session caller, Map<String, Object> grant) {
        return node.call(caller, "grant.create", Map.of("data", grant));
    }

    private Map<String, Object> revoke(Map<String, Object> grant) {
        return node.call(admin, "grant.revoke", Map.of("data", grant)).orElseThrow().kwargs();
    }

    private static Map<String, Object> grant(String effect, String uri, String... permissions) {
        return new HashMap<>(
                Map.of(
                        "roles",
                        "all",
                        "effect",
                        effect,
                        "uri",
                        uri,
                        "permissions",
                        List.of(permissions)));
    }
}
