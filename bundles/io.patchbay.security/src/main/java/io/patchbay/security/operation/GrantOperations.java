package io.patchbay.security.operation;

import static io.patchbay.security.operation.OperationExecutor.requireRealm;

import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.RealmReader;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordTransaction;
import io.patchbay.security.record.RecordView;
import io.patchbay.wamp.Uri;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;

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
                    GrantRecord.rejectUnknownPermissions(RequestData.reader(data));
                    for (GrantRecord grant : grants) {
                        put(transaction, realm, grant);
                        events.add(event(realm, "added", grant));
                    }
                });
    }

    /** Reverts a {@link #create} with the same data. Grants that do not exist are ignored. */
    public CompletionStage<Void> revoke(Uri realm, Map<String, Object> data) {
        return executor.execute(
                (transaction, events) -> {
                    for (GrantRecord grant : read(transaction, realm, data)) {
                        if (revoke(transaction, realm, grant)) {
                            events.add(event(realm, "deleted", grant));
                        }
                    }
                });
    }

    /** Revokes a grant and returns whether any of its permissions existed. */
    private static boolean revoke(RecordTransaction transaction, Uri realm, GrantRecord revoked) {
        Map<RecordId, GrantRecord> existing = transaction.grants(realm);
        existing.values().removeIf(grant -> !grant.overlaps(revoked));
        existing.forEach((id, grant) -> revoke(transaction, id, grant, revoked));
        return !existing.isEmpty();
    }

    /**
     * Removes the permissions from one record. A legacy record may hold further permissions, which
     * are kept.
     */
    private static void revoke(
            RecordTransaction transaction, RecordId id, GrantRecord existing, GrantRecord revoked) {
        var remaining = new TreeSet<>(existing.permissions());
        remaining.removeAll(revoked.permissions());
        if (remaining.isEmpty()) {
            transaction.remove(id);
        } else {
            transaction.put(id, existing.withPermissions(remaining).toJson());
        }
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
        return GrantRecord.mergeByKey(List.copyOf(executor.records().grants(realm).values()));
    }

    private static List<GrantRecord> read(RecordView records, Uri realm, Map<String, Object> data) {
        return new RealmReader(records)
                .grants(requireRealm(records, realm), RequestData.reader(data));
    }

    static SecurityEvent event(Uri realm, String eventType, GrantRecord grant) {
        return new SecurityEvent(
                realm, "bondy.grant." + eventType, List.of(realm.toString(), grant.role()));
    }

    private static void put(RecordTransaction transaction, Uri realm, GrantRecord grant) {
        for (GrantRecord single : GrantRecord.splitByPermission(List.of(grant))) {
            transaction.put(RecordId.grant(realm, single), single.toJson());
        }
    }
}
