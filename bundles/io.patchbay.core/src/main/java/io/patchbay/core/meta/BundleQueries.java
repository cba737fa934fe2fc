package io.patchbay.core.meta;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.Session;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmRegistry;
import io.patchbay.core.remote.RemoteRealm;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.cluster.NodeQueries;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Runs the queries of other bundles as internal meta queries. A node responds with a list of one
 * pair, its name and its answer. Thread-safe.
 *
 * @param handlers a concurrent map, which {@link MetaApi} consults for the queries of other nodes
 */
public record BundleQueries(RealmRegistry realms, Map<Uri, Handler> handlers)
        implements NodeQueries {
    @Override
    public ListenerRegistration register(Uri name, Handler handler) {
        handlers.put(name, handler);
        return () -> handlers.remove(name, handler);
    }

    @Override
    public CompletionStage<Answers> askAll(
            Session caller, Uri realmUri, Uri name, Map<String, Object> arguments) {
        Realm realm = realms.find(realmUri).orElse(null);
        RouterSession session =
                realms.find(caller.realm()).map(own -> own.session(caller.id())).orElse(null);
        Handler local = handlers.get(name);
        if (realm == null) {
            return failure(ManagementError.NOT_FOUND, "there is no realm '" + realmUri + "'");
        } else if (session == null) {
            return failure(ManagementError.NOT_IN_SESSION, "the caller's session has ended");
        } else if (local == null) {
            return failure(WampError.UNAVAILABLE, "the bundle that answers the query has stopped");
        }
        List<String> peers = Stream.of(realm.remoteRealms()).map(RemoteRealm::node).toList();
        return local.answer(realm.uri(), Dict.of(arguments))
                .thenCombine(
                        ScatterGather.query(session, realm, name, Payload.of(arguments)),
                        (own, remote) -> merge(realm, own, peers, remote));
    }

    private static CompletionStage<Answers> failure(Uri error, String message) {
        return CompletableFuture.failedStage(ManagementError.exception(error, message));
    }

    private static Answers merge(
            Realm realm, Map<String, Object> own, List<String> peers, ScatterGather remote) {
        var byNode = new TreeMap<String, Dict>();
        byNode.put(realm.peers().localNodeName(), Dict.of(own));
        remote.values()
                .map(pair -> (List<?>) pair)
                .forEach(
                        pair ->
                                byNode.put(
                                        (String) pair.get(0),
                                        Dict.copyOf((Map<?, ?>) pair.get(1))));
        return new Answers(
                realm.peers().localNodeName(),
                byNode,
                peers.stream().filter(node -> !byNode.containsKey(node)).sorted().toList());
    }

    /** Returns the procedure that answers another node's query with a handler. */
    static MetaProcedure procedureOf(Realm realm, Handler handler) {
        String node = realm.peers().localNodeName();
        return call ->
                handler.answer(realm.uri(), MetaCall.dict("arguments", call.get(0)))
                        .whenCompleteAsync(
                                (answer, failure) -> {
                                    if (answer == null) {
                                        call.reject(WampError.UNAVAILABLE, "the query failed");
                                    } else {
                                        call.respondWith(List.of(List.of(node, answer)));
                                    }
                                },
                                call.caller().loop());
    }
}
