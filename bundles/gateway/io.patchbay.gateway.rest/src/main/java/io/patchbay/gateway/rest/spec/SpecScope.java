package io.patchbay.gateway.rest.spec;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.internal.Units;
import io.patchbay.expression.ExpressionCompiler;
import io.patchbay.expression.InvalidExpressionException;
import io.patchbay.expression.Template;
import io.patchbay.support.http.HeaderBuilder;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A scope of a specification: API, version, path or method. It inherits variables, defaults and
 * status codes from its parent and can override each entry.
 */
final class SpecScope {
    private static final Map<String, Object> DEFAULTS =
            Map.ofEntries(
                    Map.entry("schemes", List.of("http")),
                    Map.entry("security", Map.of()),
                    Map.entry("body_max_bytes", 25_000_000L),
                    Map.entry("body_read_bytes", 8_000_000L),
                    Map.entry("body_read_seconds", 15_000L),
                    Map.entry("timeout", 60_000L),
                    Map.entry("connect_timeout", 8_000L),
                    Map.entry("retries", 0L),
                    Map.entry("retry_timeout", 5_000L),
                    Map.entry("accepts", List.of("application/json", "application/msgpack")),
                    Map.entry("provides", List.of("application/json", "application/msgpack")),
                    Map.entry("headers", Map.of()));

    /** Inheritable settings that have no default value. */
    private static final List<String> OPTIONAL_SETTINGS =
            List.of(
                    "cors",
                    "rate_limit",
                    "concurrency",
                    "circuit_breaker",
                    "cache",
                    "request_schema");

    /**
     * The settings that any scope can define, directly or in {@code defaults}, for itself and its
     * descendants.
     */
    static final Set<String> INHERITABLE_SETTINGS =
            Stream.concat(DEFAULTS.keySet().stream(), OPTIONAL_SETTINGS.stream())
                    .collect(Collectors.toUnmodifiableSet());

    /** The settings and action fields that are in milliseconds unless they have a unit. */
    private static final Set<String> DURATIONS =
            Set.of("timeout", "connect_timeout", "retry_timeout", "body_read_seconds");

    private final FieldNameValidator fieldNames;
    private final ConfigReader node;
    private final Map<String, Object> variables;
    private final Map<String, Object> defaults;
    private final Map<String, Object> codes;

    /** The JSON pointers at which the entries of {@link #defaults} are written. */
    private final Map<String, String> defaultPointers = new HashMap<>();

    private final ExpressionCompiler expressions;

    /** Shared with the scopes that inherit it, because it is a third of an operation's size. */
    private @Nullable ErrorStatusMapping statusCodes;

    private SpecScope(
            FieldNameValidator fieldNames,
            ConfigReader node,
            Map<String, Object> variables,
            Map<String, Object> defaults,
            Map<String, Object> codes) {
        this.fieldNames = fieldNames;
        this.node = node;
        this.variables = variables;
        this.defaults = defaults;
        this.codes = codes;
        this.expressions =
                new ExpressionCompiler(
                        Map.of("variables", variables, "defaults", defaults, "status_codes", codes),
                        Set.of("request", "action", "security"));
    }

    static SpecScope root(ConfigReader node, FieldNameValidator fieldNames) {
        return new SpecScope(fieldNames, node, Map.of(), DEFAULTS, ErrorStatusMapping.BUILT_IN)
                .child(node);
    }

    /**
     * Returns the scope for templates within this node, in which the node's own settings appear as
     * defaults.
     */
    SpecScope inner() {
        return child(ConfigReader.at("", node.path(), Map.of()));
    }

    SpecScope child(ConfigReader childNode) {
        Map<String, Object> mergedVariables = overlay(variables, childNode.get("variables"));
        Map<String, Object> mergedCodes = overlay(codes, childNode.get("status_codes"));
        Map<String, Object> inherited = childDefaults();
        // The child's own defaults may be an expression.
        ConfigReader own = childNode.get("defaults");
        if (own.value() instanceof String expression) {
            var scope =
                    new SpecScope(fieldNames, childNode, mergedVariables, inherited, mergedCodes);
            own = ConfigReader.at("", own.path(), scope.constant(expression, "defaults"));
        }
        if (childNode.has("defaults")) {
            fieldNames.check(own, INHERITABLE_SETTINGS);
        }
        var child =
                new SpecScope(
                        fieldNames,
                        childNode,
                        mergedVariables,
                        overlay(inherited, own),
                        mergedCodes);
        child.defaultPointers.putAll(defaultPointers);
        for (String name : node.asMap().keySet()) {
            if (node.has(name) && INHERITABLE_SETTINGS.contains(name)) {
                child.defaultPointers.put(name, node.get(name).path());
            }
        }
        for (String name : own.asMap().keySet()) {
            child.defaultPointers.put(name, own.path() + "/" + name);
        }
        child.statusCodes = childNode.has("status_codes") ? null : statusCodes();
        return child;
    }

    /** Returns a copy of {@code base} overlaid with the fields of an object. */
    static Map<String, Object> overlay(Map<String, Object> base, ConfigReader object) {
        var merged = new LinkedHashMap<>(base);
        merged.putAll(object.asMap());
        return merged;
    }

    FieldNameValidator fieldNames() {
        return fieldNames;
    }

    /** Returns the defaults for child scopes, which include this node's own settings. */
    private Map<String, Object> childDefaults() {
        var result = new LinkedHashMap<>(defaults);
        for (String name : node.asMap().keySet()) {
            if (node.has(name) && INHERITABLE_SETTINGS.contains(name)) {
                result.put(name, resolveOverride(name));
            }
        }
        return result;
    }

    /**
     * Returns a setting of this node. One that refers to its inherited default is evaluated now,
     * since it would refer to itself in a child scope.
     */
    private @Nullable Object resolveOverride(String name) {
        Object value = node.value(name);
        if (!String.valueOf(value).contains("defaults." + name)) {
            return value;
        }
        Template template = template(value, node.get(name).path());
        return template.isConstant() ? template.evaluate(Map.of()) : value;
    }

    ConfigReader node() {
        return node;
    }

    ErrorStatusMapping statusCodes() {
        if (statusCodes == null) {
            statusCodes = ErrorStatusMapping.of(codes, node.get("status_codes").path());
        }
        return statusCodes;
    }

    /** Returns whether the field is set in this node or in the defaults. */
    boolean has(String name) {
        return node.has(name) || defaults.get(name) != null;
    }

    /** Returns where a field is written, which for an inherited one is outside this node. */
    private String pointerTo(String name) {
        String own = node.get(name).path();
        return node.has(name) ? own : defaultPointers.getOrDefault(name, own);
    }

    /** Creates the error for an evaluated or inherited value of a field of this node. */
    ConfigException invalid(String name, @Nullable Object value, String expected) {
        return ConfigReader.at("", pointerTo(name), value).invalid(expected);
    }

    Template template(@Nullable Object value, String pointer) {
        try {
            return expressions.compile(value, pointer);
        } catch (InvalidExpressionException e) {
            throw new ConfigException(String.valueOf(e.getMessage()), e.pointer(), false);
        }
    }

    Template headers(@Nullable Object value, String pointer) {
        if (value instanceof Map<?, ?> headers) {
            for (Object name : headers.keySet()) {
                if (!HeaderBuilder.isValidName(String.valueOf(name))) {
                    throw ConfigReader.at("", pointer, name).invalid("a valid header name");
                }
            }
        }
        return template(value, pointer);
    }

    /** Returns the headers for all responses, or an empty map if they are not constant. */
    Map<String, Object> constantHeaders() {
        String pointer = pointerTo("headers");
        Template headers = headers(rawValue("headers"), pointer);
        return headers.isConstant()
                ? ConfigReader.at("", pointer, headers.evaluate(Map.of())).asMap()
                : Map.of();
    }

    /** Returns the expression paths that the templates compiled in this scope reference. */
    Set<String> referencedPaths() {
        return expressions.referencedPaths();
    }

    /** Returns whether any template compiled in this scope references the request body. */
    boolean readsBody() {
        return expressions.referencedPaths().stream()
                .anyMatch(path -> path.equals("request") || path.startsWith("request.body"));
    }

    /** Returns the unevaluated value of a field, falling back to the defaults. */
    @Nullable Object rawValue(String name) {
        return node.has(name) ? node.value(name) : defaults.get(name);
    }

    /** Evaluates a field or its default at compile time. */
    @Nullable Object constantValue(String name) {
        return constant(rawValue(name), name);
    }

    private @Nullable Object constant(@Nullable Object value, String name) {
        Template template = template(value, pointerTo(name));
        if (!template.isConstant()) {
            throw invalid(name, value, "a value that does not depend on the request");
        }
        return template.evaluate(Map.of());
    }

    /** Reads an object setting that has no default. */
    Optional<ConfigReader> findObject(String name) {
        return has(name) ? Optional.of(getObject(name)) : Optional.empty();
    }

    ConfigReader getObject(String name) {
        ConfigReader object = ConfigReader.at("", pointerTo(name), constantValue(name));
        if (object.value() == null) {
            throw object.invalid("an object");
        }
        fieldNames.checkSetting(name, object);
        return object;
    }

    /**
     * Reads a string or a list of strings.
     *
     * @param expected a description of the items, for the error message
     */
    List<String> getStringList(String name, Pattern itemPattern, String expected) {
        Object value = constantValue(name);
        List<?> items = value instanceof List<?> list ? list : Collections.singletonList(value);
        var strings = new ArrayList<String>();
        for (Object item : items) {
            if (!(item instanceof String text) || !itemPattern.matcher(text).matches()) {
                throw invalid(name, value, "a list of " + expected);
            }
            strings.add(text);
        }
        return strings;
    }

    /** Reads an integer. A duration or size may have a unit. */
    int getInt(String name, int min) {
        Object value = toMillis(name, constantValue(name));
        if (value instanceof Double number && number == Math.rint(number)) {
            value = number.longValue();
        }
        String pointer = pointerTo(name);
        String parent = pointer.substring(0, pointer.lastIndexOf('/'));
        return ConfigReader.at("", parent, Collections.singletonMap(name, value))
                .getInt(name, min, Integer.MAX_VALUE);
    }

    /** Reads {@code body_read_seconds}, which despite its name is in milliseconds, as in Bondy. */
    Duration bodyReadTimeout() {
        String name = "body_read_seconds";
        Duration timeout = Duration.ofMillis(getInt(name, 1));
        Object value = constantValue(name);
        boolean lacksUnit = value instanceof Number || Units.lacksUnit(String.valueOf(value));
        if (lacksUnit && timeout.toSeconds() == 0) {
            throw invalid(name, value, "a duration such as \"15s\", or at least 1000 milliseconds");
        }
        return timeout;
    }

    /** Converts a duration such as {@code 30s} to milliseconds. Returns other values unchanged. */
    static @Nullable Object toMillis(String name, @Nullable Object value) {
        return DURATIONS.contains(name) && value instanceof String text
                ? Units.parseDuration(text).<Object>map(Duration::toMillis).orElse(text)
                : value;
    }

    /** Reads {@code max_age}, which is in seconds unless it has a unit. */
    static Duration maxAge(ConfigReader object, long defaultSeconds) {
        return object.getString("max_age", "0").matches("[0-9 ]*")
                ? Duration.ofSeconds(object.getLong("max_age", defaultSeconds, 0, Long.MAX_VALUE))
                : object.getDuration("max_age", Duration.ZERO);
    }
}
