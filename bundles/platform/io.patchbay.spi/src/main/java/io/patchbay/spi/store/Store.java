package io.patchbay.spi.store;

import io.patchbay.api.listener.ListenerRegistration;

import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A durable store of named maps from strings to byte arrays. This OSGi service is registered once
 * all records have been loaded into memory and verified.
 *
 * <p>In a cluster, all maps are replicated except those whose names start with {@code local.}. A
 * change is durable on this node when its stage completes, and is replicated asynchronously.
 * Listeners are notified of local and remote changes alike. The changes of one commit usually reach
 * other nodes together, but this is not guaranteed. A {@link MergeRule} resolves concurrent
 * changes.
 *
 * <p>All methods are thread-safe and, except for {@link #declare}, non-blocking. Stages complete
 * and listeners run on the store's thread, which must not be blocked; hand longer work to another
 * executor.
 */
@ProviderType
public interface Store {
    /**
     * Returns the named map, which is empty if it has never been written to.
     *
     * @param name a lower-case letter followed by up to 61 lower-case letters, digits or {@code . _
     *     -}
     */
    RecordMap map(String name);

    /**
     * Charges the records and tombstones of a map to their realms. Those of an undeclared map are
     * charged to the master realm, so declare every map that clients of other realms can fill. Call
     * this before the first write; it blocks while the existing records are counted. A declaration
     * lasts until another one replaces it. A store without quotas ignores it.
     */
    default void declare(StoredMap map) {}

    /**
     * Commits changes atomically. The stage completes once they will survive a machine crash; only
     * then do they become visible. Commits are applied in call order. Readers may observe the
     * changes of a commit one at a time. If a key is changed more than once, the last change wins.
     *
     * <p>On error the stage fails with {@link StoreException}. Unless the reason is {@link
     * StoreException.Reason#OVERLOADED} or {@link StoreException.Reason#QUOTA_EXCEEDED}, the
     * changes may or may not be present after a restart.
     *
     * @throws IllegalArgumentException if a map name, key or value is invalid; nothing is changed
     */
    CompletionStage<Void> commit(List<Change> changes);

    /** Like {@link #commit(List)}, which uses {@link WriteOrigin#USER}, with an explicit origin. */
    default CompletionStage<Void> commit(List<Change> changes, WriteOrigin origin) {
        return commit(changes);
    }

    /**
     * Like {@link #commit(List, WriteOrigin)}, but only if the given records still have the
     * expected values. Use it for read-modify-write: an unconditional commit would silently
     * overwrite a change that arrived from another node after the read.
     *
     * <p>The comparison is atomic with respect to replicated changes. It may miss local commits
     * that have not completed, so callers must not overlap their own commits to these records.
     *
     * @param expected the values that were read; {@code null} for an absent or corrupt record
     * @return {@code false} if a record differs, in which case nothing was changed
     */
    default CompletionStage<Boolean> compareAndCommit(
            List<Change> expected, List<Change> changes, WriteOrigin origin) {
        for (Change record : expected) {
            byte[] current;
            try {
                current = map(record.map()).get(record.key()).orElse(null);
            } catch (CorruptRecordException e) {
                current = null;
            }
            if (!Arrays.equals(current, record.value())) {
                return CompletableFuture.completedStage(false);
            }
        }
        return commit(changes, origin).thenApply(done -> true);
    }

    /**
     * Reports that the master realm and its administrator are stored. Until then, only the node
     * that initializes a cluster offers this service, so they are generated once. Called by the
     * security bundle; idempotent. The stage fails like that of {@link #commit(List)}.
     */
    default CompletionStage<Void> completeBootstrap() {
        return CompletableFuture.completedStage(null);
    }

    /**
     * Returns whether this node has discarded the records of this instance to join another cluster.
     * Commits then fail, the service is unregistered, and a new one offers the cluster's records.
     */
    default boolean isDiscarded() {
        return false;
    }

    /** Returns the name of this node in its cluster, which is empty without the cluster bundle. */
    default String nodeName() {
        return "";
    }

    /**
     * Returns the names of the other nodes that replicate this store. A stopped or unreachable node
     * is included until it is removed from the cluster.
     */
    default Set<String> peerNames() {
        return Set.of();
    }

    /** Returns the names of the nodes that were removed from the cluster and have not rejoined. */
    default Set<String> removedNodeNames() {
        return Set.of();
    }

    /**
     * Returns an opaque name for the latest change of a record and those concurrent with it, for
     * {@link #hasReceived} on other nodes. Empty if the record is not replicated.
     */
    default String version(String map, String key) {
        return "";
    }

    /**
     * Returns {@code false} while a change of a record, or a change that preceded it, may still
     * arrive from another node. Afterwards, the absence of the record proves that it was removed.
     *
     * @param version the result of {@link #version} on any node; may be untrusted
     */
    default boolean hasReceived(String map, String key, String version) {
        return true;
    }

    /**
     * Returns {@code false} while changes may still arrive that another node committed before or
     * together with the latest change or removal of a record.
     */
    default boolean isSettled(String map, String key) {
        return true;
    }

    /**
     * Returns an ID that changes on all nodes when one of them {@linkplain #restore restores} a
     * backup. The new ID is visible once a record that the restore has changed {@linkplain
     * #isSettled is settled}.
     *
     * @return empty while the changes of a restore are arriving
     */
    default Optional<String> lastRestoreId() {
        return Optional.of("");
    }

    /** Returns an ID that all nodes share, and that changes if all their stores are deleted. */
    default String clusterId() {
        return "";
    }

    /**
     * Returns whether this store has caught up with a reachable node at least once since their
     * current connection was opened.
     */
    default boolean isSyncedWith(String node) {
        return true;
    }

    /**
     * Adds a listener that is notified of each subsequent commit, in order, once it is durable.
     * While the local disk cannot be written, commits of other nodes are durable only there.
     */
    ListenerRegistration listen(ChangeListener listener);

    /**
     * Returns a random ID of the store's history. It changes whenever acknowledged changes may have
     * been lost: in a new store, after {@link #restore} and after a salvage.
     */
    String incarnation();

    /**
     * Writes a point-in-time snapshot of all records to a new file while the store stays online.
     * The file is encrypted if a backup key is configured.
     */
    CompletionStage<BackupSummary> backup(Path file);

    /**
     * Replaces all records with those of a backup in one commit; listeners receive only the
     * differences. The stage fails with {@link StoreException}, and nothing is changed, if the
     * backup is corrupt, has a newer format or is encrypted with another key.
     */
    CompletionStage<BackupSummary> restore(Path file);

    /** A listener for commits. */
    @ConsumerType
    interface ChangeListener {
        /** Called with all changes of a commit once they are durable and visible to readers. */
        void committed(List<Change> changes);
    }
}
