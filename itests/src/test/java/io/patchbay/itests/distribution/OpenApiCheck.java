package io.patchbay.itests.distribution;

import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.jsonschema.CompiledSchema;
import io.patchbay.wamp.format.DecodeBudget;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Sends valid and invalid requests generated from an OpenAPI document, and checks that every
 * response conforms to the document.
 */
final class OpenApiCheck {
    private static final String JSON = "application/json";

    /** Sample values for path parameters. */
    private static final List<String> SEGMENTS =
            List.of(
                    "saw",
                    "a%20b%C3%BC",
                    "%22%3Cb%3E",
                    "%00",
                    "%FF",
                    "a%2F..%2Fb",
                    "x".repeat(4000));

    private static final List<Object> ARBITRARY_VALUES =
            List.of(
                    "text",
                    "",
                    1,
                    -1.5,
                    true,
                    List.of(),
                    List.of(1, "a"),
                    Map.of(),
                    Map.of("a", 1));

    /** Bodies that are neither valid JSON nor valid MessagePack. */
    private static final List<byte[]> MALFORMED_BODIES =
            List.of(
                    "{\"name\": ".getBytes(StandardCharsets.UTF_8),
                    "[1,]".getBytes(StandardCharsets.UTF_8),
                    new byte[] {'"', (byte) 0xff, '"'},
                    new byte[] {(byte) 0xc1, 0, (byte) 0xdf});

    private final HttpClient http;
    private final String baseUrl;
    private final Map<?, ?> document;
    private final List<String> violations = new ArrayList<>();
    private int requestCount;

    /** The required outcome of a request, in addition to conforming to the document. */
    private enum Expected {
        ACCEPTED,
        REJECTED,
        EITHER
    }

    /**
     * Creates a check.
     *
     * @param server the server URL without a path
     * @param document the OpenAPI document as parsed by {@code Json.read}
     */
    OpenApiCheck(HttpClient http, String server, Map<?, ?> document) {
        this.http = http;
        this.baseUrl = server + map(((List<?>) document.get("servers")).getFirst()).get("url");
        this.document = document;
    }

    /** Returns the number of requests sent. */
    int requestCount() {
        return requestCount;
    }

    /**
     * Sends the requests and returns a description of each non-conforming response.
     *
     * @param skippedPath a path to skip because it never responds
     */
    List<String> findViolations(String skippedPath) throws IOException, InterruptedException {
        for (Map.Entry<?, ?> path : map(document.get("paths")).entrySet()) {
            Map<?, ?> operations =
                    path.getKey().equals(skippedPath) ? Map.of() : map(path.getValue());
            for (String method : List.of("get", "post", "put", "patch", "delete")) {
                if (operations.containsKey(method)) {
                    check((String) path.getKey(), method, map(operations.get(method)));
                }
            }
        }
        return violations;
    }

    private static Map<?, ?> map(Object value) {
        return value instanceof Map<?, ?> map ? map : Map.of();
    }

    private void check(String template, String method, Map<?, ?> operation)
            throws IOException, InterruptedException {
        var documented =
                new Operation(method.toUpperCase(Locale.ROOT), map(operation.get("responses")));
        for (String segment : template.contains("{") ? SEGMENTS : List.of("")) {
            String path = template.replaceAll("\\{[^}]*}", segment);
            if (!operation.containsKey("requestBody")) {
                send(documented, path, "", new byte[0], Expected.EITHER);
            }
        }
        String path = template.replaceAll("\\{[^}]*}", SEGMENTS.getFirst());
        for (Map.Entry<?, ?> type :
                map(map(operation.get("requestBody")).get("content")).entrySet()) {
            boolean isRaw = type.getKey().equals("application/octet-stream");
            for (byte[] body : MALFORMED_BODIES) {
                send(
                        documented,
                        path,
                        (String) type.getKey(),
                        body,
                        isRaw ? Expected.EITHER : Expected.REJECTED);
            }
            if (type.getKey().equals(JSON)) {
                checkBodies(documented, path, map(map(type.getValue()).get("schema")));
            }
            send(documented, path, "image/png", new byte[] {1}, Expected.REJECTED);
        }
    }

    private void checkBodies(Operation operation, String path, Map<?, ?> schema)
            throws IOException, InterruptedException {
        Expected expected = schema.isEmpty() ? Expected.EITHER : Expected.ACCEPTED;
        for (Object body : validValues(schema)) {
            send(operation, path, JSON, Json.write(body), expected);
        }
        for (Object body : invalidValues(schema)) {
            send(operation, path, JSON, Json.write(body), Expected.REJECTED);
        }
    }

    /**
     * Returns values that match the schema. For objects, each sample of each property occurs at
     * least once.
     */
    private static List<Object> validValues(Map<?, ?> schema) {
        return switch (String.valueOf(schema.get("type"))) {
            case "string" ->
                    List.of("saw", "a/b ?#%", "\u00fc\u20ac\ud83d\ude00", "a\r\nset-cookie: b");
            case "integer", "number" -> List.of(0, -1, Integer.MAX_VALUE);
            case "boolean" -> List.of(true, false);
            case "array" -> List.of(List.of(), validValues(map(schema.get("items"))));
            case "object" -> objects(map(schema.get("properties")));
            default -> ARBITRARY_VALUES;
        };
    }

    private static List<Object> objects(Map<?, ?> properties) {
        var baseline = new HashMap<String, Object>();
        properties.forEach(
                (name, property) ->
                        baseline.put((String) name, validValues(map(property)).getFirst()));
        var objects = new ArrayList<Object>(List.of(baseline));
        properties.forEach(
                (name, property) ->
                        validValues(map(property))
                                .forEach(value -> objects.add(with(baseline, name, value))));
        return objects;
    }

    private static Map<String, Object> with(Map<String, Object> object, Object name, Object value) {
        var changed = new HashMap<>(object);
        changed.put((String) name, value);
        return changed;
    }

    /** Returns values that have the wrong type, at any level, or lack a required property. */
    private static List<Object> invalidValues(Map<?, ?> schema) {
        Object type = schema.get("type");
        if (type == null) {
            return List.of();
        }
        var invalid = new ArrayList<Object>(List.of(type.equals("array") ? Map.of() : List.of(1)));
        if (type.equals("object")) {
            Map<?, ?> properties = map(schema.get("properties"));
            @SuppressWarnings("unchecked") // the first one is an object
            var baseline = (Map<String, Object>) objects(properties).getFirst();
            properties.forEach(
                    (name, property) ->
                            invalidValues(map(property))
                                    .forEach(value -> invalid.add(with(baseline, name, value))));
            if (schema.get("required") instanceof List<?> required) {
                for (Object name : required) {
                    var without = new HashMap<>(baseline);
                    without.remove(name);
                    invalid.add(without);
                }
            }
        }
        return invalid;
    }

    private record Operation(String method, Map<?, ?> responses) {
        /** Returns the documented response for the given status. */
        Map<?, ?> response(int status) {
            for (String name : List.of("" + status, status / 100 + "XX", "default")) {
                if (responses.containsKey(name)) {
                    return map(responses.get(name));
                }
            }
            return Map.of();
        }
    }

    private void send(Operation operation, String path, String type, byte[] body, Expected expected)
            throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(baseUrl + path))
                        .method(operation.method(), BodyPublishers.ofByteArray(body));
        if (!type.isEmpty()) {
            request.header("content-type", type);
        }
        HttpResponse<byte[]> response = http.send(request.build(), BodyHandlers.ofByteArray());
        requestCount++;
        String violation =
                checkResponse(operation.response(response.statusCode()), response, expected);
        if (!violation.isEmpty()) {
            violations.add(
                    "%s %s with %s %s: %d %s %s"
                            .formatted(
                                    operation.method(),
                                    path,
                                    type,
                                    new String(body, StandardCharsets.UTF_8),
                                    response.statusCode(),
                                    new String(response.body(), StandardCharsets.UTF_8),
                                    violation));
        }
    }

    private String checkResponse(
            Map<?, ?> documented, HttpResponse<byte[]> response, Expected expected) {
        int status = response.statusCode();
        boolean isSuccess = status < 400;
        if (status >= 500
                || (isSuccess && expected == Expected.REJECTED)
                || (!isSuccess && expected == Expected.ACCEPTED)) {
            return "is not " + expected;
        }
        if (documented.isEmpty()) {
            return "has an undocumented status";
        }
        String text = new String(response.body(), StandardCharsets.UTF_8);
        if (text.contains("Exception") || text.contains("io.patchbay")) {
            return "leaks implementation details";
        }
        if (response.body().length == 0) {
            return "";
        }
        Map<?, ?> content = map(documented.get("content"));
        String type = response.headers().firstValue("content-type").orElse("none");
        Object mediaType = content.containsKey(type) ? content.get(type) : content.get("*/*");
        if (mediaType == null) {
            return "has the undocumented content type " + type;
        }
        return type.endsWith("json")
                ? checkSchema(map(map(mediaType).get("schema")), response.body())
                : "";
    }

    private String checkSchema(Map<?, ?> schema, byte[] body) {
        try {
            List<?> found =
                    new CompiledSchema(resolved(schema))
                            .validate(Json.read(body), new DecodeBudget());
            return found.isEmpty() ? "" : "violates its schema: " + found;
        } catch (InvalidJsonException e) {
            return "is not valid JSON";
        }
    }

    /** Resolves a {@code $ref} within the document. */
    private Map<?, ?> resolved(Map<?, ?> schema) {
        if (!(schema.get("$ref") instanceof String reference)) {
            return schema;
        }
        Map<?, ?> found = document;
        for (String name :
                Arrays.asList(reference.split("/")).subList(1, reference.split("/").length)) {
            found = map(found.get(name));
        }
        return found;
    }
}
