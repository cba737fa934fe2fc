package io.patchbay.cluster.link;

/**
 * Whether another node can be reached, and what happens to the channels to it. A link that loses
 * its path passes through the last three states in order, and a new path returns it to {@link
 * #REACHABLE}.
 */
enum LinkState {
    /** The process that last answered is not a member. There are no channels. */
    NOT_MEMBER,

    /** The node is a member, and a direct or indirect path works. */
    REACHABLE,

    /** The path has just been lost. The node still counts as reachable, which hides a reset. */
    RECONNECTING,

    /** The node is unreachable. The channels are suspended and can still be resumed. */
    SUSPENDED,

    /** The node has been unreachable for longer than the resume timeout. There are no channels. */
    EXPIRED;

    boolean isReachable() {
        return this == REACHABLE || this == RECONNECTING;
    }
}
