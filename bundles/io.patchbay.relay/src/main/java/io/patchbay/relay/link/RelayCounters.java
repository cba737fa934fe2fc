package io.patchbay.relay.link;

import java.util.concurrent.atomic.LongAdder;

/** The counters of a realm link. Updated on its event loop and readable from any thread. */
public final class RelayCounters {
    public final LongAdder callsOut = new LongAdder();
    public final LongAdder callsIn = new LongAdder();
    public final LongAdder eventsOut = new LongAdder();
    public final LongAdder eventsIn = new LongAdder();

    /** Messages dropped because of an outage or the message size limit. */
    public final LongAdder dropped = new LongAdder();

    /** Events and calls discarded by loop detection. */
    public final LongAdder looped = new LongAdder();

    /** Publications rejected by the destination router. */
    public final LongAdder rejected = new LongAdder();

    /** Sessions established with the remote router. */
    public final LongAdder connects = new LongAdder();
}
