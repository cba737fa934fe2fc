package io.patchbay.eventlog;

import io.patchbay.spi.history.LogId;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import java.util.Arrays;

/**
 * The hashes under which a log indexes an event: of its topic, and of its first prefixes that end
 * with a dot and are longer than the rule's. Every event that a pattern matches has the key of that
 * pattern. Keys are the same on all nodes, and a collision only makes a reader filter more events.
 */
final class TopicKeys {
    /** The key of a pattern that may match any event of the log. */
    static final int ANY = 0;

    private static final int MAX_PREFIXES = 4;
    private static final long MULTIPLIER = 0x9e37_79b9_7f4a_7c15L;

    private final boolean hasOneTopic;
    private final int commonLength;

    TopicKeys(LogId log) {
        hasOneTopic = log.match() == MatchPolicy.EXACT;
        commonLength = literalPrefix(log.match(), log.uri()).length();
    }

    private static String literalPrefix(MatchPolicy match, Uri pattern) {
        String text = pattern.toString();
        int wildcard = match == MatchPolicy.WILDCARD ? ("." + text).indexOf("..") : -1;
        return wildcard < 0 ? text : text.substring(0, wildcard);
    }

    /** Returns the keys of an event, the most selective last. */
    int[] ofTopic(Uri topic) {
        return hasOneTopic ? new int[0] : keysOf(topic.toString());
    }

    /** Returns the most selective key that all events of a pattern have, or {@link #ANY}. */
    int ofPattern(MatchPolicy match, Uri pattern) {
        int[] keys = keysOf(literalPrefix(match, pattern));
        int index = keys.length - (match == MatchPolicy.EXACT ? 1 : 2);
        return hasOneTopic || index < 0 ? ANY : keys[index];
    }

    private int[] keysOf(String text) {
        int[] keys = new int[MAX_PREFIXES + 1];
        int count = 0;
        long hash = 0;
        for (int i = 0; i < text.length(); i++) {
            hash = (Long.rotateLeft(hash, 23) ^ text.charAt(i)) * MULTIPLIER;
            if (text.charAt(i) == '.' && i >= commonLength && count < MAX_PREFIXES) {
                keys[count++] = toKey(hash);
            }
        }
        keys[count++] = toKey(hash);
        return Arrays.copyOf(keys, count);
    }

    /** Returns a positive key. */
    private static int toKey(long hash) {
        return Math.max(1, (int) (hash >>> 33));
    }
}
