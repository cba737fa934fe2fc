package io.patchbay.security.operation;

import static io.patchbay.api.management.ManagementError.INVALID_VALUE;
import static io.patchbay.security.operation.OperationExecutor.requireRealm;
import static io.patchbay.security.operation.Rejections.ACTIVE_USERS;
import static io.patchbay.security.operation.Rejections.INCONSISTENT;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.management.ManagementError;
import io.patchbay.security.definition.RealmDefinition;
import io.patchbay.security.definition.RealmReader;
import io.patchbay.security.definition.UserDefinition;
import io.patchbay.security.definition.UserRecordBuilder;
import io.patchbay.security.key.KeyRing;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.InheritableSettings;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.repository.RecordTransaction;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Management operations for realms. Thread-safe. */
public record RealmOperations(OperationExecutor executor, AsyncPasswordHasher hasher) {
    private static final String SIGNING_KEYS = "private_keys";
    private static final Set<String> IMMUTABLE_FIELDS = Set.of("uri");
    private static final Set<String> DERIVED_FIELDS = Set.of("public_keys", "security_status");
    private static final Set<String> SECRET_FIELDS =
            Set.of("client_secret", "password", "secret", "headers");

    /** Creates a realm with its users, groups, sources and grants. */
    public CompletionStage<Map<String, Object>> create(Map<String, Object> data) {
        return RequestData.prepare(() -> hashPasswords(readNew(executor.records(), data)))
                .thenCompose(hashes -> create(data, hashes));
    }

    private CompletionStage<Map<String, Object>> create(
            Map<String, Object> data, Map<String, Map<String, Object>> hashes) {
        return executor.submit(
                (transaction, events) -> {
                    RealmRecord realm = put(transaction, readNew(transaction, data), hashes);
                    events.add(event("created", realm.uri()));
                    UnsecuredRealmSources.update(transaction, events, realm, data);
                    return RequestData.checkDerived(data, DERIVED_FIELDS, view(transaction, realm));
                });
    }

    /** Hashes the passwords of the realm's users and returns the hashes by username. */
    private CompletionStage<Map<String, Map<String, Object>>> hashPasswords(
            RealmDefinition definition) {
        CompletionStage<Map<String, Map<String, Object>>> result =
                CompletableFuture.completedStage(new HashMap<>());
        for (UserDefinition user : definition.users()) {
            String password = user.password();
            if (password != null) {
                result =
                        result.thenCombine(
                                hasher.hash(password, definition.realm()),
                                (hashes, hash) -> {
                                    hashes.put(user.username(), hash);
                                    return hashes;
                                });
            }
        }
        return result;
    }

    private static RealmDefinition readNew(RecordView records, Map<String, Object> data) {
        ConfigReader fields = RequestData.reader(RequestData.withoutFields(data, DERIVED_FIELDS));
        Uri uri = RealmRecord.readUri(fields.get("uri"));
        if (records.realm(uri).isPresent()) {
            throw Rejections.alreadyExists("realm", uri);
        }
        return new RealmReader(records).realm(fields);
    }

    private static RealmRecord put(
            RecordTransaction transaction,
            RealmDefinition definition,
            Map<String, Map<String, Object>> hashes) {
        RealmRecord realm = SigningKeyProvider.ensureKey(definition.realm());
        Uri uri = realm.uri();
        transaction.put(RecordId.realm(uri), realm.toJson());
        for (UserDefinition user : definition.users()) {
            UserOperations.checkNewSsoLink(transaction, uri, user);
            Uri sso = user.user().ssoRealmUri();
            Map<String, Object> password = hashes.getOrDefault(user.username(), Map.of());
            if (sso != null) {
                requireRealm(transaction, sso);
            }
            new UserRecordBuilder(transaction)
                    .build(uri, user, password, sso)
                    .forEach(transaction::put);
        }
        definition.policyRecords().forEach(transaction::put);
        return realm;
    }

    /**
     * Updates the given realm settings and leaves the others unchanged. Listed users and groups are
     * added or updated, and listed sources and grants are added. Nothing is removed.
     *
     * @param force whether a limit of a history rule may be lowered. With empty data, it confirms
     *     the limits of all rules, which a restored backup does not put in force.
     */
    public CompletionStage<Map<String, Object>> update(
            Uri uri, Map<String, Object> data, boolean force) {
        if (!data.containsKey("users")) {
            return update(uri, data, force, Map.of());
        }
        return RequestData.prepare(() -> hashPasswords(readUpdate(executor.records(), uri, data)))
                .thenCompose(hashes -> update(uri, data, force, hashes));
    }

    public CompletionStage<Map<String, Object>> update(Uri uri, Map<String, Object> data) {
        return update(uri, data, false);
    }

    private CompletionStage<Map<String, Object>> update(
            Uri uri,
            Map<String, Object> data,
            boolean force,
            Map<String, Map<String, Object>> hashes) {
        return executor.submit(
                (transaction, events) -> {
                    RealmDefinition definition = readUpdate(transaction, uri, data);
                    RealmRecord realm = SigningKeyProvider.ensureKey(definition.realm());
                    Optional<RealmRecord> stored = transaction.realm(uri);
                    if (!force && stored.filter(realm::lowersHistoryLimitOf).isPresent()) {
                        throw ManagementError.exception(
                                INVALID_VALUE,
                                "a lower history limit deletes events; confirm it with 'force'");
                    }
                    transaction.put(RecordId.realm(uri), realm.toJson());
                    transaction.markAssigned(
                            RecordId.realm(uri),
                            RealmRecord.FIELDS.stream().filter(data::containsKey));
                    // Beside a change, force confirms only that change. Reasserting the other
                    // rules would lower their logs' limits, and override concurrent edits.
                    if (force) {
                        var confirmed = new ArrayList<>(realm.rules().history());
                        if (!data.isEmpty()) {
                            stored.ifPresent(old -> confirmed.removeAll(old.rules().history()));
                        }
                        transaction.reassertHistoryRules(RecordId.realm(uri), confirmed);
                    }
                    putContents(transaction, events, definition, data, hashes);
                    UnsecuredRealmSources.update(transaction, events, realm, data);
                    events.add(event("updated", uri));
                    return RequestData.checkDerived(data, DERIVED_FIELDS, view(transaction, realm));
                });
    }

    private static RealmDefinition readUpdate(
            RecordView records, Uri uri, Map<String, Object> data) {
        // The master realm cannot be deleted, so an update replaces its unreadable record.
        RealmRecord previous =
                uri.equals(RealmRecord.MASTER)
                        ? records.realm(uri).orElseGet(RealmRecord::lockedMaster)
                        : requireRealm(records, uri);
        Map<String, Object> fields = updateFields(previous, data);
        List<ConfigReader> groups =
                RequestData.reader(data).get("groups").optionalItems("an array of groups");
        if (!groups.isEmpty()) {
            fields.put(
                    "groups",
                    groups.stream().map(group -> withStoredFields(records, uri, group)).toList());
        }
        ConfigReader merged = RequestData.merge(previous.toJson(), fields, IMMUTABLE_FIELDS);
        checkSecured(uri, merged);
        return new RealmReader(records).realm(merged);
    }

    /** Completes a group definition with the omitted fields of the stored group. */
    private static Map<String, Object> withStoredFields(
            RecordView records, Uri realm, ConfigReader group) {
        var fields = new LinkedHashMap<String, Object>(group.asMap());
        records.find(RecordId.group(realm, GroupRecord.read(group).name()), GroupRecord::read)
                .ifPresent(stored -> stored.toJson().forEach(fields::putIfAbsent));
        return fields;
    }

    /** Stores the listed records, each after those that it refers to. */
    private void putContents(
            RecordTransaction transaction,
            List<SecurityEvent> events,
            RealmDefinition definition,
            Map<String, Object> data,
            Map<String, Map<String, Object>> hashes) {
        Uri uri = definition.realm().uri();
        Map<RecordId, Map<String, Object>> records = definition.policyRecords();
        for (GroupRecord group : definition.groups()) {
            RecordId id = RecordId.group(uri, group.name());
            String change = transaction.contains(id) ? "updated" : "added";
            events.add(SecurityEvent.of(uri, "group." + change, group.name()));
            transaction.put(id, group.toJson());
            records.remove(id);
        }
        for (ConfigReader item :
                RequestData.reader(data).get("groups").optionalItems("an array of groups")) {
            GroupOperations.markAssigned(
                    transaction, uri, GroupRecord.read(item).name(), item.asMap());
        }
        putUsers(transaction, events, uri, data, hashes);
        records.forEach(transaction::put);
        definition
                .sources()
                .forEach(
                        each -> events.add(SecurityEvent.of(uri, "source.added", each.username())));
        definition
                .grants()
                .forEach(each -> events.add(SecurityEvent.of(uri, "grant.added", each.role())));
    }

    private void putUsers(
            RecordTransaction transaction,
            List<SecurityEvent> events,
            Uri realm,
            Map<String, Object> data,
            Map<String, Map<String, Object>> hashes) {
        var users = new UserOperations(executor, hasher).forCaller(0, RealmRecord.MASTER);
        for (ConfigReader item :
                RequestData.reader(data).get("users").optionalItems("an array of users")) {
            String name = PrincipalNames.normalize(item.get("username").asString());
            users.upsertOperation(realm, name, item.asMap(), hashes.getOrDefault(name, Map.of()))
                    .run(transaction, events);
        }
    }

    /**
     * Returns the fields to update. Secrets in {@code info} are hidden from callers, so they are
     * preserved if their enclosing object is sent without them.
     */
    private static Map<String, Object> updateFields(
            RealmRecord previous, Map<String, Object> data) {
        Map<String, Object> fields = RequestData.withoutFields(data, DERIVED_FIELDS);
        // Sending back a view must not turn the defaults into settings.
        fields.remove("password_opts", previous.effectivePasswordOpts());
        if (fields.get("info") instanceof Map<?, ?> info) {
            fields.put("info", withSecrets(info, previous.info()));
        }
        return fields;
    }

    private static Map<String, Object> withSecrets(Map<?, ?> info, Map<?, ?> previous) {
        var result = new LinkedHashMap<String, Object>();
        for (var field : info.entrySet()) {
            Object value = field.getValue();
            if (value instanceof Map<?, ?> inner
                    && previous.get(field.getKey()) instanceof Map<?, ?> previousInner) {
                value = withSecrets(inner, previousInner);
            }
            result.put(field.getKey().toString(), value);
        }
        for (var stored : previous.entrySet()) {
            if (isSecret(stored.getKey(), stored.getValue())
                    && !result.containsKey(stored.getKey())) {
                result.put(stored.getKey().toString(), stored.getValue());
            }
        }
        return result;
    }

    private static void checkSecured(Uri uri, ConfigReader data) {
        if (uri.equals(RealmRecord.MASTER)
                && Boolean.FALSE.equals(data.get("security_enabled").value())) {
            throw ManagementError.exception(
                    INVALID_VALUE, "the security of the master realm cannot be disabled");
        }
    }

    public CompletionStage<Map<String, Object>> setSecurityEnabled(Uri uri, boolean secured) {
        return update(uri, Map.of("security_enabled", secured));
    }

    /**
     * Deletes a realm and its contents.
     *
     * @param force whether to delete it even if it has users
     */
    public CompletionStage<Void> delete(Uri uri, boolean force) {
        return executor.execute(
                (transaction, events) -> {
                    if (!transaction.isStored(RecordId.realm(uri))) {
                        throw Rejections.notFound("realm", uri);
                    }
                    checkDeletable(transaction, uri);
                    if (!force
                            && !transaction.ids(RecordId.USERS, RecordId.prefix(uri)).isEmpty()) {
                        throw ManagementError.exception(
                                ACTIVE_USERS, "the realm '" + uri + "' has users");
                    }

                    transaction.remove(RecordId.realm(uri));
                    events.add(event("deleted", uri));
                });
    }

    private static void checkDeletable(RecordView records, Uri uri) {
        if (uri.equals(RealmRecord.MASTER)) {
            throw ManagementError.exception(INVALID_VALUE, "the master realm cannot be deleted");
        }
        for (RealmRecord other : loadAll(records)) {
            if (Objects.equals(uri, other.prototypeUri())
                    || Objects.equals(uri, other.inheritable().ssoRealmUri())
                    || (other.dynamicAuth().dependsOn(uri) && !other.uri().equals(uri))) {
                throw ManagementError.exception(
                        INCONSISTENT,
                        "realm '%s' depends on realm '%s'".formatted(other.uri(), uri));
            }
        }
    }

    private static List<RealmRecord> loadAll(RecordView records) {
        return records.findAll(RecordId.REALMS, "", RealmRecord::read);
    }

    public Map<String, Object> get(Uri uri) {
        RecordView records = executor.records();
        return view(records, requireRealm(records, uri));
    }

    public List<Map<String, Object>> list() {
        RecordView records = executor.records();
        return loadAll(records).stream().map(realm -> view(records, realm)).toList();
    }

    /** Returns whether grants are enforced, as set by the realm or else by its prototype. */
    public boolean isSecured(Uri uri) {
        RecordView records = executor.records();
        return isSecured(records, requireRealm(records, uri));
    }

    private static boolean isSecured(RecordView records, RealmRecord realm) {
        return !Boolean.FALSE.equals(records.effectiveSettings(realm).securityEnabled());
    }

    /** Returns the public view of a realm, with public keys but no private keys or secrets. */
    private static Map<String, Object> view(RecordView records, RealmRecord realm) {
        var view = new LinkedHashMap<>(realm.toJson());
        if (realm.uri().equals(RealmRecord.MASTER)) {
            // Like Bondy, report these defaults: the master realm has no prototype to inherit from.
            view.putIfAbsent("authmethods", InheritableSettings.MASTER_AUTHMETHODS);
            view.putIfAbsent("allow_connections", true);
        }
        view.remove(SIGNING_KEYS);
        view.put("public_keys", KeyRing.of(realm.uri(), realm.keys().signing()).publicKeys());
        view.remove("encryption_keys");
        view.remove("security_enabled");
        view.put("password_opts", realm.effectivePasswordOpts());
        view.put("info", withoutSecrets(realm.info()));
        view.put("security_status", isSecured(records, realm) ? "enabled" : "disabled");
        return view;
    }

    private static boolean isSecret(Object key, @Nullable Object value) {
        boolean isProxyWithPassword = key.equals("proxy") && String.valueOf(value).contains("@");
        return SECRET_FIELDS.contains(key) || isProxyWithPassword;
    }

    private static Map<String, Object> withoutSecrets(Map<?, ?> info) {
        var redacted = new LinkedHashMap<String, Object>();
        info.forEach(
                (key, value) -> {
                    if (!isSecret(key, value)) {
                        redacted.put(
                                key.toString(),
                                value instanceof Map<?, ?> nested ? withoutSecrets(nested) : value);
                    }
                });
        return redacted;
    }

    static SecurityEvent event(String eventType, Uri realm) {
        return new SecurityEvent(
                RealmRecord.MASTER, "bondy.realm." + eventType, List.of(realm.toString()));
    }
}
