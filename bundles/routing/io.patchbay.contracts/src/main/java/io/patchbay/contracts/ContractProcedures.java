package io.patchbay.contracts;

import static io.patchbay.api.management.ManagementProcedure.inRealm;
import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.INTEGER;
import static io.patchbay.api.management.Schema.OBJECT;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.api.management.Schema.enumOf;
import static io.patchbay.api.management.Schema.object;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.wamp.Dict;

import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The procedures {@code bondy.interface.*} for documents and {@code bondy.contract.*} for realms.
 */
final class ContractProcedures {
    private static final String ID = "id";
    private static final String DOCUMENT = "document";
    private static final Schema VALIDATION = enumOf("off", "report", "enforce");

    private static final Schema ENTRY =
            object("InterfaceEntry")
                    .required(enumOf("procedure", "topic", "error"), "kind")
                    .required(STRING, "uri")
                    .optional(enumOf("exact", "prefix", "wildcard"), "match_policy")
                    .optional(STRING, "realm", "description", "version")
                    .optional(enumOf(CatalogEntry.FORMAT), "format")
                    .optional(VALIDATION, "validation")
                    .optional(
                            OBJECT,
                            "args_schema",
                            "kwargs_schema",
                            "result_args_schema",
                            "result_kwargs_schema")
                    .optional(STRING.list(), "errors");

    private static final Schema INTERFACE =
            object("InterfaceDocument")
                    .required(STRING, ID)
                    .required(ENTRY.list(), InterfaceDocument.ENTRIES)
                    .optional(STRING, "description")
                    .optional(STRING.describedAs("The default for entries."), "realm", "version")
                    .optional(
                            VALIDATION.describedAs("The default for entries; off if absent."),
                            "validation")
                    .optional(
                            OBJECT.describedAs("Schemas to which all entries can refer."),
                            Schemas.DEFS)
                    .optional(
                            STRING.list()
                                    .describedAs("The values of `pattern` that are not enforced."),
                            InterfaceDocument.UNCHECKED_PATTERNS);

    static final Schema CONTRACT =
            ENTRY.extend("Contract")
                    .required(STRING.describedAs("The ID of the document."), "source");

    private static final Schema STATUS =
            CONTRACT.extend("ContractStatus")
                    .required(
                            INTEGER.describedAs("Since each node loaded the document."),
                            "violations")
                    .required(Schema.mapOf(INTEGER), "violations_by_node")
                    .optional(
                            object().required(STRING, "time", "message")
                                    .required(INTEGER, "session"),
                            "last_violation");

    private final StoredCatalog catalog;

    ContractProcedures(StoredCatalog catalog) {
        this.catalog = catalog;
    }

    List<ManagementProcedure> procedures() {
        return List.of(
                onMaster(
                                "interface.load",
                                "Load or replace an interface document",
                                required(DOCUMENT, INTERFACE))
                        .replicated()
                        .route("POST /interfaces", 204)
                        .runs(call -> catalog.load(call.dictArg(DOCUMENT))),
                onMaster("interface.list", "List the interface documents")
                        .replicated()
                        .returns(INTERFACE.list())
                        .route("GET /interfaces")
                        .answers(call -> List.copyOf(catalog.sources().values())),
                onMaster("interface.get", "Get an interface document", required(ID, STRING))
                        .replicated()
                        .returns(INTERFACE)
                        .route("GET /interfaces/{interface}")
                        .answers(call -> source(call.stringArg(ID))),
                onMaster(
                                "interface.delete",
                                "Delete an interface document and its contracts",
                                required(ID, STRING))
                        .replicated()
                        .route("DELETE /interfaces/{interface}", 204)
                        .runs(call -> catalog.delete(call.stringArg(ID))),
                inRealm("contract.list", "List the contracts", Parameter.SEARCH)
                        .onEveryNode(
                                (call, results) ->
                                        results.rowsBy("kind", "match_policy", "uri").stream()
                                                .map(ContractProcedures::total)
                                                .toList())
                        .returns(STATUS.list())
                        .route("GET /realms/{realm}/contracts")
                        .answers(this::list),
                inRealm("contract.asyncapi", "Export the contracts as an AsyncAPI document")
                        .replicated()
                        .returns(OBJECT)
                        .route("GET /realms/{realm}/contracts/asyncapi")
                        .answers(
                                call ->
                                        AsyncApiExport.of(
                                                call.realm(), catalog.require(call.realm()))),
                inRealm("contract.schema", "Export the contracts as one schema for type generators")
                        .replicated()
                        .returns(OBJECT)
                        .route("GET /realms/{realm}/contracts/schema")
                        .answers(call -> TypeSchemaExport.of(catalog.require(call.realm()))));
    }

    private Map<String, Object> source(String id) {
        Map<String, Object> source = catalog.sources().get(id);
        if (source == null) {
            throw StoredCatalog.notFound(id);
        }
        return source;
    }

    private List<Map<String, Object>> list(ManagementCall call) {
        Predicate<String> filter = call.searchFilter();
        return catalog.require(call.realm()).entries().stream()
                .filter(entry -> filter.test(entry.contract().uri().toString()))
                .map(ContractProcedures::status)
                .toList();
    }

    /** Adds up the violations of one contract, and keeps the latest. */
    private static Map<String, Object> total(List<Dict> nodes) {
        Dict latest =
                Collections.max(nodes, Comparator.comparing(ContractProcedures::lastViolationTime));
        var byNode = new TreeMap<String, Long>();
        nodes.forEach(row -> byNode.put(row.string("node", ""), row.integer("violations", 0)));
        return latest.without("node")
                .with("violations", byNode.values().stream().mapToLong(Long::longValue).sum())
                .with("violations_by_node", byNode)
                .asMap();
    }

    private static Instant lastViolationTime(Dict status) {
        String time = status.dict("last_violation").string("time");
        return time == null ? Instant.MIN : Instant.parse(time);
    }

    private static Map<String, Object> status(CatalogEntry entry) {
        Map<String, Object> json = entry.toJson();
        json.putAll(entry.violations().toJson());
        return json;
    }
}
