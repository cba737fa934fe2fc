package io.patchbay.traffic;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.NodeResults;
import io.patchbay.api.management.Schema;
import io.patchbay.wamp.Dict;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Helpers for the rows that nodes exchange and procedures return. */
final class Rows {
    static final String NODE = "node";
    static final String REALM = "realm";
    static final String LIMIT = "limit";
    static final String SEARCH = "search";
    static final String SORT = "sort";
    static final String KIND = "kind";
    static final String UNANSWERED = "unanswered_nodes";
    static final int MAX_LIMIT = 1000;
    static final Schema NUMBER = Schema.ANY.with("type", "number");

    private static final int MAX_TEXT_LENGTH = 256;

    private Rows() {}

    /** Cuts text that a client controls. */
    static String abbreviate(String text) {
        return abbreviate(text, MAX_TEXT_LENGTH);
    }

    static String abbreviate(String text, int maxLength) {
        if (text.length() <= maxLength) {
            return text;
        }
        boolean splitsPair = Character.isHighSurrogate(text.charAt(maxLength - 1));
        return text.substring(0, splitsPair ? maxLength - 1 : maxLength) + "...";
    }

    static double round(double value) {
        return Math.rint(value * 100) / 100;
    }

    static String nameOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    static List<String> namesOf(Enum<?>[] constants) {
        return Stream.of(constants).map(Rows::nameOf).toList();
    }

    static Schema enumOf(List<String> names) {
        return Schema.enumOf(names.toArray(String[]::new));
    }

    /** Returns the type of a result that is gathered from all nodes. */
    static Schema resultType(String name) {
        return Schema.object(name).required(Schema.STRING.list(), UNANSWERED);
    }

    /** Returns a keyword argument that is one of some names, or else the default. */
    static String choice(
            ManagementCall call, String keyword, List<String> names, String byDefault) {
        String value = call.stringKwarg(keyword, byDefault);
        if (!value.equals(byDefault) && !names.contains(value)) {
            throw ManagementError.exception(
                    ManagementError.INVALID_VALUE,
                    "keyword argument '%s' is \"%s\", expected one of %s"
                            .formatted(keyword, abbreviate(value), names),
                    keyword);
        }
        return value;
    }

    /** Returns a numeric member, or 0 if it is absent, as it may be in another release. */
    static double number(Map<String, Object> row, String key) {
        return row.get(key) instanceof Number number ? number.doubleValue() : 0;
    }

    static Comparator<Map<String, Object>> descendingBy(String key) {
        return Comparator.comparingDouble(row -> -number(row, key));
    }

    /** Returns modifiable copies of the rows in a member of an answer. */
    static List<Map<String, Object>> in(Dict answer, String key) {
        var rows = new ArrayList<Map<String, Object>>();
        if (answer.get(key) instanceof List<?> list) {
            list.forEach(
                    row -> rows.add(new LinkedHashMap<>(Dict.copyOf((Map<?, ?>) row).asMap())));
        }
        return rows;
    }

    /** Returns the rows of all nodes, each with the name of its node. */
    static Stream<Map<String, Object>> ofAllNodes(NodeResults answers, String key) {
        return answers.byNode().entrySet().stream()
                .flatMap(
                        answer ->
                                in(answer.getValue(), key).stream()
                                        .map(row -> withNode(row, answer.getKey())));
    }

    private static Map<String, Object> withNode(Map<String, Object> row, String node) {
        row.put(NODE, node);
        return row;
    }
}
