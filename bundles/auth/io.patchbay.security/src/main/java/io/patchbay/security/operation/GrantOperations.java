package io.patchbay.security.operation;

import static io.patchbay.security.operation.OperationExecutor.requireRealm;

import io.patchbay.security.definition.RealmReader;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.repository.RecordTransaction;
import io.patchbay.spi.management.Outcome;
import io.patchbay.wamp.Uri;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Management operations for a realm's permission grants. Thread-safe. */
public record GrantOperations(OperationExecutor executor) {

    /**
     * Adds grants to the existing ones. A grant with the effect {@code deny} denies its
     * permissions.
     */
    public CompletionStage<Void> create(Uri realm, Map<String, Object> data) {
        return executor.execute(
                (transaction, events) -> {
                    List<GrantRecord> grants = read(transaction, realm, data);
                    GrantRecord.validateNew(RequestData.reader(data));
                    for (GrantRecord grant : grants) {
                        put(transaction, realm, grant);
                        events.add(SecurityEvent.of(realm, "grant.added", grant.role()));
                    }
                });
    }

    /**
     * Reverts a {@link #create} with the same data, and reports the first grant that is missing.
     */
    public CompletionStage<Outcome> revoke(Uri realm, Map<String, Object> data) {
        return executor.submit(
                (transaction, events) -> {
                    String message = "";
                    boolean isChanged = false;
                    for (GrantRecord grant :
                            GrantRecord.mergeByKey(read(transaction, realm, data))) {
                        SortedSet<String> missing = revoke(transaction, realm, grant);
                        if (missing.size() < grant.permissions().size()) {
                            isChanged = true;
                            events.add(SecurityEvent.of(realm, "grant.deleted", grant.role()));
                        }
                        if (message.isEmpty() && !missing.isEmpty()) {
                            message =
                                    explainMissing(
                                            transaction, realm, grant.withPermissions(missing));
                        }
                    }
                    return message.isEmpty()
                            ? Outcome.of(isChanged, "no permission or resource was given")
                            : new Outcome(isChanged, message, List.of());
                });
    }

    /** Revokes a grant and returns those of its permissions that did not exist. */
    private static SortedSet<String> revoke(
            RecordTransaction transaction, Uri realm, GrantRecord revoked) {
        var missing = new TreeSet<>(revoked.permissions());
        for (GrantRecord single : GrantRecord.splitByPermission(List.of(revoked))) {
            RecordId id = RecordId.grant(realm, single);
            if (transaction.isStored(id)) {
                missing.removeAll(single.permissions());
            }
            transaction.revoke(id);
        }
        return missing;
    }

    private static String explainMissing(RecordView records, Uri realm, GrantRecord missing) {
        String message = "no grant " + describe(missing);
        Uri prototype = requireRealm(records, realm).prototypeUri();
        if (prototype != null && records.grants(prototype).stream().anyMatch(missing::overlaps)) {
            return message + " in this realm; it is inherited from " + prototype;
        }
        return GrantRecord.mergeByKey(records.grants(realm)).stream()
                .max(
                        Comparator.comparingLong((GrantRecord grant) -> equalFields(grant, missing))
                                .thenComparingInt(
                                        grant ->
                                                GrantRecord.commonPrefixLength(
                                                        grant.uri(), missing.uri())))
                .map(nearest -> message + "; the nearest " + describe(nearest))
                .orElse(message);
    }

    private static long equalFields(GrantRecord first, GrantRecord second) {
        return Stream.of(
                        first.role().equals(second.role()),
                        first.denies() == second.denies(),
                        first.uri().startsWith(second.uri())
                                || second.uri().startsWith(first.uri()),
                        !Collections.disjoint(first.permissions(), second.permissions()))
                .filter(isEqual -> isEqual)
                .count();
    }

    private static String describe(GrantRecord grant) {
        return "%s %s to %s on '%s' (%s)"
                .formatted(
                        grant.denies() ? "denies" : "allows",
                        String.join(",", grant.permissions()),
                        grant.role(),
                        grant.uri(),
                        grant.match().wireName());
    }

    public List<Map<String, Object>> list(Uri realm) {
        return loadAll(realm).stream().map(GrantOperations::view).toList();
    }

    /**
     * Returns the grants assigned directly to a role.
     *
     * @param role the role in {@link io.patchbay.security.record.RoleNameFormat} format
     */
    public List<Map<String, Object>> list(Uri realm, String role) {
        return loadAll(realm).stream()
                .filter(grant -> grant.role().equals(role))
                .map(GrantOperations::view)
                .toList();
    }

    /** Returns a grant in the format of the management API. */
    public static Map<String, Object> view(GrantRecord grant) {
        var view = new LinkedHashMap<>(grant.toJson());
        Map<String, Object> resource = new LinkedHashMap<>();
        resource.put("uri", view.remove("uri"));
        resource.put("match", view.remove("match"));
        view.put("resource", resource);
        return view;
    }

    private List<GrantRecord> loadAll(Uri realm) {
        requireRealm(executor.records(), realm);
        return GrantRecord.mergeByKey(executor.records().grants(realm));
    }

    private static List<GrantRecord> read(RecordView records, Uri realm, Map<String, Object> data) {
        return new RealmReader(records)
                .grants(requireRealm(records, realm), RequestData.reader(data));
    }

    private static void put(RecordTransaction transaction, Uri realm, GrantRecord grant) {
        for (GrantRecord single : GrantRecord.splitByPermission(List.of(grant))) {
            transaction.put(RecordId.grant(realm, single), single.toJson());
        }
    }
}
