package io.patchbay.core.meta;

import static io.patchbay.core.meta.MetaCallException.invalidArgument;

import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmSession;
import io.patchbay.core.session.AuthNameList;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionDetails;
import io.patchbay.support.memory.SizeEstimator;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Implements {@code wamp.session.*}. The router's trusted sessions are neither counted nor listed.
 *
 * <p>Specification: Advanced Profile, "Session Meta API".
 */
final class SessionProcedures {
    private static final int MAX_ATTRIBUTE_BYTES = 16 << 10;

    private final Realm realm;

    SessionProcedures(Realm realm) {
        this.realm = realm;
    }

    Map<String, MetaProcedure> byName() {
        return Map.of(
                "count", this::count,
                "list", this::list,
                "get", this::get,
                "kill", this::kill,
                "kill_by_authid", this::killByAuthid,
                "kill_by_authrole", this::killByAuthrole,
                "kill_all", this::killAll,
                "modify_details", this::modifyDetails);
    }

    private void count(MetaCall call) {
        var filter = filter(call);
        if (filter == null) {
            call.respond(realm.sessionCount());
            return;
        }
        var count = new int[1];
        forEach(call, PageRequest.ALL, filter, session -> count[0]++, () -> call.respond(count[0]));
    }

    private void list(MetaCall call) {
        var filter = filter(call);
        var ids = new ArrayList<Long>();
        forEach(
                call,
                PageRequest.of(call),
                filter == null ? session -> !session.isTrusted() : filter,
                session -> call.collect(ids, session.id()),
                () -> call.respondWithIds(ids));
    }

    private void forEach(
            MetaCall call,
            PageRequest page,
            Predicate<RouterSession> filter,
            Consumer<RouterSession> action,
            Runnable onComplete) {
        page.forEach(call.caller(), realm.sessionsFrom(page.firstId()), filter, action, onComplete);
    }

    private static @Nullable Predicate<RouterSession> filter(MetaCall call) {
        List<String> listed = call.strings(0, "filter_authroles");
        if (listed == null) {
            return null;
        }
        AuthNameList roles = AuthNameList.of(listed);
        return session -> !session.isTrusted() && roles.hasRole(session.identity());
    }

    private void get(MetaCall call) {
        call.respond(SessionDetails.of(find(call)));
    }

    /** Returns the session identified by the first argument, which must exist. */
    private RouterSession find(MetaCall call) {
        return find(realm, call.id(0, "session")).session();
    }

    static RealmSession find(Realm realm, long id) {
        RealmSession member = realm.realmSession(id);
        if (member == null) {
            throw new MetaCallException(WampError.NO_SUCH_SESSION, "there is no session " + id);
        }
        return member;
    }

    private void kill(MetaCall call) {
        KillReason killReason = KillReason.of(call);
        RouterSession session = find(call);
        if (session.id() == call.caller().id()) {
            throw new MetaCallException(
                    WampError.NO_SUCH_SESSION, "session " + session.id() + " cannot kill itself");
        }
        requireClient(session);
        killReason.kill(session);
        call.respond();
    }

    /** Rejects the call if the session is one of the router's trusted sessions. */
    static void requireClient(RouterSession session) {
        if (session.isTrusted()) {
            throw new MetaCallException(
                    WampError.NOT_AUTHORIZED,
                    "internal router sessions cannot be killed or modified");
        }
    }

    private void killByAuthid(MetaCall call) {
        AuthNameList authid = AuthNameList.of(List.of(call.string(0, "authid")));
        Predicate<RouterSession> filter = session -> authid.hasPrincipal(session.identity());
        kill(call, filter, KillReason.of(call)::kill, call::respond);
    }

    private void killByAuthrole(MetaCall call) {
        AuthNameList authrole = AuthNameList.of(List.of(call.string(0, "authrole")));
        Predicate<RouterSession> filter = session -> authrole.hasRole(session.identity());
        boolean returnsIds = realm.policy().followsCrossbar();
        kill(
                call,
                filter,
                KillReason.of(call)::kill,
                killed -> call.respond(returnsIds ? killed : (Object) (long) killed.size()));
    }

    private void killAll(MetaCall call) {
        KillReason killReason = KillReason.of(call);
        kill(
                call,
                session -> true,
                session -> {
                    session.suppressLeaveEvents();
                    killReason.kill(session);
                },
                killed -> call.respond(killed.size()));
    }

    /** Kills all matching sessions except the caller's and trusted sessions. */
    private void kill(
            MetaCall call,
            Predicate<RouterSession> filter,
            Consumer<RouterSession> terminate,
            Consumer<List<Long>> onComplete) {
        var killed = new ArrayList<Long>();
        Predicate<RouterSession> isOtherClient =
                session -> session.id() != call.caller().id() && !session.isTrusted();
        forEach(
                call,
                PageRequest.ALL,
                isOtherClient.and(filter),
                terminate.andThen(session -> killed.add(session.id())),
                () -> onComplete.accept(killed));
    }

    /**
     * Implements {@code modify_details}, an extension with the same name and signature as in other
     * routers.
     */
    private void modifyDetails(MetaCall call) {
        Map<?, ?> changes = call.dict(1, "details");
        RouterSession session = find(call);
        requireClient(session);
        session.modifyAttributes(attributes -> modified(attributes, changes));
        call.respond();
    }

    private static Dict modified(Dict attributes, Map<?, ?> changes) {
        var modified = new LinkedHashMap<>(attributes.asMap());
        changes.forEach(
                (key, value) -> {
                    if (SessionDetails.RESERVED_KEYS.contains(String.valueOf(key))) {
                        throw invalidArgument("details", key, "a key that is not reserved");
                    }
                    if (value == null) {
                        modified.remove(String.valueOf(key));
                    } else {
                        modified.put(String.valueOf(key), value);
                    }
                });
        if (SizeEstimator.encodedSizeOf(modified) > MAX_ATTRIBUTE_BYTES) {
            throw invalidArgument(
                    "details", changes, "at most " + MAX_ATTRIBUTE_BYTES + " bytes in total");
        }
        return Dict.of(modified);
    }
}
