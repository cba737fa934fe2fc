package io.patchbay.security.realm;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.security.RealmFixture;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;

class RoleResolverTest {
    private static final String REALMS =
            """
            [{"uri": "com.sso", "is_sso_realm": true,
              "users": [{"username": "jane", "meta": {"mail": "j@example.com"}},
                {"username": "off", "enabled": false}]},
             {"uri": "com.realm", "sso_realm_uri": "com.sso",
              "groups": [{"name": "staff", "meta": {"floor": 1, "desk": [1], "site": "x"}},
                {"name": "ops", "groups": ["staff"], "meta": {"floor": 2}},
                {"name": "shop", "meta": {"desk": 2, "site": "x"}}],
              "users": [{"username": "joe", "groups": ["ops", "shop"], "aliases": ["josef"],
                  "meta": {"floor": 3}},
                {"username": "jim", "groups": ["shop"]},
                {"username": "tom", "enabled": false},
                {"username": "jane", "sso_realm_uri": "com.sso", "meta": {"a": 1}},
                {"username": "off", "sso_realm_uri": "com.sso"}],
              "grants": [
                {"roles": ["ops"], "permissions": ["wamp.call"], "uri": "com.ops"},
                {"roles": ["staff"], "permissions": ["wamp.call"], "uri": "com.staff"},
                {"roles": ["shop"], "permissions": ["wamp.call"], "uri": "com.shop"},
                {"roles": ["shop"], "permissions": ["wamp.call"], "uri": "com.staff",
                  "effect": "deny"},
                {"roles": ["joe"], "permissions": ["wamp.call"], "uri": "com.joe"}]}]
            """;

    private final RealmFixture fixture = new RealmFixture(REALMS);
    private final StoredRealmSecurity security = fixture.security("com.realm");

    private JoinDecision authorizeJoin(String authid, Dict details) {
        return security.authorizeJoin(
                new Identity(authid, "", "ticket", "test", Dict.of("k", "v")), details);
    }

    private Identity join(String authid, Dict details) {
        return ((JoinDecision.Admitted) authorizeJoin(authid, details)).identity();
    }

    private boolean mayCall(Identity identity, String uri) {
        return security.permissions(identity)
                .isAllowed(Action.CALL, Uri.of(uri), MatchPolicy.EXACT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "all", "default", "Default"})
    void activatesAllRolesWhenNoneIsRequested(String authrole) {
        Identity joe = join("JOSEF", Dict.of("authrole", authrole));

        assertThat(joe.authid()).isEqualTo("joe");
        assertThat(joe.authrole()).isEqualTo("default");
        assertThat(joe.authprovider()).isEqualTo(Identity.REALM_USER);
        assertThat(joe.roles()).isEmpty();
        assertThat(joe.authextra().get("x_authroles")).isEqualTo(List.of("ops", "shop"));
        assertThat(mayCall(joe, "com.ops")).isTrue();
        assertThat(mayCall(joe, "com.shop")).isTrue();
        assertThat(mayCall(joe, "com.joe")).isTrue();
    }

    @Test
    void activatesOnlyRequestedRole() {
        Identity joe = join("joe", Dict.of("authrole", "Ops"));

        assertThat(joe.authrole()).isEqualTo("ops");
        assertThat(joe.roles()).containsExactly("ops");
        assertThat(mayCall(joe, "com.ops")).isTrue();
        assertThat(mayCall(joe, "com.shop")).isFalse();
        assertThat(mayCall(joe, "com.joe")).isTrue();
    }

    @Test
    void appliesDenyGrantsOfInactiveRoles() {
        assertThat(mayCall(join("joe", Dict.of("authrole", "ops")), "com.staff")).isFalse();
    }

    @Test
    void explainsWhyParentGroupCannotBeRequested() {
        var rejected = (JoinDecision.Rejected) authorizeJoin("joe", Dict.of("authrole", "staff"));

        assertThat(rejected.message()).contains("'staff'", "belongs to one of its subgroups");
    }

    @Test
    void usesSingleGroupAsAuthrole() {
        assertThat(join("jim", Dict.EMPTY).authrole()).isEqualTo("shop");
    }

    @Test
    void rejectsUnassignedRole() {
        for (Dict details :
                List.of(
                        Dict.of("authrole", "ops"),
                        Dict.of("authrole", "nothing"),
                        Dict.of("x_authroles", List.of("shop", "ops")),
                        Dict.of("authrole", Identity.TRUSTED))) {
            var rejected = (JoinDecision.Rejected) authorizeJoin("jim", details);
            assertThat(rejected.reason()).isEqualTo(WampError.NO_SUCH_ROLE);
            assertThat(rejected.message()).contains("is not assigned to this client");
        }
    }

    @Test
    void mergesUserAndGroupMetadata() {
        assertThat(join("joe", Dict.EMPTY).authextra().dict("meta").asMap())
                .isEqualTo(Map.of("floor", List.of(3, 2, 1), "desk", List.of(2, 1), "site", "x"));
        assertThat(join("joe", Dict.of("authrole", "shop")).authextra().get("meta"))
                .isEqualTo(Map.of("floor", 3, "desk", 2, "site", "x"));
        assertThat(join("joe", Dict.EMPTY).authextra().string("k")).isEqualTo("v");
        assertThat(join("jane", Dict.EMPTY).authextra().get("meta"))
                .isEqualTo(Map.of("a", 1, "sso", Map.of("mail", "j@example.com")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"tom", "off"})
    void rejectsUserDisabledInRealmOrSsoRealm(String username) {
        assertThat(authorizeJoin(username, Dict.EMPTY))
                .isEqualTo(JoinDecision.AUTHENTICATION_FAILED);
    }

    @Test
    void externalIdentityGetsAssertedRoles() {
        var authenticated = new Identity("guest", "shop", "jwt", "test", Dict.EMPTY, List.of());

        var verified =
                new Authentication(
                        security.uri(), "", "", List.of("shop"), Authentication.NO_EXPIRY);
        assertThat(security.authorizeJoin(authenticated, Dict.EMPTY))
                .isEqualTo(new JoinDecision.Admitted(authenticated.withAuthentication(verified)));
        assertThat(mayCall(authenticated, "com.shop")).isTrue();
        assertThat(
                        ((JoinDecision.Rejected)
                                        security.authorizeJoin(
                                                authenticated, Dict.of("authrole", "ops")))
                                .reason())
                .isEqualTo(WampError.NO_SUCH_ROLE);
    }

    @Test
    void externalIdentityDoesNotGetGrantsOfUserWithSameName() {
        var authenticated = new Identity("joe", "shop", "jwt", "test", Dict.EMPTY);

        var verified =
                new Authentication(
                        security.uri(), "", "", List.of("shop"), Authentication.NO_EXPIRY);
        assertThat(security.authorizeJoin(authenticated, Dict.EMPTY))
                .isEqualTo(new JoinDecision.Admitted(authenticated.withAuthentication(verified)));
        assertThat(mayCall(authenticated, "com.shop")).isTrue();
        assertThat(mayCall(authenticated, "com.joe")).isFalse();
    }

    @Test
    void rejectsExternalIdentityNamingDisabledUser() {
        var authenticated = new Identity("Tom", "shop", "jwt", "test", Dict.EMPTY);

        assertThat(security.authorizeJoin(authenticated, Dict.EMPTY))
                .isEqualTo(JoinDecision.AUTHENTICATION_FAILED);
    }

    @Test
    void rejectsUnknownUserWithoutRole() {
        assertThat(authorizeJoin("guest", Dict.EMPTY))
                .isEqualTo(JoinDecision.AUTHENTICATION_FAILED);
    }

    @Test
    void rejectsInternalTrustedRole() {
        var authenticated = new Identity("guest", Identity.TRUSTED, "jwt", "test", Dict.EMPTY);

        assertThat(security.authorizeJoin(authenticated, Dict.EMPTY))
                .isEqualTo(JoinDecision.AUTHENTICATION_FAILED);
    }

    @Test
    void deletedUserLosesPermissionsImmediately() {
        Identity jim = join("jim", Dict.EMPTY);
        var before = security.permissions(jim);
        assertThat(before.isAllowed(Action.CALL, Uri.of("com.shop"), MatchPolicy.EXACT)).isTrue();

        fixture.loadRealms(REALMS.replace("{\"username\": \"jim\", \"groups\": [\"shop\"]},", ""));

        assertThat(before.isCurrent()).isFalse();
        assertThat(mayCall(jim, "com.shop")).isFalse();
    }

    @Test
    void userLosesGroupPermissionsImmediatelyOnRemoval() {
        Identity joe = join("joe", Dict.of("authrole", "ops"));
        var before = security.permissions(joe);

        fixture.loadRealms(REALMS.replace("[\"ops\", \"shop\"]", "[\"shop\"]"));

        assertThat(before.isCurrent()).isFalse();
        assertThat(mayCall(joe, "com.ops")).isFalse();
        assertThat(mayCall(joe, "com.joe")).isTrue();
    }

    @Test
    void ssoUserChangeInvalidatesPermissionsInMemberRealm() {
        Identity jane = join("jane", Dict.EMPTY);
        var before = security.permissions(jane);

        fixture.loadRealms(
                REALMS.replace(
                        "{\"username\": \"jane\", \"meta\"",
                        "{\"username\": \"jane\", \"enabled\": false, \"meta\""));

        assertThat(before.isCurrent()).isFalse();
        assertThat(authorizeJoin("jane", Dict.EMPTY)).isEqualTo(JoinDecision.AUTHENTICATION_FAILED);
    }
}
