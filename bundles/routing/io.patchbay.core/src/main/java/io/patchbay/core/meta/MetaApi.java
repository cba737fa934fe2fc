package io.patchbay.core.meta;

import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmMetaApi;
import io.patchbay.core.remote.RemoteRealm;
import io.patchbay.core.session.Passthru;
import io.patchbay.core.session.RequestValidator;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.presence.RealmPresence;
import io.patchbay.spi.realm.Feature;
import io.patchbay.support.memory.SizeEstimator;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * The meta procedures of one realm. The router implements them, but they are called and authorized
 * like any other procedure. Thread-safe.
 *
 * <p>Specification: Advanced Profile, "Meta API".
 */
public final class MetaApi implements RealmMetaApi {
    /** Limited because decoded arguments use many times their encoded size. */
    private static final int MAX_ARGUMENT_BYTES = 64 << 10;

    private final Realm realm;
    private final Map<Uri, Entry> procedures = new HashMap<>();

    /** Internal procedures that only other nodes can call. */
    private final Map<Uri, MetaProcedure> nodeQueries = new HashMap<>();

    private final Testaments testaments;
    private final HistoryAccess history;
    private final PresenceAccess presence;

    /** Needs no feature, and no grant apart from that for the topic. */
    private final Map<Uri, MetaProcedure> presenceProcedures;

    private record Entry(Feature feature, MetaProcedure procedure) {}

    /** Creates the meta API of a router without presence. */
    public MetaApi(Realm realm) {
        this(realm, () -> null);
    }

    /**
     * @param presenceBinding supplies the current binding, or {@code null} without a service
     */
    public MetaApi(Realm realm, Supplier<@Nullable PresenceBinding> presenceBinding) {
        this.realm = realm;
        this.testaments = new Testaments(realm);
        nodeQueries.put(
                LocalRegistryQueries.GET_SUBSCRIPTIONS,
                new LocalRegistryQueries(realm)::getSubscriptions);

        nodeQueries.put(Testaments.REPLICATE, testaments::storeReplica);
        add(Feature.SESSION_META_API, "wamp.session.", new SessionProcedures(realm).byName());
        add(Feature.TESTAMENT_META_API, "wamp.session.", testaments.byName());
        var registrations = new RegistrationProcedures(realm);
        add(Feature.REGISTRATION_META_API, "wamp.registration.", registrations.byName());
        var subscriptions = new SubscriptionProcedures(realm);
        add(Feature.SUBSCRIPTION_META_API, "wamp.subscription.", subscriptions.byName());
        this.history = new HistoryAccess(realm, subscriptions);
        add(Feature.EVENT_HISTORY, "wamp.", history.byName());
        this.presence = new PresenceAccess(realm, presenceBinding);
        this.presenceProcedures = new HashMap<>(presence.byUri());
        nodeQueries.put(PresenceAccess.READ_LOCAL, presence::readLocal);
    }

    @Override
    public boolean requiresCallGrant(Uri procedure) {
        return !procedure.isReserved() || !presenceProcedures.containsKey(procedure);
    }

    @Override
    public void onPresenceServiceChanged() {
        presence.closeOutdatedHost();
    }

    @Override
    public Iterator<Uri> enteredTopics(RouterSession session) {
        return presence.enteredTopics(session);
    }

    @Override
    public void forEachPresenceEntry(BiConsumer<Uri, RealmPresence.Entry> action) {
        presence.forEachEntry(action);
    }

    @Override
    public void leaveTopic(RouterSession session, Uri topic) {
        presence.leave(session, topic);
    }

    @Override
    public void onNodeReachable(Node node) {
        testaments.onNodeReachable(node);
    }

    @Override
    public void onNodeLost(Node node, Duration unreachableFor) {
        testaments.onNodeLost(node, unreachableFor);
    }

    @Override
    public void onJoined(RouterSession session) {
        testaments.pauseUntilPublished(session);
    }

    @Override
    public void releaseMemory() {
        testaments.releaseMemory();
        presence.closeOutdatedHost();
    }

    private void add(Feature feature, String prefix, Map<String, MetaProcedure> byName) {
        byName.forEach(
                (name, handler) ->
                        procedures.put(Uri.of(prefix + name), new Entry(feature, handler)));
    }

    @Override
    public boolean tryHandle(RouterSession caller, Message.Call message) {
        Uri uri = message.procedure();
        MetaProcedure procedure = find(uri);
        if (procedure == null) {
            return false;
        }
        var validator = RequestValidator.of(caller, message);
        if (message.options().bool("progress", false)) {
            validator.reject(
                    WampError.FEATURE_NOT_SUPPORTED,
                    "'" + uri + "' does not support progressive calls");
        } else if (Passthru.isUsed(message.options())) {
            validator.reject(
                    WampError.FEATURE_NOT_SUPPORTED,
                    "'" + uri + "' does not support payload passthru mode");
        } else if (SizeEstimator.encodedSize(message.payload()) > MAX_ARGUMENT_BYTES) {
            validator.reject(
                    WampError.PAYLOAD_SIZE_EXCEEDED,
                    "the arguments are larger than " + MAX_ARGUMENT_BYTES + " bytes");
        } else {
            MetaCall.invoke(clusterWide(procedure, message), caller, message);
        }
        return true;
    }

    @Override
    public void cancel(RouterSession caller, long request) {
        history.cancel(caller, request);
        presence.cancel(caller, request);
    }

    /** Returns a procedure that also runs the call on the other nodes, if it needs their state. */
    private MetaProcedure clusterWide(MetaProcedure local, Message.Call message) {
        MergeStrategy strategy = MergeStrategy.of(message.procedure().toString(), realm);
        RemoteRealm[] peers = strategy == null ? RemoteRealm.NONE : realm.remoteRealms();
        if (strategy == null || peers.length == 0) {
            return local;
        }
        return call -> {
            int limit = PageRequest.of(call).limit();
            ScatterGather.call(call, message, strategy, limit, peers, local);
        };
    }

    @Override
    public boolean handleNodeQuery(RouterSession surrogate, Message.Call message) {
        MetaProcedure procedure =
                nodeQueries.getOrDefault(message.procedure(), find(message.procedure()));
        if (procedure == null) {
            RequestValidator.of(surrogate, message)
                    .reject(
                            WampError.NO_SUCH_PROCEDURE,
                            "a cluster node does not provide this meta procedure");
        } else {
            MetaCall.invoke(procedure, surrogate, message);
        }
        return procedure != null;
    }

    /** Returns the URIs of the procedures that clients can call. */
    public Set<Uri> procedures() {
        var all = new HashSet<>(procedures.keySet());
        all.addAll(presenceProcedures.keySet());
        return all;
    }

    private @Nullable MetaProcedure find(Uri uri) {
        if (!uri.isReserved()) {
            return null;
        }
        Entry entry = procedures.get(uri);
        if (entry == null) {
            return presenceProcedures.get(uri);
        }
        return realm.policy().isEnabled(entry.feature) ? entry.procedure : null;
    }
}
