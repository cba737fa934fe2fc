package io.patchbay.jsonschema;

import static io.patchbay.jsonschema.CompiledSchemaTest.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.schema.JsonSchema.Violation;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Collections;
import java.util.List;
import java.util.Map;

class DiagnosisTest {
    private static final String DELIVERY =
            """
            {'oneOf': [{'type': 'null'}, {'$ref': '#/$defs/Post'}, {'$ref': '#/$defs/Pickup'}], '$defs': {
              'Post': {'type': 'object', 'required': ['by'],
                'properties': {'by': {'const': 'post'}, 'next': {'$ref': '#'}}},
              'Pickup': {'type': 'object', 'required': ['by', 'store'],
                'properties': {'by': {'enum': ['pickup', 'locker']}, 'store': {'type': 'integer'},
                  'size': {'enum': ['s', 'm']}, 'next': {'$ref': '#'}}}}}
            """;

    private static List<Violation> validate(String schema, Object value) throws Exception {
        return new CompiledSchema(json(schema))
                .validate(value, new DecodeBudget(8 << 20, bytes -> true));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '"',
            textBlock =
                    """
                    {'by': 'pickup', 'store': 'seven'} ; /store ; integer
                    {'by': 'pickup', 'store': 1, 'size': 'xl'} ; /size ; [s, m]
                    {'by': 'locker'} ; "" ; [store]
                    {'by': 'drone'} ; /by ; [post, pickup, locker]
                    {'by': 'post', 'next': 1} ; /next ; [null, object]
                    """)
    void reportsVariantThatDiscriminatorSelects(String value, String pointer, String detail)
            throws Exception {
        List<Violation> violations = validate(DELIVERY, json(value));

        assertThat(violations).extracting(Violation::pointer).containsExactly(pointer);
        assertThat(violations.getFirst().detail()).contains(detail);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '"',
            textBlock =
                    """
                    {'anyOf': [false, {'type': 'null'}, {'items': {'type': 'string'}}]} ; [1] ; /0 ; type
                    {'anyOf': [{'required': ['a']}, {'properties': {'b': {'enum': [1]}}}]} ; {'b': 2} ; /b ; enum
                    {'anyOf': [{'additionalProperties': false}, {'properties': {'b': {'minimum': 3}}}]} ; {'a': 1, 'b': 2} ; /b ; minimum
                    {'anyOf': [{'const': 'all'}, {'minimum': 3}]} ; 2 ; "" ; minimum
                    {'oneOf': [{'items': false}, true, true]} ; [1] ; "" ; oneOf
                    {'if': {'properties': {'a': {'const': 0}}}, 'else': {'properties': {'b': {'minimum': 3}}}} ; {'a': 1, 'b': 2} ; /b ; minimum
                    {'contains': {'const': 0}} ; [1, 2] ; "" ; contains
                    """)
    void blamesNoCorrectField(String schema, String value, String pointer, String keyword)
            throws Exception {
        List<Violation> violations = validate(schema, json(value));

        assertThat(violations).extracting(Violation::pointer).containsExactly(pointer);
        assertThat(violations.getFirst().keyword()).isEqualTo(keyword);
    }

    /** Both variants descend, so the second one gets its result from the cache. */
    @Test
    void findsFieldDeepInRecursiveUnion() throws Exception {
        Object value = Map.of("by", "pickup", "store", "seven");
        for (int i = 0; i < 60; i++) {
            value = Map.of("by", "pickup", "store", 1, "next", value);
        }

        assertThat(validate(DELIVERY, value))
                .extracting(Violation::pointer)
                .containsExactly("/next".repeat(60) + "/store");
    }

    @Test
    void chargesErrorsOfFalseSchemasInAllVariants() {
        String union = "{'anyOf': " + Collections.nCopies(100, "{'items': false}") + "}";

        assertThatThrownBy(() -> validate(union, Collections.nCopies(2000, 0)))
                .isInstanceOf(DecodeLimitException.class);
    }
}
