package io.patchbay.relay.link;

/** The kinds of mirrored entries, with their WAMP meta API names. */
enum MirroredEntryKind {
    REGISTRATION("wamp.registration.", "on_register", "on_unregister", "list_callees"),
    SUBSCRIPTION("wamp.subscription.", "on_subscribe", "on_unsubscribe", "list_subscribers");

    /** The URI prefix of the meta events and procedures. */
    final String metaPrefix;

    /** The meta event published when a session is added to an entry. */
    final String joinEvent;

    /** The meta event published when a session is removed from an entry. */
    final String leaveEvent;

    /** The meta procedure that lists the sessions of an entry. */
    final String listMembersProcedure;

    MirroredEntryKind(
            String metaPrefix, String joinEvent, String leaveEvent, String listMembersProcedure) {
        this.metaPrefix = metaPrefix;
        this.joinEvent = joinEvent;
        this.leaveEvent = leaveEvent;
        this.listMembersProcedure = listMembersProcedure;
    }
}
