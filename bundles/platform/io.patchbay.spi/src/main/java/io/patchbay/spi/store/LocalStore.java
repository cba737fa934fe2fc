package io.patchbay.spi.store;

import io.patchbay.api.listener.ListenerRegistration;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The unreplicated store on this node's disk. Only the replication bundle uses it, to provide the
 * cluster-wide {@link Store} for all other bundles. That service is available whenever this one is.
 */
@ProviderType
public interface LocalStore extends Store {
    /**
     * The record that an offline restore or salvage adds. Replication replaces it with a new {@link
     * #lastRestoreId}.
     */
    String RESTORED_MAP = "local.replication.restored";

    /** See {@link #RESTORED_MAP}. */
    String RESTORED_KEY = "offline";

    /** Returns the names of all non-empty maps, and possibly of empty ones. */
    Set<String> maps();

    /**
     * Validates changes as {@link #commit} does, without applying them.
     *
     * @throws IllegalArgumentException if a map name, key or value is invalid
     */
    void validate(List<Change> changes);

    /**
     * Like {@link #commit}, but for changes that were validated at their origin. Values may exceed
     * the local size limit.
     */
    CompletionStage<Void> commitPrevalidated(List<Change> changes);

    /**
     * Like {@link #commitPrevalidated}, but succeeds even if the disk cannot be written. The
     * changes are then visible and reported to listeners, and become durable when the store
     * recovers. Only for changes that are durable on another node.
     */
    CompletionStage<Void> commitOrRetain(List<Change> changes);

    /** Returns the error with which commits currently fail, or empty if the disk is usable. */
    Optional<StoreException> failure();

    /**
     * Starts a write for a client, unless the disk hangs. The result fails with {@link
     * StoreException.Reason#TIMED_OUT} if the disk hangs before the write completes. Unlike a
     * failed commit, such a write may still take effect.
     */
    default <T> CompletionStage<T> failOnStall(Supplier<CompletionStage<T>> write) {
        return write.get();
    }

    /**
     * Returns why the store lacks acknowledged commits and what an operator can do, or empty if it
     * is intact. A damaged store has a new incarnation, and starts with a consistent earlier state
     * or with no records. It must not be served, and its commits change only the memory.
     */
    Optional<String> damage();

    /**
     * Ends the {@link #damage} by replacing the files with the current records, which must include
     * those of another node. If the disk cannot be written, that becomes a {@link #failure}.
     */
    CompletionStage<Void> completeRepair();

    /** Adds an observer of all subsequent changes, including those of a restore. */
    ListenerRegistration observe(RecordObserver observer);

    /**
     * Runs an action on the calling thread while no record changes and no observer runs. Commits
     * wait for the action, so it must not wait for them.
     */
    void whileUnchanged(Runnable action);

    /** An observer of single records. It runs on the store's thread and must not block or throw. */
    @ConsumerType
    @FunctionalInterface
    interface RecordObserver {
        /**
         * Called when a change is visible, and before the next one is applied.
         *
         * @param previous the replaced value, or {@code null} if it was absent or corrupt
         */
        void changed(Change change, byte @Nullable [] previous);
    }
}
