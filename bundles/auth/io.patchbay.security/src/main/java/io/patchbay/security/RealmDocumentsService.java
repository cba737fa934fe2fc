package io.patchbay.security;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.store.RealmDocuments;
import io.patchbay.json.Json;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.Rejections;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.repository.RecordTransaction;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.wamp.Uri;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Stores the documents of plug-ins as records of their realm, whose lifetime they share. */
@Component
public final class RealmDocumentsService implements RealmDocuments {
    private final SecurityRepository records;
    private final OperationExecutor executor;

    @Activate
    public RealmDocumentsService(@Reference SecurityComponent security) {
        this(security.repository(), security.executor());
    }

    public RealmDocumentsService(SecurityRepository records, OperationExecutor executor) {
        this.records = records;
        this.executor = executor;
    }

    @Override
    public boolean hasRealm(Uri realm) {
        return records.contains(RecordId.realm(realm));
    }

    @Override
    public Set<Uri> realms() {
        return records.ids(RecordId.REALMS, "").stream()
                .map(RecordId::realm)
                .collect(Collectors.toSet());
    }

    @Override
    public Set<Uri> realms(String collection) {
        return Stream.concat(records.ids(RecordId.DOCUMENTS, "").stream(), corruptIds())
                .filter(id -> id.isDocumentOf(collection))
                .map(RecordId::realm)
                .collect(Collectors.toSet());
    }

    @Override
    public Map<String, Map<String, Object>> read(String collection, Uri realm) {
        String prefix = RecordId.document(realm, collection, "").key();
        var documents = new TreeMap<String, Map<String, Object>>();
        records.forEach(
                RecordId.DOCUMENTS,
                prefix,
                (id, value) -> {
                    String name = id.key().substring(prefix.length());
                    documents.put(
                            name, RecordView.read(id, value, ConfigReader::asMap).orElse(Map.of()));
                });
        corruptIds()
                .map(RecordId::key)
                .filter(key -> key.startsWith(prefix))
                .forEach(key -> documents.putIfAbsent(key.substring(prefix.length()), Map.of()));
        return documents;
    }

    private Stream<RecordId> corruptIds() {
        return records.corruptIds(RecordId.DOCUMENTS).stream();
    }

    @Override
    public CompletionStage<Void> commit(String collection, List<Change> changes) {
        checkName(collection);
        changes.forEach(change -> checkName(change.name()));
        return executor.execute(
                (transaction, events) ->
                        changes.forEach(change -> apply(transaction, collection, change)));
    }

    private static void checkName(String name) {
        if (name.isEmpty() || name.indexOf('\0') >= 0) {
            throw new IllegalArgumentException("a name is empty or contains NUL");
        }
    }

    private static void apply(RecordTransaction transaction, String collection, Change change) {
        RecordId id = RecordId.document(change.realm(), collection, change.name());
        if (change.document() == null) {
            transaction.remove(id);
        } else if (transaction.contains(RecordId.realm(change.realm()))) {
            // The canonical form would lose the order of the members.
            transaction.put(id, Json.write(change.document()));
        } else {
            throw Rejections.notFound("realm", change.realm());
        }
    }

    /** A change of a realm can hide or reveal its documents. */
    @Override
    public ListenerRegistration listen(String collection, Consumer<Uri> listener) {
        return records.listen(
                changes ->
                        changes.stream()
                                .map(RecordId::of)
                                .filter(
                                        id ->
                                                id.map().equals(RecordId.REALMS)
                                                        || id.isDocumentOf(collection))
                                .map(RecordId::realm)
                                .distinct()
                                .forEach(listener));
    }
}
