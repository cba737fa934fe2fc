package io.patchbay.management.rest.api;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.json.Json;

import org.jspecify.annotations.Nullable;

/** Factory for HTTP responses with a JSON body. */
public final class JsonResponse {
    private JsonResponse() {}

    /**
     * Creates a response.
     *
     * @param value the body, composed of maps, lists, strings, numbers, booleans and nulls
     */
    public static HttpResponse of(int status, @Nullable Object value) {
        return HttpResponse.of(status, "application/json", Json.write(value));
    }
}
