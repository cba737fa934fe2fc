package io.patchbay.security.record;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.support.memory.ValueLimits;

import java.util.Collection;
import java.util.Map;

/**
 * The size limits of security records.
 *
 * <p>A merge can exceed the limits for {@code meta} and groups, so they apply only to changes that
 * set or extend these fields. The record stays readable and its access can still be revoked.
 */
public final class RecordLimits {
    /** The {@code meta} of a session's user and all its groups together. */
    public static final ValueLimits SESSION_META = new ValueLimits(10_000, 128 * 1024, 32);

    /** The largest {@link #decodedSize} of a record that is written or read. */
    static final long MAX_DECODED_BYTES = 4 << 20;

    public static final int MAX_GROUPS_PER_REALM = 2_000;

    /** The memberships of all groups in other groups, which one login may have to follow. */
    public static final int MAX_NESTED_MEMBERSHIPS_PER_REALM = 10_000;

    static final int MAX_MEMBERSHIPS = 256;

    private static final ValueLimits META = new ValueLimits(1_000, 16 * 1024, 16);

    /** Each member of {@code meta} has its own merge history. */
    private static final int MAX_META_MEMBERS = 100;

    private static final int TOKEN_BYTES = 80;
    private static final int TRIE_NODE_BYTES = 240;

    private RecordLimits() {}

    /** Checks the {@code meta} of a definition unless it equals the stored one. */
    public static void checkMeta(ConfigReader definition, Map<String, Object> stored) {
        Map<String, Object> meta = definition.get("meta").asMap();
        if (!meta.equals(stored) && (meta.size() > MAX_META_MEMBERS || !META.allows(meta))) {
            throw definition
                    .get("meta")
                    .error(
                            "is too large, expected at most "
                                    + MAX_META_MEMBERS
                                    + " keys, and "
                                    + META);
        }
    }

    /** Checks the number of groups in a definition unless it is no larger than the stored one. */
    public static void checkMemberships(ConfigReader definition, Collection<String> stored) {
        if (definition.value("groups") instanceof Collection<?> groups
                && groups.size() > Math.max(MAX_MEMBERSHIPS, stored.size())) {
            throw definition.invalid("groups", "at most " + MAX_MEMBERSHIPS + " groups");
        }
    }

    /** Returns whether a stored record is too large to be decoded. */
    public static boolean isOversized(byte[] payload) {
        return decodedSize(payload) > MAX_DECODED_BYTES;
    }

    /**
     * Estimates the heap bytes of a decoded record, including the index entry of a grant. An
     * oversized record takes none, because it is never decoded.
     */
    public static long heapSize(RecordId id, byte[] payload) {
        long size = decodedSize(payload);
        long trieNodes = id.isWildcardGrant() ? id.name().chars().filter(c -> c == '.').count() : 0;
        return size > MAX_DECODED_BYTES ? 0 : size + trieNodes * TRIE_NODE_BYTES;
    }

    /** Estimates the heap bytes of a UTF-8 JSON document's objects without decoding it. */
    static long decodedSize(byte[] json) {
        long tokens = 1;
        boolean isInString = false;
        boolean isEscaped = false;
        for (byte b : json) {
            if (b == '"' && !isEscaped) {
                isInString = !isInString;
            } else if (!isInString && (b == ',' || b == ':' || b == '{' || b == '[')) {
                tokens++;
            }
            isEscaped = b == '\\' && !isEscaped;
        }
        return tokens * TOKEN_BYTES + 2L * json.length;
    }
}
