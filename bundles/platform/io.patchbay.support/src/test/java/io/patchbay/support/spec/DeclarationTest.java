package io.patchbay.support.spec;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

class DeclarationTest {

    @ParameterizedTest
    @CsvSource({
        "password, hunter2, false",
        "X-Api-Key, hunter2, false",
        "url, https://joe:hunter2@$[env:HOST], false",
        "password, hunter2$[env:SUFFIX], false",
        "url, https://host, true",
        "password, $[secret:broker], true",
        "authorization, Bearer $[file:token], true",
        "password, {{secret}}, true"
    })
    void storesEverythingButLiteralSecrets(String key, String value, boolean isStored) {
        Map<String, Object> json = Map.of(key, value);
        var declaration = new Declaration(json, json);

        assertThat(declaration.storedForm())
                .isEqualTo(Map.of(key, isStored ? value : Declaration.LOCAL_VALUE));
        assertThat(declaration.resolve(declaration.storedForm())).isEqualTo(json);
    }

    @Test
    void followsReorderedItems() {
        var first = Map.of("uri", "a", "privkey", "hunter1");
        var second = Map.of("uri", "b", "privkey", "hunter2");
        Map<String, Object> json = Map.of("realms", List.of(first, second));
        var declaration = new Declaration(json, json);
        Object reordered = Map.of("realms", List.of(Map.of("uri", "c"), second, first));

        Object stored = declaration.conceal(reordered);

        assertThat(stored).asString().doesNotContain("hunter");
        assertThat(declaration.resolve(stored)).isEqualTo(reordered);
    }
}
