package io.patchbay.core.meta;

import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionMemory;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Limits the topics whose presence one session reads. A read makes all nodes keep state for its
 * topic, which outlasts the call and is charged to the realm, because readers share it. Without a
 * limit, one session could use up that memory, which fails the lists of all others.
 *
 * <p>Confined to the session's event loop.
 */
final class RecentTopics {
    private static final int MAX_TOPICS = 1000;

    /** Covers the wait of a read, and the time for which its list is kept afterwards. */
    private static final Duration WINDOW = Duration.ofSeconds(30);

    private static final int ENTRY_BYTES = 256;

    private final RouterSession session;

    /** The start of the latest read of each topic in nanoseconds, the oldest first. */
    private final SequencedMap<Uri, Long> lastReads = new LinkedHashMap<>();

    RecentTopics(RouterSession session) {
        this.session = session;
    }

    /**
     * Records the start of a read.
     *
     * @throws MetaCallException if the session has no room for another topic
     */
    void add(Uri topic) {
        MemoryAccount account = session.memory().account();
        long now = session.loop().nanoTime();
        while (!lastReads.isEmpty()
                && now - lastReads.firstEntry().getValue() >= WINDOW.toNanos()) {
            account.adjust(-sizeOf(lastReads.pollFirstEntry().getKey()));
        }
        if (!lastReads.containsKey(topic)) {
            if (lastReads.size() >= MAX_TOPICS) {
                throw new MetaCallException(
                        WampError.UNAVAILABLE,
                        "this session has read the presence of %d topics within %d seconds"
                                .formatted(MAX_TOPICS, WINDOW.toSeconds()));
            }
            if (!account.tryReserve(sizeOf(topic), Use.STATE)) {
                throw new MetaCallException(WampError.UNAVAILABLE, SessionMemory.EXHAUSTED);
            }
        }
        lastReads.putLast(topic, now);
    }

    private static long sizeOf(Uri topic) {
        return ENTRY_BYTES + topic.heapSize();
    }
}
