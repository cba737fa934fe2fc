package io.patchbay.mcp;

import java.util.UUID;

/**
 * Creates session IDs, and recognizes those of the same endpoint on another node or before a
 * restart. An ID consists of the endpoint's instance, a nonce and a checksum that includes the
 * user. It needs no signature, because it grants nothing. Thread-safe.
 */
final class SessionIds {
    private static final int PART_LENGTH = 32;

    private final McpSettings settings;
    private final String instance = random();

    SessionIds(McpSettings settings) {
        this.settings = settings;
    }

    String create(String owner) {
        return withChecksum(instance + random(), owner);
    }

    /** Returns whether another instance of the endpoint has issued the ID to this user. */
    boolean isForeign(String id, String owner) {
        return id.length() == 3 * PART_LENGTH
                && !id.startsWith(instance)
                && id.equals(withChecksum(id.substring(0, 2 * PART_LENGTH), owner));
    }

    private String withChecksum(String prefix, String owner) {
        String content = String.join("\n", prefix, settings.realm().toString(), owner);
        return prefix + ProtectedResource.digest(content).substring(0, PART_LENGTH);
    }

    private static String random() {
        return UUID.randomUUID().toString().replace("-", "");
    }
}
