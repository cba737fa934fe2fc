package io.patchbay.gateway.rest.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Arrays;
import java.util.List;
import java.util.Map;

class BodySchemaTest {
    private final BodySchema schema =
            new BodySchema(
                    Map.of(
                            "type", "object",
                            "required", List.of("name"),
                            "properties",
                                    Map.of(
                                            "name", Map.of("type", "string", "minLength", 2L),
                                            "size", Map.of("type", "integer", "maximum", 9L),
                                            "kind", Map.of("enum", Arrays.asList(1L, null, "a")),
                                            "tags", Map.of("type", "array", "uniqueItems", true))));

    @Test
    void acceptsValidBody() {
        assertThat(schema.validate(Map.of("name", "saw", "size", 9.0, "kind", 1))).isEmpty();
        assertThat(schema.validate(Map.of("name", "saw", "tags", List.of("a", "b")))).isEmpty();
    }

    @Test
    void reportsPointerOfEachViolation() {
        assertThat(schema.validate(Map.of("size", 10L, "tags", List.of(1L, 1.0))))
                .extracting(BodySchema.Violation::pointer)
                .contains("", "/size", "/tags");
        assertThat(schema.validate(List.of())).isNotEmpty();
    }

    @Test
    void resolvesInternalReferences() {
        var tree =
                new BodySchema(
                        Map.of(
                                "$ref",
                                "#/$defs/Tree",
                                "$defs",
                                Map.of("Tree", tree("#/$defs/Tree"))));

        assertThat(tree.validate(Map.of("children", List.of(Map.of())))).isEmpty();
        assertThat(tree.validate(Map.of("children", List.of(1L)))).isNotEmpty();
    }

    private static Map<String, Object> tree(String reference) {
        Map<String, Object> children = Map.of("items", Map.of("$ref", reference));
        return Map.of("type", "object", "properties", Map.of("children", children));
    }

    @ParameterizedTest
    @CsvSource({
        "$ref, #/$defs/Tree, cannot be resolved",
        "$ref, other.json, cannot be resolved",
        "$ref, #, is circular",
        "pattern, [a, is invalid: Unclosed character class"
    })
    void rejectsInvalidReferenceOrPattern(String name, String value, String expectedMessage) {
        assertThatThrownBy(() -> new BodySchema(Map.of(name, value)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(expectedMessage);
    }

    @Test
    void rejectsInvalidSchema() {
        assertThatThrownBy(() -> new BodySchema(Map.of("type", "objekt")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("a JSON Schema");
    }
}
