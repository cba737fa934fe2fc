package io.patchbay.api.http;

import io.patchbay.api.transport.ConnectionInfo;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A request.
 *
 * @param target what it is for, as it came
 * @param path decoded, without the query
 * @param query decoded parameters in their order
 * @param headers all values by lower-case name
 * @param body the whole body, within the limit; empty if it is read by the exchange
 * @param connection how it came; behind a trusted proxy it is the client of which that tells
 * @param exchange the rest of the body, and whether the client is still there
 */
public record HttpRequest(
        String method,
        TargetUri target,
        String path,
        Map<String, List<String>> query,
        Map<String, List<String>> headers,
        byte[] body,
        ConnectionInfo connection,
        HttpExchange exchange) {

    private static final int FORM_FIELDS_MAX = 100;

    /** One that did not come over a connection. */
    public HttpRequest(
            String method,
            String path,
            Map<String, List<String>> query,
            Map<String, List<String>> headers,
            byte[] body,
            ConnectionInfo connection) {
        this(
                method,
                new TargetUri("http", "localhost", TargetUri.defaultPort("http"), path, ""),
                path,
                query,
                headers,
                body,
                connection,
                HttpExchange.NONE);
    }

    /** The same with its body. */
    public HttpRequest with(byte[] whole) {
        return new HttpRequest(method, target, path, query, headers, whole, connection, exchange);
    }

    /** The same by another method. */
    public HttpRequest withMethod(String other) {
        return new HttpRequest(other, target, path, query, headers, body, connection, exchange);
    }

    /** All values of a header; empty if it is not there. */
    public List<String> header(String lowerCaseName) {
        return headers.getOrDefault(lowerCaseName, List.of());
    }

    /**
     * The fields of a form that is the whole body, {@code application/x-www-form-urlencoded}.
     *
     * @throws IllegalArgumentException if the body is none, or has more than 100 fields
     */
    public Map<String, List<String>> form() {
        String type = String.join(",", header("content-type")).split(";", 2)[0].strip();
        if (!type.equalsIgnoreCase("application/x-www-form-urlencoded")) {
            throw new IllegalArgumentException("expected application/x-www-form-urlencoded");
        }
        var fields = new LinkedHashMap<String, List<String>>();
        String[] pairs = new String(body, StandardCharsets.UTF_8).split("&", FORM_FIELDS_MAX + 1);
        if (pairs.length > FORM_FIELDS_MAX) {
            throw new IllegalArgumentException("expected at most " + FORM_FIELDS_MAX + " fields");
        }
        for (String pair : pairs) {
            int sign = pair.indexOf('=');
            String name = sign < 0 ? pair : pair.substring(0, sign);
            if (!name.isEmpty()) {
                fields.computeIfAbsent(decoded(name), first -> new ArrayList<>(1))
                        .add(sign < 0 ? "" : decoded(pair.substring(sign + 1)));
            }
        }
        return fields;
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }

    /**
     * The cookies by name (RFC 6265 section 4.2.1). Of several with one name the first counts,
     * which is the one that was set most closely.
     */
    public Map<String, String> cookies() {
        var cookies = new LinkedHashMap<String, String>();
        for (String header : header("cookie")) {
            for (String pair : header.split(";")) {
                int sign = pair.indexOf('=');
                if (sign > 0) {
                    cookies.putIfAbsent(
                            pair.substring(0, sign).strip(),
                            unquoted(pair.substring(sign + 1).strip()));
                }
            }
        }
        return cookies;
    }

    private static String unquoted(String value) {
        boolean isQuoted = value.length() > 1 && value.startsWith("\"") && value.endsWith("\"");
        return isQuoted ? value.substring(1, value.length() - 1) : value;
    }
}
