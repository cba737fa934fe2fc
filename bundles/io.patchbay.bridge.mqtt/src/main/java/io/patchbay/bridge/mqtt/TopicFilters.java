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

    private static int levelLength(String text, int start) {
        int end = text.indexOf('/', start);
        return (end < 0 ? text.length() : end) - start;
    }
}
