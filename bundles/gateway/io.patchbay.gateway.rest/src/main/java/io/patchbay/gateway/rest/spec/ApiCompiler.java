package io.patchbay.gateway.rest.spec;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.gateway.GatewayActionHandler;
import io.patchbay.api.internal.MasterRealm;
import io.patchbay.expression.Template;
import io.patchbay.gateway.rest.action.ForwardAction;
import io.patchbay.gateway.rest.action.ForwardTemplates;
import io.patchbay.gateway.rest.action.StaticAction;
import io.patchbay.gateway.rest.action.WampCallAction;
import io.patchbay.gateway.rest.spec.ApiOperation.Action;
import io.patchbay.gateway.rest.traffic.CacheScope;
import io.patchbay.http.spi.PathPattern;
import io.patchbay.support.http.CorsPolicy;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.support.spec.UnknownKeyPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Validates a specification and compiles it to an {@link CompiledApi}. */
public final class ApiCompiler {
    /** The fields of a path object that define operations. */
    public static final List<String> METHODS =
            List.of("get", "post", "put", "patch", "delete", "head", "options");

    private static final Logger LOG = LoggerFactory.getLogger(ApiCompiler.class);
    private static final int MAX_ID_LENGTH = 254;
    private static final long API_BYTES = 8 * 1024;
    private static final long OPERATION_BYTES = MemoryPolicy.objectBytes(4 * 1024);
    private static final String STATUS = "status_code";

    private static final Pattern LANGUAGE = Pattern.compile("[A-Za-z0-9-]+");

    /** Maps alternative action field names to their canonical names. */
    private static final Map<String, String> ALIASES =
            Map.of("arguments", "args", "arguments_kw", "kwargs");

    private final Map<String, GatewayActionHandler> actionTypes;
    private final IntSupplier nodeCount;

    /**
     * @param actionTypes the action types by name
     * @param nodeCount supplies the current number of cluster nodes
     */
    public ApiCompiler(Map<String, GatewayActionHandler> actionTypes, IntSupplier nodeCount) {
        this.actionTypes = actionTypes;
        this.nodeCount = nodeCount;
    }

    /**
     * @param document the specification as returned by {@code Json.read}
     * @throws ConfigException if the specification is invalid
     */
    public CompiledApi compile(@Nullable Object document, UnknownKeyPolicy unknownKeys) {
        ConfigReader root = ConfigReader.of("", normalize(document));
        var fieldNames = new FieldNameValidator(unknownKeys);
        fieldNames.checkStructure(root);
        String id = root.get("id").asString();
        if (!isValidId(id)) {
            throw root.invalid("id", "1 to " + MAX_ID_LENGTH + " characters");
        }
        Uri realm = Uri.of(MasterRealm.resolveAlias(root.get("realm_uri").asString()));
        if (!realm.isValid(UriRule.LOOSE)) {
            throw root.invalid("realm_uri", "a valid realm URI");
        }
        SpecScope scope = SpecScope.root(root, fieldNames);
        ConfigReader versions = root.getSection("versions");
        var active = new ArrayList<ApiVersion>();
        for (String name : versions.asMap().keySet()) {
            ConfigReader node = versions.getSection(name);
            ApiVersion version = compileVersion(id, realm, name, scope.child(node));
            if (node.get("is_active").asBoolean(true)) {
                active.add(version);
            }
        }
        Map<String, Object> source = root.asMap();
        source.remove("versions");
        return new CompiledApi(
                id,
                root.get("name").asString(id),
                root.get("host").asString("_"),
                realm,
                active,
                fieldNames.ignoredFields(),
                source,
                estimateBytes(ConfigReader.of("", document).asMap()));
    }

    /**
     * Estimates the heap that a specification takes once it is compiled and routed, in bytes. It
     * need not be valid, so that one that is too large can be refused before it is compiled.
     */
    public static long estimateBytes(Map<String, Object> spec) {
        long bytes = API_BYTES + 2 * DecodeBudget.sizeOf(spec); // a file keeps its own copy
        for (Map<?, ?> version : objectsIn(spec.get("versions"))) {
            long inherited = inheritedBytes(spec) + inheritedBytes(version);
            for (Map<?, ?> path : objectsIn(version.get("paths"))) {
                long operations = METHODS.stream().filter(path::containsKey).count();
                bytes += operations * (OPERATION_BYTES + inherited + inheritedBytes(path));
            }
        }
        return bytes;
    }

    private static List<Map<?, ?>> objectsIn(@Nullable Object section) {
        return section instanceof Map<?, ?> map
                ? map.values().stream()
                        .filter(Map.class::isInstance)
                        .<Map<?, ?>>map(it -> (Map<?, ?>) it)
                        .toList()
                : List.of();
    }

    /** Each operation compiles the settings that it inherits. */
    private static long inheritedBytes(Map<?, ?> scope) {
        return Stream.concat(Stream.of("defaults"), SpecScope.INHERITABLE_SETTINGS.stream())
                .filter(scope::containsKey)
                .mapToLong(name -> DecodeBudget.sizeOf(scope.get(name)))
                .sum();
    }

    /** Returns whether an API can have the ID. */
    public static boolean isValidId(String id) {
        return !id.isBlank() && id.length() <= MAX_ID_LENGTH;
    }

    /**
     * Returns a deep copy with integers widened to {@code Long}, the only integer type of
     * expressions and WAMP.
     */
    private static @Nullable Object normalize(@Nullable Object value) {
        return switch (value) {
            case Integer number -> number.longValue();
            case Map<?, ?> map -> {
                var copy = new LinkedHashMap<String, @Nullable Object>();
                map.forEach((name, field) -> copy.put(String.valueOf(name), normalize(field)));
                yield copy;
            }
            case List<?> list ->
                    list.stream().map(ApiCompiler::normalize).collect(Collectors.toList());
            case null, default -> value;
        };
    }

    private ApiVersion compileVersion(String api, Uri realm, String name, SpecScope scope) {
        ConfigReader node = scope.node();
        ConfigReader basePath = node.get("base_path");
        var version =
                new ApiVersion(
                        api,
                        realm,
                        name,
                        patterns(basePath.asString(), basePath.path()),
                        node.get("is_deprecated").asBoolean(false),
                        node.has("languages")
                                ? scope.getStringList("languages", LANGUAGE, "languages")
                                : List.of("en"),
                        VersionWeight.of(node.getSection("traffic")),
                        node.getSection("info").asMap(),
                        new NamedSchemas(node.getSection("schemas")),
                        node.asMap(),
                        new ArrayList<>());
        ConfigReader paths = node.getSection("paths");
        for (String path : paths.asMap().keySet()) {
            ConfigReader child = paths.getSection(path);
            version.resources().add(compileResource(version, path, scope.child(child)));
        }
        return version;
    }

    private static List<PathPattern> patterns(String path, String pointer) {
        try {
            return PathPattern.parse(path);
        } catch (IllegalArgumentException e) {
            throw ConfigReader.at("", pointer, path).invalid(String.valueOf(e.getMessage()));
        }
    }

    private ApiResource compileResource(ApiVersion version, String path, SpecScope scope) {
        ConfigReader node = scope.node();
        if (path.equals("/") || path.equals("/ws")) {
            throw ConfigReader.at("", node.path(), path).invalid("a path that is not reserved");
        }
        var resource =
                new ApiResource(
                        version,
                        path,
                        patterns(path, node.path()),
                        node.get("is_collection").asBoolean(false),
                        RequestPolicy.of(scope),
                        scope.findObject("cors").map(ApiCompiler::cors),
                        node.asMap(),
                        new LinkedHashMap<>());
        for (String method : METHODS) {
            if (node.has(method)) {
                SpecScope child = methodScope(scope, node.getSection(method));
                ApiOperation operation = compileOperation(resource, method, child);
                resource.operations().put(operation.method(), operation);
            }
        }
        if (resource.operations().isEmpty()) {
            throw node.invalid("one of " + METHODS);
        }
        return resource;
    }

    private static CorsPolicy cors(ConfigReader node) {
        return CorsPolicy.of(
                node, SpecScope.maxAge(node, CorsPolicy.DEFAULT_MAX_AGE_SECONDS).toSeconds());
    }

    /**
     * Creates the scope of a method. Rejects CORS overrides because one preflight response covers
     * all methods of a path.
     */
    private static SpecScope methodScope(SpecScope path, ConfigReader method) {
        SpecScope scope = path.child(method);
        Object cors = scope.rawValue("cors");
        if (!Objects.equals(cors, path.rawValue("cors"))) {
            String pointer =
                    method.has("cors")
                            ? method.get("cors").path()
                            : method.get("defaults").path() + "/cors";
            throw ConfigReader.at("", pointer, cors)
                    .invalid("no override, because CORS is configured per path");
        }
        return scope;
    }

    private ApiOperation compileOperation(ApiResource resource, String method, SpecScope scope) {
        ConfigReader node = scope.node();
        RequestPolicy policy = RequestPolicy.of(scope);
        SpecScope innerScope = scope.inner();
        ConfigReader response = node.getSection("response");
        ConfigReader action = node.getSection("action");
        boolean hasNoAction = method.equals("options") && !action.has("type");
        if (hasNoAction) {
            scope.fieldNames().check(action, Set.of("type"));
        }
        Optional<Action> compiledAction =
                hasNoAction
                        ? Optional.empty()
                        : Optional.of(compileAction(resource, action, innerScope));
        Template onResult = responseTemplate(response, "on_result", innerScope);
        Optional<Template> onError =
                response.has("on_error")
                        ? Optional.of(responseTemplate(response, "on_error", innerScope))
                        : Optional.empty();
        boolean canStream =
                compiledAction.filter(each -> each.type().supportsStreaming()).isPresent();
        GatewayActionHandler type = compiledAction.map(Action::type).orElse(null);
        boolean readsOnlyTemplates = type instanceof WampCallAction || type instanceof StaticAction;
        NamedSchemas schemas = resource.version().schemas();
        List<Parameter> parameters = Parameter.listOf(node.get("parameters"), schemas);
        Optional<Boolean> isBodyRequired =
                node.has("body_required")
                        ? Optional.of(node.get("body_required").asBoolean(false))
                        : Optional.empty();
        var readPaths = new HashSet<>(innerScope.referencedPaths());
        for (Parameter parameter : parameters) {
            parameter.header().ifPresent(name -> readPaths.add("request.headers." + name));
        }
        var cacheScope =
                CacheScope.of(!policy.security().isRequired(), readPaths, !readsOnlyTemplates);
        if (method.equals("get")
                && scope.has("cache")
                && type instanceof ForwardAction
                && !response.has("on_result")) {
            LOG.warn(
                    "API {} sets cache for {}, which streams the upstream response; nothing is cached without response.on_result",
                    resource.version().api(),
                    node.path());
        }
        return new ApiOperation(
                resource,
                node.path(),
                method.toUpperCase(Locale.ROOT),
                policy,
                compiledAction,
                response.has("on_result"),
                onResult,
                onError,
                scope.getInt("body_max_bytes", 0),
                scope.bodyReadTimeout(),
                Duration.ofMillis(scope.getInt("timeout", 1)),
                TrafficPolicy.of(scope, schemas, cacheScope, nodeCount),
                canStream && !innerScope.readsBody(),
                scope.findObject("request_schema")
                        .map(ConfigReader::asMap)
                        .map(schemas::normalize)
                        .orElse(Map.of()),
                parameters,
                isBodyRequired,
                node.asMap());
    }

    private static Template responseTemplate(ConfigReader response, String name, SpecScope scope) {
        ConfigReader definition = response.getSection(name);
        if (definition.has(STATUS)) {
            Template status =
                    scope.template(definition.value(STATUS), definition.get(STATUS).path());
            if (status.isConstant()
                    && ErrorStatusMapping.parseStatus(status.evaluate(Map.of())).isEmpty()) {
                throw definition.invalid(STATUS, ErrorStatusMapping.EXPECTED);
            }
        }
        if (definition.has("headers")) {
            scope.headers(definition.value("headers"), definition.get("headers").path());
        }
        var fields = new HashMap<String, Object>();
        fields.put("headers", "{{defaults.headers}}");
        fields.put("body", "");
        return scope.template(SpecScope.overlay(fields, definition), response.get(name).path());
    }

    private Action compileAction(ApiResource resource, ConfigReader node, SpecScope scope) {
        GatewayActionHandler type = actionTypes.get(node.get("type").asString());
        if (type == null) {
            var invalid = node.invalid("type", "one of " + new TreeSet<>(actionTypes.keySet()));
            throw new UnknownActionException(invalid.getMessage(), invalid.path());
        }
        scope.fieldNames().checkAction(node, type, ALIASES);
        var fields = new LinkedHashMap<>(type.defaults());
        node.asMap().forEach((name, value) -> fields.put(ALIASES.getOrDefault(name, name), value));
        validateAction(type, fields, node, scope);
        ForwardTemplates forward = null;
        if (type instanceof ForwardAction) {
            String api = resource.version().api();
            boolean hasCatchAll = resource.path().endsWith(PathPattern.CATCH_ALL);
            forward = new ForwardTemplates(api, hasCatchAll, fields, node, scope::template);
        }
        return new Action(type, scope.template(fields, node.path()), Optional.ofNullable(forward));
    }

    /** Validates the fields and replaces constant durations by milliseconds. */
    private static void validateAction(
            GatewayActionHandler type,
            Map<String, Object> fields,
            ConfigReader node,
            SpecScope scope) {
        var constants = new LinkedHashMap<String, @Nullable Object>();
        Set<String> dynamicFields = new HashSet<>();
        for (Map.Entry<String, Object> field : fields.entrySet()) {
            Template template = scope.template(field.getValue(), node.get(field.getKey()).path());
            if (template.isConstant()) {
                Object value = template.evaluate(Map.of());
                Object converted = SpecScope.toMillis(field.getKey(), value);
                if (converted instanceof Long && value instanceof String) {
                    field.setValue(converted);
                }
                constants.put(field.getKey(), converted);
            } else {
                dynamicFields.add(field.getKey());
            }
        }
        for (Map.Entry<String, String> error : type.validate(constants, dynamicFields).entrySet()) {
            throw ConfigReader.at("", node.get(error.getKey()).path(), fields.get(error.getKey()))
                    .invalid(error.getValue());
        }
    }
}
