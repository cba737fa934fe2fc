package io.patchbay.support.disk;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The purges that a node knows of, and the IDs that follow from them; see {@link DataCatalog}.
 * Thread-safe and non-blocking.
 */
final class Purges {
    private static final Pattern ID = Pattern.compile("([^~]+)(?:~([1-9][0-9]{0,8}))?");

    private final Map<String, Purge> byKey = new ConcurrentHashMap<>();

    /**
     * The purges of a key.
     *
     * @param count the number in the current ID
     * @param timeMillis the time of the latest purge of the earlier IDs
     * @param detachedMillis the time of the latest purge of detached data, or 0
     */
    record Purge(long count, long timeMillis, long detachedMillis) {
        static final Purge NONE = new Purge(0, 0, 0);
        private static final Pattern FORMAT =
                Pattern.compile("([0-9]{1,9}) ([0-9]{1,18}) ([0-9]{1,18})");

        static Purge parse(String text) {
            Matcher fields = FORMAT.matcher(text);
            return fields.matches()
                    ? new Purge(
                            Long.parseLong(fields.group(1)),
                            Long.parseLong(fields.group(2)),
                            Long.parseLong(fields.group(3)))
                    : NONE;
        }

        String format() {
            return count + " " + timeMillis + " " + detachedMillis;
        }

        Purge merge(Purge other) {
            return new Purge(
                    Math.max(count, other.count),
                    Math.max(timeMillis, other.timeMillis),
                    Math.max(detachedMillis, other.detachedMillis));
        }
    }

    static boolean isId(String name) {
        return ID.matcher(name).matches();
    }

    static String keyOf(String id) {
        return id.split("~", 2)[0];
    }

    /** Returns the number of purges that preceded the data of an ID. */
    static long countOf(String id) {
        return id.contains("~") ? Long.parseLong(id.substring(id.indexOf('~') + 1)) : 0;
    }

    String currentId(String key) {
        long count = byKey.getOrDefault(key, Purge.NONE).count;
        return count == 0 ? key : key + "~" + count;
    }

    /** Returns the purges of the key in an ID. */
    Purge of(String id) {
        return byKey.getOrDefault(keyOf(id), Purge.NONE);
    }

    /** Returns whether a purge has replaced an ID with a later one. */
    boolean isPurged(String id) {
        return countOf(id) < of(id).count;
    }

    /** Returns whether there is a purge of detached data that this node has not ignored. */
    boolean hasNewPurge(CatalogEntry entry) {
        return of(entry.id).detachedMillis > entry.ignoredPurgeMillis;
    }

    /** Merges a purge with the known ones, and returns whether that changed them. */
    boolean learn(String key, Purge purge) {
        if (purge.equals(Purge.NONE)) {
            return false;
        }
        Purge previous = byKey.get(key);
        return !byKey.merge(key, purge, Purge::merge).equals(previous);
    }

    void forEach(BiConsumer<String, Purge> action) {
        byKey.forEach(action);
    }
}
