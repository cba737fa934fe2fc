package io.patchbay.support.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.wamp.format.LetterCase;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Builds the headers of an outbound request. A client's value cannot leave its header, control the
 * connection or stand in for a header that the router sets. Not thread-safe.
 *
 * <p>The methods throw an {@link IllegalArgumentException} for an invalid name or value. Its
 * message does not contain the value.
 */
public final class HeaderBuilder {
    /** Hop-by-hop headers (RFC 9110 section 7.6.1), and those that the HTTP client generates. */
    private static final Set<String> CONNECTION_HEADERS =
            Set.of(
                    "connection",
                    "content-length",
                    "expect",
                    "host",
                    "http2-settings",
                    "keep-alive",
                    "te",
                    "trailer",
                    "transfer-encoding",
                    "upgrade");

    private static final String TOKEN_PUNCTUATION = "!#$%&'*+-.^_`|~";

    private record Header(String name, List<String> values) {}

    private final Map<String, Header> byCanonicalName = new LinkedHashMap<>();

    /** Adds a field line that a client has chosen. It must not be a connection header. */
    public HeaderBuilder add(String name, String value) {
        String key = canonicalName(requireValidName(name));
        if (isConnectionHeader(key)) {
            throw new IllegalArgumentException("header '" + name + "' controls the connection");
        }
        byCanonicalName
                .computeIfAbsent(key, it -> new Header(LetterCase.lower(name), new ArrayList<>(1)))
                .values
                .add(fieldValue(name, value));
        return this;
    }

    /** Sets a header of the router or its configuration, replacing any alias of that name. */
    public HeaderBuilder set(String name, String value) {
        return set(name, List.of(value));
    }

    /** Like {@link #set(String, String)}, with several field lines. */
    public HeaderBuilder set(String name, List<String> values) {
        var lines = new ArrayList<String>(values.size());
        String key = canonicalName(requireValidName(name));
        for (int i = 0; i < values.size(); i++) {
            lines.add(fieldValue(name, values.get(i)));
        }
        byCanonicalName.put(key, new Header(LetterCase.lower(name), lines));
        return this;
    }

    /** Removes a header and its aliases. */
    public HeaderBuilder remove(String name) {
        byCanonicalName.remove(canonicalName(name));
        return this;
    }

    /** Returns the field lines of a header or its alias, or an empty list. */
    public List<String> get(String name) {
        Header header = byCanonicalName.get(canonicalName(name));
        return header == null ? List.of() : header.values;
    }

    /** Returns the field lines by lower-case name. */
    public Map<String, List<String>> build() {
        var headers = LinkedHashMap.<String, List<String>>newLinkedHashMap(byCanonicalName.size());
        byCanonicalName.values().forEach(header -> headers.put(header.name, header.values));
        return headers;
    }

    /**
     * Returns the name that a header has in common with its aliases. CGI, WSGI and PHP servers do
     * not distinguish {@code x_user} or {@code x.user} from {@code x-user}.
     */
    public static String canonicalName(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if ((c < 'a' || c > 'z') && c != '-') {
                return LetterCase.lower(name).replace('_', '-').replace('.', '-');
            }
        }
        return name;
    }

    /** Returns whether a header or its alias concerns only one connection. */
    public static boolean isConnectionHeader(String name) {
        String key = canonicalName(name);
        return CONNECTION_HEADERS.contains(key) || key.equals("proxy") || key.startsWith("proxy-");
    }

    /** Returns the lower-case names that the {@code connection} header of a message lists. */
    public static Set<String> connectionOptions(Map<String, List<String>> headers) {
        List<String> lines = headers.get("connection");
        if (lines == null) {
            return Set.of();
        }
        var names = new HashSet<String>();
        for (String line : lines) {
            for (String name : line.split(",", -1)) {
                names.add(LetterCase.lower(name.strip()));
            }
        }
        return names;
    }

    /** Returns whether a name is a token (RFC 9110 section 5.1). */
    public static boolean isValidName(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c >= 0x80 || !(Character.isLetterOrDigit(c) || TOKEN_PUNCTUATION.indexOf(c) >= 0)) {
                return false;
            }
        }
        return !name.isEmpty();
    }

    private static String requireValidName(String name) {
        if (!isValidName(name)) {
            throw new IllegalArgumentException("a header name is invalid");
        }
        return name;
    }

    /** Returns one char for each byte to send. Text beyond ISO 8859-1 is sent as UTF-8. */
    private static String fieldValue(String name, String value) {
        boolean isLatin1 = true;
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if ((c < ' ' && c != '\t') || c == 0x7f) {
                throw new IllegalArgumentException(
                        "header '" + name + "' contains a control character");
            }
            isLatin1 &= c <= 0xff;
        }
        return (isLatin1 ? value : new String(value.getBytes(UTF_8), ISO_8859_1)).trim();
    }
}
