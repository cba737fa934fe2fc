package io.patchbay.gateway.rest.openapi;

import io.patchbay.api.contract.Catalog;
import io.patchbay.gateway.rest.spec.ApiCompiler;
import io.patchbay.gateway.rest.spec.ApiOperation;
import io.patchbay.gateway.rest.spec.ApiResource;
import io.patchbay.gateway.rest.spec.ApiVersion;
import io.patchbay.gateway.rest.spec.CompiledApi;
import io.patchbay.gateway.rest.spec.SecurityScheme;
import io.patchbay.http.spi.PathPattern;
import io.patchbay.json.JsonValues;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Exports an API version as an OpenAPI document. Optional {@code x-wamp-*} extensions hold the
 * gateway configuration, from which {@link OpenApiImporter} can rebuild the specification.
 */
public final class OpenApiExporter {
    private static final Pattern UNSAFE = Pattern.compile("[^A-Za-z0-9]+");
    private static final Pattern UNSAFE_IN_NAME = Pattern.compile("[^A-Za-z0-9._]");
    private static final String REFERENCE = "$ref";
    private static final String COMPONENTS = "#/components/schemas/";

    /** Distinguishes a schema that validates requests from the one that describes responses. */
    private static final String REQUEST_SUFFIX = ".request";

    private static final Map<String, Object> STRING = Map.of("type", "string");
    private static final Map<String, Object> PROBLEM_SCHEMA =
            Map.of("type", "object", "properties", Map.of("code", STRING, "message", STRING));

    private final CompiledApi api;
    private final ApiVersion version;
    private final boolean includeExtensions;
    private final Map<String, Object> schemas = new TreeMap<>(Map.of("Problem", PROBLEM_SCHEMA));
    private @Nullable Catalog catalog;

    /**
     * @param includeExtensions whether to include the {@code x-wamp-*} extensions, which must not
     *     be exposed to API clients
     */
    public OpenApiExporter(CompiledApi api, ApiVersion version, boolean includeExtensions) {
        this.api = api;
        this.version = version;
        this.includeExtensions = includeExtensions;
    }

    /** Takes the types that the specification lacks from a catalog, if there is one. */
    public OpenApiExporter withContracts(@Nullable Catalog contracts) {
        catalog = contracts;
        return this;
    }

    public Map<String, Object> document() {
        var document = new LinkedHashMap<String, Object>();
        document.put("openapi", "3.1.0");
        document.put("info", info());
        document.put("servers", List.of(Map.of("url", version.basePaths().getFirst().toString())));
        if (includeExtensions) {
            document.put("x-wamp-api", api.source());
            document.put(
                    "x-wamp-version",
                    without(version.source(), Set.of("paths", "base_path", "info")));
        }
        JsonValues.asObject(version.info().get("schemas"))
                .forEach((name, schema) -> schemas.put(String.valueOf(name), schema));
        version.schemas()
                .definitions()
                .forEach(
                        (name, schema) ->
                                schemas.put(
                                        name + REQUEST_SUFFIX,
                                        rewriteReferences(
                                                schema, OpenApiExporter::namedSchemaLocation)));
        var paths = new LinkedHashMap<String, Object>();
        var schemes = new TreeMap<String, Object>();
        for (ApiResource resource : version.resources()) {
            for (PathPattern pattern : resource.patterns()) {
                paths.put(pattern.toOpenApiPath(), path(resource, pattern));
            }
            for (ApiOperation operation : resource.operations().values()) {
                SecurityScheme security = operation.requestPolicy().security();
                if (security.isRequired()) {
                    schemes.put(security.type(), scheme(security));
                }
            }
        }
        document.put("paths", paths);
        document.put("components", Map.of("schemas", schemas, "securitySchemes", schemes));
        return document;
    }

    private Map<String, Object> info() {
        var info = new LinkedHashMap<String, Object>();
        info.put("title", text(version.info().get("title"), api.name()));
        info.put("version", version.name());
        if (version.info().get("description") instanceof String description) {
            info.put("description", description);
        }
        return info;
    }

    private static Map<String, Object> without(
            Map<String, Object> source, Collection<String> names) {
        var remaining = new LinkedHashMap<>(source);
        remaining.keySet().removeAll(names);
        return remaining;
    }

    private static String text(@Nullable Object value, String defaultValue) {
        return value instanceof String text ? text : defaultValue;
    }

    private Map<String, Object> path(ApiResource resource, PathPattern pattern) {
        var path = new LinkedHashMap<String, Object>();
        var parameters = new ArrayList<Object>();
        for (String name : pattern.parameterNames()) {
            parameters.add(Map.of("name", name, "in", "path", "required", true, "schema", STRING));
        }
        if (!parameters.isEmpty()) {
            path.put("parameters", parameters);
        }
        if (includeExtensions) {
            path.put("x-wamp-path", without(resource.source(), ApiCompiler.METHODS));
        }
        for (ApiOperation operation : resource.operations().values()) {
            if (operation.action().isPresent()) {
                String method = operation.method().toLowerCase(Locale.ROOT);
                path.put(method, operation(operation, pattern.toOpenApiPath()));
            }
        }
        return path;
    }

    private Map<String, Object> operation(ApiOperation operation, String path) {
        Map<String, Object> resource = operation.resource().source();
        var definition = new LinkedHashMap<String, Object>();
        String id =
                operation.method().toLowerCase(Locale.ROOT) + UNSAFE.matcher(path).replaceAll("_");
        definition.put("operationId", text(operation.info().get("operationId"), id));
        definition.put(
                "summary",
                text(operation.info().get("summary"), text(resource.get("summary"), id)));
        if (operation.info().get("tags") instanceof List<?> tags) {
            definition.put("tags", tags);
        }
        String description =
                text(operation.info().get("description"), text(resource.get("description"), ""));
        Optional<ContractTypes> contract =
                Optional.ofNullable(catalog)
                        .flatMap(contracts -> ContractTypes.of(operation, contracts, this::embed));
        if (description.isEmpty()) {
            description = contract.map(ContractTypes::description).orElse("");
        }
        if (!description.isEmpty()) {
            definition.put("description", description);
        }
        if (version.isDeprecated() || Boolean.TRUE.equals(operation.info().get("deprecated"))) {
            definition.put("deprecated", true);
        }
        List<Object> parameters = parameters(operation.info().get("parameters"));
        for (Object declared : JsonValues.asArray(operation.source().get("parameters"))) {
            var parameter = new LinkedHashMap<Object, Object>(JsonValues.asObject(declared));
            Object schema =
                    schema(
                            id + "_" + parameters.size(),
                            version.schemas()
                                    .normalize(JsonValues.asObject(parameter.remove("schema"))));
            if (Boolean.TRUE.equals(parameter.remove("json"))) {
                parameter.putAll(content(List.of("application/json"), schema));
            } else {
                parameter.put("schema", schema);
            }
            parameters.add(parameter);
        }
        if (!parameters.isEmpty()) {
            definition.put("parameters", parameters);
        }
        if (operation.expectsBody()) {
            Object schema =
                    contract.filter(unused -> operation.requestSchema().equals(Map.of()))
                            .map(ContractTypes::request)
                            .orElseGet(() -> schema(id, operation.requestSchema()));
            var body = new LinkedHashMap<>(content(operation.requestPolicy().accepts(), schema));
            if (operation.isBodyRequired().orElse(false)) {
                body.put("required", true);
            }
            definition.put("requestBody", body);
        }
        definition.put("responses", responses(operation, contract));
        SecurityScheme security = operation.requestPolicy().security();
        if (security.isRequired()) {
            definition.put(
                    "security",
                    security.scopeSets().stream()
                            .map(set -> Map.of(security.type(), set))
                            .toList());
        }
        if (includeExtensions) {
            definition.put("x-wamp-operation", operation.source());
        }
        return definition;
    }

    /**
     * Returns the schema inline or, if it has internal references, moves it to the components and
     * returns a reference.
     */
    private Object schema(String id, Object schema) {
        if (version.schemas().referencedName(schema).isPresent()) {
            return Objects.requireNonNull(
                    rewriteReferences(schema, OpenApiExporter::namedSchemaLocation));
        }
        String location = COMPONENTS + id;
        Object rebased =
                rewriteReferences(
                        schema, reference -> reference.replaceFirst("^#(?=/|$)", location));
        if (rebased == null || rebased.equals(schema)) {
            return schema;
        }
        schemas.put(id, rebased);
        return Map.of(REFERENCE, location);
    }

    /**
     * See {@link ContractTypes.Embedder}. The root becomes a component if the part refers to it.
     */
    private Object embed(String name, Map<String, Object> root, Map<?, ?> part) {
        String component = UNSAFE_IN_NAME.matcher(name).replaceAll(OpenApiExporter::escape);
        UnaryOperator<String> rebase = reference -> COMPONENTS + component + reference.substring(1);
        var inline = new LinkedHashMap<Object, Object>(part);
        inline.remove("$defs");
        Object rebased = Objects.requireNonNull(rewriteReferences(inline, rebase));
        if (!rebased.equals(inline)) {
            schemas.put(component, rewriteReferences(root, rebase));
        }
        return rebased;
    }

    private static String escape(MatchResult character) {
        return "-" + Integer.toHexString(character.group().codePointAt(0)) + "-";
    }

    private static String namedSchemaLocation(String reference) {
        return reference.replaceFirst("^#/\\$defs/([^/]+)", COMPONENTS + "$1" + REQUEST_SUFFIX);
    }

    private static @Nullable Object rewriteReferences(
            @Nullable Object node, UnaryOperator<String> rewrite) {
        return switch (node) {
            case Map<?, ?> map -> {
                var rewritten = new LinkedHashMap<Object, Object>();
                map.forEach(
                        (name, value) -> rewritten.put(name, rewriteReferences(value, rewrite)));
                if (map.get(REFERENCE) instanceof String reference) {
                    rewritten.put(REFERENCE, rewrite.apply(reference));
                }
                yield rewritten;
            }
            case List<?> list ->
                    list.stream().map(item -> rewriteReferences(item, rewrite)).toList();
            case null, default -> node;
        };
    }

    /**
     * Converts the declared query and header parameters. Path parameters are handled separately.
     */
    private static List<Object> parameters(@Nullable Object declared) {
        var parameters = new ArrayList<Object>();
        for (Object item : declared instanceof List<?> list ? list : List.of()) {
            Map<?, ?> parameter = item instanceof Map<?, ?> fields ? fields : Map.of();
            String in = String.valueOf(parameter.get("in"));
            if (in.equals("query") || in.equals("header")) {
                parameters.add(
                        Map.of(
                                "name", String.valueOf(parameter.get("name")),
                                "in", in,
                                "description", text(parameter.get("description"), ""),
                                "required", Boolean.TRUE.equals(parameter.get("required")),
                                "schema", Map.of("type", text(parameter.get("type"), "string"))));
            }
        }
        return parameters;
    }

    private static Map<String, Object> content(List<String> types, Object schema) {
        var content = new LinkedHashMap<String, Object>();
        types.forEach(type -> content.put(type, Map.of("schema", schema)));
        return Map.of("content", content);
    }

    private static Map<String, Object> responses(
            ApiOperation operation, Optional<ContractTypes> contract) {
        List<String> types =
                operation.hasResponseTemplate()
                        ? operation.requestPolicy().provides()
                        : List.of("*/*");
        String status = status(operation);
        var success = new LinkedHashMap<String, Object>();
        success.put("description", "Success");
        if (!status.equals("204")) {
            success.putAll(content(types, contract.map(ContractTypes::response).orElse(Map.of())));
        }
        var errorContent = new LinkedHashMap<String, Object>();
        if (operation.onError().isPresent() || !operation.hasResponseTemplate()) {
            types.forEach(type -> errorContent.put(type, Map.of("schema", Map.of())));
        }
        errorContent.put(
                "application/problem+json",
                Map.of("schema", Map.of(REFERENCE, COMPONENTS + "Problem")));
        var responses = new LinkedHashMap<String, Object>();
        JsonValues.asObject(operation.info().get("responses"))
                .forEach((code, response) -> responses.put(String.valueOf(code), response));
        if (responses.isEmpty()) {
            responses.put(status, success);
        }
        responses.put("default", Map.of("description", "Error", "content", errorContent));
        return responses;
    }

    /** Returns the success status, or {@code 2XX} if it is not fixed. */
    private static String status(ApiOperation operation) {
        Object configured =
                operation.source().get("response") instanceof Map<?, ?> response
                                && response.get("on_result") instanceof Map<?, ?> result
                        ? result.get("status_code")
                        : null;
        if (configured != null || !operation.hasResponseTemplate()) {
            return configured instanceof Number ? configured.toString() : "2XX";
        }
        return operation.createsResource() ? "201" : "2XX";
    }

    private static Map<String, Object> scheme(SecurityScheme security) {
        return switch (security.type()) {
            case "basic" -> Map.of("type", "http", "scheme", "basic");
            case "api_key" -> Map.of("type", "apiKey", "in", "header", "name", security.header());
            case "tls" -> Map.of("type", "mutualTLS");
            default -> Map.of("type", "http", "scheme", "bearer");
        };
    }
}
