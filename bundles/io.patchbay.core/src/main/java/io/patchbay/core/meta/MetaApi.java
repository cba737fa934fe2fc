package io.patchbay.core.meta;

import io.patchbay.api.cluster.Node;
import io.patchbay.api.realm.Feature;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmMeta;
import io.patchbay.core.remote.RemoteRealm;
import io.patchbay.core.session.Passthru;
import io.patchbay.core.session.RequestValidator;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/**
 * The meta procedures of one realm. The router implements them, but they are called and authorized
 * like any other procedure. Thread-safe.
 *
 * <p>Specification: Advanced Profile, "Meta API".
 */
public final class MetaApi implements RealmMeta {
    /** Limited because decoded arguments use many times their encoded size. */
    private static final int MAX_ARGUMENT_BYTES = 64 << 10;

    private final Realm realm;
    private final Map<Uri, Entry> procedures = new HashMap<>();

    /** Internal procedures that only other nodes can call. */
    private final Map<Uri, MetaProcedure> nodeQueries = new HashMap<>();

    private final Testaments testaments;

    private record Entry(Feature feature, MetaProcedure procedure) {}

    public MetaApi(Realm realm) {
        this.realm = realm;
        this.testaments = new Testaments(realm);
        var reflection = new ReflectionProcedures(realm);
        nodeQueries.putAll(new LocalRegistryQueries(realm).nodeQueries());
        nodeQueries.putAll(reflection.nodeQueries());
        nodeQueries.put(Testaments.REPLICATE, testaments::storeReplica);
        add(Feature.SESSION_META_API, "wamp.session.", new SessionProcedures(realm).byName());
        add(Feature.TESTAMENT_META_API, "wamp.session.", testaments.byName());
        add(
                Feature.REGISTRATION_META_API,
                "wamp.registration.",
                new RegistrationProcedures(realm).byName());
        var subscriptions = new SubscriptionProcedures(realm);
        add(Feature.SUBSCRIPTION_META_API, "wamp.subscription.", subscriptions.byName());
        EventHistoryProcedures history = subscriptions.history();
        add(Feature.EVENT_HISTORY, "wamp.subscription.", Map.of("get_events", history::getEvents));
        nodeQueries.putAll(history.nodeQueries());
        add(Feature.REFLECTION, "wamp.", reflection.byName());
    }

    @Override
    public void onNodeReachable(Node node) {
        testaments.onNodeReachable(node);
    }

    @Override
    public void onNodeLost(Node node) {
        testaments.onNodeLost(node);
    }

    private void add(Feature feature, String prefix, Map<String, MetaProcedure> byName) {
        byName.forEach(
                (name, procedure) ->
                        procedures.put(Uri.of(prefix + name), new Entry(feature, procedure)));
    }

    @Override
    public boolean tryHandle(
            RouterSession caller, RequestValidator validator, Message.Call message) {
        MetaProcedure procedure = find(message.procedure());
        if (procedure == null) {
            return false;
        }
        if (message.options().bool("progress", false)) {
            validator.reject(
                    WampError.FEATURE_NOT_SUPPORTED,
                    "'" + message.procedure() + "' does not support progressive calls");
            return true;
        }
        if (Passthru.isUsed(message.options())) {
            validator.reject(
                    WampError.FEATURE_NOT_SUPPORTED,
                    "'" + message.procedure() + "' does not support payload passthru mode");
            return true;
        }
        if (message.payload().length() > MAX_ARGUMENT_BYTES) {
            validator.reject(
                    WampError.PAYLOAD_SIZE_EXCEEDED,
                    "the arguments are larger than " + MAX_ARGUMENT_BYTES + " bytes");
            return true;
        }
        MergeStrategy mergeStrategy =
                MergeStrategy.BY_PROCEDURE.get(message.procedure().toString());
        RemoteRealm[] remoteRealms =
                mergeStrategy == null ? RemoteRealm.NONE : realm.remoteRealms();
        if (mergeStrategy == null || remoteRealms.length == 0) {
            invoke(procedure, caller, validator, message);
        } else {
            scatterGather(mergeStrategy, remoteRealms, procedure, caller, validator, message);
        }
        return true;
    }

    private static void invoke(
            MetaProcedure procedure,
            RouterSession caller,
            RequestValidator validator,
            Message.Call message) {
        try {
            procedure.handle(new MetaCall(caller, validator, message));
        } catch (InvalidArgumentException e) {
            validator.reject(e.error(), String.valueOf(e.getMessage()));
        }
    }

    private static void scatterGather(
            MergeStrategy mergeStrategy,
            RemoteRealm[] remoteRealms,
            MetaProcedure procedure,
            RouterSession caller,
            RequestValidator validator,
            Message.Call message) {
        try {
            PageRequest page = PageRequest.of(new MetaCall(caller, validator, message));
            ScatterGather.call(
                    caller,
                    message,
                    mergeStrategy,
                    page,
                    remoteRealms,
                    callback -> {
                        RouterSession surrogate = SurrogateSession.open(caller, callback);
                        invoke(
                                procedure,
                                surrogate,
                                RequestValidator.of(surrogate, message),
                                message);
                    });
        } catch (InvalidArgumentException e) {
            validator.reject(e.error(), String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void handleNodeQuery(RouterSession surrogate, Message.Call message) {
        var validator = RequestValidator.of(surrogate, message);
        MetaProcedure nodeQuery = nodeQueries.get(message.procedure());
        MetaProcedure procedure = nodeQuery == null ? find(message.procedure()) : nodeQuery;
        if (procedure == null) {
            validator.reject(WampError.NO_SUCH_PROCEDURE, "this node has no such procedure");
        } else {
            invoke(procedure, surrogate, validator, message);
        }
    }

    private @Nullable MetaProcedure find(Uri uri) {
        Entry entry = uri.isReserved() ? procedures.get(uri) : null;
        return entry != null && realm.policy().isEnabled(entry.feature) ? entry.procedure : null;
    }
}
