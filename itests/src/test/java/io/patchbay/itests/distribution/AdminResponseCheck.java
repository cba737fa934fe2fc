package io.patchbay.itests.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.jsonschema.CompiledSchema;
import io.patchbay.wamp.format.DecodeBudget;

import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;

/** Collects the successful admin API responses that contradict its OpenAPI document. */
final class AdminResponseCheck implements Consumer<HttpResponse<String>> {
    final Set<String> violations = new ConcurrentSkipListSet<>();

    private final Map<?, ?> document;

    /** Parses the document and makes its schemas available as {@code $defs}. */
    AdminResponseCheck(String text) throws InvalidJsonException {
        document =
                (Map<?, ?>)
                        Json.read(
                                text.replace("#/components/schemas/", "#/$defs/").getBytes(UTF_8));
    }

    private static Map<?, ?> get(Object root, String... names) {
        Object node = root;
        for (String name : names) {
            node = node instanceof Map<?, ?> map ? map.get(name) : null;
        }
        return node instanceof Map<?, ?> map ? map : Map.of();
    }

    @Override
    public void accept(HttpResponse<String> response) {
        String method = response.request().method().toLowerCase(Locale.ROOT);
        for (Object template : get(document, "paths").keySet()) {
            Map<?, ?> operation = get(document, "paths", (String) template, method);
            if (response.statusCode() < 300
                    && operation.containsKey("x-wamp-procedure")
                    && response.uri()
                            .getRawPath()
                            .matches(((String) template).replaceAll("\\{\\w+}", "[^/]+"))) {
                check(get(operation, "responses", "" + response.statusCode()), response)
                        .forEach(
                                problem ->
                                        violations.add(method + " " + template + ": " + problem));
            }
        }
    }

    private List<?> check(Map<?, ?> documented, HttpResponse<String> response) {
        if (documented.isEmpty()) {
            return List.of("undocumented status " + response.statusCode() + " " + response.body());
        }
        if (response.body().isEmpty()) {
            return List.of();
        }
        var schema =
                new HashMap<Object, Object>(
                        get(documented, "content", "application/json", "schema"));
        schema.put("$defs", get(document, "components", "schemas"));
        try {
            return CompiledSchema.of(schema)
                    .validate(Json.read(response.body().getBytes(UTF_8)), new DecodeBudget());
        } catch (InvalidJsonException e) {
            return List.of(e.getMessage());
        }
    }
}
