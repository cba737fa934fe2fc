package io.patchbay.api.http;

import io.patchbay.api.transport.ConnectionInfo;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An HTTP request.
 *
 * @param target the target URI, not decoded
 * @param path the decoded path, without the query
 * @param query the decoded query parameters, in request order
 * @param headers the header values by lower-case name
 * @param body the aggregated body; empty if the body is streamed through the exchange
 * @param connection the connection details; behind a trusted proxy, those of the client that the
 *     proxy reports
 * @param exchange provides the streamed body and abort notification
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

    private static final int MAX_FORM_FIELDS = 100;

    /** Creates a request that has no network connection. */
    public HttpRequest(
            String method,
            String path,
            Map<String, List<String>> query,
            Map<String, List<String>> headers,
            byte[] body,
            ConnectionInfo connection) {
        this(method, localTarget(path), path, query, headers, body, connection, HttpExchange.NONE);
    }

    private static TargetUri localTarget(String path) {
        return new TargetUri("http", "localhost", TargetUri.defaultPort("http"), path, "");
    }

    /** Returns a copy with the given body. */
    public HttpRequest withBody(byte[] newBody) {
        return new HttpRequest(method, target, path, query, headers, newBody, connection, exchange);
    }

    /** Returns a copy with the given method. */
    public HttpRequest withMethod(String newMethod) {
        return new HttpRequest(newMethod, target, path, query, headers, body, connection, exchange);
    }

    /** Returns all values of a header, or an empty list if it is absent. */
    public List<String> header(String lowerCaseName) {
        return headers.getOrDefault(lowerCaseName, List.of());
    }

    /**
     * Parses the entire body as {@code application/x-www-form-urlencoded} and returns the fields.
     *
     * @throws IllegalArgumentException if the body is not a valid form or has more than 100 fields
     */
    public Map<String, List<String>> form() {
        String type = String.join(",", header("content-type")).split(";", 2)[0].strip();
        if (!type.equalsIgnoreCase("application/x-www-form-urlencoded")) {
            throw new IllegalArgumentException("expected application/x-www-form-urlencoded");
        }
        var fields = new LinkedHashMap<String, List<String>>();
        String[] pairs = new String(body, StandardCharsets.UTF_8).split("&", MAX_FORM_FIELDS + 1);
        if (pairs.length > MAX_FORM_FIELDS) {
            throw new IllegalArgumentException("expected at most " + MAX_FORM_FIELDS + " fields");
        }
        for (String pair : pairs) {
            int separator = pair.indexOf('=');
            String name = separator < 0 ? pair : pair.substring(0, separator);
            if (!name.isEmpty()) {
                fields.computeIfAbsent(urlDecode(name), key -> new ArrayList<>(1))
                        .add(separator < 0 ? "" : urlDecode(pair.substring(separator + 1)));
            }
        }
        return fields;
    }

    private static String urlDecode(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }

    /**
     * Returns the cookies by name (RFC 6265 section 4.2.1). If a name is repeated, the first
     * cookie, which is the most specific, takes precedence.
     */
    public Map<String, String> cookies() {
        var cookies = new LinkedHashMap<String, String>();
        for (String header : header("cookie")) {
            for (String pair : header.split(";")) {
                int separator = pair.indexOf('=');
                if (separator > 0) {
                    cookies.putIfAbsent(
                            pair.substring(0, separator).strip(),
                            unquote(pair.substring(separator + 1).strip()));
                }
            }
        }
        return cookies;
    }

    private static String unquote(String value) {
        boolean isQuoted = value.length() > 1 && value.startsWith("\"") && value.endsWith("\"");
        return isQuoted ? value.substring(1, value.length() - 1) : value;
    }
}
