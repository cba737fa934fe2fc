package io.patchbay.security;

import static io.patchbay.wamp.MatchPolicy.EXACT;
import static io.patchbay.wamp.MatchPolicy.PREFIX;
import static io.patchbay.wamp.MatchPolicy.WILDCARD;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.spi.realm.AccountPermissions;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Tests grants whose pattern contains {@code {authid}}. */
class PerUserGrantTest {
    private static final Uri REALM = Uri.of("todo");
    private static final String REALMS =
            """
            [{"uri": "todo", "authmethods": ["trust"],
              "groups": [{"name": "staff"}, {"name": "voters"}],
              "users": [{"username": "joe", "aliases": ["joseph"], "groups": ["staff", "voters"]},
                        {"username": "ann", "groups": ["staff", "voters"]}],
              "sources": [{"usernames": "all", "authmethod": "trust", "cidr": "0.0.0.0/0"}],
              "grants": [
                {"roles": ["all", "anonymous"], "permissions": ["wamp.subscribe"], "uri": "todo.user.{authid}."},
                {"roles": "all", "permissions": ["wamp.subscribe"], "uri": "todo.user.{authid}.audit", "effect": "deny"},
                {"roles": "all", "permissions": ["wamp.subscribe"], "uri": "chat..{authid}"},
                {"roles": "all", "permissions": ["wamp.publish"], "uri": "inbox.{authid}"},
                {"roles": "staff", "permissions": ["wamp.call"], "uri": "*"},
                {"roles": "voters", "permissions": ["wamp.call"], "uri": "vote.{authid}", "effect": "deny"}]}]
            """;

    /** Names that resemble each other or a pattern, with their URI components. */
    private static final Map<String, String> COMPONENTS =
            Map.ofEntries(
                    Map.entry("joe", "joe"),
                    Map.entry("Joe", "Joe"),
                    Map.entry("jo", "jo"),
                    Map.entry("joe.items", "joe%2Eitems"),
                    Map.entry("joe%2Eitems", "joe%252Eitems"),
                    Map.entry("joe.", "joe%2E"),
                    Map.entry(".", "%2E"),
                    Map.entry("*", "*"),
                    Map.entry("{authid}", "{authid}"),
                    Map.entry("j oe\u00a0", "j%20oe%C2%A0"),
                    Map.entry("jos\u00e9@example.com", "jos\u00e9@example%2Ecom"),
                    Map.entry("https://id.example#joe", "https://id%2Eexample%23joe"));

    private final SecurityHarness node = new SecurityHarness(REALMS);
    private final Session joe = node.login(REALM, "joe", "trust", "").orElseThrow();

    @AfterEach
    void close() {
        node.close();
    }

    private Session external(String authid) {
        return node.open(REALM, Identity.ofExternal(authid, List.of("guest"), "jwt", "test"));
    }

    private static boolean may(Session session, Action action, String uri, MatchPolicy match) {
        return session.permissions().isAllowed(action, Uri.of(uri), match);
    }

    @Test
    void everyNameHasItsOwnUrisAndNoOthers() {
        for (String authid : COMPONENTS.keySet()) {
            Session session = external(authid);
            COMPONENTS.forEach(
                    (owner, name) ->
                            assertThat(
                                            List.of(
                                                    may(
                                                            session,
                                                            Action.SUBSCRIBE,
                                                            "todo.user." + name + ".items.a",
                                                            EXACT),
                                                    may(
                                                            session,
                                                            Action.SUBSCRIBE,
                                                            "todo.user." + name + ".items.",
                                                            PREFIX),
                                                    may(
                                                            session,
                                                            Action.SUBSCRIBE,
                                                            "todo.user." + name + "..a",
                                                            WILDCARD),
                                                    may(
                                                            session,
                                                            Action.SUBSCRIBE,
                                                            "chat.room." + name,
                                                            EXACT),
                                                    may(
                                                            session,
                                                            Action.SUBSCRIBE,
                                                            "chat.." + name,
                                                            WILDCARD),
                                                    may(
                                                            session,
                                                            Action.PUBLISH,
                                                            "inbox." + name,
                                                            EXACT)))
                                    .as("%s on the URIs of %s", authid, owner)
                                    .containsOnly(authid.equals(owner)));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "todo.user., PREFIX",
        "todo.user.joe, PREFIX",
        "todo.user..items, WILDCARD",
        "chat.room., WILDCARD",
        "todo.user.joe.audit, EXACT",
        "todo.user.joe., PREFIX"
    })
    void deniesWiderPatternsAndDeniedUris(String uri, MatchPolicy match) {
        assertThat(may(joe, Action.SUBSCRIBE, uri, match)).isFalse();
    }

    @Test
    void addedUserOwnsNameSinceCreationOnlyIfPredecessorIsKnown() {
        Session admin = node.open(REALM, RealmDirectory.AUTH_CALLER);
        long start = System.currentTimeMillis();
        node.call(admin, "user.delete", Map.of("username", "ann")).orElseThrow();
        for (String name : List.of("ann", "new")) {
            node.call(admin, "user.add", Map.of("data", Map.of("username", name))).orElseThrow();
            Map<String, Object> keys = Map.of("authorized_keys", List.of("ab".repeat(32)));
            node.call(admin, "user.update", Map.of("username", name, "data", keys)).orElseThrow();
        }
        long end = System.currentTimeMillis();

        long markerLifetime = Duration.ofDays(30).toMillis();
        assertThat(nameOwnedSince("joe")).isZero();
        assertThat(nameOwnedSince("ann")).isBetween(start, end);
        assertThat(nameOwnedSince("new") + markerLifetime).isBetween(start, end);
    }

    private long nameOwnedSince(String username) {
        var session = node.login(REALM, username, "trust", "").orElseThrow();
        return ((AccountPermissions) session.permissions()).nameOwnedSince();
    }

    @Test
    void emptyNameIsNoWildcard() {
        Session nameless = external("");

        assertThat(may(nameless, Action.SUBSCRIBE, "chat.room.joe", EXACT)).isFalse();
        assertThat(may(nameless, Action.SUBSCRIBE, "chat..", WILDCARD)).isFalse();
    }

    @Test
    void usesUsernameForAliasAndRandomNameForAnonymousClient() {
        Session alias = node.login(REALM, "JOSEPH", "trust", "").orElseThrow();
        Session anonymous =
                node.open(
                        REALM, new Identity("a-1", "anonymous", "anonymous", "static", Dict.EMPTY));

        assertThat(may(alias, Action.PUBLISH, "inbox.joe", EXACT)).isTrue();
        assertThat(may(alias, Action.PUBLISH, "inbox.joseph", EXACT)).isFalse();
        assertThat(may(anonymous, Action.SUBSCRIBE, "todo.user.a-1.", PREFIX)).isTrue();
    }

    @Test
    void denialAppliesOnlyToItsUserEvenFromInactiveRole() {
        Session ann =
                node.open(
                        REALM,
                        new Identity(
                                "ann",
                                "staff",
                                "trust",
                                Identity.REALM_USER,
                                Dict.EMPTY,
                                List.of("staff")));

        assertThat(may(joe, Action.CALL, "vote.ann", EXACT)).isTrue();
        assertThat(may(joe, Action.CALL, "vote.joe", EXACT)).isFalse();
        assertThat(may(ann, Action.CALL, "vote.joe", EXACT)).isTrue();
        assertThat(may(ann, Action.CALL, "vote.ann", EXACT)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "wamp.subscribe, todo.user.joe.items, true",
        "wamp.unsubscribe, todo.user.joe.items, true",
        "wamp.subscribe, todo.user.ann.items, false"
    })
    void explanationShowsPatternOfUser(String permission, String uri, boolean isAllowed) {
        Map<String, Object> arguments =
                Map.of("authid", "joe", "permission", permission, "resource", uri);
        Object result = node.call(joe, "rbac.explain", arguments).orElseThrow().args().getFirst();
        Dict report = Dict.copyOf((Map<?, ?>) result);

        assertThat(report.get("allowed")).isEqualTo(isAllowed);
        assertThat(report.string("message"))
                .contains("'todo.user.{authid}.' (prefix, here 'todo.user.joe.')")
                .doesNotContain("role that");
    }

    @ParameterizedTest
    @CsvSource({
        "todo.{authid}, prefix, longer names",
        "todo.user_{authid}., prefix, whole component",
        "todo.{authid}{authid}, exact, whole component",
        "todo.{authid}.{authid}, exact, at most one {authid}",
        "todo.{user}., prefix, no braces",
        "{authid}., prefix, reserved",
        "com.{authid}., prefix, reserved",
        "com.leapsight.{authid}.user.add, exact, reserved",
        ".{authid}.add, wildcard, reserved",
        "bondy.{authid}., prefix, reserved"
    })
    void rejectsPatternThatSomeNameCouldWiden(String uri, String match, String error) {
        ConfigReader grant =
                ConfigReader.of(
                        "data",
                        Map.of("permissions", List.of("wamp.call"), "uri", uri, "match", match));

        assertThatThrownBy(() -> GrantRecord.validateNew(grant)).hasMessageContaining(error);
    }

    @Test
    void rejectsExplanationOfOverlongResource() {
        Map<String, Object> arguments =
                Map.of(
                        "authid",
                        "joe",
                        "permission",
                        "wamp.call",
                        "resource",
                        "a".repeat(Uri.MAX_LENGTH + 1));

        assertThat(node.call(joe, "rbac.explain", arguments)).isEmpty();
    }

    @Test
    void rejectsDenialOfImpliedPermission() {
        ConfigReader grant =
                ConfigReader.of(
                        "data",
                        Map.of(
                                "permissions",
                                List.of("wamp.cancel"),
                                "uri",
                                "a",
                                "effect",
                                "deny"));

        assertThatThrownBy(() -> GrantRecord.validateNew(grant))
                .hasMessageContaining("cannot be denied without wamp.call");
    }
}
