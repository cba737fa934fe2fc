package io.patchbay.contracts;

import static io.patchbay.contracts.ContractsFixture.A;
import static io.patchbay.contracts.ContractsFixture.document;
import static io.patchbay.contracts.ContractsFixture.json;
import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.contract.Contract;
import io.patchbay.api.contract.Contract.Kind;
import io.patchbay.api.intercept.MessageKind;
import io.patchbay.api.intercept.Selector;
import io.patchbay.api.store.RealmDocuments.Change;
import io.patchbay.json.Json;
import io.patchbay.jsonschema.SchemaCompilerService;
import io.patchbay.testsupport.FrozenSamples;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

class CatalogTest {
    private static final String TOPIC = "{'kind': 'topic', 'uri': 't', 'args_schema': {}}";

    private final MemoryDocuments store = new MemoryDocuments();
    private final ContractsFixture node = new ContractsFixture(store);

    @AfterEach
    void close() {
        node.close();
    }

    private Contract topic(String uri) {
        return node.component.find(A, Kind.TOPIC, Uri.of(uri)).orElse(null);
    }

    @Test
    void tellsWhetherContractIsEnforced() {
        for (String mode : List.of("off", "report", "enforce")) {
            node.load(document("api", mode, TOPIC));

            assertThat(topic("t").isEnforced()).isEqualTo(mode.equals("enforce"));
        }
    }

    @Test
    void infersOmittedMatchPolicyFromUri() {
        node.load(document("api", "off", "{'kind': 'topic', 'uri': 'orders.'}"));

        assertThat(topic("orders.paid").uri()).isEqualTo(Uri.of("orders."));
    }

    @Test
    void loadsReplacesAndDeletesDocumentOfBondyThatSpansRealms() {
        Map<String, Object> bondy =
                json(
                        """
                        {'id': 'api', 'version': '1.4.0', 'entries': [
                          {'realm': 'a', 'kind': 'procedure', 'uri': 'p', 'description': 'Finds.',
                           'format': 'json_schema_2020_12', 'match_policy': 'exact', 'version': '2',
                           'kwargs_schema': {'type': 'object'}, 'errors': ['e']},
                          {'realm': 'b', 'kind': 'topic', 'uri': 't'}]}
                        """);

        node.load(bondy);
        assertThat(node.<Object>call("interface.get", "api")).isEqualTo(bondy);
        assertThat(node.component.list(Uri.of("b"), Kind.TOPIC)).hasSize(1);
        assertThat(node.selectors).isEmpty();

        node.load(document("api", "report", TOPIC));
        assertThat(node.component.list(Uri.of("b"), Kind.TOPIC)).isEmpty();
        assertThat(node.component.list(A, Kind.PROCEDURE)).isEmpty();
        assertThat(node.selectors).hasSize(1);

        node.call("interface.delete", "api");
        assertThat(node.<List<?>>call("interface.list")).isEmpty();
        assertThat(node.selectors).isEmpty();
        assertThatThrownBy(() -> node.call("interface.delete", "api"))
                .hasMessageContaining("not_found");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    'kwarg_schema': {}|closest valid key is "kwargs_schema"
                    'match': 'prefix'|/entries/1/match
                    'validation': 'on'|/entries/1/validation
                    'format': 'avro'|/entries/1/format
                    'realm': ''|the URI of a realm
                    'errors': ['a..b']|/entries/1/errors/0
                    'args_schema': {'type': 'string'}|expected "array"
                    'args_schema': {'minItems': 'x'}|/minItems
                    'args_schema': {'items': {'$ref': 'https://example.com/s'}}|#/items/$ref
                    'args_schema': {'items': {'$ref': 'file:///etc/passwd'}}|#/items/$ref
                    'args_schema': {'items': {'$schema': 'https://example.com/s'}}|#/items/$schema
                    'args_schema': {'items': {'$dynamicRef': '#x'}}|#/items/$dynamicRef
                    'args_schema': {'$ref': '#/$defs/Unknown'}|'#/$defs/Unknown' cannot be resolved
                    'args_schema': {'$ref': '#'}|circular
                    """)
    void rejectsWholeDocumentWithInvalidEntryEvenIfValidationIsOff(String member, String message) {
        var invalid =
                document(
                        "api",
                        "off",
                        TOPIC + ", {'kind': 'procedure', 'uri': 'p', " + member + "}");

        assertThatThrownBy(() -> node.load(invalid)).hasMessageContaining(message);
        assertThat(topic("t")).isNull();
    }

    @Test
    void acceptsUnsupportedPatternOnlyIfValidationIsOffOrItIsWaived() {
        String entry =
                "{'kind': 'topic', 'uri': 't', 'args_schema': {'items': [{'pattern': '(?=a)'}]}}";
        node.load(document("api", "off", entry));
        assertThat(topic("t").arguments().args())
                .isEqualTo(json("{'prefixItems': [{'pattern': '(?=a)'}]}"));

        var enforced = document("api", "enforce", entry);
        assertThatThrownBy(() -> node.load(enforced))
                .hasMessageContainingAll(
                        "/entries/0/args_schema", "#/items/0/pattern", "unchecked_patterns");

        enforced.put("unchecked_patterns", List.of("(?=a)"));
        node.load(enforced);
        assertThat(topic("t").arguments().args())
                .isEqualTo(json("{'prefixItems': [{'x-unchecked-pattern': '(?=a)'}]}"));
    }

    @Test
    void rejectsWildcardPatternThatCannotBeSelected() {
        String pattern = "a" + ".".repeat(Uri.MAX_WILDCARD_COMPONENTS);
        String entry = "{'kind': 'topic', 'match_policy': 'wildcard', 'uri': '" + pattern + "'}";

        assertThatThrownBy(() -> node.load(document("api", "enforce", entry)))
                .hasMessageContaining("57 components");
    }

    @Test
    void rejectsDocumentWhoseSchemasMultiplyTheirDefinitionsBeyondTheHeap() {
        assertThatThrownBy(() -> node.load(largeDocument("api", 1.1)))
                .hasMessageContaining("too large for the heap");
    }

    @Test
    void limitsTheSchemasOfAllDocumentsTogether() {
        node.load(largeDocument("first", 0.6));

        assertThatThrownBy(() -> node.load(largeDocument("second", 0.6)))
                .hasMessageContaining("too large for the heap");

        Map<String, Object> replacement = largeDocument("second", 0.6);
        replacement.put("id", "first");
        node.load(replacement);
    }

    @Test
    @Tag("slow")
    void limitsSchemasThatAreNotValidatedAndCountsEqualOnesOnce() {
        node.load(largeDocument("first", 0.9));

        assertThatThrownBy(() -> node.load(widelyReferringDocument("second", 0.2, "%d")))
                .hasMessageContaining("too large for the heap");
        node.load(widelyReferringDocument("second", 0.2, "same"));
    }

    /**
     * Returns a document without validation, whose entries each reach definitions with long names.
     *
     * @param fraction how much of the limit the names take if the schemas differ
     * @param title the format of each schema's title, whose argument is the index of the entry
     */
    private static Map<String, Object> widelyReferringDocument(
            String id, double fraction, String title) {
        String name = "x".repeat(1 << 18);
        double count = fraction * DecodeBudget.DEFAULT_LIMIT_BYTES / DecodeBudget.sizeOf(name);
        String entry =
                "{'kind': 'topic', 'uri': '%s%d', 'args_schema': {'$ref': '#/$defs/Root', 'title': '%s'}}";
        String entries =
                LongStream.range(0, (long) count)
                        .mapToObj(i -> entry.formatted(id, i, title.formatted(i)))
                        .collect(Collectors.joining(","));
        var document = new HashMap<>(document(id, "off", entries));
        document.put("$defs", Map.of("Root", Map.of("$ref", "#/$defs/" + name), name, Map.of()));
        return document;
    }

    @Test
    void limitsThePatternsOfAllDocumentsTogether() {
        var compiler = new SchemaCompilerService();
        var large = Map.of("a+", DecodeBudget.DEFAULT_LIMIT_BYTES);
        var loaded = List.of(new InterfaceDocument("first", Map.of(), List.of(), large));
        String entry = "{'kind': 'topic', 'uri': 't', 'args_schema': {'items': {'pattern': 'P'}}}";
        BiFunction<String, String, InterfaceDocument> read =
                (id, pattern) ->
                        DocumentReader.read(
                                document(id, "report", entry.replace("P", pattern)),
                                DocumentReader.Origin.OPERATOR,
                                compiler,
                                loaded);

        assertThatThrownBy(() -> read.apply("second", "b+"))
                .hasMessageContaining("patterns of all documents");
        assertThat(read.apply("second", "a+").patternSizes()).as("shared").containsOnlyKeys("a+");
        assertThat(read.apply("first", "b+").patternSizes()).as("replaced").containsOnlyKeys("b+");
    }

    /** Returns a document whose validated schemas take the given fraction of the limit. */
    private static Map<String, Object> largeDocument(String id, double fraction) {
        var definitions = Map.of("Large", Map.of("description", id + "x".repeat(1 << 20)));
        double count =
                fraction * DecodeBudget.DEFAULT_LIMIT_BYTES / DecodeBudget.sizeOf(definitions);
        String entry =
                "{'kind': 'topic', 'uri': '%1$s%2$d', 'args_schema': {'$ref': '#/$defs/Large', 'maxItems': %2$d}}";
        String entries =
                LongStream.range(0, (long) count)
                        .mapToObj(i -> entry.formatted(id, i))
                        .collect(Collectors.joining(","));
        var large = new HashMap<>(document(id, "report", entries));
        large.put("$defs", definitions);
        return large;
    }

    @Test
    void givesEachUriToOneEntry() {
        node.load(document("first", "off", TOPIC));

        assertThatThrownBy(() -> node.load(document("second", "off", TOPIC)))
                .hasMessageContaining("already described by document 'first'");
        assertThatThrownBy(() -> node.load(document("first", "off", TOPIC + "," + TOPIC)))
                .hasMessageContaining("a second time");
    }

    @ParameterizedTest
    @CsvSource({
        "a.b.c, a.b.c",
        "a.b.d, a.b.",
        "a.x, a.",
        "x.y.z, x..z",
        "w.y.z, .y.z",
        "wamp.y.z,"
    })
    void findsMostSpecificContract(String uri, String expected) {
        node.load(
                document(
                        "api",
                        "off",
                        """
                        {'kind': 'topic', 'uri': 'a.', 'match_policy': 'prefix'},
                        {'kind': 'topic', 'uri': 'a.b.', 'match_policy': 'prefix'},
                        {'kind': 'topic', 'uri': 'a..d', 'match_policy': 'wildcard'},
                        {'kind': 'topic', 'uri': '.y.z', 'match_policy': 'wildcard'},
                        {'kind': 'topic', 'uri': 'x..z', 'match_policy': 'wildcard'},
                        {'kind': 'topic', 'uri': 'a.b.c'}
                        """));

        assertThat(topic(uri) == null ? null : topic(uri).uri().toString()).isEqualTo(expected);
    }

    @Test
    void addsOnlyTheSharedDefinitionsThatASchemaNeeds() {
        var document =
                document(
                        "api",
                        "enforce",
                        "{'kind': 'topic', 'uri': 't', 'x-a': {'b': 1}, 'kwargs_schema': {'$ref': '#/$defs/A'}}");
        document.put("$defs", json("{'A': {'not': {'$ref': '#/$defs/B'}}, 'B': false, 'C': {}}"));

        node.load(document);

        assertThat(topic("t").arguments().kwargs().get("$defs"))
                .isEqualTo(json("{'A': {'not': {'$ref': '#/$defs/B'}}, 'B': false}"));
        assertThat(topic("t").extensions()).containsOnlyKeys("x-a");
    }

    @Test
    void selectsStoredContractsAtStartAndFollowsOtherNodes() {
        node.load(document("api", "enforce", TOPIC));

        try (var other = new ContractsFixture()) {
            assertThat(other.selectors).as("the selection before the store has opened").isNull();
            other.setStore(store);
            assertThat(other.selectors).hasSize(1);
            node.call("interface.delete", "api");
            await().until(() -> other.selectors.isEmpty());
        }
    }

    @Test
    void compilesStoredDocumentsOutsideTheActivation() {
        node.load(document("api", "enforce", TOPIC));

        try (var other = new ContractsFixture(store)) {
            assertThat(other.selectors).hasSize(1);
            assertThat(store.readers).isNotEmpty().doesNotContain(Thread.currentThread());
        }
    }

    @Test
    void deletesPartsThatTheNodeHasNotSeen() {
        node.load(document("api", "enforce", TOPIC));
        store.putUnannounced(Uri.of("b"), "api", document("api", "enforce", TOPIC));

        node.call("interface.delete", "api");

        assertThat(store.read("", Uri.of("b"))).isEmpty();
    }

    @Test
    void keepsContractsWhileStoreIsReplaced() {
        node.load(document("api", "enforce", TOPIC));

        node.component.unsetStore(store);
        assertThat(topic("t")).isNotNull();
        assertThat(node.selectors).hasSize(1);
        assertThatThrownBy(() -> node.call("interface.delete", "api"))
                .hasMessageContaining("unavailable");

        node.setStore(new MemoryDocuments());
        assertThat(topic("t")).isNull();
        assertThat(node.selectors).isEmpty();
    }

    private Map<String, byte[]> recordDocument() {
        node.load(
                json(
                        """
                        {'id': 'api', 'realm': 'a', 'version': '1', 'validation': 'enforce',
                         '$defs': {'Id': {'type': 'integer'}}, 'entries': [
                          {'kind': 'procedure', 'uri': 'p.', 'match_policy': 'prefix', 'errors': ['e'],
                           'args_schema': {'items': {'$ref': '#/$defs/Id'}}, 'kwargs_schema': {},
                           'result_args_schema': {}, 'result_kwargs_schema': {}},
                          {'kind': 'topic', 'uri': 't', 'validation': 'report', 'args_schema': {}},
                          {'kind': 'error', 'uri': 'e'}]}
                        """));
        return Map.of("api", Json.write(store.read("", A).get("api")));
    }

    @Test
    void readsFrozenDocument() throws Exception {
        var frozen = new FrozenSamples("contracts");
        frozen.updateOnRequest(this::recordDocument);

        for (Map<String, byte[]> samples : frozen.ofSupportedVersions()) {
            var stored = new MemoryDocuments();
            Map<String, Object> document = json(new String(samples.get("api"), UTF_8));
            stored.commit("", List.of(new Change(A, "api", document)));
            try (var upgraded = new ContractsFixture(stored)) {
                Contract procedure =
                        upgraded.component.find(A, Kind.PROCEDURE, Uri.of("p.x")).orElseThrow();

                assertThat(procedure.arguments().args()).containsKeys("items", "$defs");
                assertThat(procedure.errors()).containsExactly(Uri.of("e"));
                assertThat(upgraded.<List<Map<String, Object>>>call("contract.list"))
                        .extracting(entry -> entry.get("validation"))
                        .containsExactly("enforce", "report", "enforce");
            }
        }
    }

    @Test
    void toleratesNewKeysAndSelectsWholeRealmOfDocumentThatBecomesInvalid() {
        var newer = document("api", "enforce", TOPIC);
        newer.put("future", true);
        store.commit("", List.of(new Change(A, "api", newer)));
        await().until(() -> node.selectors.size() == 1);
        assertThat(topic("t")).isNotNull();

        var invalid = document("api", "future", TOPIC);
        store.commit("", List.of(new Change(A, "api", invalid)));
        await().until(() -> invalid.equals(node.call("interface.get", "api")));

        Selector all =
                Selector.of(MatchPolicy.PREFIX, "", MessageKind.CALL, MessageKind.PUBLICATION);
        await().until(() -> List.of(all.inRealm(A)).equals(node.selectors));
        node.call("interface.delete", "api");
        assertThat(node.selectors).isEmpty();
    }

    @Test
    void exportsTuplesAndSharesOnlyEqualDefinitions() {
        String entry =
                "{'kind': 'topic', 'uri': '%s', 'args_schema': {'prefixItems': [{'$ref': '#/$defs/T'}],"
                        + " 'items': false, '$defs': {'T': {'type': '%s'}}}}";
        node.load(
                document(
                        "api",
                        "off",
                        String.join(
                                ",",
                                entry.formatted("t1", "string"),
                                entry.formatted("t2", "string"),
                                entry.formatted("t3", "null"))));

        Map<String, Object> schema = node.call("contract.schema");

        assertThat(schema.get("definitions"))
                .isEqualTo(json("{'T': {'type': 'string'}, 'T2': {'type': 'null'}}"));
        assertThat(Schemas.resolve("#/properties/topics/properties/t3/properties/args", schema))
                .isEqualTo(
                        json(
                                "{'type': 'array', 'items': [{'$ref': '#/definitions/T2'}], 'additionalItems': false}"));
    }
}
