package io.patchbay.security.operation;

import static io.patchbay.api.management.ManagementError.TOO_MANY_REQUESTS;

import io.patchbay.api.management.ManagementError;
import io.patchbay.security.definition.RealmReader;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.SourceRecord;
import io.patchbay.security.repository.RecordTransaction;
import io.patchbay.wamp.Uri;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Creates realms on demand when clients try to join them. Thread-safe. */
public record RealmAutoCreator(OperationExecutor executor) {
    private static final String MARKER_PREFIX = "requested/";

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
                        throw ManagementError.exception(
                                TOO_MANY_REQUESTS,
                                "the limit of %d auto-created realms has been reached"
                                        .formatted(maxRealms));
                    }
                    transaction.put(
                            RecordId.realm(uri), newRealm(transaction, uri, prototype).toJson());
                    prototype.ifPresent(
                            prototypeUri -> copyAnonymousSources(transaction, prototypeUri, uri));
                    transaction.put(RecordId.internal(MARKER_PREFIX + uri), new byte[] {'1'});
                    events.add(RealmOperations.event("created", uri));
                    return true;
                });
    }

    /** Counts the auto-created realms and removes the markers of deleted ones. */
    private static int countAutoCreated(RecordTransaction transaction) {
        int count = 0;
        for (RecordId marker : transaction.ids(RecordId.INTERNAL, MARKER_PREFIX)) {
            Uri realm = Uri.of(marker.key().substring(MARKER_PREFIX.length()));
            if (transaction.contains(RecordId.realm(realm))) {
                count++;
            } else {
                transaction.remove(marker);
            }
        }
        return count;
    }

    private static RealmRecord newRealm(
            RecordTransaction transaction, Uri uri, Optional<Uri> prototype) {
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("uri", uri.toString());
        prototype.ifPresent(prototypeUri -> data.put("prototype_uri", prototypeUri.toString()));
        return new RealmReader(transaction).realm(RequestData.reader(data)).realm();
    }

    /** Copies the sources for anonymous clients, which are not inherited from a prototype. */
    private static void copyAnonymousSources(RecordTransaction transaction, Uri from, Uri to) {
        for (SourceRecord source : transaction.sources(from)) {
            if (source.username().equals(PrincipalNames.ANONYMOUS)) {
                transaction.put(RecordId.source(to, source), source.toJson());
            }
        }
    }
}
