package io.patchbay.support.disk;

/**
 * What a replication protocol knows of another member's copy of some data.
 *
 * @param node the name of the member
 * @param remainingBytes how much of that copy this node is known to lack, or 0; for an unreachable
 *     member, as of its last report
 */
public record MemberCopy(String node, Status status, long remainingBytes) {
    /** How this node's copy relates to that of the member. */
    public enum Status {
        /** The member is down or cut off. */
        UNREACHABLE,

        /** It is reachable, but does not answer in time, or cannot serve its copy. */
        UNAVAILABLE,

        /** Its answer is awaited. */
        PENDING,

        /** It is ahead, and the rest is being copied. */
        AHEAD,

        /** It is ahead, but does not supply the rest. */
        STALLED,

        /** It is ahead, but this node's disk cannot take the rest. */
        NO_ROOM,

        /** This node has all that the member has, but the member has no complete copy. */
        INCOMPLETE,

        /** This node has all of the member's copy, which is complete. */
        COMPLETE
    }

    public MemberCopy(String node, Status status) {
        this(node, status, 0);
    }
}
