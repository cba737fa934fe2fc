package io.patchbay.support.memory;

import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.wamp.Uri;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The root of a node's memory budgets, which {@link MemoryPolicy} sizes. Heap and direct memory
 * count against the same limit; the native memory of TLS has a hierarchy of its own. Thread-safe.
 *
 * <p>This bundle is part of the platform, so the budgets outlive the bundles that charge them. Each
 * bundle must close its accounts when it stops. The budget of a realm exists for as long as it is
 * referenced.
 */
public final class NodeMemory {

    /** The budgets of this process. */
    public static final NodeMemory SHARED = new NodeMemory(MemoryPolicy.NODE.bytes());

    /** Unauthenticated peers are shed before a realm that holds up to four times as much. */
    private static final int UNAUTHENTICATED_WEIGHT = 4;

    /** The weight of a budget that the node never sheds. */
    private static final int RESERVE_WEIGHT = 0;

    /** The bytes in all {@linkplain StorageAccount storage accounts}. */
    final AtomicLong storedBytes = new AtomicLong();

    private final MemoryBudget root = new MemoryBudget("the node", null, this::limit, 1);
    private final MemoryBudget nativeRoot =
            new MemoryBudget("the node's native memory", null, this::nativeLimit, 1);
    private final MemoryBudget internal =
            new MemoryBudget("cluster links and hand-offs", root, this::limit, RESERVE_WEIGHT);
    private final MemoryBudget handOffs =
            new MemoryBudget(
                    "the event loops' queues",
                    internal,
                    () -> MemoryPolicy.LOOP_QUEUES_LIMIT.of(limit()),
                    RESERVE_WEIGHT);
    private final MemoryBudget bridges =
            new MemoryBudget(
                    "the bridges", root, () -> MemoryPolicy.BRIDGES.of(limit()), RESERVE_WEIGHT);
    private final MemoryBudget remoteRoutes =
            new MemoryBudget(
                    "the routes of other nodes", root, this::remoteRoutesLimit, RESERVE_WEIGHT);
    private final MemoryBudget remoteRegistrations =
            new MemoryBudget(
                    "the called registrations of other nodes",
                    remoteRoutes,
                    () -> MemoryPolicy.REMOTE_REGISTRATIONS.of(limit()),
                    RESERVE_WEIGHT);
    private final MemoryBudget routeReserve =
            new MemoryBudget(
                    "the reserve for registrations of other nodes",
                    remoteRoutes,
                    () -> MemoryPolicy.ROUTE_RESERVE.of(limit()),
                    RESERVE_WEIGHT);
    private final Map<Uri, WeakReference<RealmMemory>> realms = new ConcurrentHashMap<>();
    private volatile long limit;
    private volatile long nativeLimit;

    /** Creates budgets with a total limit in bytes. */
    public NodeMemory(long limit) {
        this.limit = limit;
        this.nativeLimit = limit;
    }

    /** Returns the limit in bytes. */
    public long limit() {
        return limit;
    }

    /** Changes the limit, which takes effect when an account next grows. */
    public void setLimit(long bytes) {
        limit = bytes;
    }

    private long nativeLimit() {
        return nativeLimit;
    }

    /** Changes the limit of {@link #nativeRoot}; see {@link MemoryPolicy#nativeBytes}. */
    public void setNativeLimit(long bytes) {
        nativeLimit = bytes;
    }

    /** Returns the budget that contains the native budgets of all realms. */
    public MemoryBudget nativeRoot() {
        return nativeRoot;
    }

    /** Returns the budget that contains all others, except for native memory. */
    public MemoryBudget root() {
        return root;
    }

    /** Returns the reserve for cluster links and for tasks queued between event loops. */
    public MemoryBudget internal() {
        return internal;
    }

    /** Returns the part of {@link #internal} for tasks queued by senders that were then paused. */
    public MemoryBudget handOffs() {
        return handOffs;
    }

    /** Returns whether the event loops' queues are too large to accept another large message. */
    public boolean isCongested() {
        return handOffs.used() > MemoryPolicy.LOOP_QUEUES_EXCESS.of(limit);
    }

    /** Returns the budget for the buffers of bridge mappings and of their broker clients. */
    public MemoryBudget bridges() {
        return bridges;
    }

    /** Returns the budget for the routes of other nodes. Its accounts must accept a refusal. */
    public MemoryBudget remoteRoutes() {
        return remoteRoutes;
    }

    /** Returns the part of {@link #remoteRoutes} that all realms share for cached registrations. */
    public MemoryBudget remoteRegistrations() {
        return remoteRegistrations;
    }

    /** Returns the part of {@link #remoteRoutes} that has room even if the rest is full. */
    public MemoryBudget routeReserve() {
        return routeReserve;
    }

    /** The routes get so little of the free memory that a full realm keeps room for messages. */
    private long remoteRoutesLimit() {
        long others = root.used() - remoteRoutes.used();
        return Math.min(MemoryPolicy.REMOTE_ROUTES.of(limit), Math.max(0, limit - others) / 6);
    }

    /** Creates the budget for peers that have not authenticated. */
    public MemoryBudget newUnauthenticatedBudget(long limitBytes) {
        return new MemoryBudget(
                "unauthenticated peers", root, () -> limitBytes, UNAUTHENTICATED_WEIGHT);
    }

    /** Returns the budget of a realm. That of the master realm is a reserve. */
    public RealmMemory realm(Uri uri) {
        WeakReference<RealmMemory> reference = realms.get(uri);
        RealmMemory found = reference == null ? null : reference.get();
        return found == null ? createRealm(uri) : found;
    }

    private synchronized RealmMemory createRealm(Uri uri) {
        realms.values().removeIf(reference -> reference.refersTo(null));
        WeakReference<RealmMemory> reference = realms.get(uri);
        RealmMemory realm = reference == null ? null : reference.get();
        if (realm == null) {
            int weight = uri.equals(RealmDirectory.MASTER) ? RESERVE_WEIGHT : 1;
            realm = new RealmMemory(this, "realm " + uri, weight);
            realms.put(uri, new WeakReference<>(realm));
        }
        return realm;
    }
}
