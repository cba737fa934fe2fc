package io.patchbay.support.http;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * Builds the URL of an outbound request, in which a client's value cannot leave its path segment or
 * query parameter. Immutable: each method returns a new builder.
 *
 * <p>Percent-encoding alone is not enough, because many servers decode {@code %2F} before routing,
 * decode twice, treat a backslash as a slash or drop {@code ;parameters}. Whatever such a server
 * would read as another path is rejected with an {@link IllegalArgumentException}, whose message
 * does not contain the value.
 *
 * <pre>{@code
 * URI uri = UrlBuilder.of("https://example.com/api?key=1").append("/users/").value(id).build();
 * }</pre>
 */
public final class UrlBuilder {
    /** What {@link #of} accepts, for error messages. */
    public static final String EXPECTED =
            "a URL that starts with http:// or https:// and has a host, but no credentials or"
                    + " fragment";

    /** The start of a relative URL, which {@link #toString} returns for a later {@link #append}. */
    public static final UrlBuilder RELATIVE = new UrlBuilder("", "", "", null);

    private static final String PATH_PUNCTUATION = "-._~!$&'()*+,;=:@/";
    private static final String QUERY_PUNCTUATION = PATH_PUNCTUATION + "?[]";

    /** Matches {@code .} or {@code ..} in a decoded path, also with what servers trim off. */
    private static final Pattern DOT_SEGMENT =
            Pattern.compile("(?:^|[/\\\\])\\s*+\\.{1,2}\\s*+(?:[/\\\\;?#\\x00]|\\z)");

    private final String origin;
    private final String basePath;
    private final String path;
    private final @Nullable String query;

    /** Whether the last thing added belongs to the query, so that a value continues there. */
    private final boolean isInQuery;

    private UrlBuilder(String origin, String basePath, String path, @Nullable String query) {
        this(origin, basePath, path, query, false);
    }

    private UrlBuilder(
            String origin,
            String basePath,
            String path,
            @Nullable String query,
            boolean isInQuery) {
        this.origin = origin;
        this.basePath = basePath;
        this.path = path;
        this.query = query;
        this.isInQuery = isInQuery;
    }

    /**
     * Starts with a base URL. Its path and query are kept exactly, and further ones are added to
     * them.
     *
     * @throws IllegalArgumentException if the URL is not as {@linkplain #EXPECTED expected}
     */
    public static UrlBuilder of(String baseUrl) {
        URI base;
        try {
            base = new URI(baseUrl);
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("expected " + EXPECTED); // the cause quotes the URL
        }
        boolean isHttp = "http".equals(base.getScheme()) || "https".equals(base.getScheme());
        if (!isHttp
                || base.getHost() == null
                || base.getPort() > 0xffff
                || base.getRawUserInfo() != null
                || base.getRawFragment() != null) {
            throw new IllegalArgumentException("expected " + EXPECTED);
        }
        String query = base.getRawQuery();
        return new UrlBuilder(
                base.getScheme() + "://" + base.getRawAuthority(),
                escape(base.getRawPath(), PATH_PUNCTUATION),
                "",
                query == null ? null : escape(query, QUERY_PUNCTUATION));
    }

    /** Returns whether {@link #of} accepts a URL. */
    public static boolean isValid(String baseUrl) {
        try {
            of(baseUrl);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Appends configured text. It continues the path, and after a question mark the query. */
    public UrlBuilder append(String text) {
        if (isInQuery) {
            return withQuery(query + escape(text, QUERY_PUNCTUATION));
        }
        int mark = text.indexOf('?');
        return mark < 0
                ? path(text)
                : path(text.substring(0, mark)).query(text.substring(mark + 1));
    }

    /** Appends a client's value to the current path segment or query parameter. */
    public UrlBuilder value(String value) {
        return value(value, false);
    }

    /**
     * Like {@link #value(String)}.
     *
     * @param allowsSlashes whether the server is known to keep {@code %2F} within a segment
     */
    public UrlBuilder value(String value, boolean allowsSlashes) {
        return isInQuery
                ? withQuery(query + PercentEncoding.encode(value))
                : path(segment(value, allowsSlashes));
    }

    /** Encodes a client's value for a path, as {@link #value(String, boolean)} does. */
    public static String segment(String value, boolean allowsSlashes) {
        String decoded = decodeFully(value);
        if (decoded.isBlank() || decoded.startsWith(";")) {
            throw new IllegalArgumentException("a value in the path is empty");
        }
        if (decoded.contains("\\") || (decoded.contains("/") && !allowsSlashes)) {
            throw new IllegalArgumentException("a value in the path contains a slash or backslash");
        }
        requireNoDotSegment(decoded);
        return PercentEncoding.encode(value);
    }

    /**
     * Appends a path that may have several segments, such as that of a proxied request. Its escape
     * sequences are preserved, and characters that a path must not contain are encoded.
     */
    public UrlBuilder path(String rawPath) {
        return new UrlBuilder(origin, basePath, path + escape(rawPath, PATH_PUNCTUATION), query);
    }

    /** Like {@link #path}, for query parameters. An empty text still adds the question mark. */
    public UrlBuilder query(String rawQuery) {
        String previous = query == null || query.isEmpty() ? "" : query + "&";
        return withQuery(previous + escape(rawQuery, QUERY_PUNCTUATION));
    }

    /**
     * Adds a client's query parameters, encoded as by {@link #form}.
     *
     * @throws IllegalArgumentException if one would repeat, and might override, an earlier one
     */
    public UrlBuilder parameters(Map<String, ?> parameters) {
        Set<String> present = new HashSet<>();
        for (String parameter : query == null ? new String[0] : query.split("&", -1)) {
            present.add(PercentEncoding.decode(parameter.split("=", 2)[0]));
        }
        if (!Collections.disjoint(present, parameters.keySet())) {
            throw new IllegalArgumentException("a query parameter is already set");
        }
        String added = form(parameters);
        return added.isEmpty() ? this : query(added);
    }

    /**
     * Encodes fields as a query or form body. A list yields one field per element, and {@code null}
     * is omitted.
     */
    public static String form(Map<String, ?> fields) {
        var form = new StringJoiner("&");
        for (Map.Entry<String, ?> field : fields.entrySet()) {
            String prefix = PercentEncoding.encode(field.getKey()) + "=";
            Object value = field.getValue();
            for (Object item :
                    value instanceof List<?> list ? list : Collections.singleton(value)) {
                if (item != null) {
                    form.add(prefix + PercentEncoding.encode(item.toString()));
                }
            }
        }
        return form.toString();
    }

    private UrlBuilder withQuery(String newQuery) {
        return new UrlBuilder(origin, basePath, path, newQuery, true);
    }

    /**
     * Returns the URL.
     *
     * @throws IllegalArgumentException if the added path has a dot segment
     */
    public URI build() {
        requireNoDotSegment(decodeFully(path));
        return URI.create(toString());
    }

    /** Returns the URL without the check of {@link #build}. */
    @Override
    public String toString() {
        return origin + fullPath() + (query == null ? "" : "?" + query);
    }

    /** Joins the base path and the added one with one slash. */
    private String fullPath() {
        if (path.isEmpty() || origin.isEmpty()) {
            return basePath + path;
        }
        String parent =
                basePath.endsWith("/") ? basePath.substring(0, basePath.length() - 1) : basePath;
        return parent + (path.startsWith("/") ? "" : "/") + path;
    }

    private static void requireNoDotSegment(String decodedPath) {
        if (decodedPath.contains(".") && DOT_SEGMENT.matcher(decodedPath).find()) {
            throw new IllegalArgumentException("the path contains a dot segment");
        }
    }

    /** Decodes escape sequences until none is left, in linear time. Each byte becomes a char. */
    private static String decodeFully(String text) {
        if (text.indexOf('%') < 0) {
            return text;
        }
        var decoded = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            decoded.append(text.charAt(i));
            int start;
            while ((start = decoded.length() - 3) >= 0 && isEscape(decoded, start)) {
                int octet = HexFormat.fromHexDigits(decoded, start + 1, start + 3);
                decoded.setLength(start);
                decoded.append((char) octet);
            }
        }
        return decoded.toString();
    }

    private static boolean isEscape(CharSequence text, int index) {
        return text.charAt(index) == '%'
                && index + 2 < text.length()
                && HexFormat.isHexDigit(text.charAt(index + 1))
                && HexFormat.isHexDigit(text.charAt(index + 2));
    }

    /** Encodes all characters but letters, digits, some punctuation and escape sequences. */
    private static String escape(String text, String punctuation) {
        var escaped = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
            int c = text.codePointAt(i);
            boolean isAlphanumeric = c < 0x80 && Character.isLetterOrDigit(c);
            if (isAlphanumeric || punctuation.indexOf(c) >= 0 || isEscape(text, i)) {
                escaped.append((char) c);
            } else {
                escaped.append(PercentEncoding.encode(Character.toString(c)));
            }
        }
        return escaped.toString();
    }
}
