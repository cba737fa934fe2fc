package io.patchbay.jsonschema;

import static io.patchbay.jsonschema.CompiledSchemaTest.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.schema.JsonSchema.Violation;
import io.patchbay.wamp.format.DecodeBudget;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

class SchemaParserTest {
    private static Object schema(String text) throws Exception {
        return json(
                text.replaceAll(
                                "DRAFT(\\d)\\b",
                                "'\\$schema': 'http://json-schema.org/draft-0$1/schema#'")
                        .replaceAll(
                                "DRAFT([\\d-]+)",
                                "'\\$schema': 'https://json-schema.org/draft/$1/schema'"));
    }

    private static SchemaParser.Parsed parse(String text) throws Exception {
        Map<String, Object> shared =
                Map.of(
                        "Named", schema("{'$id': 'Count', 'type': 'integer'}"),
                        "Tree", schema("{DRAFT7, 'type': 'array', 'items': [{'$ref': '#'}]}"),
                        "Invalid", schema("{'minItems': 'x'}"));
        return new SchemaParser(shared, Set.of("a(?=b)")).parseValue(schema(text));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '"',
            textBlock =
                    """
                    {DRAFT7, 'dependencies': {'a': ['b']}} ; {'a': 1, 'b': 1} ; {'a': 1}
                    {'dependencies': {'a': {'required': ['b']}}} ; {} ; {'a': 1}
                    {DRAFT4, 'minimum': 1, 'exclusiveMinimum': true} ; 2 ; 1
                    {DRAFT4, 'maximum': 1, 'exclusiveMaximum': false} ; 1 ; 2
                    {DRAFT6, 'items': [{'type': 'string'}, {'$ref': '#/items/0'}]} ; ['', '', 1] ; ['', 1]
                    {DRAFT2019-09, '$recursiveAnchor': true, 'type': 'array', 'items': {'$recursiveRef': '#'}} ; [[]] ; [1]
                    {'items': [{'type': 'string'}], 'additionalItems': false} ; [''] ; ['', '']
                    {'items': [], 'additionalItems': false} ; [] ; [1]
                    {'items': {'$id': 'List<T>', 'type': 'array', 'items': {'$ref': 'List<T>'}}} ; [[[]]] ; [[1]]
                    {'items': [{'$id': 'A', 'const': 1}, {'$id': 'A', 'const': 1}, {'$ref': 'A'}]} ; [1, 1, 1] ; [1, 1, 2]
                    {'$ref': '#a', '$defs': {'x y': {'$anchor': 'a', 'const': 1}, 'x_y': false}} ; 1 ; 2
                    {'$ref': 'Count'} ; 1 ; ''
                    {'properties': {'a': {'$ref': '#/$defs/Tree'}}} ; {'a': [[]]} ; {'a': [{}]}
                    {'const': {'$ref': 'x', '$id': '#a'}} ; {'$ref': 'x', '$id': '#a'} ; {'$ref': 'x', '$id': '#b'}
                    {'type': 'string', 'pattern': 'a(?=b)'} ; 'c' ; 1
                    {'oneOf': [{'type': 'string', 'pattern': 'a(?=b)'}, {'const': 'c'}]} ; 'c' ; 1
                    """)
    void enforcesSchemaAsItsDialectDefinesIt(String schema, String valid, String invalid)
            throws Exception {
        var compiled = parse(schema).compile();

        assertThat(compiled.validate(json(valid), new DecodeBudget())).isEmpty();
        assertThat(compiled.validate(json(invalid), new DecodeBudget())).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '"',
            textBlock =
                    """
                    {DRAFT3} ; #/$schema
                    {DRAFT4, 'const': 1} ; #/const
                    {DRAFT6, 'if': true} ; #/if
                    {DRAFT7, 'items': {'prefixItems': [false]}} ; #/items/prefixItems
                    {DRAFT7, 'items': {'$ref': '#', 'maxItems': 1}} ; #/items/maxItems
                    {DRAFT2019-09, 'contains': {}, 'unevaluatedItems': false} ; #/contains
                    {DRAFT2020-12, 'dependencies': {'a': ['b']}} ; #/dependencies
                    {DRAFT2020-12, 'items': [false]} ; #/items
                    {'prefixItems': [true], 'additionalItems': false} ; #/additionalItems
                    {'minimum': 1, 'exclusiveMinimum': true} ; #/exclusiveMinimum
                    {'minLength': 3000000000} ; #/minLength
                    {'items': [{'pattern': 'a(?!b)'}]} ; #/items/0/pattern
                    {'patternProperties': {'a(?=b)': false}} ; #/patternProperties/a(?=b)
                    {'not': {'$ref': '#/$defs/a'}, '$defs': {'a': {'pattern': 'a(?=b)'}}} ; #/not
                    {'items': [{'$id': 'A'}, {'$id': 'A', 'const': 1}, {'$ref': 'A'}]} ; #/items/2/$ref
                    {'anyOf': [true, {'$ref': '#'}]} ; #/anyOf/1/$ref
                    {'$dynamicAnchor': 'a', 'items': {'$id': 'b', '$dynamicAnchor': 'a', 'items': {'$dynamicRef': '#a'}}} ; #/items/items/$dynamicRef
                    {'$ref': '#/x', 'x': {'minItems': 'x'}} ; #/x/minItems
                    {'$ref': '#/$defs/Invalid'} ; document#/$defs/Invalid/minItems
                    """)
    void refusesKeywordThatIsNotEnforcedWithItsLocation(String schema, String location) {
        assertThatThrownBy(() -> parse(schema).compile())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(" " + location + ": ");
    }

    @Test
    void movesTargetsOfReferencesToDefinitions() throws Exception {
        assertThat(parse("{DRAFT7, 'items': [{'$id': 'T', 'items': {'$ref': 'T'}}]}").normalized())
                .isEqualTo(
                        json(
                                "{'prefixItems': [{'$ref': '#/$defs/T'}], '$defs': {'T': {'items': {'$ref': '#/$defs/T'}}}}"));
    }

    @Test
    void refusesLongNameThatItsPartsMultiplyBeyondTheHeap() {
        String name = "n".repeat(1 << 20);
        int count = (int) (DecodeBudget.DEFAULT_LIMIT_BYTES / name.length()) + 1;
        var parts = Map.of("allOf", Collections.nCopies(count, true));
        var anchors = Collections.nCopies(count, Map.of("$anchor", "a"));

        assertThatThrownBy(() -> new CompiledSchema(Map.of("properties", Map.of(name, parts))))
                .hasMessageContaining("too large for the heap");
        assertThatThrownBy(() -> new CompiledSchema(Map.of("$id", name, "allOf", anchors)))
                .hasMessageContaining("too large for the heap");
    }

    @Test
    void limitsTotalSizeOfDistinctPatterns() {
        String large = "(a{1000}){10}";
        var compiler = new PatternCompiler(1_000_000);

        compiler.compile(large, "#/a");
        compiler.compile(large, "#/b");

        assertThatThrownBy(() -> compiler.compile(large + "c", "#/c"))
                .hasMessageContaining("#/c: the compiled patterns are too large");
    }

    @Test
    void loadsLongChainOfBranchingReferences() {
        int length = 5000;
        var definitions = new HashMap<String, Object>(Map.of("d" + length, true));
        for (int i = 0; i < length; i++) {
            var next = Map.of("$ref", "#/$defs/d" + (i + 1));
            definitions.put("d" + i, Map.of("allOf", List.of(next, next)));
        }

        var chain = new CompiledSchema(Map.of("$ref", "#/$defs/d0", "$defs", definitions));

        assertThat(chain.validate(1, new DecodeBudget()))
                .containsExactly(new Violation("", "Value is nested too deeply"));
    }
}
