package io.patchbay.core.broker;

/** What a publication does to the retained events of its topic. */
enum RetainMode {
    /** Leaves them unchanged. */
    NONE,
    /** Replaces them until it is replaced itself. */
    INDEFINITE,
    /** Replaces them until its time to live has passed. */
    EXPIRING,
    /** Removes them, by replacing them with a tombstone. */
    CLEAR
}
