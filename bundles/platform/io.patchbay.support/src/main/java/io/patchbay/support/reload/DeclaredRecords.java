package io.patchbay.support.reload;

import io.patchbay.spi.store.Change;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One valid version of a file, and the stored records to which it refers. {@link FileOwnership}
 * calls the methods from any thread, but one at a time.
 */
public interface DeclaredRecords {

    /** Returns the JSON value of each declaration, by a key that identifies its record. */
    Map<String, Object> declarations();

    /**
     * Returns a stored record in the form of a declaration, without the fields that the router
     * maintains.
     *
     * @return {@code null} if the record does not exist, or if it outlives its declaration and is
     *     not declared any more
     */
    @Nullable Object stored(String key);

    /**
     * Returns the other values that a declaration may have had in earlier versions of the file
     * without having been edited itself, such as the hashes of a password with other parameters.
     * May be slow.
     */
    default List<Object> equivalents(String key) {
        return List.of();
    }

    /** Returns the keys of the stored records that are corrupt. */
    Set<String> corruptKeys();

    /** Names a record for an operator, as in {@code relay edge}. */
    String describe(String key);

    /**
     * Returns why writing or deleting a record needs confirmation even though the file owns it.
     *
     * @param edits the keys of all records that would be written or deleted
     */
    default Optional<String> findHazard(String key, Set<String> edits) {
        return Optional.empty();
    }

    /**
     * Returns whether the file is expected to declare a record that the files of other nodes have
     * declared. An empty file is not, because it is the default.
     */
    default boolean covers(String key) {
        return !declarations().isEmpty();
    }

    /** Returns the keys of the stored records that are deleted together with a record. */
    default List<String> children(String key) {
        return List.of();
    }

    /** Returns whether a node has set up records of this kind, even if it had no declarations. */
    default boolean isInitialized() {
        return false;
    }

    /**
     * Writes and deletes records in one commit, and blocks until it is durable.
     *
     * @param bookkeeping further changes for the same commit
     * @throws io.patchbay.api.config.ConfigException if the declarations conflict with other
     *     records
     * @throws java.util.concurrent.CompletionException if the store rejects the commit
     */
    void commit(Set<String> writes, Set<String> removals, List<Change> bookkeeping);
}
