package io.patchbay.security.operation;

import io.patchbay.security.record.PrincipalNames;
import io.patchbay.security.record.RealmReader;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordTransaction;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.SourceRecord;
import io.patchbay.wamp.Uri;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Creates realms on demand when clients try to join them. Thread-safe. */
public final class RealmAutoCreator {
    private static final String MARKER_PREFIX = "requested/";

    private final OperationExecutor executor;

    public RealmAutoCreator(OperationExecutor executor) {
        this.executor = executor;
    }

    /**
     * Creates a realm unless it exists.
     *
     * @param prototype the realm's prototype, if any
     * @param maxRealms the maximum number of auto-created realms
     * @return whether the realm was created
     */
    public CompletionStage<Boolean> create(Uri uri, Optional<Uri> prototype, int maxRealms) {
        return executor.submit(
                (transaction, events) -> {
                    if (transaction.realm(uri).isPresent()) {
                        return false;
                    }
                    if (countAutoCreated(transaction) >= maxRealms) {
                        throw new OperationRejectedException(
                                OperationRejectedException.TOO_MANY_REQUESTS,
                                "the limit of %d auto-created realms has been reached"
                                        .formatted(maxRealms));
                    }
                    transaction.put(
                            RecordId.realm(uri), newRealm(transaction, uri, prototype).toJson());
                    prototype.ifPresent(
                            prototypeUri -> copyAnonymousSources(transaction, prototypeUri, uri));
                    transaction.put(markerId(uri), new byte[] {'1'});
                    events.add(RealmOperations.event("created", uri));
                    return true;
                });
    }

    private static RecordId markerId(Uri uri) {
        return RecordId.internal(MARKER_PREFIX + uri);
    }

    /** Counts the auto-created realms and removes the markers of deleted ones. */
    private static int countAutoCreated(RecordTransaction transaction) {
        var staleMarkers = new ArrayList<RecordId>();
        var count = new int[1];
        transaction.forEach(
                RecordId.INTERNAL,
                MARKER_PREFIX,
                (id, value) -> {
                    Uri realm = Uri.of(id.key().substring(MARKER_PREFIX.length()));
                    if (transaction.bytes(RecordId.realm(realm)).isPresent()) {
                        count[0]++;
                    } else {
                        staleMarkers.add(id);
                    }
                });
        staleMarkers.forEach(transaction::remove);
        return count[0];
    }

    private static RealmRecord newRealm(
            RecordTransaction transaction, Uri uri, Optional<Uri> prototype) {
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("uri", uri.toString());
        prototype.ifPresent(prototypeUri -> data.put("prototype_uri", prototypeUri.toString()));
        return new RealmReader(transaction)
                .read(List.of(OperationExecutor.cursor(data)))
                .get(0)
                .realm();
    }

    /** Copies the sources for anonymous clients, which are not inherited from a prototype. */
    private static void copyAnonymousSources(RecordTransaction transaction, Uri from, Uri to) {
        var sources = new ArrayList<SourceRecord>();
        transaction.forEach(
                RecordId.SOURCES,
                RecordId.prefix(from),
                (id, value) ->
                        RecordView.read(id, value, SourceRecord::readStored)
                                .filter(
                                        source ->
                                                source.username().equals(PrincipalNames.ANONYMOUS))
                                .ifPresent(sources::add));
        for (SourceRecord source : sources) {
            transaction.put(RecordId.source(to, source), source.toJson());
        }
    }
}
