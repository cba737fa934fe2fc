package io.patchbay.support.spec;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.Map;

class UnknownFieldsTest {
    @Test
    void doesNotRestoreRemovedSectionThatContainsUnknownField() {
        Map<String, Object> stored = Map.of("oauth", Map.of("newer", 1), "newer", Map.of("a", 1));

        Map<String, Object> result =
                UnknownFields.carryOver(stored, Map.of(), it -> it.toString().contains("newer"));

        assertThat(result).isEqualTo(Map.of("newer", Map.of("a", 1)));
    }
}
