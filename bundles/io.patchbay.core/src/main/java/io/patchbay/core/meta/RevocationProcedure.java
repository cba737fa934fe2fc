package io.patchbay.core.meta;

import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmSession;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

/** The meta procedure that revokes a session's registration or subscription. */
final class RevocationProcedure {
    private static final int MAX_REASON_LENGTH = 1000;

    private final Revoker revoker;
    private final Realm realm;
    private final String entryType;
    private final Uri noSuchEntry;

    /** Revokes an entry on the session's event loop and returns whether the session had it. */
    interface Revoker {
        boolean revoke(RealmSession member, long entry, @Nullable String reason);
    }

    /**
     * @param entryType the entry type as named in error messages
     * @param noSuchEntry the error URI used if the session does not have the entry
     */
    RevocationProcedure(Realm realm, Revoker revoker, String entryType, Uri noSuchEntry) {
        this.realm = realm;
        this.revoker = revoker;
        this.entryType = entryType;
        this.noSuchEntry = noSuchEntry;
    }

    void handle(MetaCall call) {
        long entry = call.id(0, entryType);
        long id = call.id(1, "session");
        String reason = call.string("reason", MAX_REASON_LENGTH);
        RealmSession member = realm.realmSession(id);
        if (member == null) {
            call.reject(WampError.NO_SUCH_SESSION, "there is no session " + id);
        } else if (member.session().isTrusted()) {
            call.reject(WampError.NOT_AUTHORIZED, "internal router sessions cannot be modified");
        } else {
            revoke(call, member, entry, reason);
        }
    }

    private void revoke(MetaCall call, RealmSession member, long entry, @Nullable String reason) {
        Runnable resume = call.caller().suspend();
        member.session()
                .loopState()
                .loop()
                .execute(
                        () -> {
                            boolean isRevoked = revoker.revoke(member, entry, reason);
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
