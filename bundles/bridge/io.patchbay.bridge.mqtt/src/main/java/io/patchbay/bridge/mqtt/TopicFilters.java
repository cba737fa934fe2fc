package io.patchbay.bridge.mqtt;

/**
 * Validates and matches topic filters (MQTT 5, section 4.7). Paho's matcher is not used because it
 * misses topics with empty levels.
 */
final class TopicFilters {
    static final String SHARED_PREFIX = "$share/";

    private TopicFilters() {}

    static boolean isValidName(String topic) {
        return !topic.isEmpty() && topic.indexOf('+') < 0 && topic.indexOf('#') < 0;
    }

    static boolean isValidFilter(String filter) {
        String[] levels = filter.split("/", -1);
        for (int i = 0; i < levels.length; i++) {
            boolean isWildcard =
                    levels[i].equals("+") || (levels[i].equals("#") && i == levels.length - 1);
            if (!isWildcard && !levels[i].isEmpty() && !isValidName(levels[i])) {
                return false;
            }
        }
        return !filter.isEmpty();
    }

    /** Removes the prefix and group of a shared subscription. */
    static String unshared(String filter) {
        return filter.startsWith(SHARED_PREFIX)
                ? filter.substring(filter.indexOf('/', SHARED_PREFIX.length()) + 1)
                : filter;
    }

    /** Returns whether a valid filter matches. Wildcards also match a leading {@code $}. */
    static boolean matches(String filter, String topic) {
        int filterStart = 0;
        int topicStart = 0;
        while (filterStart <= filter.length()) {
            if (filter.startsWith("#", filterStart)) {
                return true;
            }
            if (topicStart > topic.length()) {
                return false;
            }
            int filterLength = levelLength(filter, filterStart);
            int topicLength = levelLength(topic, topicStart);
            boolean isEqual =
                    filterLength == topicLength
                            && filter.regionMatches(filterStart, topic, topicStart, topicLength);
            if (!isEqual && !filter.startsWith("+", filterStart)) {
                return false;
            }
            filterStart += filterLength + 1;
            topicStart += topicLength + 1;
        }
        return topicStart > topic.length();
    }

    /** Returns whether a broker delivers every topic of the second filter for the first one too. */
    static boolean covers(String general, String specific) {
        if (!overlaps(general, specific)) {
            return false;
        }
        if (specific.equals("#") || general.equals("#")) {
            return general.equals("#") || general.equals("+/#");
        }
        // The wildcard + can stand for any level here, because only a wildcard matches it.
        return specific.endsWith("/#")
                ? general.endsWith("#")
                        && matches(general, specific.substring(0, specific.length() - 2))
                : matches(general, specific);
    }

    /** Returns whether a broker delivers some topic for both of two valid filters. */
    static boolean overlaps(String first, String second) {
        // A wildcard in the first level does not match a topic that starts with $.
        if (first.startsWith("$") != second.startsWith("$")) {
            return false;
        }
        String[] left = first.split("/", -1);
        String[] right = second.split("/", -1);
        for (int i = 0; i < Math.max(left.length, right.length); i++) {
            String a = i < left.length ? left[i] : null;
            String b = i < right.length ? right[i] : null;
            if ("#".equals(a) || "#".equals(b)) {
                return true;
            }
            if (a == null || b == null || !(a.equals(b) || a.equals("+") || b.equals("+"))) {
                return false;
            }
        }
        return true;
    }

    private static int levelLength(String text, int start) {
        int end = text.indexOf('/', start);
        return (end < 0 ? text.length() : end) - start;
    }
}
