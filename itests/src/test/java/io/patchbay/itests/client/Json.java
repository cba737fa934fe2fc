package io.patchbay.itests.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** A minimal JSON codec for WAMP messages. */
final class Json {
    private static final Pattern NUMBER =
            Pattern.compile("-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][+-]?[0-9]+)?");

    private final String text;
    private int position;

    private Json(String text) {
        this.text = text;
    }

    static byte[] write(Object value) {
        var out = new StringBuilder();
        write(out, value);
        return out.toString().getBytes(UTF_8);
    }

    private static void write(StringBuilder out, Object value) {
        switch (value) {
            case null -> out.append("null");
            case Boolean b -> out.append(b);
            case Number n -> out.append(n);
            case byte[] b -> write(out, "\0" + Base64.getEncoder().encodeToString(b));
            case List<?> list -> {
                out.append('[');
                String comma = "";
                for (Object item : list) {
                    out.append(comma);
                    write(out, item);
                    comma = ",";
                }
                out.append(']');
            }
            case Map<?, ?> map -> {
                out.append('{');
                String comma = "";
                for (var entry : map.entrySet()) {
                    out.append(comma);
                    write(out, entry.getKey());
                    out.append(':');
                    write(out, entry.getValue());
                    comma = ",";
                }
                out.append('}');
            }
            default -> writeString(out, value.toString());
        }
    }

    private static void writeString(StringBuilder out, String text) {
        out.append('"');
        for (char c : text.toCharArray()) {
            if (c < ' ' || c == '"' || c == '\\') {
                out.append("\\u%04x".formatted((int) c));
            } else {
                out.append(c);
            }
        }
        out.append('"');
    }

    /**
     * Decodes a value.
     *
     * @throws RuntimeException if the input is not exactly one well-formed value
     */
    static Object read(byte[] bytes) {
        var json = new Json(Utf8.read(bytes));
        Object value = json.value();
        if (!json.text.substring(json.position).isBlank()) {
            throw new IllegalArgumentException("more than one value: " + json.text);
        }
        return value;
    }

    private Object value() {
        return switch (next()) {
            case '[' -> list();
            case '{' -> map();
            case '"' -> string();
            default -> {
                position--;
                yield literal();
            }
        };
    }

    /** Consumes and returns the next non-whitespace character. */
    private char next() {
        while (" \t\r\n".indexOf(text.charAt(position)) >= 0) {
            position++;
        }
        return text.charAt(position++);
    }

    private boolean consumeIf(char end) {
        if (next() == end) {
            return true;
        }
        position--;
        return false;
    }

    private List<Object> list() {
        var list = new ArrayList<Object>();
        if (consumeIf(']')) {
            return list;
        }
        do {
            list.add(value());
        } while (hasNextElement(']'));
        return list;
    }

    private Map<Object, Object> map() {
        var map = new LinkedHashMap<Object, Object>();
        if (consumeIf('}')) {
            return map;
        }
        do {
            expect('"');
            Object key = string();
            expect(':');
            map.put(key, value());
        } while (hasNextElement('}'));
        return map;
    }

    private void expect(char expected) {
        char found = next();
        if (found != expected) {
            throw new IllegalArgumentException("expected " + expected + ", found " + found);
        }
    }

    /** Consumes a comma or the closing delimiter and returns whether another element follows. */
    private boolean hasNextElement(char end) {
        if (consumeIf(end)) {
            return false;
        }
        expect(',');
        return true;
    }

    private Object string() {
        var out = new StringBuilder();
        for (char c = text.charAt(position++); c != '"'; c = text.charAt(position++)) {
            if (c < ' ') {
                throw new IllegalArgumentException(
                        "Unescaped control character " + (int) c + " in string");
            }
            out.append(c == '\\' ? escaped() : c);
        }
        return out.toString();
    }

    private char escaped() {
        char c = text.charAt(position++);
        return switch (c) {
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'u' ->
                    (char) Integer.parseUnsignedInt(text.substring(position, position += 4), 16);
            case '"', '\\', '/' -> c;
            default -> throw new IllegalArgumentException("Invalid escape character " + c);
        };
    }

    private Object literal() {
        int from = position;
        while (position < text.length() && "]},: \n\r\t".indexOf(text.charAt(position)) < 0) {
            position++;
        }
        String token = text.substring(from, position);
        return switch (token) {
            case "null" -> null;
            case "true" -> true;
            case "false" -> false;
            default -> number(token);
        };
    }

    private static Object number(String token) {
        if (!NUMBER.matcher(token).matches()) {
            throw new IllegalArgumentException("Invalid JSON token: " + token);
        }
        var number = new BigDecimal(token);
        if (token.matches("-?\\d{1,18}")) {
            return number.longValueExact();
        }
        return number.doubleValue();
    }
}
