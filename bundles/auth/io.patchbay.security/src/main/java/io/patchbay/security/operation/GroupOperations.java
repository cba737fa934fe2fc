package io.patchbay.security.operation;

import static io.patchbay.security.operation.OperationExecutor.requireRealm;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.security.definition.RealmReader;
import io.patchbay.security.merge.Fact;
import io.patchbay.security.operation.OperationExecutor.Operation;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.repository.RecordTransaction;
import io.patchbay.spi.management.Outcome;
import io.patchbay.wamp.Uri;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/** Management operations for a realm's groups. Thread-safe. */
public record GroupOperations(OperationExecutor executor) {
    private static final Set<String> IMMUTABLE_FIELDS = Set.of("name");
    private static final Set<String> MUTABLE_FIELDS = Set.of(Fact.GROUPS, "meta");

    /** The built-in group of anonymous clients. It is listed, but neither stored nor editable. */
    private static final GroupRecord ANONYMOUS =
            new GroupRecord(PrincipalNames.ANONYMOUS, List.of(), Map.of());

    public CompletionStage<Map<String, Object>> add(Uri realm, Map<String, Object> data) {
        return executor.submit(
                (transaction, events) -> {
                    GroupRecord group = read(transaction, realm, RequestData.reader(data));
                    if (transaction.bytes(RecordId.group(realm, group.name())).isPresent()) {
                        throw Rejections.alreadyExists("group", group.name());
                    }
                    put(transaction, realm, group);
                    events.add(SecurityEvent.of(realm, "group.added", group.name()));
                    return Views.group(group);
                });
    }

    /** Updates the given fields and leaves the others unchanged. */
    public CompletionStage<Map<String, Object>> update(
            Uri realm, String name, Map<String, Object> data) {
        Operation<Map<String, Object>> update =
                updateOperation(realm, name, current -> data, List.of());
        return executor.submit(
                (transaction, events) -> {
                    Map<String, Object> view = update.run(transaction, events);
                    markAssigned(transaction, realm, PrincipalNames.normalize(name), data);
                    return view;
                });
    }

    static void markAssigned(
            RecordTransaction transaction, Uri realm, String name, Map<String, Object> data) {
        transaction.markAssigned(
                RecordId.group(realm, name), MUTABLE_FIELDS.stream().filter(data::containsKey));
    }

    public CompletionStage<Map<String, Object>> addGroups(
            Uri realm, String name, Collection<String> groups) {
        return executor.submit(
                updateOperation(
                        realm,
                        name,
                        current -> Map.of("groups", union(current.groups(), groups)),
                        List.of()));
    }

    public CompletionStage<Outcome> removeGroups(
            Uri realm, String name, Collection<String> groups) {
        Operation<Map<String, Object>> update =
                updateOperation(
                        realm,
                        name,
                        current -> Map.of("groups", difference(current.groups(), groups)),
                        groups);
        return executor.submit(
                (transaction, events) -> {
                    List<String> before = find(transaction, realm, name).groups();
                    return Outcome.ofRemoval(
                                    PrincipalNames.normalize(groups),
                                    before,
                                    "the groups of group '" + name + "'")
                            .withResult(update.run(transaction, events));
                });
    }

    private static Operation<Map<String, Object>> updateOperation(
            Uri realm,
            String name,
            Function<GroupRecord, Map<String, Object>> changes,
            Collection<String> removedGroups) {
        return (transaction, events) -> {
            GroupRecord current = find(transaction, realm, name);
            ConfigReader merged =
                    RequestData.merge(current.toJson(), changes.apply(current), IMMUTABLE_FIELDS);
            GroupRecord group = read(transaction, realm, merged);
            put(transaction, realm, group);
            transaction.reassert(RecordId.group(realm, group.name()), "groups", removedGroups);
            events.add(SecurityEvent.of(realm, "group.updated", group.name()));
            return Views.group(group);
        };
    }

    static List<String> union(List<String> current, Collection<String> added) {
        var all = new LinkedHashSet<>(current);
        added.forEach(name -> all.add(PrincipalNames.normalize(name)));
        return List.copyOf(all);
    }

    static List<String> difference(List<String> current, Collection<String> removed) {
        var remaining = new LinkedHashSet<>(current);
        removed.forEach(name -> remaining.remove(PrincipalNames.normalize(name)));
        return List.copyOf(remaining);
    }

    /** Deletes a group, its grants, and the memberships of users and other groups in it. */
    public CompletionStage<Void> remove(Uri realm, String name) {
        return executor.execute(
                (transaction, events) -> {
                    requireRealm(transaction, realm);
                    RecordId id = RecordId.group(realm, PrincipalNames.normalize(name));
                    if (!transaction.isStored(id)) {
                        throw Rejections.notFound("group", name);
                    }
                    transaction.remove(id);
                    events.add(SecurityEvent.of(realm, "group.deleted", id.name()));
                });
    }

    public Map<String, Object> get(Uri realm, String name) {
        RecordView records = executor.records();
        requireRealm(records, realm);
        boolean isAnonymous = PrincipalNames.normalize(name).equals(ANONYMOUS.name());
        return Views.group(isAnonymous ? ANONYMOUS : find(records, realm, name));
    }

    public List<Map<String, Object>> list(Uri realm) {
        RecordView records = executor.records();
        requireRealm(records, realm);
        return Stream.concat(records.groups(realm).values().stream(), Stream.of(ANONYMOUS))
                .map(Views::group)
                .toList();
    }

    private static GroupRecord find(RecordView records, Uri realm, String name) {
        requireRealm(records, realm);
        return records.find(
                        RecordId.group(realm, PrincipalNames.normalize(name)), GroupRecord::read)
                .orElseThrow(() -> Rejections.notFound("group", name));
    }

    private static GroupRecord read(RecordView records, Uri realm, ConfigReader data) {
        return new RealmReader(records).group(requireRealm(records, realm), data);
    }

    private static void put(RecordTransaction transaction, Uri realm, GroupRecord group) {
        transaction.put(RecordId.group(realm, group.name()), group.toJson());
    }
}
