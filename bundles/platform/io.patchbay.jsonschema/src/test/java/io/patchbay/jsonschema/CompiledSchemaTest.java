package io.patchbay.jsonschema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.schema.JsonSchema;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

@Timeout(value = 120, threadMode = ThreadMode.SEPARATE_THREAD)
class CompiledSchemaTest {
    private static final String RECURSIVE_ALTERNATIVES =
            "'anyOf': [{'items': {'$ref': '#'}}, {'items': {'$ref': '#'}, 'minItems': 1}]";

    private final CompiledSchema schema =
            new CompiledSchema(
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
        assertThat(
                        schema.validate(
                                Map.of("name", "saw", "size", 9.0, "kind", 1), new DecodeBudget()))
                .isEmpty();
        assertThat(
                        schema.validate(
                                Map.of("name", "saw", "tags", List.of("a", "b")),
                                new DecodeBudget()))
                .isEmpty();
    }

    @Test
    void reportsPointerOfEachViolation() {
        assertThat(
                        schema.validate(
                                Map.of("size", 10L, "tags", List.of(1L, 1.0)), new DecodeBudget()))
                .extracting(JsonSchema.Violation::pointer)
                .contains("", "/size", "/tags");
        assertThat(schema.validate(List.of(), new DecodeBudget())).isNotEmpty();
    }

    @Test
    void namesMissingMembers() {
        assertThat(schema.validate(Map.of(), new DecodeBudget()))
                .containsExactly(
                        new JsonSchema.Violation(
                                "",
                                "required",
                                "Object does not have some of the required properties [name]",
                                List.of("name")));
    }

    @Test
    void limitsBinaryDataLikeItsJsonString() {
        var text = new CompiledSchema(Map.of("type", "string", "maxLength", 41L));

        assertThat(text.validate(new byte[30], new DecodeBudget())).isEmpty();
        assertThat(text.validate(new byte[31], new DecodeBudget())).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'items': {'pattern': '^[^d]*$'}}",
                "{'items': {'not': {'pattern': 'admin'}}}",
                "{'items': {'not': {'const': 'admin'}}}",
                "{'items': {'if': {'enum': [1, 'admin']}, 'then': false}}",
                "{'items': {'minLength': 6}}",
                "{'not': {'const': ['admin']}}"
            })
    void rejectsBinaryDataThatIsConstrainedAsText(String document) throws InvalidJsonException {
        var text = new CompiledSchema(json(document));

        for (Object binary : List.of("admin".getBytes(StandardCharsets.UTF_8), "\0YWRtaW4=")) {
            assertThat(text.validate(List.of(binary), new DecodeBudget()))
                    .containsExactly(
                            new JsonSchema.Violation(
                                    "/0", "Value is binary, but the schema constrains it as text"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{'items': {'type': 'string'}}",
                "{'items': {'type': 'string', 'format': 'binary', 'minLength': 1}}",
                "{'items': {'contentMediaType': 'image/png', 'minLength': 1}}",
                "{'items': {'not': {'const': null}}}",
                "{'oneOf': [{'enum': ['none']}, {'type': 'array'}]}"
            })
    void acceptsOtherBinaryData(String document) throws InvalidJsonException {
        var files = new CompiledSchema(json(document));

        assertThat(files.validate(List.of(new byte[3]), new DecodeBudget())).isEmpty();
    }

    @Test
    void resolvesInternalReferences() {
        var tree =
                new CompiledSchema(
                        Map.of(
                                "$ref",
                                "#/$defs/Tree",
                                "$defs",
                                Map.of("Tree", tree("#/$defs/Tree"))));

        assertThat(tree.validate(Map.of("children", List.of(Map.of())), new DecodeBudget()))
                .isEmpty();
        assertThat(tree.validate(Map.of("children", List.of(1L)), new DecodeBudget())).isNotEmpty();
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
        "pattern, [a, missing closing ]",
        "pattern, (?=a), lookaround",
        "pattern, (a)\\1, backreference",
        "pattern, '((a{1,999})b){999}', nested repetitions"
    })
    void rejectsInvalidReferenceOrPattern(String name, String value, String expectedMessage) {
        assertThatThrownBy(() -> new CompiledSchema(Map.of(name, value)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(expectedMessage);
    }

    @Test
    void rejectsInvalidSchema() {
        assertThatThrownBy(() -> new CompiledSchema(Map.of("type", "objekt")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("a JSON Schema");
    }

    static Object json(String text) throws InvalidJsonException {
        return Json.read(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    private static List<String> details(String schema, Object body) throws InvalidJsonException {
        return new CompiledSchema(json(schema))
                .validate(body, new DecodeBudget(256 << 20, bytes -> true)).stream()
                        .map(JsonSchema.Violation::detail)
                        .toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    {'pattern': '^[\\\\u0041-\\\\u005a]+$'} | 'AZ' | 'Az'
                    {'pattern': '^\\\\\\\\u0041$'} | '\\\\u0041' | 'A'
                    {'pattern': 'b'} | 'abc' | 'ac'
                    {'pattern': '^a$'} | 1 | 'a\\n'
                    {'patternProperties': {'^#/': {'type': 'integer'}}} | {'#/a': 1, 'b': ''} | {'#/a': ''}
                    {'patternProperties': {'^a': true}, 'additionalProperties': false} | {'ab': 1} | {'b': 1}
                    {'patternProperties': {'^a': true}, 'unevaluatedProperties': false} | {'ab': 1} | {'b': 1}
                    {'propertyNames': {'enum': ['a'], 'pattern': 'a', 'uniqueItems': true}} | {'a': 1} | {'ab': 1}
                    {'uniqueItems': true} | [1, '1', [1], [1, 1], [[1], 1], 1.5, null, 'null'] | [100, 1e2]
                    {'uniqueItems': true} | [{'a': 1}, {'a': 2}] | [{'a': 1, 'b': 2}, {'b': 2, 'a': 1}]
                    {'enum': [0.5, {'a': [1]}]} | {'a': [1.0]} | {'a': [1, 1]}
                    {'const': [1, 0.5]} | [1.0, 0.50] | [1]
                    {'maxLength': 1, 'pattern': '.'} | '😀' | 'ab'
                    {'properties': {'title': {'type': 'string'}, 'enum': false}} | {'title': ''} | {'title': 1}
                    {'examples': [{'pattern': '(?=a)'}], 'type': 'string'} | '' | 1
                    {'$schema': 'http://json-schema.org/draft-07/schema#', 'pattern': 'a'} | 'a' | 'b'
                    {'allOf': [{'anyOf': [{'$ref': '#/$defs/a'}, true]}, {'$ref': '#/$defs/a'}], '$defs': {'a': {'$ref': '#/$defs/b'}, 'b': {'minItems': 1}}} | [1] | []
                    {'allOf': [{'$ref': '#/$defs/a'}, {'$ref': '#/$defs/a', 'unevaluatedProperties': false}], '$defs': {'a': {'$ref': '#/$defs/b'}, 'b': {'properties': {'x': true}}}} | {'x': 1} | {'y': 1}
                    """)
    void evaluatesKeywords(String schema, String valid, String invalid) throws Exception {
        assertThat(details(schema, json(valid))).isEmpty();
        assertThat(details(schema, json(invalid))).isNotEmpty();
    }

    @Test
    void rejectsUnsupportedPatternOfPropertyNamedLikeKeyword() {
        assertThatThrownBy(
                        () ->
                                new CompiledSchema(
                                        json("{'properties': {'default': {'pattern': '(?!a)'}}}")))
                .hasMessageContaining("#/properties/default/pattern");
    }

    @ParameterizedTest
    @ValueSource(doubles = {Double.NaN, Double.POSITIVE_INFINITY})
    void rejectsNumberThatIsNotFinite(double number) {
        assertThat(schema.validate(Map.of("size", number), new DecodeBudget()))
                .containsExactly(new JsonSchema.Violation("/size", "Number is not finite"));
    }

    @Test
    void reportsOnlyExceededSizeLimit() throws Exception {
        assertThat(details("{'uniqueItems': true, 'items': false, 'maxItems': 1}", List.of(1, 1)))
                .containsExactly("Array has more than 1 items");
        assertThat(details("{'pattern': 'b', 'maxLength': 1}", "a".repeat(1000)))
                .singleElement()
                .asString()
                .endsWith("...\" is longer than 1 characters");
    }

    /** Without linear algorithms, each of these takes hours or overflows the stack. */
    @Test
    void validatesHostileInputInLinearTime() throws Exception {
        String text = "a".repeat(100_000) + "!";
        assertThat(details("{'pattern': '^(.*a){12}$'}", text)).hasSize(1);
        assertThat(details("{'patternProperties': {'^(.*a){12}$': false}}", Map.of(text, 1)))
                .isEmpty();
        assertThat(details("{'pattern': '^a+(-a+)*$'}", "a-".repeat(100_000) + "a")).isEmpty();

        List<?> sameHashCode =
                IntStream.range(0, 100_000).mapToObj(i -> List.of(i, -31 * i)).toList();
        assertThat(details("{'uniqueItems': true}", sameHashCode)).isEmpty();

        assertThat(details("{" + RECURSIVE_ALTERNATIVES + "}", nestedList(100))).isEmpty();
    }

    @Test
    void rejectsValueThatTakesTooLongToValidate() throws Exception {
        String tooComplex = "Value is too complex to validate against the schema";
        assertThat(
                        details(
                                "{" + RECURSIVE_ALTERNATIVES + ", 'unevaluatedItems': false}",
                                nestedList(100)))
                .containsExactly(tooComplex);
        assertThat(details("{'items': {'multipleOf': 0.01}}", Collections.nCopies(100_000, 1e308)))
                .containsExactly(tooComplex);
        assertThat(details("{'pattern': '[a-z]{1000}!'}", "a".repeat(1_000_000)))
                .containsExactly(tooComplex);
        assertThat(details("{'if': {'type': 'array'}, 'then': {'$ref': '#'}}", List.of()))
                .containsExactly("Value is nested too deeply");
    }

    @Test
    void limitsTextThatPatternsMatchRegardlessOfSizeOfValue() throws Exception {
        String tooLong = "Value has too much text to match against patterns";
        String text = "a".repeat(1_000_000);

        assertThat(details("{'pattern': '^a+$'}", text)).isEmpty();
        assertThat(details("{'pattern': '^a+$'}", text.repeat(7))).containsExactly(tooLong);
        assertThat(details("{'items': {'pattern': '^a+$'}}", List.of(text, text)))
                .containsExactly(tooLong);
        assertThat(details("{'pattern': '^.*[a-z]{1000}!'}", text)).containsExactly(tooLong);
        assertThat(details("{'pattern': '^(a{1,30} ?){1,100}$'}", "a".repeat(2900)))
                .containsExactly(tooLong);
        for (String pattern : List.of("^(a{1,30} ?){1,30}$", "^a*a{1,900}$", "^(a{1,900})+$")) {
            assertThat(
                            details(
                                    "{'items': {'pattern': '" + pattern + "'}}",
                                    Collections.nCopies(60, "a".repeat(800))))
                    .containsExactly(tooLong);
        }
        assertThat(
                        details(
                                "{'items': {'pattern': '^.{1,500}$'}}",
                                Collections.nCopies(500, "a".repeat(400))))
                .isEmpty();
    }

    @Test
    void chargesViolationsToMemoryBudget() throws Exception {
        var strict = new CompiledSchema(json("{'items': {'allOf': [{'const': 1}, {'const': 2}]}}"));
        var lenient = new CompiledSchema(json("{'items': {'type': 'integer', 'title': 'Count'}}"));
        List<Long> body = Collections.nCopies(1000, 0L);

        assertThat(lenient.validate(body, new DecodeBudget(250_000, bytes -> true))).isEmpty();
        assertThatThrownBy(() -> strict.validate(body, new DecodeBudget(250_000, bytes -> true)))
                .isInstanceOf(DecodeLimitException.class);
    }

    /** The innermost value would abort the validation in another way if it were reached. */
    @Test
    void chargesLongKeyBeforeItIsCopiedForEachLevel() {
        var body = Map.of("k".repeat(100_000), List.of(List.of(List.of(Double.NaN))));

        assertThatThrownBy(() -> schema.validate(body, new DecodeBudget(250_000, bytes -> true)))
                .isInstanceOf(DecodeLimitException.class);
    }

    private static Object nestedList(int depth) {
        return depth == 0 ? List.of() : List.of(nestedList(depth - 1));
    }
}
