package io.patchbay.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.session.Identity;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

import java.util.ArrayList;
import java.util.List;

class AuthNameListTest {
    private static final AuthNameList LIST = AuthNameList.of(List.of("Alice", "Staff"));

    private static Identity identity(String authid, String provider, Dict extra, String... roles) {
        return new Identity(authid, "default", "test", provider, extra, List.of(roles));
    }

    @Test
    void ignoresCaseForRealmUsersAndGroups() {
        Identity alice = new Identity("alice", "staff", "test", Identity.REALM_USER, Dict.EMPTY);

        assertThat(LIST.hasPrincipal(alice)).isTrue();
        assertThat(LIST.hasRole(alice)).isTrue();
    }

    @Test
    void onlyAuthidsOfOtherProvidersAreCaseSensitive() {
        Identity external = new Identity("alice", "staff", "test", "elsewhere", Dict.EMPTY);

        assertThat(LIST.hasPrincipal(external)).isFalse();
        assertThat(LIST.hasRole(external)).isTrue();
    }

    @Test
    void matchesAnyOfSeveralRoles() {
        Dict authextra = Dict.of("x_authroles", List.of("ops", "staff"));

        assertThat(LIST.hasRole(identity("bob", Identity.REALM_USER, authextra))).isTrue();
        assertThat(LIST.hasRole(identity("bob", "elsewhere", Dict.EMPTY, "ops", "Staff"))).isTrue();
        assertThat(LIST.hasRole(identity("bob", "elsewhere", Dict.EMPTY, "ops"))).isFalse();
    }

    @Test
    void authextraOfAnotherProviderGrantsNoRole() {
        Dict extra = Dict.of("x_authroles", List.of("Staff"));

        assertThat(LIST.hasRole(identity("bob", "dynamic", extra))).isFalse();
    }

    @Test
    @Timeout(value = 120, threadMode = ThreadMode.SEPARATE_THREAD)
    void acceptsHostileNamesInLinearTime() {
        var names = new ArrayList<>(List.of("Σ".repeat(100_000)));
        for (int i = 0; i < 1 << 17; i++) { // "Aa" and "BB" have the same hash code
            names.add(Integer.toBinaryString(1 << 17 | i).replace("0", "Aa").replace("1", "BB"));
        }

        assertThat(AuthNameList.of(names).names()).hasSameSizeAs(names);
    }
}
