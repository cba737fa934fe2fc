package io.patchbay.gateway.rest.openapi;

import static io.patchbay.json.JsonValues.asArray;
import static io.patchbay.json.JsonValues.asObject;

import io.patchbay.api.contract.Catalog;
import io.patchbay.api.contract.Contract;
import io.patchbay.gateway.rest.spec.ApiOperation;
import io.patchbay.gateway.rest.spec.NamedSchemas;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Derives the schemas of an operation's bodies from the contract of its procedure or topic. It
 * follows the expressions that only select a value; what others compute stays untyped.
 */
final class ContractTypes {
    private static final Map<String, Object> ANY = Map.of();
    private static final Pattern BODY =
            Pattern.compile("\\{\\{\\s*request\\.body(?:\\.([\\w-]+))?\\s*}}");
    private static final Pattern RESULT =
            Pattern.compile(
                    "\\{\\{\\s*action\\.result\\.(args|arguments|kwargs|arguments_kw)((?:\\.[\\w-]+){0,16})"
                            + "\\s*(\\|>\\s*(?:head|nth\\(([1-9]\\d?)\\)))?\\s*}}");

    /** Embeds a part of a contract's schema in the OpenAPI document. */
    @FunctionalInterface
    interface Embedder {
        /**
         * @param name identifies the root among all schemas of the contracts
         * @param root the schema from which the references of the part start
         */
        Object embed(String name, Map<String, Object> root, Map<?, ?> part);
    }

    private final ApiOperation operation;
    private final Contract contract;
    private final Embedder embedder;

    private ContractTypes(ApiOperation operation, Contract contract, Embedder embedder) {
        this.operation = operation;
        this.contract = contract;
        this.embedder = embedder;
    }

    /** Returns empty unless the operation has a WAMP action with a constant URI and a contract. */
    static Optional<ContractTypes> of(ApiOperation operation, Catalog catalog, Embedder embedder) {
        Map<?, ?> action = asObject(operation.source().get("action"));
        Contract.Kind kind =
                switch (String.valueOf(action.get("type"))) {
                    case "wamp_call" -> Contract.Kind.PROCEDURE;
                    case "wamp_publish" -> Contract.Kind.TOPIC;
                    default -> null;
                };
        if (kind == null || !(action.get(kind.wireName()) instanceof String uri)) {
            return Optional.empty();
        }
        return Optional.of(Uri.of(uri))
                .filter(it -> it.isValid(UriRule.LOOSE) && !uri.contains("{{"))
                .flatMap(it -> catalog.find(operation.resource().version().realm(), kind, it))
                .map(contract -> new ContractTypes(operation, contract, embedder));
    }

    String description() {
        return contract.description();
    }

    /** Returns the schema of the request body, which is empty if it is unknown. */
    Object request() {
        Map<?, ?> action = asObject(operation.source().get("action"));
        var uses = new LinkedHashMap<String, Object>();
        findUses(member(action, "args", "arguments"), "args", List.of(), uses);
        findUses(member(action, "kwargs", "arguments_kw"), "kwargs", List.of(), uses);
        if (uses.containsKey("")) {
            return uses.get("");
        }
        return uses.isEmpty() ? ANY : Map.of("type", "object", "properties", uses);
    }

    private static @Nullable Object member(Map<?, ?> action, String name, String alias) {
        return action.get(action.containsKey(name) ? name : alias);
    }

    /**
     * @param uses receives the schema of each member of the body, and that of the whole body as ""
     */
    private void findUses(
            @Nullable Object template, String part, List<Object> path, Map<String, Object> uses) {
        List<?> items = asArray(template);
        for (int i = 0; i < items.size(); i++) {
            findUses(items.get(i), part, append(path, i), uses);
        }
        asObject(template)
                .forEach((name, value) -> findUses(value, part, append(path, name), uses));
        Matcher body = BODY.matcher(template instanceof String text ? text : "");
        if (body.matches()) {
            uses.putIfAbsent(body.group(1) == null ? "" : body.group(1), select(part, path));
        }
    }

    private static List<Object> append(List<Object> path, Object step) {
        var longer = new ArrayList<>(path);
        longer.add(step);
        return longer;
    }

    /** Returns the schema of a successful response, which is empty if it is unknown. */
    Object response() {
        Map<?, ?> response = asObject(operation.source().get("response"));
        return typeOf(asObject(response.get("on_result")).get("body"));
    }

    private Object typeOf(@Nullable Object template) {
        if (template instanceof Map<?, ?> members) {
            var properties = new LinkedHashMap<Object, Object>();
            members.forEach((name, value) -> properties.put(name, typeOf(value)));
            return Map.of("type", "object", "properties", properties);
        }
        Matcher result = RESULT.matcher(template instanceof String text ? text : "");
        if (!result.matches()) {
            return ANY;
        }
        var path = new ArrayList<Object>(List.of(result.group(2).split("\\.", -1)));
        path.removeFirst();
        if (result.group(3) != null) {
            path.add(result.group(4) == null ? 0 : Integer.parseInt(result.group(4)) - 1);
        }
        return select(result.group(1).contains("kw") ? "result_kwargs" : "result_args", path);
    }

    /** Returns the schema of the value at a path of indexes and names in a part of a payload. */
    private Object select(String part, List<Object> path) {
        Map<String, Object> root =
                switch (part) {
                    case "args" -> contract.arguments().args();
                    case "kwargs" -> contract.arguments().kwargs();
                    case "result_args" -> contract.result().args();
                    default -> contract.result().kwargs();
                };
        if (root == null) {
            return ANY;
        }
        Map<?, ?> schema = root;
        for (Object step : path) {
            schema = child(dereference(schema, root), step);
        }
        String name =
                String.join(
                        ".",
                        contract.kind().wireName(),
                        contract.match().wireName(),
                        contract.uri().toString(),
                        part);
        return embedder.embed(name, root, schema);
    }

    private static Map<?, ?> dereference(Map<?, ?> schema, Map<String, Object> root) {
        return schema.get("$ref") instanceof String target && target.startsWith(NamedSchemas.PREFIX)
                ? asObject(
                        asObject(root.get("$defs"))
                                .get(target.substring(NamedSchemas.PREFIX.length())))
                : schema;
    }

    private static Map<?, ?> child(Map<?, ?> schema, Object step) {
        if (step instanceof Integer index) {
            List<?> tuple = asArray(schema.get("prefixItems"));
            return asObject(index < tuple.size() ? tuple.get(index) : schema.get("items"));
        }
        return asObject(asObject(schema.get("properties")).get(step));
    }
}
