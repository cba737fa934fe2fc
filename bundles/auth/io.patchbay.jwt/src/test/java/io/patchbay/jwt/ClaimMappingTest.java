package io.patchbay.jwt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jwt.proc.BadJWTException;

import io.patchbay.jwt.ClaimMapping.TokenType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class ClaimMappingTest {
    private static final Map<String, String> MAPPING =
            Map.of("admins", "Ops", "Domain Users", "staff", "7", "seven");

    private static Optional<List<String>> roles(
            TokenType type, Map<String, String> mapping, String claim, Object value) {
        try {
            return Optional.of(
                    new ClaimMapping(
                                    type,
                                    "https://a",
                                    "sub",
                                    List.of("access.roles", "role"),
                                    mapping)
                            .user(Map.of("sub", "joe", claim, value))
                            .roles());
        } catch (BadJWTException refused) {
            return Optional.empty();
        }
    }

    @Test
    void boundsAndSanitizesUnmappedValues() {
        var mapping =
                new ClaimMapping(TokenType.ID_TOKEN, "https://a", "sub", List.of("role"), MAPPING);
        List<String> values = Collections.nCopies(1000, "a\n" + "b".repeat(1000));

        assertThatThrownBy(() -> mapping.user(Map.of("sub", "joe", "role", values)))
                .message()
                .contains("[a?b")
                .endsWith("and 999 more")
                .hasSizeLessThan(256);
    }

    @ParameterizedTest
    @EnumSource
    void mapsNestedLiteralAndFallbackClaims(TokenType type) {
        List<Object> values = List.of("other", "admins", 7L, "admins");

        assertThat(roles(type, MAPPING, "access", Map.of("roles", values)))
                .contains(List.of("ops", "seven"));
        assertThat(roles(type, MAPPING, "access.roles", values)).contains(List.of("ops", "seven"));
        assertThat(roles(type, MAPPING, "role", "Domain Users")).contains(List.of("staff"));
        assertThat(roles(type, Map.of(), "role", List.of("A", ""))).contains(List.of("a"));
    }

    @ParameterizedTest
    @EnumSource
    void doesNotFallBackToLinkedUserIfRolesAreExpected(TokenType type) {
        assertThat(roles(type, MAPPING, "name", "admins")).isEmpty();
        assertThat(roles(type, MAPPING, "role", List.of("other"))).isEmpty();
        assertThat(roles(type, Map.of(), "role", List.of(""))).isEmpty();
    }

    @Test
    void findsNestedClaimWhoseNameContainsDots() throws BadJWTException {
        var mapping =
                new ClaimMapping(
                        TokenType.ACCESS_TOKEN,
                        "https://a",
                        "sub",
                        List.of("access.my.app.roles"),
                        Map.of());
        var access = Map.of("my", Map.of(), "my.app", Map.of("roles", "ops"));

        assertThat(mapping.user(Map.of("sub", "joe", "access", access)).roles())
                .containsExactly("ops");
    }

    @Test
    void splitsOnlyStringsOfAccessTokens() {
        assertThat(roles(TokenType.ACCESS_TOKEN, MAPPING, "role", "openid admins"))
                .contains(List.of("ops"));
        assertThat(roles(TokenType.ID_TOKEN, MAPPING, "role", "printer admins")).isEmpty();
    }
}
