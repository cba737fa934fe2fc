package io.patchbay.relay.link;

import java.util.concurrent.atomic.LongAdder;

/** The counters of a realm link. Updated on its event loop and readable from any thread. */
public final class RelayCounters {
    /** The calls and events forwarded in one direction. */
    public static final class Traffic {
        public final String direction;
        public final LongAdder calls = new LongAdder();
        public final LongAdder events = new LongAdder();

        Traffic(String direction) {
            this.direction = direction;
        }
    }

    public final Traffic out = new Traffic("out");
    public final Traffic in = new Traffic("in");

    /** Messages dropped because of an outage or the message size limit. */
    public final LongAdder dropped = new LongAdder();

    /** Events and calls discarded by loop detection. */
    public final LongAdder looped = new LongAdder();

    /** Publications rejected by the destination router. */
    public final LongAdder rejected = new LongAdder();

    /** Sessions established with the remote router. */
    public final LongAdder connects = new LongAdder();
}
