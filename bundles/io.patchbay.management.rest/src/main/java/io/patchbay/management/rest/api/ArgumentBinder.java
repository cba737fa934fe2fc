package io.patchbay.management.rest.api;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.wamp.Payload;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Binds the path, query and body of an HTTP request to procedure arguments. */
final class ArgumentBinder {
    private final AdminOperation operation;
    private final Map<String, String> bindings;
    private final HttpRequest request;
    private final Map<?, ?> body;

    /**
     * @throws AdminApiException if the body is invalid or a query parameter is unknown
     */
    ArgumentBinder(AdminOperation operation, Map<String, String> bindings, HttpRequest request) {
        this.operation = operation;
        this.bindings = bindings;
        this.request = request;
        if (operation.takesJar()) {
            requireContentType(request, ArgumentSource.Jar.MEDIA_TYPE);
        } else if (operation.schema() == null && request.body().length > 0) {
            throw AdminApiException.invalid("this operation does not accept a request body");
        }
        this.body =
                operation.schema() == null || isParsedByProcedure() ? Map.of() : parseBody(request);
        checkBodyKeys();
        checkQuery();
    }

    /** Returns whether the body is YAML, or JSON that is too large to parse on the event loop. */
    private boolean isParsedByProcedure() {
        String type = String.join(",", request.header("content-type")).split(";", -1)[0].strip();
        return operation.takesDocument()
                && (type.matches("(?i)(application|text)/(x-|openapi\\+)?yaml")
                        || (type.equalsIgnoreCase("application/json")
                                && request.body().length > 1 << 20));
    }

    /** Requiring a type that forms cannot send forces a preflight for cross-origin requests. */
    private static void requireContentType(HttpRequest request, String expected) {
        String type = String.join(",", request.headers().getOrDefault("content-type", List.of()));
        if (!type.split(";")[0].strip().equalsIgnoreCase(expected)) {
            String message = "content-type is '" + type + "', expected " + expected;
            throw new AdminApiException(415, "bondy.error.invalid_data", message);
        }
    }

    /** Parses the body as a JSON object. */
    static Map<?, ?> parseBody(HttpRequest request) {
        requireContentType(request, "application/json");
        try {
            if (Json.readUntrusted(request.body()) instanceof Map<?, ?> object) {
                return object;
            }
        } catch (InvalidJsonException e) {
            throw AdminApiException.invalid("invalid JSON in request body: " + e.getMessage());
        }
        throw AdminApiException.invalid("request body is not a JSON object");
    }

    /** Rejects unknown keys, unless the procedure receives and validates the entire body. */
    private void checkBodyKeys() {
        var known = new ArrayList<String>();
        for (ArgumentSource input : operation.inputs()) {
            if (input instanceof ArgumentSource.Body) {
                return;
            } else if (input instanceof ArgumentSource.BodyField field) {
                known.addAll(field.names());
            } else if (input instanceof ArgumentSource.BodyWithKeys keys) {
                known.addAll(keys.names());
            }
        }
        try {
            ConfigReader.of("request body", body).rejectUnknownKeys(known);
        } catch (ConfigException e) {
            throw AdminApiException.invalid(e.getMessage());
        }
    }

    private void checkQuery() {
        var allowed = new TreeSet<>(operation.queryParameters());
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
        for (ArgumentSource input : operation.inputs()) {
            args.add(value(input));
        }
        while (!args.isEmpty() && args.getLast() == null) {
            args.removeLast();
        }
        @SuppressWarnings({"unchecked", "NullAway"}) // JSON values may be null
        List<Object> values = (List<Object>) (List<?>) args;
        return Payload.of(values, keywords());
    }

    private @Nullable Object value(ArgumentSource input) {
        return switch (input) {
            case ArgumentSource.PathParam path -> bindings.get(path.name());
            case ArgumentSource.PathParamAsList path ->
                    List.of(String.valueOf(bindings.get(path.name())));
            case ArgumentSource.PathParamAsId path -> parseId(path.name());
            case ArgumentSource.QueryParam query -> requiredParameter(query.name());
            case ArgumentSource.QueryObject query -> queryObject(query.name());
            case ArgumentSource.Jar jar -> request.body();
            case ArgumentSource.Body entireBody -> isParsedByProcedure() ? request.body() : body;
            case ArgumentSource.BodyWithKeys checkedBody -> body;
            case ArgumentSource.BodyField field -> bodyField(field);
        };
    }

    private long parseId(String name) {
        String text = String.valueOf(bindings.get(name));
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw AdminApiException.invalid(
                    "path parameter '" + text + "' is not a valid " + name + " ID");
        }
    }

    private String requiredParameter(String name) {
        String value = parameter(name);
        if (value == null) {
            throw AdminApiException.missing("query parameter '" + name + "'");
        }
        return value;
    }

    private @Nullable Object bodyField(ArgumentSource.BodyField field) {
        for (String name : field.names()) {
            if (body.get(name) != null) {
                return body.get(name);
            }
        }
        if (field.isRequired()) {
            throw AdminApiException.missing("body field '" + field.names().getFirst() + "'");
        }
        return null;
    }

    private Map<String, Object> queryObject(String name) {
        String value = parameter(name);
        return value == null ? Map.of() : Map.of(name, value);
    }

    private @Nullable String parameter(String name) {
        List<String> values = request.query().getOrDefault(name, List.of());
        if (values.size() > 1) {
            throw AdminApiException.invalid(
                    "query parameter '" + name + "' is specified more than once");
        }
        return values.isEmpty() ? null : values.getFirst();
    }

    private Map<String, Object> keywords() {
        var keywords = new HashMap<String, Object>();
        for (var keyword : operation.keywords().entrySet()) {
            String name = keyword.getKey();
            String value = parameter(name);
            if (value != null) {
                keywords.put(name, convert(name, keyword.getValue(), value));
            }
        }
        return keywords;
    }

    private static Object convert(String name, String type, String value) {
        return switch (type) {
            case "boolean" -> parseBoolean(name, value);
            case "integer" -> parseLong(name, value);
            default -> value;
        };
    }

    private static boolean parseBoolean(String name, String value) {
        return switch (value) {
            case "true", "" -> true;
            case "false" -> false;
            default -> throw invalidParameter(name, value, "true or false");
        };
    }

    private static long parseLong(String name, String value) {
        try {
            return Long.parseLong(value);
        } catch (NumberFormatException e) {
            throw invalidParameter(name, value, "an integer");
        }
    }

    private static AdminApiException invalidParameter(String name, String value, String expected) {
        return AdminApiException.invalid(
                "query parameter '%s' is '%s', expected %s".formatted(name, value, expected));
    }
}
