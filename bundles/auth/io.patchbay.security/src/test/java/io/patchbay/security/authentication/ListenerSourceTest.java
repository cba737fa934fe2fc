package io.patchbay.security.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.security.LoginFixture;
import io.patchbay.security.RealmFixture;
import io.patchbay.security.record.SourceRecord;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.spi.realm.LoginAttempt;
import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;

class ListenerSourceTest {
    private static final String REMOTE = "192.0.2.1";
    private static final String REALMS =
            """
            [{"uri": "com.realm", "authmethods": ["anonymous", "ticket"],
              "dynamic_authenticators": {"ticket": {"procedure": "com.login", "listeners": ["public"]}},
              "users": [{"username": "joe"}],
              "sources": [
                {"usernames": "joe", "authmethod": "ticket", "cidr": "0.0.0.0/0", "listener": "internal"},
                {"usernames": "all", "authmethod": "ticket", "cidr": "0.0.0.0/0", "listener": "public"},
                {"usernames": "anonymous", "authmethod": "anonymous", "cidr": "0.0.0.0/0", "listener": "internal", "role": "backend"},
                {"usernames": "anonymous", "authmethod": "anonymous", "cidr": "0.0.0.0/0", "listener": "public"},
                {"usernames": "anonymous", "authmethod": "anonymous", "cidr": "10.0.0.0/8", "role": "staff"},
                {"usernames": "anonymous", "authmethod": "anonymous", "cidr": "10.0.0.0/8", "listener": "public", "role": "guest"}]}]
            """;

    private final RealmFixture realms =
            new RealmFixture(REALMS, new LoginFixture(LoginService.ThrottleSettings.DEFAULT));

    @Test
    void appliesASourceOnlyToItsListener() {
        assertThat(login("joe", "internal", REMOTE).allowsMethod("ticket")).isTrue();
        assertThat(login("joe", "other", REMOTE).allowsMethod("ticket")).isFalse();
        assertThat(login(null, "public", REMOTE).allowsMethod("anonymous")).isTrue();
        assertThat(login(null, "other", REMOTE).allowsMethod("anonymous")).isFalse();
    }

    @Test
    void appliesAnAuthenticatorOnlyToItsListeners() {
        assertThat(login(null, "public", REMOTE).resolvesAuthid("ticket")).isTrue();
        assertThat(login(null, "internal", REMOTE).resolvesAuthid("ticket")).isFalse();
    }

    @Test
    void givesAnonymousClientsTheRoleOfTheMostSpecificSource() {
        assertThat(roleOf("anonymous", "internal", REMOTE)).isEqualTo("backend");
        assertThat(roleOf("anonymous", "public", REMOTE)).isEqualTo("anonymous");
        assertThat(roleOf("anonymous", "internal", "10.0.0.1")).isEqualTo("staff");
        assertThat(roleOf("anonymous", "public", "10.0.0.1")).isEqualTo("guest");
    }

    @Test
    void keepsTheRoleThatAnotherMethodAssigned() {
        assertThat(roleOf("ticket", "public", "10.0.0.1")).isEqualTo("anonymous");
    }

    @Test
    void rejectsAReservedRoleAndARoleForOtherMethods() {
        assertThatThrownBy(() -> readSource("anonymous", Identity.TRUSTED))
                .hasMessageContaining("reserved");
        assertThatThrownBy(() -> readSource("password", "staff"))
                .hasMessageContaining("unless authmethod");
    }

    private static void readSource(String method, String role) {
        SourceRecord.read(
                ConfigReader.of(
                        Map.of(
                                "usernames",
                                "anonymous",
                                "authmethod",
                                method,
                                "cidr",
                                "::/0",
                                "role",
                                role)));
    }

    private String roleOf(String method, String listener, String address) {
        var identity = new Identity("random", "anonymous", method, "static", Dict.EMPTY);
        JoinDecision decision = login(null, listener, address).authorizeJoin(identity, Dict.EMPTY);
        return ((JoinDecision.Admitted) decision).identity().authrole();
    }

    private LoginAttempt login(@Nullable String authid, String listener, String address) {
        var remote = new InetSocketAddress(address, 1);
        return realms.security("com.realm")
                .login(authid, new ConnectionInfo("memory", listener, remote, false, List.of()));
    }
}
