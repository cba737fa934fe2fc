package io.patchbay.contracts;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.schema.SchemaCompiler;
import io.patchbay.api.session.WampException;
import io.patchbay.api.store.RealmDocuments;
import io.patchbay.api.store.RealmDocuments.Change;
import io.patchbay.contracts.DocumentReader.Origin;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * The catalogs of all realms, which follow the stored documents. One thread compiles and writes the
 * documents; reads are lock-free. While the store is being replaced, the catalogs stay as they are.
 * Thread-safe.
 */
final class StoredCatalog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoredCatalog.class);
    private static final String COLLECTION = "io.patchbay.contracts";

    private final SchemaCompiler compiler;
    private final ExecutorService worker =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().daemon().name("patchbay-contracts").factory());

    /** Only the realms that have documents. */
    private final Map<Uri, RealmCatalog> realms = new ConcurrentHashMap<>();

    /** The realms for which a reload is queued. */
    private final Set<Uri> stale = ConcurrentHashMap.newKeySet();

    private final List<Consumer<Uri>> listeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable RealmDocuments store;
    private ListenerRegistration registration = () -> {};

    StoredCatalog(SchemaCompiler compiler) {
        this.compiler = compiler;
    }

    /**
     * Loads the documents of a store, and follows their changes. Returns at once, because compiling
     * the schemas can take longer than the activation of a bundle may.
     *
     * @param onLoaded runs when the documents are in effect, unless the store is unbound before
     */
    synchronized void bind(RealmDocuments added, Runnable onLoaded) {
        registration.close();
        store = added;
        registration = added.listen(COLLECTION, this::onChanged);
        worker.execute(() -> loadAll(added, onLoaded));
    }

    private void loadAll(RealmDocuments added, Runnable onLoaded) {
        try {
            var affected = new HashSet<>(realms.keySet());
            affected.addAll(added.realms(COLLECTION));
            affected.forEach(this::reload);
        } catch (RuntimeException e) {
            LOG.error(
                    "Failed to read the stored interface documents; restart the contracts bundle to retry",
                    e);
            return;
        }
        synchronized (this) {
            if (added.equals(store)) {
                onLoaded.run();
            }
        }
    }

    synchronized void unbind(RealmDocuments removed) {
        if (removed.equals(store)) {
            registration.close();
            registration = () -> {};
            store = null;
        }
    }

    private RealmDocuments requireStore() {
        RealmDocuments current = store;
        if (current == null) {
            throw ManagementError.exception(WampError.UNAVAILABLE, "the store is not available");
        }
        return current;
    }

    RealmCatalog of(Uri realm) {
        return realms.getOrDefault(realm, RealmCatalog.EMPTY);
    }

    /** Like {@link #of}, but throws a {@link WampException} if there is no such realm. */
    RealmCatalog require(Uri realm) {
        if (!requireStore().hasRealm(realm)) {
            throw ManagementError.exception(
                    ManagementError.NOT_FOUND, "realm '" + realm + "' does not exist");
        }
        return of(realm);
    }

    Map<Uri, RealmCatalog> all() {
        return Collections.unmodifiableMap(realms);
    }

    /** Returns the sources of all documents by ID, each with the entries of all realms. */
    SortedMap<String, Map<String, Object>> sources() {
        var sources = new TreeMap<String, Map<String, Object>>();
        for (RealmCatalog catalog : new TreeMap<>(realms).values()) {
            for (InterfaceDocument part : catalog.documents()) {
                // The operator needs the ID of a corrupt document to delete it.
                Map<String, Object> json =
                        part.json().isEmpty()
                                ? Map.of("id", part.id(), InterfaceDocument.ENTRIES, List.of())
                                : part.json();
                sources.merge(part.id(), json, InterfaceDocument::join);
            }
        }
        return sources;
    }

    ListenerRegistration listen(Consumer<Uri> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Stores or replaces a document. The stage completes once it is in effect on this node. */
    CompletionStage<Void> load(Map<String, Object> json) {
        return submit(
                () -> {
                    requireStore(); // skips the work that is still queued when the bundle stops
                    InterfaceDocument document = parse(json);
                    document.entries().forEach(this::checkOwner);
                    replace(document.id(), document.splitByRealm());
                });
    }

    /** Removes a document from all realms. */
    CompletionStage<Void> delete(String id) {
        return submit(
                () -> {
                    if (realmsOf(id).isEmpty()) {
                        throw notFound(id);
                    }
                    // Another node may have extended the document to further realms.
                    commit(id, requireStore().realms(), Map.of());
                });
    }

    static WampException notFound(String id) {
        return ManagementError.exception(
                ManagementError.NOT_FOUND, "interface document '" + id + "' does not exist", "id");
    }

    private CompletionStage<Void> submit(Runnable task) {
        try {
            return CompletableFuture.runAsync(task, worker);
        } catch (RejectedExecutionException e) {
            throw stopping();
        }
    }

    private static WampException stopping() {
        return ManagementError.exception(WampError.UNAVAILABLE, "the contracts bundle is stopping");
    }

    private InterfaceDocument parse(Map<String, Object> json) {
        try {
            List<InterfaceDocument> loaded =
                    realms.values().stream().flatMap(realm -> realm.documents().stream()).toList();
            return DocumentReader.read(json, Origin.OPERATOR, compiler, loaded);
        } catch (ConfigException e) {
            throw ManagementError.exception(
                    e.isMissing()
                            ? ManagementError.MISSING_REQUIRED_VALUE
                            : ManagementError.INVALID_VALUE,
                    e.getMessage(),
                    e.path());
        }
    }

    private void checkOwner(CatalogEntry entry) {
        CatalogEntry existing = of(entry.realm()).get(entry.key());
        if (existing != null && !existing.source().equals(entry.source())) {
            throw ManagementError.exception(
                    ManagementError.ALREADY_EXISTS,
                    "%s of realm '%s' is already described by document '%s'"
                            .formatted(entry.key(), entry.realm(), existing.source()));
        }
    }

    private Set<Uri> realmsOf(String id) {
        var found = new HashSet<>(realms.keySet());
        found.removeIf(realm -> of(realm).document(id) == null);
        return found;
    }

    private void replace(String id, Map<Uri, Map<String, Object>> parts) {
        Set<Uri> affected = realmsOf(id);
        affected.addAll(parts.keySet());
        commit(id, affected, parts);
    }

    /** Stores the parts of a document, and removes it from the other affected realms. */
    private void commit(String id, Set<Uri> affected, Map<Uri, Map<String, Object>> parts) {
        var changes = new ArrayList<Change>();
        affected.forEach(realm -> changes.add(new Change(realm, id, parts.get(realm))));
        try {
            // Waiting lets the next document be checked against this one.
            requireStore().commit(COLLECTION, changes).toCompletableFuture().get();
        } catch (ExecutionException e) {
            throw new CompletionException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw stopping();
        }
        affected.forEach(this::reload);
    }

    private void onChanged(Uri realm) {
        if (!stale.add(realm)) {
            return;
        }
        try {
            worker.execute(
                    () -> {
                        stale.remove(realm);
                        reload(realm);
                    });
        } catch (RejectedExecutionException stopped) {
            stale.remove(realm);
        }
    }

    /** Compiles without the lock, so that the bundle can stop meanwhile. Runs on the worker. */
    private void reload(Uri realm) {
        RealmDocuments current = store;
        if (current == null) {
            return; // the next store is loaded as a whole
        }
        RealmCatalog previous = of(realm);
        var documents = new TreeMap<String, InterfaceDocument>();
        current.read(COLLECTION, realm)
                .forEach(
                        (id, json) ->
                                documents.put(id, read(realm, id, json, previous.document(id))));
        if (!List.copyOf(documents.values()).equals(List.copyOf(previous.documents()))) {
            publish(current, realm, documents);
        }
    }

    private synchronized void publish(
            RealmDocuments source, Uri realm, SortedMap<String, InterfaceDocument> documents) {
        if (!source.equals(store)) {
            return;
        }
        if (documents.isEmpty()) {
            realms.remove(realm);
        } else {
            realms.put(realm, new RealmCatalog(documents));
        }
        listeners.forEach(listener -> notify(listener, realm));
    }

    private InterfaceDocument read(
            Uri realm, String id, Map<String, Object> json, @Nullable InterfaceDocument previous) {
        if (previous != null && previous.json().equals(json)) {
            return previous;
        }
        try {
            return DocumentReader.read(json, Origin.STORE, compiler, List.of());
        } catch (RuntimeException | StackOverflowError e) {
            LOG.error(
                    "Failed to load stored interface document {} of realm {}: {}; this node rejects the calls and publications of the realm until it is replaced or deleted",
                    id,
                    realm,
                    e.getMessage());
            return new InterfaceDocument(id, json, List.of(), Map.of());
        }
    }

    private static void notify(Consumer<Uri> listener, Uri realm) {
        try {
            listener.accept(realm);
        } catch (RuntimeException e) {
            LOG.error("Listener failed on a change to the contracts of realm {}", realm, e);
        }
    }

    @Override
    public synchronized void close() {
        registration.close();
        store = null;
        worker.shutdown();
    }
}
