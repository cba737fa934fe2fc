package io.patchbay.relay.link;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;

/** The kinds of mirrored entries, with their WAMP meta API names. */
enum EntryKind {
    REGISTRATION("wamp.registration.", "on_register", "on_unregister", "list_callees") {
        @Override
        Message.ToRouter createRequest(long id, Dict options, Uri uri) {
            return new Message.Register(id, options, uri);
        }
    },
    SUBSCRIPTION("wamp.subscription.", "on_subscribe", "on_unsubscribe", "list_subscribers") {
        @Override
        Message.ToRouter createRequest(long id, Dict options, Uri uri) {
            return new Message.Subscribe(id, options, uri);
        }
    };

    /** The URI prefix of the meta events and procedures. */
    final String metaPrefix;

    /** The meta event published when a session is added to an entry. */
    final String joinEvent;

    /** The meta event published when a session is removed from an entry. */
    final String leaveEvent;

    /** The meta procedure that lists the sessions of an entry. */
    final String listMembersProcedure;

    EntryKind(String metaPrefix, String joinEvent, String leaveEvent, String listMembersProcedure) {
        this.metaPrefix = metaPrefix;
        this.joinEvent = joinEvent;
        this.leaveEvent = leaveEvent;
        this.listMembersProcedure = listMembersProcedure;
    }

    abstract Message.ToRouter createRequest(long id, Dict options, Uri uri);
}
