package io.patchbay.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.patchbay.api.contract.Contract;
import io.patchbay.api.contract.PayloadSchema;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

class ToolSchemasTest extends McpFixture {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'type':'string','pattern':'[a-.]','format':'date','$id':'a','nullable':true} | {'type':'string'}
                    {'multipleOf':0.01,'maximum':5,'exclusiveMinimum':9007199254740992} | {'maximum':5}
                    {'minLength':5,'contentEncoding':'base64'} | {}
                    {'enum':[],'const':{'valueOf':1},'uniqueItems':true} | {}
                    {'not':{'pattern':'a'},'if':{'pattern':'a'},'then':false} | {}
                    {'oneOf':[{'pattern':'a'},{'const':null},false]} | {'anyOf':[{},{'const':null},{'not':{}}]}
                    {'patternProperties':{'a':{}},'additionalProperties':false} | {}
                    {'properties':{'pattern':true,'constructor':{'type':'string'}}} | {'properties':{'pattern':{},'constructor':{}}}
                    {'prefixItems':[{'const':1}],'items':false} | {'prefixItems':[{'const':1}],'items':{'const':1},'maxItems':1}
                    {'$ref':'#/$defs/Loop'} | {}
                    """)
    void onlyLoosensResult(String schema, String expected) {
        JsonNode tool =
                offer(
                        kwargs(
                                "{'properties':{'v':"
                                        + schema
                                        + "},'$defs':{'Loop':{'anyOf':[{'$ref':'#/$defs/Loop'}]}}}"),
                        true);

        assertThat(tool.at("/outputSchema/properties/v")).isEqualTo(json(expected));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'$ref':'#/$defs/A','$defs':{'A':{'properties':{'a':true}}},'maxProperties':1} | 'properties':{'a':{}}
                    {'allOf':[{'properties':{'a':{}},'required':['a']},{'properties':{'b':{}}}]} | 'properties':{'a':{},'b':{}},'required':['a']
                    {'oneOf':[{'properties':{'a':{'const':1}},'required':['a']},{}]} | 'properties':{'a':{'anyOf':[{'const':1},{}]}}
                    {'anyOf':[{'type':'null'},{'properties':{'a':{}},'additionalProperties':false}]} | 'properties':{'a':{}},'additionalProperties':false
                    {'if':{},'then':{'properties':{'a':{}},'required':['a']}} | 'properties':{'a':{}}
                    {'properties':{'a':{'description':'Day','format':'date'}}} | 'properties':{'a':{'description':'Day (format: date)'}}
                    """)
    void listsParametersButPromisesNoResultWithoutEnforcement(String schema, String expected) {
        JsonNode tool = offer(kwargs(schema), false);

        assertThat(tool.get("inputSchema")).isEqualTo(json("{'type':'object'," + expected + "}"));
        assertThat(tool.has("outputSchema")).isFalse();
    }

    @Test
    void keepsRecursionOfBothPartsApart() {
        var payload =
                new PayloadSchema(
                        map("{'items':{'$ref':'#'},'minItems':1}"),
                        map("{'properties':{'next':{'$ref':'#'}}}"));

        assertThat(offer(payload, true).get("outputSchema"))
                .isEqualTo(
                        json(
                                """
                {'type':'object','required':['@args'],
                 'properties':{'next':{'$ref':'#/$defs/Root'},
                   '@args':{'type':'array','minItems':1,'items':{'$ref':'#/$defs/Root_'}}},
                 '$defs':{'Root':{'properties':{'next':{'$ref':'#/$defs/Root'}}},
                   'Root_':{'minItems':1,'items':{'$ref':'#/$defs/Root_'}}}}
                """));
    }

    @Test
    void keepsParametersOfSchemaThatExpandsExponentially() {
        Object schema = Map.of();
        for (int i = 0; i < 60; i++) {
            schema = Map.of("prefixItems", List.of(schema), "items", false);
        }

        JsonNode tool =
                offer(new PayloadSchema(null, Map.of("properties", Map.of("a", schema))), true);

        assertThat(tool.at("/inputSchema/properties/a/maxItems").asInt()).isOne();
    }

    @Test
    void listsOthersBesideLargeAndUnwritableContracts() {
        var unwritable =
                new PayloadSchema(
                        null, Map.of("properties", Map.of("a", Map.of("default", new Object()))));
        catalog.add(
                contract("unwritable", unwritable, true, ""),
                contract("huge", PayloadSchema.ANY, true, "x".repeat(1 << 20)));
        String title = "x😀".repeat(15_000);
        catalog.add(
                IntStream.range(0, 100)
                        .mapToObj(i -> contract("p" + i, PayloadSchema.ANY, true, title))
                        .toArray(Contract[]::new));
        Client ann = connect("ann");

        var names = new ArrayList<String>();
        for (JsonNode cursor = json("'0'"); cursor != null; ) {
            JsonNode page = ann.result("tools/list", "{'cursor':" + cursor + "}");
            names.addAll(page.findValuesAsText("name"));
            cursor = page.get("nextCursor");
        }

        assertThat(names)
                .hasSize(100)
                .doesNotHaveDuplicates()
                .allMatch(name -> name.startsWith("p"));
    }

    private static PayloadSchema kwargs(String schema) {
        return new PayloadSchema(null, map(schema));
    }

    private JsonNode offer(PayloadSchema payload, boolean isEnforced) {
        catalog.add(contract("tool", payload, isEnforced, ""));
        return connect("ann").result("tools/list", "{}").requiredAt("/tools/0");
    }

    private static Contract contract(
            String uri, PayloadSchema payload, boolean isEnforced, String title) {
        return new Contract(
                Contract.Kind.PROCEDURE,
                Uri.of(uri),
                MatchPolicy.EXACT,
                "",
                payload,
                payload,
                List.of(),
                isEnforced,
                Map.of("x-mcp", Map.of("title", title)));
    }
}
