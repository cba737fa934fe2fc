package io.patchbay.security.operation;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.security.record.RealmReader;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordTransaction;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.RoleNameFormat;
import io.patchbay.security.record.SourceRecord;
import io.patchbay.security.record.UserDefinition;
import io.patchbay.security.record.UserRecord;
import io.patchbay.security.record.UserRecordBuilder;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Management operations for a realm's users. Thread-safe. */
public final class UserOperations {
    private static final String ADDED = "bondy.user.added";
    private static final Set<String> IMMUTABLE_FIELDS = Set.of("username", "sso_realm_uri");
    private static final Set<String> DERIVED_FIELDS =
            Set.of("has_password", "has_authorized_keys", "sso_enabled");

    private final OperationExecutor executor;
    private final AsyncPasswordHasher hasher;
    private final long callerSessionId;
    private final @Nullable Uri callerRealm;

    /** Creates operations that cannot change existing SSO credentials; see {@link #forCaller}. */
    public UserOperations(OperationExecutor executor, AsyncPasswordHasher hasher) {
        this(executor, hasher, 0, null);
    }

    private UserOperations(
            OperationExecutor executor,
            AsyncPasswordHasher hasher,
            long callerSessionId,
            @Nullable Uri callerRealm) {
        this.executor = executor;
        this.hasher = hasher;
        this.callerSessionId = callerSessionId;
        this.callerRealm = callerRealm;
    }

    /**
     * Returns operations on behalf of a session, which is not killed by changes to its own user.
     * Existing credentials in an SSO realm are shared with other realms, so they can be changed
     * only from the SSO realm, from the master realm, or with the old password.
     *
     * @param realm the session's realm
     */
    public UserOperations forCaller(long session, Uri realm) {
        return new UserOperations(executor, hasher, session, realm);
    }

    /** Returns whether the name is in use in the SSO realm and the caller may not write it. */
    private boolean isProtected(
            RecordTransaction transaction, Uri realm, Uri sso, String username) {
        return !Objects.equals(callerRealm, sso)
                && !Objects.equals(callerRealm, RealmRecord.MASTER)
                && (transaction.hasUser(sso, username)
                        || transaction.alias(sso, username).isPresent()
                        || isLinkedByOtherRealm(transaction, realm, sso, username));
    }

    /**
     * Rejects a new link that specifies credentials for an existing SSO user. The caller expects a
     * new account, but the existing one may have other credentials, set by another tenant.
     */
    static void checkNewSsoLink(RecordView records, Uri realm, UserDefinition user) {
        Uri sso = user.user().ssoRealmUri();
        String name = user.user().username();
        if (sso != null
                && user.hasCredentials()
                && records.hasUser(sso, name)
                && records.findUser(realm, name).map(UserRecord::ssoRealmUri).isEmpty()) {
            throw new OperationRejectedException(
                    OperationRejectedException.ALREADY_EXISTS,
                    "user '"
                            + name
                            + "' already exists in SSO realm "
                            + sso
                            + "; verify its owner, then link it without credentials");
        }
    }

    /** A link outlives a deleted SSO user, so recreating that user would take over the link. */
    private static boolean isLinkedByOtherRealm(
            RecordTransaction transaction, Uri ownRealm, Uri sso, String username) {
        var realms = new ArrayList<Uri>();
        transaction.forEach(RecordId.REALMS, "", (id, value) -> realms.add(id.realm()));
        return realms.stream()
                .filter(realm -> !realm.equals(ownRealm))
                .flatMap(realm -> transaction.findUser(realm, username).stream())
                .anyMatch(user -> Objects.equals(sso, user.ssoRealmUri()));
    }

    /** Adds a user, and also creates it in its SSO realm if it does not exist there. */
    public CompletionStage<Map<String, Object>> add(Uri realm, Map<String, Object> data) {
        return hashPassword(realm, data)
                .thenCompose(
                        passwordHash ->
                                executor.submit(
                                        (transaction, events) -> {
                                            UserDefinition user =
                                                    read(
                                                            transaction,
                                                            realm,
                                                            OperationExecutor.cursor(
                                                                    withoutDerived(data)));
                                            String name = user.user().username();
                                            if (transaction.hasUser(realm, name)) {
                                                throw new OperationRejectedException(
                                                        OperationRejectedException.ALREADY_EXISTS,
                                                        "user '" + name + "' already exists");
                                            }
                                            put(
                                                    transaction,
                                                    realm,
                                                    user,
                                                    passwordHash,
                                                    user.hasCredentials());
                                            events.add(
                                                    new SecurityEvent(realm, ADDED, List.of(name)));
                                            return checkDerived(
                                                    data, view(transaction, realm, name));
                                        }));
    }

    /** Updates the given fields and leaves the others unchanged. */
    public CompletionStage<Map<String, Object>> update(
            Uri realm, String username, Map<String, Object> data) {
        return update(realm, username, data, transaction -> {});
    }

    private CompletionStage<Map<String, Object>> update(
            Uri realm,
            String username,
            Map<String, Object> data,
            Consumer<RecordTransaction> precondition) {
        return hashPassword(realm, data)
                .thenCompose(
                        passwordHash ->
                                executor.submit(
                                        (transaction, events) -> {
                                            precondition.accept(transaction);
                                            applyUpdate(
                                                    transaction,
                                                    realm,
                                                    username,
                                                    withoutDerived(data),
                                                    passwordHash);
                                            String name =
                                                    find(transaction, realm, username).username();
                                            events.add(event(realm, "updated", name));
                                            if (changesCredentials(data)) {
                                                executor.markCredentialsChanged(
                                                        transaction, realm, name);
                                                events.add(
                                                        event(realm, "credentials_changed", name));
                                            }
                                            return checkDerived(
                                                    data, view(transaction, realm, name));
                                        }));
    }

    private static Map<String, Object> withoutDerived(Map<String, Object> data) {
        return OperationExecutor.withoutFields(data, DERIVED_FIELDS);
    }

    private static Map<String, Object> checkDerived(
            Map<String, Object> data, Map<String, Object> view) {
        OperationExecutor.checkDerived(data, DERIVED_FIELDS, view);
        return view;
    }

    private static boolean changesCredentials(Map<String, Object> data) {
        return data.containsKey("password") || data.containsKey("authorized_keys");
    }

    private void applyUpdate(
            RecordTransaction transaction,
            Uri realm,
            String username,
            Map<String, Object> data,
            Map<String, Object> passwordHash) {
        UserRecord previous = find(transaction, realm, username);
        UserDefinition user =
                read(
                        transaction,
                        realm,
                        OperationExecutor.merge(editableFields(previous), data, IMMUTABLE_FIELDS));
        previous.aliases().stream()
                .filter(alias -> !user.user().aliases().contains(alias))
                .forEach(alias -> transaction.remove(RecordId.alias(realm, alias)));
        put(
                transaction,
                realm,
                user,
                passwordHash,
                user.hasCredentials() || changesCredentials(data));
    }

    /** Returns the stored fields that are valid input for an update. */
    private static Map<String, Object> editableFields(UserRecord user) {
        var fields = new LinkedHashMap<>(user.toJson());
        fields.keySet().retainAll(UserRecord.fieldNames());
        if (user.ssoRealmUri() != null) {
            fields.remove("authorized_keys");
        }
        return fields;
    }

    public CompletionStage<Map<String, Object>> enable(Uri realm, String username) {
        return update(realm, username, Map.of("enabled", true));
    }

    public CompletionStage<Map<String, Object>> disable(Uri realm, String username) {
        return update(realm, username, Map.of("enabled", false));
    }

    public boolean isEnabled(Uri realm, String username) {
        return find(executor.records(), realm, username).isEnabled();
    }

    /**
     * Changes a user's password.
     *
     * @param oldPassword the current password, or {@code null} to skip its verification
     */
    public CompletionStage<Void> changePassword(
            Uri realm, String username, String password, @Nullable String oldPassword) {
        Map<String, Object> data = Map.of("password", password);
        if (oldPassword == null) {
            return update(realm, username, data).thenApply(user -> null);
        }
        var authorized = new UserOperations(executor, hasher, callerSessionId, RealmRecord.MASTER);
        return verifyOldPassword(realm, username, oldPassword)
                .thenCompose(unchanged -> authorized.update(realm, username, data, unchanged))
                .thenApply(user -> null);
    }

    /**
     * Verifies the old password. Returns a check that the name still refers to the verified
     * credentials, because the user can be replaced while passwords are being hashed.
     */
    private CompletionStage<Consumer<RecordTransaction>> verifyOldPassword(
            Uri realm, String username, String oldPassword) {
        try {
            UserRecord verified = credentialOwner(executor.records(), realm, username);
            Consumer<RecordTransaction> unchanged =
                    transaction ->
                            requireOldPassword(
                                    credentialOwner(transaction, realm, username)
                                            .credentialsDigest()
                                            .equals(verified.credentialsDigest()));
            return hasher.verify(verified.passwordHash(), oldPassword)
                    .thenApply(
                            valid -> {
                                requireOldPassword(valid);
                                return unchanged;
                            });
        } catch (OperationRejectedException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    private static void requireOldPassword(boolean matches) {
        if (!matches) {
            throw new OperationRejectedException(
                    OperationRejectedException.BAD_SIGNATURE, "the old password is incorrect");
        }
    }

    public CompletionStage<Map<String, Object>> addAlias(Uri realm, String username, String alias) {
        return updateListField(realm, username, "aliases", List.of(alias), true);
    }

    public CompletionStage<Map<String, Object>> removeAlias(
            Uri realm, String username, String alias) {
        return updateListField(realm, username, "aliases", List.of(alias), false);
    }

    public CompletionStage<Map<String, Object>> addGroups(
            Uri realm, String username, Collection<String> groups) {
        return updateListField(realm, username, "groups", groups, true);
    }

    public CompletionStage<Map<String, Object>> removeGroups(
            Uri realm, String username, Collection<String> groups) {
        return updateListField(realm, username, "groups", groups, false);
    }

    private CompletionStage<Map<String, Object>> updateListField(
            Uri realm, String username, String field, Collection<String> names, boolean adds) {
        return executor.submit(
                (transaction, events) -> {
                    UserRecord previous = find(transaction, realm, username);
                    List<String> list =
                            field.equals("groups") ? previous.groups() : previous.aliases();
                    List<String> changed =
                            adds
                                    ? GroupOperations.union(list, names)
                                    : GroupOperations.difference(list, names);
                    applyUpdate(transaction, realm, username, Map.of(field, changed), Map.of());
                    events.add(event(realm, "updated", previous.username()));
                    return view(transaction, realm, previous.username());
                });
    }

    /**
     * Stores a new hash of the same password, unless the stored hash has changed in the meantime.
     */
    public CompletionStage<Void> replacePasswordHash(
            Uri realm, String username, Map<String, Object> previous, Map<String, Object> newHash) {
        return executor.submitGenerated(
                        (transaction, events) -> {
                            transaction
                                    .findUser(realm, username)
                                    .filter(user -> user.passwordHash().equals(previous))
                                    .ifPresent(
                                            user ->
                                                    transaction.put(
                                                            RecordId.user(realm, username),
                                                            user.withRehashedPassword(newHash)
                                                                    .toJson()));
                            return transaction;
                        })
                .thenAccept(transaction -> {});
    }

    /** Deletes a user with its aliases and its own sources and grants. */
    public CompletionStage<Void> remove(Uri realm, String username) {
        return executor.execute(
                (transaction, events) -> {
                    UserRecord user = find(transaction, realm, username);
                    transaction.remove(RecordId.user(realm, user.username()));
                    user.aliases()
                            .forEach(alias -> transaction.remove(RecordId.alias(realm, alias)));
                    GroupOperations.removeGrants(
                            transaction, realm, RoleNameFormat.user(user.username()));
                    removeSources(transaction, realm, user.username());
                    events.add(event(realm, "deleted", user.username()));
                });
    }

    private static void removeSources(RecordTransaction transaction, Uri realm, String username) {
        var toRemove = new ArrayList<RecordId>();
        transaction.forEach(
                RecordId.SOURCES,
                RecordId.prefix(realm),
                (id, value) ->
                        RecordView.read(id, value, SourceRecord::readStored)
                                .filter(source -> source.username().equals(username))
                                .ifPresent(source -> toRemove.add(id)));
        toRemove.forEach(transaction::remove);
    }

    /** Returns the public view of a user, which contains no credentials. */
    public Map<String, Object> get(Uri realm, String username) {
        return view(executor.records(), realm, username);
    }

    /**
     * Returns a page of users in ascending name order.
     *
     * @param after the name after which the page starts; empty for the first page
     */
    public List<Map<String, Object>> list(Uri realm, String after, int limit) {
        return list(realm, after, limit, user -> true);
    }

    /** Returns a page of the users that satisfy the condition. */
    public List<Map<String, Object>> list(
            Uri realm, String after, int limit, Predicate<UserRecord> condition) {
        RecordView records = executor.records();
        OperationExecutor.requireRealm(records, realm);
        String afterKey = RecordId.user(realm, PrincipalNames.normalize(after)).key();
        var list = new ArrayList<Map<String, Object>>();
        records.forEach(
                RecordId.USERS,
                RecordId.prefix(realm),
                (id, value) -> {
                    if (list.size() < limit && id.key().compareTo(afterKey) > 0) {
                        RecordView.read(id, value, UserRecord::readStored)
                                .filter(condition)
                                .ifPresent(user -> list.add(view(records, user)));
                    }
                });
        return list;
    }

    private static Map<String, Object> view(RecordView records, Uri realm, String username) {
        return view(records, find(records, realm, username));
    }

    private static Map<String, Object> view(RecordView records, UserRecord user) {
        UserRecord credentialOwner = credentialOwner(records, user);
        var view = new LinkedHashMap<String, Object>();
        view.put("username", user.username());
        view.put("enabled", user.isEnabled());
        view.put("groups", user.groups());
        view.put("aliases", user.aliases());
        view.put("meta", user.meta());
        view.put("has_password", !credentialOwner.passwordHash().isEmpty());
        view.put("has_authorized_keys", !credentialOwner.authorizedKeys().isEmpty());
        if (user.ssoRealmUri() != null) {
            view.put("sso_realm_uri", user.ssoRealmUri().toString());
            view.put("sso_enabled", credentialOwner.isEnabled());
        }
        return view;
    }

    private static UserRecord credentialOwner(RecordView records, Uri realm, String username) {
        return credentialOwner(records, find(records, realm, username));
    }

    private static UserRecord credentialOwner(RecordView records, UserRecord user) {
        Uri sso = user.ssoRealmUri();
        return sso == null ? user : records.findUser(sso, user.username()).orElse(user);
    }

    private static UserRecord find(RecordView records, Uri realm, String username) {
        OperationExecutor.requireRealm(records, realm);
        String name = PrincipalNames.normalize(username);
        return records.findUser(realm, name)
                .or(
                        () ->
                                records.alias(realm, name)
                                        .flatMap(owner -> records.findUser(realm, owner)))
                .orElseThrow(
                        () ->
                                new OperationRejectedException(
                                        OperationRejectedException.NOT_FOUND,
                                        "user '" + username + "' does not exist"));
    }

    /** Hashes the password in the request data. The result is empty if there is none. */
    private CompletionStage<Map<String, Object>> hashPassword(Uri realm, Map<String, Object> data) {
        ConfigReader reader = OperationExecutor.cursor(data).get("password");
        if (reader.value() == null) {
            return CompletableFuture.completedStage(Map.of());
        }
        try {
            String password = UserDefinition.readPassword(reader);
            return hasher.hash(password, credentialRealm(realm, data));
        } catch (ConfigException e) {
            return CompletableFuture.failedStage(OperationRejectedException.of(e));
        } catch (OperationRejectedException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    private RealmRecord credentialRealm(Uri realm, Map<String, Object> data) {
        RecordView records = executor.records();
        RealmRecord userRealm = OperationExecutor.requireRealm(records, realm);
        return data.get("sso_realm_uri") instanceof String sso
                ? records.realm(Uri.of(PrincipalNames.normalize(sso))).orElse(userRealm)
                : userRealm;
    }

    private static UserDefinition read(RecordView records, Uri realm, ConfigReader data) {
        return new RealmReader(records).user(OperationExecutor.requireRealm(records, realm), data);
    }

    /** Writes a user. This is the only method that writes to the SSO realm, so it checks access. */
    private void put(
            RecordTransaction transaction,
            Uri realm,
            UserDefinition user,
            Map<String, Object> passwordHash,
            boolean setsCredentials) {
        Uri sso = user.user().ssoRealmUri();
        String name = user.user().username();
        Map<RecordId, byte[]> records =
                new UserRecordBuilder(
                                transaction,
                                (username, password, targetRealm, previous) -> passwordHash,
                                UUID.randomUUID().toString(),
                                callerSessionId)
                        .build(
                                OperationExecutor.requireRealm(transaction, realm),
                                user,
                                sso == null
                                        ? null
                                        : OperationExecutor.requireRealm(transaction, sso));
        if (sso != null && isProtected(transaction, realm, sso, name)) {
            if (setsCredentials) {
                throw new OperationRejectedException(
                        OperationRejectedException.NOT_ALLOWED,
                        "the credentials of '"
                                + name
                                + "' are stored in SSO realm "
                                + sso
                                + " and can be changed only there");
            }
            records.remove(RecordId.user(sso, name)); // do not recreate a deleted SSO user
        }
        checkNewSsoLink(transaction, realm, user);
        records.forEach(transaction::put);
    }

    private SecurityEvent event(Uri realm, String eventType, String name) {
        return event(realm, eventType, name, callerSessionId);
    }

    private static SecurityEvent event(
            Uri realm, String eventType, String name, long callerSessionId) {
        return new SecurityEvent(
                realm, "bondy.user." + eventType, List.of(realm.toString(), name), callerSessionId);
    }

    /** Creates the {@code bondy.user.logged_in} event. */
    public static SecurityEvent loggedInEvent(Uri realm, String username) {
        return event(realm, "logged_in", username, 0);
    }
}
