package io.patchbay.management.rest.api;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.management.rest.api.AdminRoute.Input;
import io.patchbay.management.rest.api.AdminRoute.Source;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.LetterCase;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Binds the path, query and body of an HTTP request to procedure arguments. */
final class ArgumentBinder {
    private static final String YAML = "application/yaml";

    /** The size up to which a document is parsed on the event loop. */
    private static final int MAX_PARSED_DOCUMENT_BYTES = 1 << 20;

    private final AdminRoute route;
    private final Map<String, String> bindings;
    private final HttpRequest request;

    /** The parsed body, or {@code null} if the procedure receives the bytes. */
    private final @Nullable Map<?, ?> body;

    /**
     * @param bindings the decoded path parameters
     * @throws AdminApiException if the body is invalid or a query parameter is unknown
     */
    ArgumentBinder(AdminRoute route, Map<String, String> bindings, HttpRequest request) {
        this.route = route;
        this.bindings = bindings;
        this.request = request;
        this.body = readBody(route.bodyTypes().keySet(), request);
        if (body != null) {
            checkBodyKeys(body);
        }
        checkQuery();
    }

    private static @Nullable Map<?, ?> readBody(Set<String> mediaTypes, HttpRequest request) {
        if (mediaTypes.isEmpty()) {
            if (request.body().length > 0) {
                throw AdminApiException.invalid("this operation does not accept a request body");
            }
            return Map.of();
        }
        boolean isJson = requireMediaType(request, mediaTypes).equals(AdminRoute.JSON);
        // A procedure that parses YAML also parses JSON.
        boolean isLargeDocument =
                mediaTypes.contains(YAML) && request.body().length > MAX_PARSED_DOCUMENT_BYTES;
        return isJson && !isLargeDocument ? parseBody(request) : null;
    }

    /** Requiring a type that forms cannot send forces a preflight for cross-origin requests. */
    private static String requireMediaType(HttpRequest request, Set<String> expected) {
        String header = String.join(",", request.header("content-type"));
        String type = LetterCase.lower(header.split(";", -1)[0].strip());
        String canonical = type.matches("(application|text)/(x-|openapi\\+)?yaml") ? YAML : type;
        if (!expected.contains(canonical)) {
            String message =
                    "content-type is '" + header + "', expected " + String.join(" or ", expected);
            throw new AdminApiException(415, "bondy.error.invalid_data", message);
        }
        return canonical;
    }

    /** Parses the body as a JSON object. */
    static Map<?, ?> parseBody(HttpRequest request) {
        requireMediaType(request, Set.of(AdminRoute.JSON));
        try {
            if (Json.readUntrusted(request.body(), request.exchange().openDecodeBudget())
                    instanceof Map<?, ?> object) {
                return object;
            }
        } catch (InvalidJsonException e) {
            throw AdminApiException.invalid("invalid JSON in request body: " + e.getMessage());
        }
        throw AdminApiException.invalid("request body is not a JSON object");
    }

    /** Rejects unknown keys, unless the procedure receives and validates the entire body. */
    private void checkBodyKeys(Map<?, ?> fields) {
        var known = new ArrayList<String>();
        for (Input whole : route.inputs(Source.BODY)) {
            if (!Boolean.FALSE.equals(whole.type().keywords().get("additionalProperties"))) {
                return;
            }
            known.addAll(whole.type().members().keySet());
        }
        route.inputs(Source.BODY_FIELD).forEach(it -> known.addAll(it.parameter().httpNames()));
        try {
            ConfigReader.of("request body", fields).rejectUnknownKeys(known);
        } catch (ConfigException e) {
            throw AdminApiException.invalid(e.getMessage());
        }
    }

    private void checkQuery() {
        var allowed = new TreeSet<>(route.queryParameters().stream().map(Input::name).toList());
        var unknown = new TreeSet<>(request.query().keySet());
        unknown.removeAll(allowed);
        if (!unknown.isEmpty()) {
            String expected = allowed.isEmpty() ? "none" : "one of " + allowed;
            throw AdminApiException.invalid(
                    "unknown query parameter '" + unknown.first() + "', expected " + expected);
        }
    }

    Payload payload() {
        var args = new ArrayList<@Nullable Object>();
        var keywords = new ArrayList<Input>();
        for (Input input : route.inputs()) {
            if (input.parameter().kind() == Parameter.Kind.KEYWORD) {
                keywords.add(input);
            } else {
                args.add(value(input));
            }
        }
        while (!args.isEmpty() && args.getLast() == null) {
            args.removeLast();
        }
        @SuppressWarnings({"unchecked", "NullAway"}) // JSON values may be null
        List<Object> values = (List<Object>) (List<?>) args;
        return Payload.of(values, valuesByName(keywords));
    }

    private Map<String, Object> valuesByName(List<Input> inputs) {
        var values = new HashMap<String, Object>();
        for (Input input : inputs) {
            Object value = value(input);
            if (value != null) {
                values.put(input.parameter().name(), value);
            }
        }
        return values;
    }

    private @Nullable Object value(Input input) {
        return switch (input.source()) {
            case PATH -> convert("path", input, String.valueOf(bindings.get(input.name())));
            case QUERY -> queryParameter(input);
            case QUERY_OBJECT -> valuesByName(AdminRoute.members(input));
            case BODY -> body == null ? request.body() : body;
            case BODY_FIELD -> bodyField(input);
        };
    }

    private @Nullable Object bodyField(Input field) {
        for (String name : field.parameter().httpNames()) {
            if (body != null && body.get(name) != null) {
                return body.get(name);
            }
        }
        if (field.isRequired()) {
            throw AdminApiException.missing("body field '" + field.name() + "'");
        }
        return null;
    }

    private @Nullable Object queryParameter(Input input) {
        List<String> values = request.query().getOrDefault(input.name(), List.of());
        if (values.size() > 1) {
            throw AdminApiException.invalid(
                    "query parameter '" + input.name() + "' is specified more than once");
        }
        if (values.isEmpty() && input.isRequired()) {
            throw AdminApiException.missing("query parameter '" + input.name() + "'");
        }
        return values.isEmpty() ? null : convert("query", input, values.getFirst());
    }

    private static Object convert(String location, Input input, String text) {
        try {
            return convert(input.type(), text);
        } catch (IllegalArgumentException e) {
            throw AdminApiException.invalid(
                    "%s parameter '%s' is '%s', expected %s"
                            .formatted(location, input.name(), text, e.getMessage()));
        }
    }

    /**
     * @throws IllegalArgumentException with a description of the expected value
     */
    private static Object convert(Schema type, String text) {
        Map<String, Object> keywords = type.alternatives().getFirst().keywords();
        if (keywords.get("items") instanceof Schema item) {
            return List.of(convert(item, text));
        }
        return switch (String.valueOf(keywords.get("type"))) {
            case "boolean" -> parseBoolean(text);
            case "integer" -> parseLong(text);
            default -> text;
        };
    }

    private static boolean parseBoolean(String text) {
        return switch (text) {
            case "true", "" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException("true or false");
        };
    }

    private static long parseLong(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("an integer", e);
        }
    }
}
