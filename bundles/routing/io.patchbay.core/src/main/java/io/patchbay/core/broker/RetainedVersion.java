package io.patchbay.core.broker;

import io.patchbay.wamp.Uri;

/**
 * Identifies a retained event or its tombstone on all nodes.
 *
 * @param publishedMicros the logical publication time in epoch microseconds
 */
public record RetainedVersion(
        Uri topic, long publication, long publishedMicros, boolean isTombstone) {

    /**
     * Compares by publication time and then ID, which gives the same order on all nodes. An event
     * is later than its own tombstone, because one node may have had no room for it.
     */
    boolean isLaterThan(RetainedVersion other) {
        if (publishedMicros != other.publishedMicros) {
            return publishedMicros > other.publishedMicros;
        }
        if (publication != other.publication) {
            return publication > other.publication;
        }
        return other.isTombstone && !isTombstone;
    }
}
