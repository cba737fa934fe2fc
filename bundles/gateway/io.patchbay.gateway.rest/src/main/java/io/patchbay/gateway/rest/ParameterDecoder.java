package io.patchbay.gateway.rest;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.schema.JsonSchema;
import io.patchbay.gateway.rest.spec.Parameter;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.http.PercentEncoding;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Deserializes and validates the declared parameters of a request, with the styles of OpenAPI. */
final class ParameterDecoder {
    private final HttpRequest http;
    private final Map<String, String> bindings;

    /**
     * @param bindings the percent-encoded path parameters
     */
    ParameterDecoder(HttpRequest http, Map<String, String> bindings) {
        this.http = http;
        this.bindings = bindings;
    }

    /**
     * Adds the typed {@code bindings} and the other {@code parameters} to the {@code request}
     * variable.
     *
     * @throws GatewayException if a parameter is missing or invalid
     */
    void addTo(Map<String, @Nullable Object> request, List<Parameter> parameters) {
        var path = new HashMap<String, @Nullable Object>();
        bindings.forEach((name, value) -> path.put(name, PercentEncoding.decode(value)));
        var others = new LinkedHashMap<String, @Nullable Object>();
        for (Parameter parameter : parameters) {
            Object value = decode(parameter);
            if (value != null) {
                (parameter.location().equals("path") ? path : others).put(parameter.name(), value);
            }
        }
        request.put("bindings", path);
        request.put("parameters", others);
    }

    private @Nullable Object decode(Parameter parameter) {
        Object raw = read(parameter);
        if (raw == null) {
            if (parameter.isRequired() && !parameter.location().equals("path")) {
                throw invalid(parameter, "is missing");
            }
            return parameter.types().defaultValue().orElse(null);
        }
        DecodeBudget budget = http.exchange().openDecodeBudget();
        Object value =
                parameter.isJson()
                        ? parseJson(parameter, raw, budget)
                        : parameter.types().convert(raw);

        if (!parameter.isJson()) {
            budget.charge(DecodeBudget.sizeOf(value));
        }
        List<JsonSchema.Violation> violations = parameter.schema().validate(value, budget);
        if (!violations.isEmpty()) {
            throw invalid(parameter, "is invalid: " + violations.getFirst().detail());
        }
        return value;
    }

    private static @Nullable Object parseJson(
            Parameter parameter, Object text, DecodeBudget budget) {
        try {
            return Json.readUntrusted(text.toString().getBytes(StandardCharsets.UTF_8), budget);
        } catch (InvalidJsonException e) {
            throw invalid(parameter, "is not valid JSON");
        }
    }

    private static GatewayException invalid(Parameter parameter, String problem) {
        return GatewayException.invalidData(
                400, parameter.location() + " parameter '" + parameter.name() + "' " + problem);
    }

    /** Returns the text, list or map that was sent, or null if there is none. */
    private @Nullable Object read(Parameter parameter) {
        String name = parameter.name();
        if (parameter.location().equals("query")) {
            return readQuery(parameter);
        }
        if (parameter.location().equals("path")) {
            String text = bindings.get(name);
            return text == null ? null : readPath(parameter, text);
        }
        List<String> lines = http.header(name.toLowerCase(Locale.ROOT));
        String text =
                parameter.location().equals("cookie")
                        ? http.cookies().get(name)
                        : lines.isEmpty() ? null : String.join(",", lines);
        return text == null ? null : split(parameter, text, ",", String::strip);
    }

    private static Object readPath(Parameter parameter, String text) {
        boolean isExplodedObject = parameter.explode() && parameter.types().allows("object");
        String prefix =
                switch (parameter.style()) {
                    case "label" -> ".";
                    case "matrix" -> isExplodedObject ? ";" : ";" + parameter.name() + "=";
                    default -> "";
                };
        if (!text.startsWith(prefix)) {
            throw invalid(parameter, "does not start with '" + prefix + "'");
        }
        String delimiter = parameter.explode() && !prefix.isEmpty() ? prefix : ",";
        return split(
                parameter, text.substring(prefix.length()), delimiter, PercentEncoding::decode);
    }

    private @Nullable Object readQuery(Parameter parameter) {
        boolean isDeep = parameter.style().equals("deepObject");
        if (!parameter.isJson()
                && (isDeep || (parameter.explode() && parameter.types().allows("object")))) {
            String prefix = parameter.name() + "[";
            var fields = new LinkedHashMap<String, List<String>>();
            http.query()
                    .forEach(
                            (name, values) -> {
                                if (isDeep && name.startsWith(prefix) && name.endsWith("]")) {
                                    fields.put(
                                            name.substring(prefix.length(), name.length() - 1),
                                            values);
                                } else if (!isDeep && parameter.types().hasProperty(name)) {
                                    fields.put(name, values);
                                }
                            });
            if (!fields.isEmpty()) {
                return RequestVariables.fields(fields);
            }
        }
        List<String> values = http.query().get(parameter.name());
        if (values == null || values.size() > 1) {
            return values;
        }
        String delimiter =
                switch (parameter.style()) {
                    case "spaceDelimited" -> " ";
                    case "pipeDelimited" -> "|";
                    default -> ",";
                };
        return parameter.explode()
                ? values.getFirst()
                : split(parameter, values.getFirst(), delimiter, item -> item);
    }

    private static Object split(
            Parameter parameter, String text, String delimiter, UnaryOperator<String> unescape) {
        boolean isObject = parameter.types().allows("object");
        if (parameter.isJson() || !(isObject || parameter.types().allows("array"))) {
            return unescape.apply(text);
        }
        String pattern = Pattern.quote(delimiter) + (isObject && parameter.explode() ? "|=" : "");
        List<String> items =
                text.isEmpty()
                        ? List.of()
                        : Stream.of(text.split(pattern, -1)).map(unescape).toList();
        if (!isObject || items.size() % 2 != 0) {
            return items;
        }
        var fields = new LinkedHashMap<String, String>();
        for (int i = 0; i < items.size(); i += 2) {
            fields.put(items.get(i), items.get(i + 1));
        }
        return fields;
    }
}
