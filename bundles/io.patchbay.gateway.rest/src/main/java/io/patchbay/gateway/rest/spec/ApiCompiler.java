package io.patchbay.gateway.rest.spec;

import io.patchbay.api.gateway.ActionType;
import io.patchbay.expression.Template;
import io.patchbay.gateway.rest.action.ForwardAction;
import io.patchbay.gateway.rest.route.PathPattern;
import io.patchbay.gateway.rest.spec.Operation.Action;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import org.jspecify.annotations.Nullable;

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

/** Validates a specification and compiles it to an {@link Api}. */
public final class ApiCompiler {
    /** The fields of a path object that define operations. */
    public static final List<String> METHODS =
            List.of("get", "post", "put", "patch", "delete", "head", "options");

    private static final int MAX_ID_LENGTH = 254;
    private static final String STATUS = "status_code";
    private static final String PATH = "path";

    private static final Pattern LANGUAGE = Pattern.compile("[A-Za-z0-9-]+");

    /** Maps alternative action field names to their canonical names. */
    private static final Map<String, String> ALIASES =
            Map.of("arguments", "args", "arguments_kw", "kwargs");

    private final Map<String, ActionType> actionTypes;
    private final IntSupplier nodeCount;

    /**
     * @param actionTypes the action types by name
     * @param nodeCount supplies the current number of cluster nodes
     */
    public ApiCompiler(Map<String, ActionType> actionTypes, IntSupplier nodeCount) {
        this.actionTypes = actionTypes;
        this.nodeCount = nodeCount;
    }

    /**
     * @param document the specification as returned by {@code Json.read}
     */
    public Api compile(@Nullable Object document) throws InvalidSpecException {
        SpecNode root = SpecNode.of(normalize(document), "");
        List<String> unknownFields = FieldNameValidator.findUnknownFields(root);
        String id = root.getString("id");
        if (id.length() > MAX_ID_LENGTH) {
            throw root.invalid("id", "at most " + MAX_ID_LENGTH + " characters");
        }
        Uri realm = Uri.of(root.getString("realm_uri"));
        if (!realm.isValid(UriRule.LOOSE)) {
            throw root.invalid("realm_uri", "a valid realm URI");
        }
        SpecScope scope = SpecScope.root(root);
        SpecNode versions = SpecNode.of(root.get("versions"), root.pointerTo("versions"));
        var active = new ArrayList<ApiVersion>();
        for (Object name : versions.fields().keySet()) {
            SpecNode node =
                    SpecNode.of(versions.get((String) name), versions.pointerTo((String) name));
            ApiVersion version = compileVersion(id, realm, (String) name, scope.child(node));
            if (node.getBoolean("is_active", true)) {
                active.add(version);
            }
        }
        Map<String, Object> source = root.mergeOver(Map.of());
        source.remove("versions");
        return new Api(
                id,
                root.getString("name", id),
                root.getString("host", "_"),
                realm,
                active,
                unknownFields,
                source);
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
            case List<?> list -> {
                var copy = new ArrayList<@Nullable Object>(list.size());
                list.forEach(item -> copy.add(normalize(item)));
                yield copy;
            }
            case null, default -> value;
        };
    }

    private ApiVersion compileVersion(String api, Uri realm, String name, SpecScope scope)
            throws InvalidSpecException {
        SpecNode node = scope.node();
        var version =
                new ApiVersion(
                        api,
                        realm,
                        name,
                        patterns(node.getString("base_path"), node.pointerTo("base_path")),
                        node.getBoolean("is_deprecated", false),
                        node.has("languages")
                                ? scope.getStringList("languages", LANGUAGE, "languages")
                                : List.of("en"),
                        VersionWeight.of(node.child("traffic")),
                        node.child("info").mergeOver(Map.of()),
                        node.mergeOver(Map.of()),
                        new ArrayList<>());
        SpecNode paths = SpecNode.of(node.get("paths"), node.pointerTo("paths"));
        for (Object path : paths.fields().keySet()) {
            SpecNode child = SpecNode.of(paths.get((String) path), paths.pointerTo((String) path));
            version.resources().add(compileResource(version, (String) path, scope.child(child)));
        }
        return version;
    }

    private static List<PathPattern> patterns(String path, String pointer)
            throws InvalidSpecException {
        try {
            return PathPattern.parse(path);
        } catch (IllegalArgumentException e) {
            throw new InvalidSpecException(pointer, path, String.valueOf(e.getMessage()));
        }
    }

    private Resource compileResource(ApiVersion version, String path, SpecScope scope)
            throws InvalidSpecException {
        SpecNode node = scope.node();
        if (path.equals("/") || path.equals("/ws")) {
            throw new InvalidSpecException(node.pointer(), path, "a path that is not reserved");
        }
        var resource =
                new Resource(
                        version,
                        path,
                        patterns(path, node.pointer()),
                        node.getBoolean("is_collection", false),
                        RequestPolicy.of(scope),
                        scope.has("cors")
                                ? Optional.of(CorsPolicy.of(scope.getObject("cors")))
                                : Optional.empty(),
                        node.mergeOver(Map.of()),
                        new LinkedHashMap<>());
        for (String method : METHODS) {
            if (node.has(method)) {
                SpecNode child = SpecNode.of(node.get(method), node.pointerTo(method));
                resource.operations()
                        .put(
                                method.toUpperCase(Locale.ROOT),
                                compileOperation(resource, method, methodScope(scope, child)));
            }
        }
        if (resource.operations().isEmpty()) {
            throw new InvalidSpecException(node.pointer(), node.fields(), "one of " + METHODS);
        }
        return resource;
    }

    /**
     * Creates the scope of a method. Rejects CORS overrides because one preflight response covers
     * all methods of a path.
     */
    private static SpecScope methodScope(SpecScope path, SpecNode method)
            throws InvalidSpecException {
        SpecScope scope = path.child(method);
        Object cors = scope.rawValue("cors");
        if (!Objects.equals(cors, path.rawValue("cors"))) {
            String pointer =
                    method.has("cors")
                            ? method.pointerTo("cors")
                            : method.pointerTo("defaults") + "/cors";
            throw new InvalidSpecException(
                    pointer, cors, "no override, because CORS is configured per path");
        }
        return scope;
    }

    private Operation compileOperation(Resource resource, String method, SpecScope scope)
            throws InvalidSpecException {
        SpecNode node = scope.node();
        RequestPolicy policy = RequestPolicy.of(scope);
        SpecScope innerScope = scope.inner();
        SpecNode response = node.child("response");
        SpecNode action = node.child("action");
        boolean hasNoAction = method.equals("options") && !action.has("type");
        Optional<Action> compiledAction =
                hasNoAction ? Optional.empty() : Optional.of(compileAction(action, innerScope));
        Template onResult = responseTemplate(response, "on_result", innerScope);
        Optional<Template> onError =
                response.has("on_error")
                        ? Optional.of(responseTemplate(response, "on_error", innerScope))
                        : Optional.empty();
        return new Operation(
                resource,
                node.pointer(),
                method.toUpperCase(Locale.ROOT),
                policy,
                compiledAction,
                response.has("on_result"),
                onResult,
                onError,
                scope.getInt("body_max_bytes", 0),
                Duration.ofMillis(scope.getInt("body_read_seconds", 1)),
                Duration.ofMillis(scope.getInt("timeout", 1)),
                TrafficPolicy.of(scope, policy.security().type().equals("none"), nodeCount),
                compiledAction.isPresent()
                        && compiledAction.get().type().supportsStreaming()
                        && !innerScope.readsBody(),
                scope.has("request_schema") ? scope.getObject("request_schema").fields() : Map.of(),
                node.mergeOver(Map.of()));
    }

    private static Template responseTemplate(SpecNode response, String name, SpecScope scope)
            throws InvalidSpecException {
        SpecNode definition = response.child(name);
        if (definition.has(STATUS)) {
            Template status = scope.template(definition.get(STATUS), definition.pointerTo(STATUS));
            if (status.isConstant()
                    && StatusCodes.parseStatus(status.evaluate(Map.of())).isEmpty()) {
                throw definition.invalid(STATUS, StatusCodes.EXPECTED);
            }
        }
        if (definition.has("headers")) {
            scope.headers(definition.get("headers"), definition.pointerTo("headers"));
        }
        var fields = new HashMap<String, Object>();
        fields.put("headers", "{{defaults.headers}}");
        fields.put("body", "");
        return scope.template(definition.mergeOver(fields), response.pointerTo(name));
    }

    private Action compileAction(SpecNode node, SpecScope scope) throws InvalidSpecException {
        ActionType type = actionTypes.get(node.getString("type"));
        if (type == null) {
            throw node.invalid("type", "one of " + new TreeSet<>(actionTypes.keySet()));
        }
        FieldNameValidator.checkSpelling(node, type.defaults().keySet());
        var fields = new LinkedHashMap<>(type.defaults());
        node.fields()
                .forEach(
                        (name, value) ->
                                fields.put(ALIASES.getOrDefault(name, (String) name), value));
        validateAction(type, fields, node, scope);
        Template path = scope.template(fields.get(PATH), node.pointerTo(PATH));
        boolean hasDynamicPath = type instanceof ForwardAction && !path.isConstant();
        if (hasDynamicPath) {
            fields.remove(PATH);
        }
        return new Action(
                type,
                scope.template(fields, node.pointer()),
                hasDynamicPath ? Optional.of(path) : Optional.empty());
    }

    private static void validateAction(
            ActionType type, Map<String, Object> fields, SpecNode node, SpecScope scope)
            throws InvalidSpecException {
        var constants = new LinkedHashMap<String, @Nullable Object>();
        Set<String> dynamicFields = new HashSet<>();
        for (Map.Entry<String, Object> field : fields.entrySet()) {
            Template template = scope.template(field.getValue(), node.pointerTo(field.getKey()));
            if (template.isConstant()) {
                constants.put(field.getKey(), template.evaluate(Map.of()));
            } else {
                dynamicFields.add(field.getKey());
            }
        }
        for (Map.Entry<String, String> error : type.validate(constants, dynamicFields).entrySet()) {
            throw new InvalidSpecException(
                    node.pointerTo(error.getKey()), fields.get(error.getKey()), error.getValue());
        }
    }
}
