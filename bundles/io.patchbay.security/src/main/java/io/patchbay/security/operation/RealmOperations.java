package io.patchbay.security.operation;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.security.key.KeyRing;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.InheritableSettings;
import io.patchbay.security.record.RealmDefinition;
import io.patchbay.security.record.RealmReader;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordTransaction;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.SourceRecord;
import io.patchbay.security.record.UserDefinition;
import io.patchbay.security.record.UserRecordBuilder;
import io.patchbay.wamp.Uri;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Management operations for realms. Thread-safe. */
public final class RealmOperations {
    private static final Set<String> IMMUTABLE_FIELDS = Set.of("uri");
    private static final Set<String> DERIVED_FIELDS = Set.of("public_keys", "security_status");
    private static final Set<String> SECRET_FIELDS = Set.of("client_secret", "password", "secret");

    private final OperationExecutor executor;
    private final AsyncPasswordHasher hasher;

    public RealmOperations(OperationExecutor executor, AsyncPasswordHasher hasher) {
        this.executor = executor;
        this.hasher = hasher;
    }

    /** Creates a realm with its users, groups, sources and grants. */
    public CompletionStage<Map<String, Object>> create(Map<String, Object> data) {
        Map<String, Object> fields = OperationExecutor.withoutFields(data, DERIVED_FIELDS);
        return parseTree(fields)
                .thenCompose(this::hashPasswords)
                .thenCompose(
                        hashes ->
                                executor.submit(
                                        (transaction, events) -> {
                                            RealmDefinition tree =
                                                    read(
                                                            transaction,
                                                            OperationExecutor.cursor(fields));
                                            RealmRecord realm = create(transaction, tree, hashes);
                                            events.add(event("created", realm.uri()));
                                            return checkDerived(data, view(transaction, realm));
                                        }));
    }

    private CompletionStage<RealmDefinition> parseTree(Map<String, Object> data) {
        try {
            return CompletableFuture.completedStage(
                    read(executor.records(), OperationExecutor.cursor(data)));
        } catch (ConfigException e) {
            return CompletableFuture.failedStage(OperationRejectedException.of(e));
        } catch (OperationRejectedException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    /** Hashes the passwords of the realm's users and returns the hashes by username. */
    private CompletionStage<Map<String, Map<String, Object>>> hashPasswords(RealmDefinition tree) {
        CompletionStage<Map<String, Map<String, Object>>> result =
                CompletableFuture.completedStage(new HashMap<>());
        for (UserDefinition user : tree.users()) {
            String password = user.password();
            if (password != null) {
                result =
                        result.thenCombine(
                                hasher.hash(password, tree.realm()),
                                (hashes, hash) -> {
                                    hashes.put(user.user().username(), hash);
                                    return hashes;
                                });
            }
        }
        return result;
    }

    private static RealmDefinition read(RecordView records, ConfigReader data) {
        Uri uri = RealmRecord.readUri(data.get("uri"));
        if (records.realm(uri).isPresent()) {
            throw new OperationRejectedException(
                    OperationRejectedException.ALREADY_EXISTS,
                    "realm '" + uri + "' already exists");
        }
        return new RealmReader(records).read(List.of(data)).get(0);
    }

    private static RealmRecord create(
            RecordTransaction transaction,
            RealmDefinition tree,
            Map<String, Map<String, Object>> hashes) {
        RealmRecord realm = SigningKeyProvider.ensureKey(tree.realm());
        Uri uri = realm.uri();
        transaction.put(RecordId.realm(uri), realm.toJson());
        for (GroupRecord group : tree.groups()) {
            transaction.put(RecordId.group(uri, group.name()), group.toJson());
        }
        for (UserDefinition user : tree.users()) {
            UserOperations.checkNewSsoLink(transaction, uri, user);
            Uri sso = user.user().ssoRealmUri();
            Map<String, Object> password = hashes.getOrDefault(user.user().username(), Map.of());
            new UserRecordBuilder(
                            transaction, (username, clearText, targetRealm, previous) -> password)
                    .build(
                            realm,
                            user,
                            sso == null ? null : OperationExecutor.requireRealm(transaction, sso))
                    .forEach(transaction::put);
        }
        for (SourceRecord source : tree.sources()) {
            transaction.put(RecordId.source(uri, source), source.toJson());
        }
        for (GrantRecord grant : GrantRecord.splitByPermission(tree.grants())) {
            transaction.put(RecordId.grant(uri, grant), grant.toJson());
        }
        return realm;
    }

    private static Map<String, Object> checkDerived(
            Map<String, Object> data, Map<String, Object> view) {
        OperationExecutor.checkDerived(data, DERIVED_FIELDS, view);
        return view;
    }

    /** Updates the given realm settings and leaves the others unchanged. */
    public CompletionStage<Map<String, Object>> update(Uri uri, Map<String, Object> data) {
        return executor.submit(
                (transaction, events) -> {
                    RealmRecord previous = OperationExecutor.requireRealm(transaction, uri);
                    ConfigReader merged =
                            OperationExecutor.merge(
                                    previous.toJson(),
                                    updateFields(previous, data),
                                    IMMUTABLE_FIELDS);
                    checkSecured(uri, merged);
                    RealmRecord realm =
                            SigningKeyProvider.ensureKey(
                                    new RealmReader(transaction)
                                            .read(List.of(merged))
                                            .get(0)
                                            .realm());
                    rejectContentFields(merged);
                    transaction.put(RecordId.realm(uri), realm.toJson());
                    events.add(event("updated", uri));
                    return checkDerived(data, view(transaction, realm));
                });
    }

    /**
     * Returns the fields to update. Secrets in {@code info} are hidden from callers, so they are
     * preserved if their enclosing object is sent without them.
     */
    private static Map<String, Object> updateFields(
            RealmRecord previous, Map<String, Object> data) {
        Map<String, Object> fields = OperationExecutor.withoutFields(data, DERIVED_FIELDS);
        if (fields.get("info") instanceof Map<?, ?> info) {
            fields.put("info", withSecrets(info, previous.info()));
        }
        return fields;
    }

    private static Map<String, Object> withSecrets(Map<?, ?> info, Map<?, ?> previous) {
        var result = new LinkedHashMap<String, Object>();
        info.forEach(
                (key, value) ->
                        result.put(
                                key.toString(),
                                value instanceof Map<?, ?> inner
                                                && previous.get(key)
                                                        instanceof Map<?, ?> previousInner
                                        ? withSecrets(inner, previousInner)
                                        : value));
        for (String secret : SECRET_FIELDS) {
            Object storedSecret = previous.get(secret);
            if (storedSecret != null && !result.containsKey(secret)) {
                result.put(secret, storedSecret);
            }
        }
        return result;
    }

    /** Rejects users, groups, sources and grants, which have their own operations. */
    private static void rejectContentFields(ConfigReader data) {
        for (String field : List.of("users", "groups", "sources", "grants")) {
            if (data.has(field)) {
                throw data.get(field).invalid("no value (allowed only when creating a realm)");
            }
        }
    }

    private static void checkSecured(Uri uri, ConfigReader data) {
        if (uri.equals(RealmRecord.MASTER)
                && Boolean.FALSE.equals(data.get("security_enabled").value())) {
            throw new OperationRejectedException(
                    OperationRejectedException.INVALID_VALUE,
                    "the security of the master realm cannot be disabled");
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
                    OperationExecutor.requireRealm(transaction, uri);
                    checkDeletable(transaction, uri);
                    Set<RecordId> contents = contents(transaction, uri);
                    boolean hasUsers =
                            contents.stream().anyMatch(id -> id.map().equals(RecordId.USERS));
                    if (hasUsers && !force) {
                        throw new OperationRejectedException(
                                OperationRejectedException.ACTIVE_USERS,
                                "the realm '" + uri + "' has users");
                    }
                    contents.forEach(transaction::remove);
                    transaction.remove(RecordId.realm(uri));
                    events.add(event("deleted", uri));
                });
    }

    private static Set<RecordId> contents(RecordView records, Uri uri) {
        var ids = new LinkedHashSet<RecordId>();
        for (String map : RecordId.REALM_CONTENT_MAPS) {
            records.forEach(map, RecordId.prefix(uri), (id, value) -> ids.add(id));
        }
        return ids;
    }

    private static void checkDeletable(RecordView records, Uri uri) {
        if (uri.equals(RealmRecord.MASTER)) {
            throw new OperationRejectedException(
                    OperationRejectedException.INVALID_VALUE, "the master realm cannot be deleted");
        }
        for (RealmRecord other : loadAll(records)) {
            if (Objects.equals(uri, other.prototypeUri())
                    || Objects.equals(uri, other.inheritable().ssoRealmUri())) {
                throw new OperationRejectedException(
                        OperationRejectedException.INCONSISTENT,
                        "realm '%s' depends on realm '%s'".formatted(other.uri(), uri));
            }
        }
    }

    private static List<RealmRecord> loadAll(RecordView records) {
        var result = new ArrayList<RealmRecord>();
        records.forEach(
                RecordId.REALMS,
                "",
                (id, value) ->
                        RecordView.read(id, value, RealmRecord::read).ifPresent(result::add));
        return result;
    }

    public Map<String, Object> get(Uri uri) {
        RecordView records = executor.records();
        return view(records, OperationExecutor.requireRealm(records, uri));
    }

    public List<Map<String, Object>> list() {
        RecordView records = executor.records();
        return loadAll(records).stream().map(realm -> view(records, realm)).toList();
    }

    /** Returns whether grants are enforced, as set by the realm or else by its prototype. */
    public boolean isSecured(Uri uri) {
        RecordView records = executor.records();
        return isSecured(records, OperationExecutor.requireRealm(records, uri));
    }

    private static boolean isSecured(RecordView records, RealmRecord realm) {
        InheritableSettings settings = realm.inheritable();
        if (realm.prototypeUri() != null) {
            settings =
                    records.realm(realm.prototypeUri())
                            .map(RealmRecord::inheritable)
                            .map(realm.inheritable()::withFallback)
                            .orElse(settings);
        }
        return !Boolean.FALSE.equals(settings.securityEnabled());
    }

    /** Returns the public view of a realm, with public keys but no private keys or secrets. */
    private static Map<String, Object> view(RecordView records, RealmRecord realm) {
        var view = new LinkedHashMap<>(realm.toJson());
        view.remove("private_keys");
        view.put("public_keys", KeyRing.of(realm.uri(), realm.keys().signing()).publicKeys());
        view.remove("encryption_keys");
        view.remove("security_enabled");
        view.put("info", withoutSecrets(realm.info()));
        view.put("security_status", isSecured(records, realm) ? "enabled" : "disabled");
        return view;
    }

    private static Map<String, Object> withoutSecrets(Map<?, ?> info) {
        var redacted = new LinkedHashMap<String, Object>();
        info.forEach(
                (key, value) -> {
                    if (!SECRET_FIELDS.contains(key)) {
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
