package io.patchbay.management.rest.api;

import io.patchbay.support.http.PercentEncoding;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A path with parameters in braces, such as {@code /realms/{realm}}. */
record PathTemplate(String text) {

    /** Returns the parameter names in path order. */
    List<String> parameterNames() {
        return segments(text).stream()
                .filter(PathTemplate::isParameter)
                .map(PathTemplate::parameterName)
                .toList();
    }

    /**
     * Matches a percent-encoded path and returns the decoded parameters, or empty if it does not
     * match.
     */
    Optional<Map<String, String>> match(String path) {
        List<String> expected = segments(text);
        List<String> actual = segments(path);
        if (expected.size() != actual.size()) {
            return Optional.empty();
        }
        var values = new LinkedHashMap<String, String>();
        for (int i = 0; i < expected.size(); i++) {
            String segment = PercentEncoding.decode(actual.get(i));
            if (isParameter(expected.get(i)) && !segment.isEmpty()) {
                values.put(parameterName(expected.get(i)), segment);
            } else if (!expected.get(i).equals(segment)) {
                return Optional.empty();
            }
        }
        return Optional.of(values);
    }

    private static List<String> segments(String path) {
        return Arrays.asList(path.split("/", -1));
    }

    private static boolean isParameter(String segment) {
        return segment.startsWith("{");
    }

    private static String parameterName(String segment) {
        return segment.substring(1, segment.length() - 1);
    }
}
