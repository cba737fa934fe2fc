package io.patchbay.security.oauth;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.security.realm.TokenAccountBinding;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HashMap;
import java.util.Map;

/** Stored records and issued tokens remain readable after a field has been renamed. */
class LegacyFieldNamesTest {
    @ParameterizedTest
    @ValueSource(strings = {"generation", "turn"})
    void readsGrantGeneration(String field) throws Exception {
        var grant =
                new StoredOAuthGrant(
                        "id",
                        "joe",
                        "app",
                        "phone",
                        7,
                        1,
                        2,
                        true,
                        new TokenAccountBinding("digest", null),
                        "app");
        var json = new HashMap<>(grant.toJson());
        json.put(field, json.remove("generation"));

        assertThat(StoredOAuthGrant.read(ConfigReader.of("grant", json))).isEqualTo(grant);
    }

    @ParameterizedTest
    @ValueSource(strings = {"generation", "turn"})
    void refreshTokenIsNotMistakenForAccessToken(String field) throws Exception {
        Map<String, Object> json =
                Map.of(
                        "id", "id", "sub", "joe", "iss", "app", "device", "phone", "iat", 1L, "exp",
                        2L, field, 7L);

        TokenClaims claims = TokenClaims.read(ConfigReader.of("token", json));

        assertThat(claims.client()).isEqualTo("app");
        assertThat(claims.generation()).contains(7L);
        assertThat(claims.isAccessToken()).isFalse();
    }
}
