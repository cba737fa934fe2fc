package io.patchbay.core.meta;

import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

/** The meta procedure that revokes a session's registration or subscription. */
final class RevocationProcedure {
    private static final int MAX_REASON_LENGTH = 1000;

    private final Revoker revoker;
    private final String entryType;
    private final Uri noSuchEntry;

    /** Revokes an entry on the session's event loop and returns whether the session had it. */
    interface Revoker {
        boolean revoke(RouterSession session, long entry, @Nullable String reason);
    }

    /**
     * @param entryType the entry type as named in error messages
     * @param noSuchEntry the error URI used if the session does not have the entry
     */
    RevocationProcedure(Revoker revoker, String entryType, Uri noSuchEntry) {
        this.revoker = revoker;
        this.entryType = entryType;
        this.noSuchEntry = noSuchEntry;
    }

    void handle(MetaCall call) {
        long entry = call.id(0, entryType);
        long id = call.id(1, "session");
        String reason = call.string("reason", MAX_REASON_LENGTH);
        RouterSession session = call.caller().joinedRealm().session(id);
        if (session == null) {
            call.reject(WampError.NO_SUCH_SESSION, "there is no session " + id);
        } else if (session.isTrusted()) {
            call.reject(WampError.NOT_AUTHORIZED, "internal router sessions cannot be modified");
        } else {
            revoke(call, session, entry, reason);
        }
    }

    private void revoke(MetaCall call, RouterSession session, long entry, @Nullable String reason) {
        Runnable resume = call.caller().suspend();
        session.loopState()
                .loop()
                .execute(
                        () -> {
                            boolean isRevoked = revoker.revoke(session, entry, reason);
                            call.caller()
                                    .loopState()
                                    .loop()
                                    .execute(
                                            () -> {
                                                resume.run();
                                                respond(call, isRevoked, entry);
                                            });
                        });
    }

    private void respond(MetaCall call, boolean isRevoked, long entry) {
        if (isRevoked) {
            call.respond();
        } else {
            call.reject(noSuchEntry, "the session has no " + entryType + " " + entry);
        }
    }
}
