package io.patchbay.support.disk;

import java.util.Locale;

/** The state of this node's copy of a log or queue. {@link CopyLifecycle} has the transitions. */
public enum CopyState {
    /** The data is older than this node's disk, and the first copy is not complete. */
    COPYING,

    /** The first copy is complete, but the node is starting and may have missed events. */
    CATCHING_UP,

    /** The copy follows those of the reachable members. */
    COMPLETE,

    /** The rule or mapping that owns the data is missing. The files are kept, but not used. */
    DETACHED;

    /** Returns whether a copy in this state keeps a starting node from being ready. */
    public boolean isWaiting() {
        return this == COPYING || this == CATCHING_UP;
    }

    /** Returns the name in JSON. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
