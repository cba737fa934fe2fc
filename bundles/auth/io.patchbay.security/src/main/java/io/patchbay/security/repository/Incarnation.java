package io.patchbay.security.repository;

import io.patchbay.security.merge.RecordEnvelope;

/**
 * The state of the name of a realm, user or group.
 *
 * @param generation the generation of the record if it exists, or else that of its next creation
 */
record Incarnation(long generation, boolean exists) {

    static final Incarnation UNKNOWN = new Incarnation(0, false);

    /** The state of a reference to a realm, user or group. */
    enum Reference {
        CURRENT,
        /** The target may still arrive from another node, so the reference must be kept. */
        PENDING,
        /** The target was deleted, so the reference will never be valid again. */
        OBSOLETE
    }

    static Incarnation of(RecordEnvelope record) {
        long generation = record.lineage().generation();
        return record.isDeleted()
                ? new Incarnation(generation + 1, false)
                : new Incarnation(generation, true);
    }

    /** Returns the state of a reference to the given generation of this name. */
    Reference check(long referencedGeneration) {
        if (referencedGeneration < generation) {
            return Reference.OBSOLETE;
        }
        return exists && referencedGeneration == generation ? Reference.CURRENT : Reference.PENDING;
    }
}
