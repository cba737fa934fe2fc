package io.patchbay.security.operation;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.security.record.RealmReader;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordTransaction;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.RoleNameFormat;
import io.patchbay.wamp.Uri;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** Management operations for a realm's groups. Thread-safe. */
public final class GroupOperations {
    private static final Set<String> IMMUTABLE_FIELDS = Set.of("name");

    private final OperationExecutor executor;

    public GroupOperations(OperationExecutor executor) {
        this.executor = executor;
    }

    public CompletionStage<Map<String, Object>> add(Uri realm, Map<String, Object> data) {
        return executor.submit(
                (transaction, events) -> {
                    GroupRecord group = read(transaction, realm, OperationExecutor.cursor(data));
                    if (transaction.bytes(RecordId.group(realm, group.name())).isPresent()) {
                        throw new OperationRejectedException(
                                OperationRejectedException.ALREADY_EXISTS,
                                "group '" + group.name() + "' already exists");
                    }
                    put(transaction, realm, group);
                    events.add(event(realm, "added", group.name()));
                    return group.toJson();
                });
    }

    /** Updates the given fields and leaves the others unchanged. */
    public CompletionStage<Map<String, Object>> update(
            Uri realm, String name, Map<String, Object> data) {
        return executor.submit(
                (transaction, events) -> {
                    GroupRecord current = find(transaction, realm, name);
                    ConfigReader merged =
                            OperationExecutor.merge(current.toJson(), data, IMMUTABLE_FIELDS);
                    GroupRecord group = read(transaction, realm, merged);
                    put(transaction, realm, group);
                    events.add(event(realm, "updated", group.name()));
                    return group.toJson();
                });
    }

    public CompletionStage<Void> addGroups(Uri realm, String name, Collection<String> groups) {
        return updateMembership(realm, name, current -> union(current, groups));
    }

    public CompletionStage<Void> removeGroups(Uri realm, String name, Collection<String> groups) {
        return updateMembership(realm, name, current -> difference(current, groups));
    }

    private CompletionStage<Void> updateMembership(
            Uri realm, String name, UnaryOperator<List<String>> change) {
        return executor.execute(
                (transaction, events) -> {
                    GroupRecord current = find(transaction, realm, name);
                    List<String> groups = change.apply(current.groups());
                    ConfigReader merged =
                            OperationExecutor.merge(
                                    current.toJson(), Map.of("groups", groups), IMMUTABLE_FIELDS);
                    put(transaction, realm, read(transaction, realm, merged));
                    events.add(event(realm, "updated", current.name()));
                });
    }

    static List<String> union(List<String> current, Collection<String> added) {
        var all = new LinkedHashSet<>(current);
        added.forEach(name -> all.add(PrincipalNames.normalize(name)));
        return List.copyOf(all);
    }

    static List<String> difference(List<String> current, Collection<String> removed) {
        var remaining = new ArrayList<>(current);
        removed.forEach(name -> remaining.remove(PrincipalNames.normalize(name)));
        return remaining;
    }

    /** Deletes a group, its grants, and the memberships of other groups in it. */
    public CompletionStage<Void> remove(Uri realm, String name) {
        return executor.execute(
                (transaction, events) -> {
                    GroupRecord group = find(transaction, realm, name);
                    transaction.remove(RecordId.group(realm, group.name()));
                    for (GroupRecord other : transaction.groups(realm).values()) {
                        if (other.groups().contains(group.name())) {
                            put(transaction, realm, withoutParent(other, group.name()));
                        }
                    }
                    removeGrants(transaction, realm, RoleNameFormat.group(group.name()));
                    events.add(event(realm, "deleted", group.name()));
                });
    }

    private static GroupRecord withoutParent(GroupRecord group, String name) {
        return new GroupRecord(
                group.name(), difference(group.groups(), List.of(name)), group.meta());
    }

    static void removeGrants(RecordTransaction transaction, Uri realm, String role) {
        var toRemove = new ArrayList<RecordId>();
        transaction.forEach(
                RecordId.GRANTS,
                RecordId.prefix(realm),
                (id, value) ->
                        RecordView.read(id, value, GrantRecord::readStored)
                                .filter(grant -> grant.role().equals(role))
                                .ifPresent(grant -> toRemove.add(id)));
        toRemove.forEach(transaction::remove);
    }

    public Map<String, Object> get(Uri realm, String name) {
        return find(executor.records(), realm, name).toJson();
    }

    public List<Map<String, Object>> list(Uri realm) {
        RecordView records = executor.records();
        OperationExecutor.requireRealm(records, realm);
        return records.groups(realm).values().stream().map(GroupRecord::toJson).toList();
    }

    private static GroupRecord find(RecordView records, Uri realm, String name) {
        OperationExecutor.requireRealm(records, realm);
        GroupRecord group = records.groups(realm).get(PrincipalNames.normalize(name));
        if (group == null) {
            throw new OperationRejectedException(
                    OperationRejectedException.NOT_FOUND, "group '" + name + "' does not exist");
        }
        return group;
    }

    private static GroupRecord read(RecordView records, Uri realm, ConfigReader data) {
        return new RealmReader(records).group(OperationExecutor.requireRealm(records, realm), data);
    }

    private static void put(RecordTransaction transaction, Uri realm, GroupRecord group) {
        transaction.put(RecordId.group(realm, group.name()), group.toJson());
    }

    private static SecurityEvent event(Uri realm, String eventType, String name) {
        return new SecurityEvent(
                realm, "bondy.group." + eventType, List.of(realm.toString(), name));
    }
}
