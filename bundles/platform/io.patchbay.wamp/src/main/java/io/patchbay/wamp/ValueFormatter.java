package io.patchbay.wamp;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** Formats values for error messages in a truncated, JSON-like notation. */
public final class ValueFormatter {
    private final StringBuilder text = new StringBuilder();
    private final int maxLength;

    private ValueFormatter(int maxLength) {
        this.maxLength = maxLength;
    }

    /**
     * Formats a value.
     *
     * @param maxLength the number of characters after which the output is cut off with an ellipsis
     */
    public static String format(@Nullable Object value, int maxLength) {
        var formatter = new ValueFormatter(maxLength);
        formatter.append(value);
        return formatter.isFull()
                ? formatter.text.substring(0, maxLength) + "…"
                : formatter.text.toString();
    }

    private boolean isFull() {
        return text.length() > maxLength;
    }

    private void append(@Nullable Object value) {
        switch (value) {
            case String string -> text.append('"').append(string).append('"');
            case byte[] binary -> text.append(binary.length).append(" bytes");
            case List<?> list -> {
                text.append('[');
                for (Iterator<?> items = list.iterator(); items.hasNext() && !isFull(); ) {
                    append(items.next());
                    text.append(items.hasNext() ? ", " : "");
                }
                text.append(']');
            }
            case Map<?, ?> map -> {
                text.append('{');
                for (var entries = map.entrySet().iterator(); entries.hasNext() && !isFull(); ) {
                    Map.Entry<?, ?> entry = entries.next();
                    append(entry.getKey());
                    text.append(": ");
                    append(entry.getValue());
                    text.append(entries.hasNext() ? ", " : "");
                }
                text.append('}');
            }
            case null, default -> text.append(value);
        }
    }
}
