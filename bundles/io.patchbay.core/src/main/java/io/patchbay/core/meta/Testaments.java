package io.patchbay.core.meta;

import io.patchbay.api.cluster.Node;
import io.patchbay.api.realm.Feature;
import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.Loop;
import io.patchbay.core.cluster.Outpost;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.session.ClientRole;
import io.patchbay.core.session.IdentityCodec;
import io.patchbay.core.session.Passthru;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.Publish;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What sessions of a realm want published when they have ended. That is done by their node, and
 * should that be gone by another one, to which it has entrusted them. Any thread. Specification:
 * Advanced Profile, "Session Testament".
 */
public final class Testaments {
    /** What nodes tell each other: who a session is, and all its testaments. */
    static final Uri ENTRUST = Uri.of("wamp.session.testaments");

    /** How long a node that cannot be reached may take to come back. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Realm realm;

    /** Those of the sessions of this node. */
    private final Map<Long, Will> wills = new ConcurrentHashMap<>();

    /** Those of sessions of other nodes. */
    private final Map<Long, Entrusted> entrusted = new ConcurrentHashMap<>();

    /** Those of nodes that cannot be reached. */
    private final Map<Long, Entrusted> orphaned = new ConcurrentHashMap<>();

    private record Entrusted(Node node, Will will) {}

    Testaments(Realm realm) {
        this.realm = realm;
    }

    Map<String, MetaProcedure> byName() {
        return Map.of("add_testament", this::add, "flush_testaments", this::flush);
    }

    private void add(MetaCall call) {
        RouterSession session = call.caller();
        Will.Scope scope = Will.Scope.of(call);
        Dict options = MetaCall.dict("publish_options", call.get("publish_options"));
        Publish message =
                Will.message(
                        Uri.of(call.string(0, "topic")),
                        options,
                        call.list(1, "args"),
                        MetaCall.dict("kwargs", call.get(2)));
        Feature missing = realm.missing(Message.PUBLISH, options);
        if (missing != null) {
            call.refuse(
                    WampError.OPTION_NOT_ALLOWED, "this realm is without " + missing.wireName());
        } else if (!Passthru.isOffered(session, ClientRole.PUBLISHER, options.custom())) {
            call.refuse(
                    WampError.FEATURE_NOT_SUPPORTED,
                    "payload passthru mode was not announced on both sides");
        } else if (realm.broker().accepts(session, call.request(), message)) {
            Will will = wills.computeIfAbsent(session.id(), id -> open(session));
            if (will.add(scope, message)) {
                entrust(will, call::answer);
            } else {
                call.refuse(WampError.UNAVAILABLE, "the testaments of this session take too much");
            }
        }
    }

    private Will open(RouterSession session) {
        var will = new Will(session);
        session.whenEnded(() -> execute(will));
        return will;
    }

    private void flush(MetaCall call) {
        Will.Scope scope = Will.Scope.of(call);
        Will will = wills.get(call.caller().id());
        if (will == null) {
            call.answer();
        } else {
            will.flush(scope);
            entrust(will, call::answer);
        }
    }

    /** The session has ended. On its loop. */
    private void execute(Will will) {
        wills.remove(will.session().id());
        if (!will.session().isUnannounced()) {
            will.execute();
        }
        if (will.executor != null) {
            tell(will, will.executor, List.of(), () -> {});
        }
    }

    /**
     * Lets another node know, if there is one. On the session's loop.
     *
     * @param then runs when it does
     */
    private void entrust(Will will, Runnable then) {
        Outpost executor = will.executor;
        if (executor == null || !executor.isThere()) {
            Outpost[] others =
                    Arrays.stream(realm.neighbours().outposts(realm))
                            .filter(Outpost::isThere)
                            .toArray(Outpost[]::new);
            executor =
                    others.length == 0 ? null : others[(int) (will.session().id() % others.length)];
            will.executor = executor;
        }
        if (executor == null) {
            then.run();
        } else {
            tell(will, executor, will.written(), then);
        }
    }

    /** Where the other node is lost before it has answered, {@link #lost} finds another one. */
    private void tell(Will will, Outpost executor, List<Object> testaments, Runnable then) {
        RouterSession session = will.session();
        Identity identity = session.identity();
        var question =
                new Message.Call(
                        1,
                        Dict.EMPTY,
                        ENTRUST,
                        Payload.of(
                                realm.neighbours().home(),
                                testaments,
                                IdentityCodec.encode(identity)));
        executor.inquire(session, question, answer -> session.state().loop().execute(then));
    }

    /** Another node entrusts the testaments of one of its sessions, in place of earlier ones. */
    void accept(MetaCall call) {
        RouterSession asking = call.caller();
        orphaned.remove(asking.id());
        Node node = realm.neighbours().node(call.string(0, "node"));
        List<Object> testaments = call.list(1, "testaments");
        if (node == null || testaments.isEmpty()) {
            entrusted.remove(asking.id());
        } else {
            Identity identity = IdentityCodec.decode(MetaCall.dict("identity", call.get(2)));
            var will = new Will(Inquirer.open(asking, identity));
            will.read(testaments);
            entrusted.put(asking.id(), new Entrusted(node, will));
        }
        call.answer();
    }

    /**
     * Another node is there. If it was out of reach for a while, it entrusts its testaments anew;
     * if it has started anew, its sessions are gone.
     */
    public void reached(Node node) {
        orphaned.forEach(
                (id, entry) -> {
                    if (entry.node.equals(node)) {
                        orphaned.remove(id, entry);
                    } else if (entry.node.name().equals(node.name())) {
                        inherit(id, entry);
                    }
                });
        rearrange();
    }

    /** Another node cannot be reached, and perhaps is gone. */
    public void lost(Node node) {
        entrusted.forEach(
                (id, entry) -> {
                    if (entry.node.equals(node) && entrusted.remove(id, entry)) {
                        orphaned.put(id, entry);
                        Loop loop = entry.will.session().state().loop();
                        loop.execute(() -> loop.schedule(() -> inherit(id, entry), PATIENCE));
                    }
                });
        rearrange();
    }

    /** Publishes what another node can no longer publish, unless that is settled. */
    private void inherit(long session, Entrusted entry) {
        if (orphaned.remove(session, entry)) {
            entry.will.session().state().loop().execute(entry.will::execute);
        }
    }

    /** Sessions of this node whose testaments no other node has find one. */
    private void rearrange() {
        for (Will will : wills.values()) {
            will.session().state().loop().execute(() -> rearrange(will));
        }
    }

    private void rearrange(Will will) {
        Outpost executor = will.executor;
        if (will.session().isOpen() && (executor == null || !executor.isThere())) {
            entrust(will, () -> {});
        }
    }
}
