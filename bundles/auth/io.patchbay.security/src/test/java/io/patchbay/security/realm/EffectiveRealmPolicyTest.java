package io.patchbay.security.realm;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.security.RealmFixture;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.InetSocketAddress;
import java.util.List;

class EffectiveRealmPolicyTest {
    private static final String REALMS =
            """
            [{"uri": "com.proto", "is_prototype": true, "authmethods": ["ticket", "trust"],
              "sources": [
                {"usernames": "all", "authmethod": "ticket", "cidr": "0.0.0.0/0"},
                {"usernames": "anonymous", "authmethod": "trust", "cidr": "0.0.0.0/0"}]},
             {"uri": "com.child", "prototype_uri": "com.proto",
              "users": [{"username": "joe"}],
              "sources": [
                {"usernames": "all", "authmethod": "trust", "cidr": "10.0.0.0/8"},
                {"usernames": ["joe"], "authmethod": "trust", "cidr": "10.1.0.0/16"},
                {"usernames": ["anonymous"], "authmethod": "trust", "cidr": "::1/128"}]},
             {"uri": "com.open", "security_enabled": false, "authmethods": ["anonymous", "ticket"],
              "sources": []},
             {"uri": "com.lan", "security_enabled": false, "sources": [
                {"usernames": ["anonymous"], "authmethod": "anonymous", "cidr": "10.0.0.0/8"}]},
             {"uri": "com.secured", "sources": [
                {"usernames": ["anonymous"], "authmethod": "anonymous", "cidr": "0.0.0.0/0",
                 "meta": {"x_while_security_disabled": true}}]},
             {"uri": "com.closed", "allow_connections": false}]
            """;

    private final RealmFixture fixture = new RealmFixture(REALMS);

    private boolean hasSource(String method, String username, String address) {
        var remote = new InetSocketAddress(address, 1);
        return fixture.security("com.child")
                .policy()
                .sources(new ConnectionInfo("test", "test", remote, false, List.of()))
                .allows(method, username);
    }

    @ParameterizedTest
    @CsvSource({
        "com.open, 127.0.0.1, false",
        "com.lan, 10.0.0.1, true",
        "com.lan, 192.0.2.1, false",
        "com.secured, 127.0.0.1, false"
    })
    void securitySettingAloneNeverAllowsAnAddress(String realm, String address, boolean accepts) {
        var connection =
                new ConnectionInfo(
                        "test", "test", new InetSocketAddress(address, 1), false, List.of());

        assertThat(
                        fixture.security(realm)
                                .policy()
                                .sources(connection)
                                .allows("anonymous", "anonymous"))
                .isEqualTo(accepts);
    }

    @ParameterizedTest
    @CsvSource({
        "trust, joe, 10.1.0.1, true",
        "trust, jim, 10.1.0.1, true",
        "trust, joe, 10.2.0.1, true",
        "trust, joe, 11.0.0.1, false",
        "trust, anonymous, 10.1.0.1, false",
        "trust, anonymous, ::1, true",
        "ticket, jim, 11.0.0.1, true",
        "trust, joe, ::1, false",
        "other, joe, 10.1.0.1, false"
    })
    void matchesSourceByMethodUserAndAddress(
            String method, String username, String address, boolean matches) {
        assertThat(hasSource(method, username, address)).isEqualTo(matches);
    }

    @Test
    void inheritsAuthMethodsUnlessOverridden() {
        assertThat(accepts("com.child", "trust")).isTrue();
        assertThat(accepts("com.child", "anonymous")).isFalse();

        fixture.loadRealms(
                REALMS.replace("\"prototype_uri\"", "\"authmethods\": [\"x\"], \"prototype_uri\""));

        assertThat(accepts("com.child", "trust")).isFalse();
        assertThat(accepts("com.child", "x")).isTrue();
    }

    @Test
    void prototypeChangeAppliesToChildren() {
        fixture.loadRealms(REALMS.replace("[\"ticket\", \"trust\"]", "[\"ticket\"]"));

        assertThat(accepts("com.child", "trust")).isFalse();
    }

    @Test
    void prototypeAndClosedRealmRejectJoins() {
        assertThat(accepts("com.proto", "ticket")).isFalse();
        assertThat(accepts("com.closed", "anonymous")).isFalse();
    }

    @Test
    void unsecuredRealmStillAuthenticatesUsers() {
        assertThat(accepts("com.open", "anonymous")).isTrue();
        assertThat(accepts("com.open", "ticket")).isTrue();
    }

    @Test
    void unsecuredRealmLetsNoClientActAsRelay() {
        var client = new Identity("joe", "anonymous", "anonymous", "test", Dict.EMPTY);
        var permissions = fixture.security("com.open").permissions(client);

        assertThat(Action.values())
                .filteredOn(it -> !permissions.isGranted(it, Uri.of("com.a"), MatchPolicy.EXACT))
                .containsExactly(Action.RELAY);
    }

    private boolean accepts(String realm, String method) {
        return fixture.security(realm).policy().acceptsMethod(method);
    }
}
