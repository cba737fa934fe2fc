package io.patchbay.gateway.rest.openapi;

import static io.patchbay.json.JsonValues.asObject;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.contract.Catalog;
import io.patchbay.api.contract.Contract;
import io.patchbay.api.contract.PayloadSchema;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.gateway.rest.action.WampCallAction;
import io.patchbay.gateway.rest.spec.ApiCompiler;
import io.patchbay.gateway.rest.spec.CompiledApi;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.spec.UnknownKeyPolicy;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

class ContractTypesTest {
    private static final PayloadSchema PAYLOAD =
            new PayloadSchema(
                    json("{'prefixItems': [{'type': 'string'}], 'items': {'type': 'integer'}}"),
                    json(
                            "{'$ref': '#/$defs/T', '$defs': {'T': {'properties': {'on': {'type': 'boolean'}}}}}"));

    /** Has the same contract for every URI. */
    private static final class FixedCatalog implements Catalog {
        @Override
        public List<Contract> list(Uri realm, Contract.Kind kind) {
            return List.of();
        }

        @Override
        public Optional<Contract> find(Uri realm, Contract.Kind kind, Uri uri) {
            return Optional.of(
                    new Contract(
                            kind,
                            uri,
                            MatchPolicy.EXACT,
                            "",
                            PAYLOAD,
                            PAYLOAD,
                            List.of(),
                            false,
                            Map.of()));
        }

        @Override
        public ListenerRegistration listen(Consumer<Uri> listener) {
            return () -> {};
        }
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> json(String text) {
        try {
            return (Map<String, Object>) Json.read(text.replace('\'', '"').getBytes(UTF_8));
        } catch (InvalidJsonException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static Map<String, Object> export(String action, String further) {
        String specification =
                """
                {'id': 'api', 'realm_uri': 'a', 'versions': {'1': {'base_path': '/v1', 'paths': {'/x': {'post':
                  {'action': {'type': 'wamp_call', %s}, %s}}}}}}
                """;
        CompiledApi api =
                new ApiCompiler(Map.of("wamp_call", new WampCallAction()), () -> 1)
                        .compile(
                                json(specification.formatted(action, further)),
                                UnknownKeyPolicy.REJECT);
        return new OpenApiExporter(api, api.versions().getFirst(), false)
                .withContracts(new FixedCatalog())
                .document();
    }

    private static Object at(Object node, String path) {
        for (String name : path.split(" ")) {
            node = asObject(node).get(name);
        }
        return node;
    }

    private static Object requestSchema(Map<String, Object> document) {
        return at(document, "paths /x post requestBody content application/json schema");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            textBlock =
                    """
                    '{{action.result.args |> head}}';{'type': 'string'}
                    '{{action.result.arguments |> nth(2)}}';{'type': 'integer'}
                    '{{action.result.kwargs.on}}';{'type': 'boolean'}
                    '{{action.result.args |> last}}';{}
                    {'a': '{{action.result.kwargs.on}}'};{'type': 'object', 'properties': {'a': {'type': 'boolean'}}}
                    """)
    void typesResponse(String body, String expected) {
        var document =
                export("'procedure': 'p'", "'response': {'on_result': {'body': " + body + "}}");

        assertThat(at(document, "paths /x post responses 2XX content application/json schema"))
                .isEqualTo(json(expected));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            textBlock =
                    """
                    'procedure': 'p', 'args': ['x', '{{request.body}}'];{'type': 'integer'}
                    'procedure': 'p', 'kwargs': {'on': '{{request.body.a}}'};{'type': 'object', 'properties': {'a': {'type': 'boolean'}}}
                    'procedure': 'p.{{request.body.a}}', 'args': ['{{request.body}}'];{}
                    """)
    void typesRequest(String action, String expected) {
        assertThat(requestSchema(export(action, "'info': {}"))).isEqualTo(json(expected));
    }

    @Test
    void addsTargetsOfReferencesToComponents() {
        var document = export("'procedure': 'p', 'kwargs': '{{request.body}}'", "'info': {}");

        String target = (String) at(requestSchema(document), "$ref");

        assertThat(at(document, target.substring(2).replace('/', ' ') + " properties on type"))
                .isEqualTo("boolean");
    }

    @Test
    void prefersSchemaOfSpecification() {
        var document =
                export(
                        "'procedure': 'p', 'args': ['{{request.body}}']",
                        "'request_schema': {'type': 'null'}");

        assertThat(requestSchema(document)).isEqualTo(json("{'type': 'null'}"));
    }
}
