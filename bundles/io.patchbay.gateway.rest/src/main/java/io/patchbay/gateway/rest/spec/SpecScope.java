package io.patchbay.gateway.rest.spec;

import io.patchbay.expression.ExpressionCompiler;
import io.patchbay.expression.InvalidExpressionException;
import io.patchbay.expression.Template;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    private final SpecNode node;
    private final Map<String, Object> variables;
    private final Map<String, Object> defaults;
    private final Map<String, Object> codes;
    private final ExpressionCompiler expressions;

    private SpecScope(
            SpecNode node,
            Map<String, Object> variables,
            Map<String, Object> defaults,
            Map<String, Object> codes) {
        this.node = node;
        this.variables = variables;
        this.defaults = defaults;
        this.codes = codes;
        this.expressions =
                new ExpressionCompiler(
                        Map.of("variables", variables, "defaults", defaults, "status_codes", codes),
                        Set.of("request", "action", "security"));
    }

    static SpecScope root(SpecNode node) throws InvalidSpecException {
        return new SpecScope(node, Map.of(), DEFAULTS, StatusCodes.BUILT_IN).merge(node);
    }

    SpecScope child(SpecNode childNode) throws InvalidSpecException {
        return merge(childNode);
    }

    /**
     * Returns the scope for templates within this node, in which the node's own settings appear as
     * defaults.
     */
    SpecScope inner() throws InvalidSpecException {
        return merge(new SpecNode(Map.of(), node.pointer()));
    }

    private SpecScope merge(SpecNode childNode) throws InvalidSpecException {
        Map<String, Object> mergedVariables = childNode.child("variables").mergeOver(variables);
        Map<String, Object> mergedCodes = childNode.child("status_codes").mergeOver(codes);
        return new SpecScope(
                childNode,
                mergedVariables,
                defaults(childNode, mergedVariables, mergedCodes),
                mergedCodes);
    }

    /** Merges the child's {@code defaults}, which may be an expression, over the inherited ones. */
    private Map<String, Object> defaults(
            SpecNode childNode,
            Map<String, Object> mergedVariables,
            Map<String, Object> mergedCodes)
            throws InvalidSpecException {
        if (childNode.get("defaults") instanceof String expression) {
            var scope = new SpecScope(childNode, mergedVariables, childDefaults(), mergedCodes);
            return SpecNode.of(
                            scope.constant(expression, "defaults"), childNode.pointerTo("defaults"))
                    .mergeOver(childDefaults());
        }
        return childNode.child("defaults").mergeOver(childDefaults());
    }

    /** Returns the defaults for child scopes, which include this node's own settings. */
    private Map<String, Object> childDefaults() throws InvalidSpecException {
        var result = new LinkedHashMap<>(defaults);
        for (Object key : node.fields().keySet()) {
            String name = String.valueOf(key);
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
    private @Nullable Object resolveOverride(String name) throws InvalidSpecException {
        Object value = node.get(name);
        if (!String.valueOf(value).contains("defaults." + name)) {
            return value;
        }
        Template template = template(value, node.pointerTo(name));
        return template.isConstant() ? template.evaluate(Map.of()) : value;
    }

    SpecNode node() {
        return node;
    }

    StatusCodes statusCodes() throws InvalidSpecException {
        return StatusCodes.of(codes, node.pointerTo("status_codes"));
    }

    /** Returns whether the field is set in this node or in the defaults. */
    boolean has(String name) {
        return node.has(name) || defaults.get(name) != null;
    }

    Template template(@Nullable Object value, String pointer) throws InvalidSpecException {
        try {
            return expressions.compile(value, pointer);
        } catch (InvalidExpressionException e) {
            throw new InvalidSpecException(e);
        }
    }

    Template headers(@Nullable Object value, String pointer) throws InvalidSpecException {
        if (value instanceof Map<?, ?> headers) {
            for (Object name : headers.keySet()) {
                if (!HeaderName.isValid(String.valueOf(name))) {
                    throw new InvalidSpecException(pointer, name, "a valid header name");
                }
            }
        }
        return template(value, pointer);
    }

    /** Returns the headers for all responses, or an empty map if they are not constant. */
    Map<String, Object> constantHeaders() throws InvalidSpecException {
        String pointer = node.pointerTo("headers");
        Template headers = headers(rawValue("headers"), pointer);
        return headers.isConstant()
                ? SpecNode.of(headers.evaluate(Map.of()), pointer).mergeOver(Map.of())
                : Map.of();
    }

    /** Returns whether any template compiled in this scope references the request body. */
    boolean readsBody() {
        return expressions.referencedPaths().stream()
                .anyMatch(path -> path.equals("request") || path.startsWith("request.body"));
    }

    /** Returns the unevaluated value of a field, falling back to the defaults. */
    @Nullable Object rawValue(String name) {
        return node.has(name) ? node.get(name) : defaults.get(name);
    }

    /** Evaluates a field or its default at compile time. */
    @Nullable Object constantValue(String name) throws InvalidSpecException {
        return constant(rawValue(name), name);
    }

    private @Nullable Object constant(@Nullable Object value, String name)
            throws InvalidSpecException {
        Template template = template(value, node.pointerTo(name));
        if (!template.isConstant()) {
            throw new InvalidSpecException(
                    node.pointerTo(name), value, "a value that does not depend on the request");
        }
        return template.evaluate(Map.of());
    }

    SpecNode getObject(String name) throws InvalidSpecException {
        return SpecNode.of(constantValue(name), node.pointerTo(name));
    }

    /**
     * Reads a string or a list of strings.
     *
     * @param expected a description of the items, for the error message
     */
    List<String> getStringList(String name, Pattern itemPattern, String expected)
            throws InvalidSpecException {
        Object value = constantValue(name);
        List<?> items = value instanceof List<?> list ? list : Collections.singletonList(value);
        var strings = new ArrayList<String>();
        for (Object item : items) {
            if (!(item instanceof String text) || !itemPattern.matcher(text).matches()) {
                throw new InvalidSpecException(
                        node.pointerTo(name), value, "a list of " + expected);
            }
            strings.add(text);
        }
        return strings;
    }

    /** Reads an integer, given as a number or a numeric string. */
    int getInt(String name, int min) throws InvalidSpecException {
        Object value = constantValue(name);
        try {
            int number = new BigDecimal(String.valueOf(value)).intValueExact();
            if (number >= min) {
                return number;
            }
        } catch (ArithmeticException | NumberFormatException e) {
            // reported below
        }
        throw new InvalidSpecException(
                node.pointerTo(name), value, "an integer of at least " + min);
    }
}
