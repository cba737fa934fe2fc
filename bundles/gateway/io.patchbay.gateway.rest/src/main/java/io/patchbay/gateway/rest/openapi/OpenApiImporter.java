package io.patchbay.gateway.rest.openapi;

import static io.patchbay.json.JsonValues.asObject;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.gateway.rest.spec.ApiCompiler;
import io.patchbay.json.JsonPointer;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Converts an OpenAPI document to an API specification.
 *
 * <p>Each operation needs either {@code x-wamp-procedure}, a procedure that receives the path
 * parameters followed by the body, and the other parameters as keyword arguments, or {@code
 * x-wamp-operation}, a complete operation in specification format. {@code x-wamp-api}, {@code
 * x-wamp-version} and, in a path, {@code x-wamp-path} supply the fields of the corresponding scope.
 * The OpenAPI {@code security} requirements apply unless an extension defines its own.
 */
public final class OpenApiImporter {

    private static final String PROCEDURE = "x-wamp-procedure";
    private static final String OPERATION = "x-wamp-operation";
    private static final String SECURITY = "security";

    private final Map<?, ?> document;
    private final OpenApiDocument source;
    private final SchemaImporter requestSchemas;
    private final SchemaImporter responseSchemas;
    private final OperationImporter operations;
    private final SecurityImporter securityImporter;

    /**
     * @param document the result of {@code Json.read}, with an {@code openapi} field
     */
    public OpenApiImporter(Map<?, ?> document) {
        this.document = document;
        this.source = new OpenApiDocument(document);
        this.responseSchemas = new SchemaImporter(source, false);
        this.requestSchemas = new SchemaImporter(source, true);
        this.operations = new OperationImporter(source, requestSchemas, responseSchemas);
        this.securityImporter =
                new SecurityImporter(
                        source,
                        asObject(asObject(document.get("components")).get("securitySchemes")));
    }

    /**
     * Returns the specification. Missing fields are reported later, when it is compiled.
     *
     * @throws ConfigException if the document has an unsupported version, reference or security
     *     requirement
     */
    public Map<String, Object> specification() {
        if (!String.valueOf(document.get("openapi")).matches("3\\.[01](\\..*)?")) {
            throw ConfigReader.at("", "/openapi", document.get("openapi"))
                    .invalid("version 3.0 or 3.1; convert Swagger 2.0 documents first");
        }
        if (!document.containsKey("x-wamp-api")) {
            throw ConfigReader.at("", "/x-wamp-api", null)
                    .invalid("an object with id and realm_uri");
        }
        source.checkSize();
        DocumentParser.findProblems(document)
                .forEach(problem -> source.warn("invalid OpenAPI", problem));
        warnIfPresent(document, "", "webhooks", "jsonSchemaDialect");
        Map<String, Object> info = copy(document.get("info"));
        var specification = copy(document.get("x-wamp-api"));
        specification.putIfAbsent("name", String.valueOf(info.get("title")));
        var version = copy(document.get("x-wamp-version"));
        version.put("base_path", basePath());
        version.put("info", info);
        boolean isSecured = isSecured(specification) || isSecured(version);
        requestSchemas.addAll(asObject(version.get("schemas")));
        version.put("paths", paths(isSecured));
        if (!requestSchemas.definitions().isEmpty()) {
            version.put("schemas", source.charge(requestSchemas.definitions()));
        }
        if (!responseSchemas.definitions().isEmpty()) {
            info.put("schemas", source.charge(responseSchemas.definitions()));
        }
        specification.put("versions", Map.of(String.valueOf(info.get("version")), version));
        return specification;
    }

    /** Returns the path of the first server URL. */
    private String basePath() {
        if (document.get("servers") instanceof List<?> servers && !servers.isEmpty()) {
            String url = String.valueOf(asObject(servers.getFirst()).get("url"));
            for (Map.Entry<?, ?> variable :
                    asObject(asObject(servers.getFirst()).get("variables")).entrySet()) {
                url =
                        url.replace(
                                "{" + variable.getKey() + "}",
                                String.valueOf(asObject(variable.getValue()).get("default")));
            }
            String path = url.replaceFirst("^([A-Za-z]+:)?//[^/]*", "");
            if (servers.size() > 1) {
                source.warn("/servers", "only the path of the first server is used");
            }
            return path.startsWith("/") ? path : "/" + path;
        }
        return "/";
    }

    private Map<String, Object> paths(boolean isSecured) {
        var paths = new LinkedHashMap<String, Object>();
        var servedTemplates = new HashMap<String, PathTemplate>();
        for (Map.Entry<?, ?> entry : asObject(document.get("paths")).entrySet()) {
            var template = new PathTemplate(String.valueOf(entry.getKey()));
            if (template.text().startsWith("x-") || !isServable(template)) {
                continue;
            }
            // Real documents spread the methods of one path over templates with different names.
            PathTemplate served = servedTemplates.getOrDefault(template.key(), template);
            Map<?, ?> item = source.resolve(entry.getValue());
            Map<String, Object> path = copy(paths.get(served.pattern()));
            if (!served.equals(template)
                    && !(isMergeable(item)
                            && isMergeable(
                                    source.resolve(
                                            asObject(document.get("paths")).get(served.text()))))) {
                throw ConfigReader.at("", pointer(template), template.text())
                        .error("matches the same requests as " + served.text());
            }
            path.putAll(copy(item.get("x-wamp-path")));
            addOperations(path, template, served, item, isSecured);
            if (ApiCompiler.METHODS.stream().anyMatch(path::containsKey)) {
                servedTemplates.put(template.key(), served);
                paths.put(served.pattern(), path);
            }
        }
        if (paths.isEmpty()) {
            throw ConfigReader.at("", "/paths", document.get("paths"))
                    .invalid("an operation with " + PROCEDURE + " or " + OPERATION);
        }
        return paths;
    }

    private static String pointer(PathTemplate template) {
        return JsonPointer.member("/paths", template.text());
    }

    private boolean isServable(PathTemplate template) {
        if (!template.text().startsWith("/") || !template.isSupported()) {
            source.warn(
                    pointer(template),
                    "not served, because a path must start with '/' and cannot contain '?', '#', '%', '[', '/:' or adjacent parameters");
            return false;
        }
        if (template.isReserved() && basePath().equals("/")) {
            source.warn(
                    pointer(template),
                    "not served, because this path is reserved without a base path");
            return false;
        }
        return true;
    }

    /** Returns whether a path item has no settings or expressions that depend on its template. */
    private static boolean isMergeable(Map<?, ?> item) {
        return !item.containsKey("x-wamp-path")
                && item.values().stream()
                        .noneMatch(value -> asObject(value).containsKey(OPERATION));
    }

    /** Returns whether a scope defines {@code security}, directly or in its defaults. */
    private static boolean isSecured(Map<?, ?> scope) {
        return scope.containsKey(SECURITY) || asObject(scope.get("defaults")).containsKey(SECURITY);
    }

    private void addOperations(
            Map<String, Object> path,
            PathTemplate template,
            PathTemplate served,
            Map<?, ?> item,
            boolean isSecured) {
        warnIfPresent(item, pointer(template), "trace", "servers");
        for (String method : ApiCompiler.METHODS) {
            if (!item.containsKey(method)) {
                continue;
            }
            String pointer = pointer(template) + "/" + method;
            Map<?, ?> operation = asObject(item.get(method));
            if (!operation.containsKey(PROCEDURE) && !operation.containsKey(OPERATION)) {
                source.warn(pointer, "not served, because it has no " + PROCEDURE);
            } else if (path.containsKey(method) && !served.equals(template)) {
                source.warn(
                        pointer,
                        "not served, because " + served.text() + " matches the same requests");
            } else {
                warnIfPresent(operation, pointer, "callbacks", "servers");
                Map<String, Object> converted =
                        operation.containsKey(OPERATION)
                                ? copyOperation(operation)
                                : operations.convert(template, served, item, operation, pointer);
                if (!isSecured && !isSecured(path) && !isSecured(converted)) {
                    applySecurity(converted, operation, pointer);
                } else if (!operation.containsKey(OPERATION)
                        && (operation.containsKey(SECURITY) || document.containsKey(SECURITY))) {
                    source.warn(
                            SECURITY,
                            "the requirements and their scopes are replaced by those of an x-wamp-* extension");
                }
                path.put(method, source.charge(converted));
                if (operation.get("summary") instanceof String summary) {
                    path.putIfAbsent("summary", summary);
                }
            }
        }
    }

    private void applySecurity(Map<String, Object> converted, Map<?, ?> operation, String pointer) {
        boolean hasOwnSecurity = operation.containsKey(SECURITY);
        if (hasOwnSecurity || document.containsKey(SECURITY)) {
            Object requirements = hasOwnSecurity ? operation.get(SECURITY) : document.get(SECURITY);
            String securityPointer = (hasOwnSecurity ? pointer : "") + "/" + SECURITY;
            converted.put(SECURITY, securityImporter.convert(requirements, securityPointer));
        }
    }

    private Map<String, Object> copyOperation(Map<?, ?> definition) {
        Map<String, Object> operation = copy(definition.get(OPERATION));
        if (asObject(operation.get("info")).containsKey("responses")) {
            operations.responses(definition); // collects the schemas that they reference
        }
        return operation;
    }

    private void warnIfPresent(Map<?, ?> node, String pointer, String... unsupported) {
        Stream.of(unsupported)
                .filter(node::containsKey)
                .forEach(name -> source.warn(pointer + "/" + name, "not supported and ignored"));
    }

    /**
     * Returns what {@link #specification} ignored or changed, and where the document is invalid.
     */
    public List<String> warnings() {
        return source.warnings();
    }

    private static Map<String, Object> copy(@Nullable Object value) {
        return ConfigReader.of("", asObject(value)).asMap();
    }
}
