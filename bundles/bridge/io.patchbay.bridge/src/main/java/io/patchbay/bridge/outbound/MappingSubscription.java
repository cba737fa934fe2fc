package io.patchbay.bridge.outbound;

import io.patchbay.api.session.Identity;
import io.patchbay.bridge.mapping.RealmSessionTracker;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.spi.session.EventTaps;
import io.patchbay.wamp.Uri;

/**
 * The publish tap that captures events published on this node for a mapping. When the mapping is
 * updated, its replacement reuses the subscription so that no events are missed. Thread-safe.
 */
public final class MappingSubscription implements AutoCloseable {
    private final MappingSpec.Match match;
    private final OutboxWriter writer;
    private final EventTaps.Tap tap;

    /**
     * Subscribes whenever the realm exists.
     *
     * @param name the mapping name
     */
    public MappingSubscription(
            String name, MappingSpec.Match match, EventTaps taps, MappingStats stats) {
        this.match = match;
        this.writer = new OutboxWriter(name, match.topic(), match.includesPrivate(), stats);
        Identity owner = RealmSessionTracker.BRIDGE_IDENTITY;
        Uri realm = Uri.of(match.realm());
        this.tap = taps.openTap(owner, realm, match.policy(), Uri.of(match.topic()), writer);
    }

    boolean hasMatch(MappingSpec.Match other) {
        return match.equals(other);
    }

    /** Returns the writer that buffers the captured events. */
    public OutboxWriter writer() {
        return writer;
    }

    /** Returns the reason that no events can be received, or an empty string if there is none. */
    String currentError() {
        return tap.error().orElse("");
    }

    /** Makes the router reject matching events until the bundle has restarted. */
    public void suspend() {
        tap.suspend();
    }

    /** Unsubscribes and closes the writer. */
    @Override
    public void close() {
        tap.close();
        writer.close();
    }
}
