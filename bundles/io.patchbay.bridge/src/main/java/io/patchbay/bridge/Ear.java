package io.patchbay.bridge;

import io.patchbay.api.session.EventTaps;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.wamp.Uri;

/**
 * Hears what is published on this node for a mapping. When that is changed, the next one goes on
 * with it, so that nothing is missed in between. Any thread.
 */
final class Ear implements AutoCloseable {
    private final MappingSpec.Match match;
    private final Collector collector;
    private final EventTaps.Tap tap;

    /**
     * @param name of the mapping
     */
    Ear(String name, MappingSpec.Match match, EventTaps taps, Figures figures) {
        this.match = match;
        this.collector = new Collector(name, match.topic(), figures);
        this.tap =
                taps.openTap(
                        Feed.BRIDGE,
                        Uri.of(match.realm()),
                        match.policy(),
                        Uri.of(match.topic()),
                        collector);
    }

    boolean hears(MappingSpec.Match wanted) {
        return match.equals(wanted);
    }

    /** Where the events are. */
    Collector collector() {
        return collector;
    }

    /** Why nothing can come; empty if it can. */
    String lack() {
        return tap.error().orElse("");
    }

    /** Makes the router reject matching events until the bundle has restarted. */
    void suspend() {
        tap.suspend();
    }

    /** Hears nothing more. */
    @Override
    public void close() {
        tap.close();
        collector.close();
    }
}
