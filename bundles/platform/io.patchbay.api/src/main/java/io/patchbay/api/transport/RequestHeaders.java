package io.patchbay.api.transport;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The headers of the HTTP request that opened a connection, packed into one string because they
 * live as long as the connection. They may contain credentials. Immutable.
 */
public final class RequestHeaders {
    public static final RequestHeaders NONE = new RequestHeaders("");

    private static final String COOKIE = "cookie";
    private static final int OVERHEAD_BYTES = 56;

    private final String lines;

    private RequestHeaders(String lines) {
        this.lines = lines;
    }

    /**
     * Packs headers, joining repeated ones. Omits the router's own cookies, which may hold tickets
     * of any realm.
     *
     * @param headers the values by lower-case name, without line breaks
     */
    public static RequestHeaders of(Map<String, List<String>> headers) {
        var lines = new StringBuilder();
        headers.forEach(
                (name, values) -> {
                    String value =
                            name.equals(COOKIE)
                                    ? foreignCookies(values)
                                    : String.join(", ", values);
                    if (!value.isEmpty()) {
                        lines.append(name).append(' ').append(value).append('\n');
                    }
                });
        return new RequestHeaders(lines.toString());
    }

    private static String foreignCookies(List<String> values) {
        return values.stream()
                .flatMap(value -> Stream.of(value.split(";", -1)))
                .map(String::strip)
                .filter(cookie -> !cookie.startsWith(ConnectionInfo.COOKIE_PREFIX))
                .collect(Collectors.joining("; "));
    }

    /** Returns the values by lower-case name. */
    public Map<String, String> toMap() {
        var headers = new LinkedHashMap<String, String>();
        lines.lines()
                .map(line -> line.split(" ", 2))
                .forEach(field -> headers.put(field[0], field[1]));
        return headers;
    }

    /** Returns the estimated heap size in bytes. Header values are Latin-1. */
    public long sizeBytes() {
        return lines.isEmpty() ? 0 : OVERHEAD_BYTES + lines.length();
    }
}
