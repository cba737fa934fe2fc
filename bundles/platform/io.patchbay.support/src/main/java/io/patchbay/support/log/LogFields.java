package io.patchbay.support.log;

import io.patchbay.api.transport.ConnectionInfo;

import org.jspecify.annotations.Nullable;
import org.slf4j.spi.LoggingEventBuilder;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Collection;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/** Adds values that a peer controls to a log line as key-value pairs. */
public final class LogFields {
    private static final int MAX_LENGTH = 256;
    private static final int MAX_LIST_LENGTH = 160;
    private static final int MAX_ITEM_LENGTH = 100;

    /** Characters that could forge a line or a field in the text format. */
    private static final Pattern UNSAFE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}\"\\\\]");

    private LogFields() {}

    /**
     * Adds the fields to the line and returns it. A {@code null} value is omitted. Values other
     * than numbers become strings of at most 256 characters without control characters, quotes and
     * backslashes.
     *
     * @param fields alternating names and values
     */
    public static LoggingEventBuilder add(LoggingEventBuilder line, @Nullable Object... fields) {
        LoggingEventBuilder result = line;
        for (int i = 0; i < fields.length; i += 2) {
            Object value = fields[i + 1];
            if (value != null) {
                result =
                        result.addKeyValue(
                                String.valueOf(fields[i]),
                                value instanceof Number ? value : sanitize(value.toString()));
            }
        }
        return result;
    }

    /** Returns the peer's IP address without its port, or the name of a local socket. */
    public static String address(ConnectionInfo connection) {
        return address(connection.remote());
    }

    static String address(SocketAddress peer) {
        return peer instanceof InetSocketAddress inet && inet.getAddress() != null
                ? inet.getAddress().getHostAddress()
                : String.valueOf(peer);
    }

    /** Lists as many values as leave room for a sentence in one field, and counts the others. */
    public static String list(Collection<?> values) {
        var listed = new StringJoiner(", ", "[", "]");
        int remaining = values.size();
        for (Object value : values) {
            String item = sanitize(String.valueOf(value), MAX_ITEM_LENGTH);
            if (listed.length() + item.length() > MAX_LIST_LENGTH) {
                return listed + " and " + remaining + " more";
            }
            listed.add(item);
            remaining--;
        }
        return listed.toString();
    }

    static String sanitize(String text) {
        return sanitize(text, MAX_LENGTH);
    }

    private static String sanitize(String text, int maxLength) {
        String shortened =
                text.length() > maxLength ? text.substring(0, maxLength - 3) + "..." : text;
        return UNSAFE.matcher(shortened).replaceAll("?");
    }
}
