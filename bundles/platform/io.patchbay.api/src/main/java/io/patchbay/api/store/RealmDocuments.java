package io.patchbay.api.store;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * An OSGi service that stores the JSON documents of plug-ins in realms. Thread-safe.
 *
 * <p>Like its users, a realm's documents are replicated, are part of backups, count towards its
 * share of the heap and are deleted with it. Of concurrent changes on different nodes, a removal
 * wins, and otherwise the latest.
 *
 * <p>A <em>collection</em> holds the documents of one plug-in. Its name should start with that of
 * the bundle.
 */
@ProviderType
public interface RealmDocuments {
    /** Returns whether a realm exists. */
    boolean hasRealm(Uri realm);

    /** Returns all realms. Must not run on an event loop. */
    Set<Uri> realms();

    /** Returns the realms that have documents of a collection. Must not run on an event loop. */
    Set<Uri> realms(String collection);

    /**
     * Returns the documents of a realm, sorted by name. One that cannot be decoded is logged and
     * returned as an empty map, so that the caller can fail closed. This decodes them, and must not
     * run on an event loop.
     */
    Map<String, Map<String, Object>> read(String collection, Uri realm);

    /**
     * Applies changes atomically on this node; other nodes may receive them one at a time. The
     * stage completes once they are durable and visible. It fails, with an exception that a
     * management procedure can pass on, if a realm does not exist or has no room, if a document
     * takes more than 4 MiB when decoded, or if the store cannot be written.
     *
     * @throws IllegalArgumentException if the collection or a name is empty or contains NUL
     */
    CompletionStage<Void> commit(String collection, List<Change> changes);

    /**
     * Adds a listener that receives each realm whose documents may have changed, on this or another
     * node. It runs on the store's thread and must not block.
     */
    ListenerRegistration listen(String collection, Consumer<Uri> listener);

    /**
     * A write or removal of one document.
     *
     * @param document JSON values, or {@code null} to remove the document
     */
    record Change(Uri realm, String name, @Nullable Map<String, Object> document) {}
}
