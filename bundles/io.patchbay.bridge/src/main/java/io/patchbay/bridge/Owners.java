package io.patchbay.bridge;

import io.patchbay.api.cluster.Cluster;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.concurrent.CopyOnWriteArrayList;

/** Which node receives for a shard of a mapping. Any thread. */
final class Owners {
    private final Collection<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable Cluster cluster;
    private Cluster.@Nullable Watch watch;

    /** Whether there were others when this node left the cluster: what was its own is theirs. */
    private volatile boolean hasLeftOthers;

    /**
     * @param joined null if this router is not in a cluster
     */
    synchronized void connect(@Nullable Cluster joined) {
        if (watch != null) {
            watch.close();
            watch = null;
        }
        hasLeftOthers = joined == null && cluster != null && cluster.present().size() > 1;
        cluster = joined;
        if (joined == null) {
            changed();
        } else {
            watch = joined.watch(present -> changed());
        }
    }

    synchronized void disconnect(Cluster left) {
        if (cluster == left) {
            connect(null);
        }
    }

    private void changed() {
        listeners.forEach(Runnable::run);
    }

    /** Runs that whenever owners may have changed, until it is removed. */
    void add(Runnable listener) {
        listeners.add(listener);
    }

    void remove(Runnable listener) {
        listeners.remove(listener);
    }

    /** Whether this node is the one. None is while it may not know of the others yet. */
    boolean isMine(String mapping, int shard) {
        Cluster joined = cluster;
        return joined == null ? !hasLeftOthers : joined.isMine(mapping + "#" + shard);
    }

    /** Returns whether this node is still discovering the other nodes. */
    boolean isSearching() {
        Cluster joined = cluster;
        return joined != null && joined.isSearching();
    }

    /** The name of this node; empty if it has none. */
    String node() {
        Cluster joined = cluster;
        return joined == null ? "" : joined.self().name();
    }
}
