package io.patchbay.gateway.rest;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.gateway.rest.spec.ErrorStatusMapping;
import io.patchbay.json.Json;
import io.patchbay.support.http.HeaderBuilder;
import io.patchbay.support.http.PercentEncoding;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.LetterCase;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Builds HTTP responses from evaluated {@code response.on_result} and {@code response.on_error}
 * templates.
 */
final class ResponseRenderer {
    private static final String HEADERS = "headers";
    private static final String CONTENT_TYPE = "content-type";

    private final BodyCodec bodyCodec;

    /** Thrown when a template evaluates to an invalid HTTP response. Has no stack trace. */
    static final class InvalidResponseException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final transient List<String> fieldPath;

        private InvalidResponseException(String message, String... fieldPath) {
            super(message, null, false, false);
            this.fieldPath = List.of(fieldPath);
        }

        /** Returns the path of the invalid field, outermost name first. */
        List<String> fieldPath() {
            return fieldPath;
        }
    }

    ResponseRenderer(BodyCodec bodyCodec) {
        this.bodyCodec = bodyCodec;
    }

    /**
     * Builds a response.
     *
     * @param evaluated a map with {@code headers}, {@code body} and optionally {@code status_code}
     *     and {@code uri}
     * @param type the media type of the body, unless overridden by a {@code content-type} header
     * @param status the default status
     * @throws InvalidResponseException if the value is not a map, or its status or a header is
     *     invalid
     */
    HttpResponse render(@Nullable Object evaluated, String type, int status, DecodeBudget budget) {
        if (!(evaluated instanceof Map<?, ?> fields)) {
            throw new InvalidResponseException("response template did not evaluate to an object");
        }
        Json.chargeOutput(fields.get(HEADERS), budget);
        Json.chargeOutput(fields.get("uri"), budget);
        var headers = new LinkedHashMap<String, List<String>>();
        if (fields.get(HEADERS) instanceof Map<?, ?> headerFields) {
            for (Map.Entry<?, ?> header : headerFields.entrySet()) {
                String name = String.valueOf(header.getKey());
                List<?> values =
                        header.getValue() instanceof List<?> list
                                ? list
                                : Collections.singletonList(header.getValue());
                if (!values.isEmpty()) {
                    headers.put(
                            headerName(name),
                            values.stream().map(value -> headerValue(name, value)).toList());
                }
            }
        }
        String contentType =
                headers.getOrDefault(CONTENT_TYPE, List.of(concreteType(type, fields.get("body"))))
                        .getFirst();
        byte[] body = bodyCodec.encode(MediaType.baseType(contentType), fields.get("body"), budget);
        Object code = fields.get("status_code");
        if (body.length > 0) {
            headers.putIfAbsent(CONTENT_TYPE, List.of(contentType));
        }
        int effectiveStatus = code == null ? status(status, body) : status(code);
        var response = new HttpResponse(effectiveStatus, headers, body, Optional.empty());
        Object uri = fields.get("uri");
        return uri == null || "".equals(uri)
                ? response
                : response.withHeader("location", location(String.valueOf(uri)));
    }

    /** Replaces a media range by a type that depends on the body, never on the client. */
    private static String concreteType(String type, @Nullable Object body) {
        if (!type.contains("*")) {
            return type;
        }
        return body instanceof byte[] ? "application/octet-stream" : "application/json";
    }

    private static int status(int defaultStatus, byte[] body) {
        return defaultStatus == 200 && body.length == 0 ? 204 : defaultStatus;
    }

    private static int status(Object code) {
        String error = "invalid response status, expected " + ErrorStatusMapping.EXPECTED;
        return ErrorStatusMapping.parseStatus(code)
                .orElseThrow(() -> new InvalidResponseException(error, "status_code"));
    }

    private static String headerName(String name) {
        if (!HeaderBuilder.isValidName(name)) {
            throw new InvalidResponseException("invalid response header name", HEADERS, name);
        }
        return LetterCase.lower(name);
    }

    /** Validates a header value to prevent response splitting. */
    private static String headerValue(String name, @Nullable Object value) {
        String text = String.valueOf(value);
        if (text.chars().anyMatch(c -> (c < ' ' && c != '\t') || c == 0x7f || c > 0xff)) {
            throw new InvalidResponseException("invalid response header value", HEADERS, name);
        }
        return text;
    }

    /** Percent-encodes characters that are not allowed in a URI (RFC 3986 section 2.1). */
    private static String location(String uri) {
        return PercentEncoding.encodeExcept(
                uri, c -> c > ' ' && c < 0x7f && "\"<>\\^`{|}".indexOf(c) < 0);
    }
}
