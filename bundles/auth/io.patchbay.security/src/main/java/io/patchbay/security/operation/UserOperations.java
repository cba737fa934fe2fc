package io.patchbay.security.operation;

import static io.patchbay.api.management.ManagementError.ALREADY_EXISTS;
import static io.patchbay.security.operation.OperationExecutor.requireRealm;
import static io.patchbay.security.operation.Rejections.BAD_SIGNATURE;
import static io.patchbay.security.operation.Rejections.NOT_ALLOWED;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.management.ManagementError;
import io.patchbay.security.definition.RealmReader;
import io.patchbay.security.definition.UserDefinition;
import io.patchbay.security.definition.UserRecordBuilder;
import io.patchbay.security.merge.Fact;
import io.patchbay.security.operation.OperationExecutor.Operation;
import io.patchbay.security.operation.OperationExecutor.Requester;
import io.patchbay.security.operation.OperationExecutor.VoidOperation;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordDecoder;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.UserRecord;
import io.patchbay.security.repository.RecordTransaction;
import io.patchbay.spi.management.Outcome;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Management operations for a realm's users. Thread-safe. */
public record UserOperations(
        OperationExecutor executor,
        AsyncPasswordHasher hasher,
        long callerSessionId,
        @Nullable Uri callerRealm) {
    private static final String ADDED = "bondy.user.added";
    private static final Set<String> IMMUTABLE_FIELDS = Set.of("username", "sso_realm_uri");
    private static final Set<String> DERIVED_FIELDS =
            Set.of("has_password", "has_authorized_keys", "sso_enabled");

    /** The mutable fields that are never stored in an SSO realm. */
    private static final Set<String> LOCAL_FIELDS =
            Set.of(Fact.ENABLED, Fact.GROUPS, Fact.ALIASES, "meta");

    /** Creates operations that cannot change existing SSO credentials; see {@link #forCaller}. */
    public UserOperations(OperationExecutor executor, AsyncPasswordHasher hasher) {
        this(executor, hasher, 0, null);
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
        String name = user.username();
        if (sso != null
                && user.hasCredentials()
                && records.hasUser(sso, name)
                && records.findUser(realm, name).map(UserRecord::ssoRealmUri).isEmpty()) {
            throw ManagementError.exception(
                    ALREADY_EXISTS,
                    "user '%s' already exists in SSO realm %s; verify its owner, then link it without credentials"
                            .formatted(name, sso));
        }
    }

    /** A link outlives a deleted SSO user, so recreating that user would take over the link. */
    private static boolean isLinkedByOtherRealm(
            RecordTransaction transaction, Uri ownRealm, Uri sso, String username) {
        return transaction.ids(RecordId.REALMS, "").stream()
                .map(RecordId::realm)
                .filter(realm -> !realm.equals(ownRealm))
                .flatMap(realm -> transaction.findUser(realm, username).stream())
                .anyMatch(user -> Objects.equals(sso, user.ssoRealmUri()));
    }

    /** Adds a user, and also creates it in its SSO realm if it does not exist there. */
    public CompletionStage<Map<String, Object>> add(Uri realm, Map<String, Object> data) {
        Requester requester = Requester.administratorsOf(realm);
        return hashPassword(realm, data)
                .thenCompose(hash -> executor.submit(requester, addOperation(realm, data, hash)));
    }

    private Operation<Map<String, Object>> addOperation(
            Uri realm, Map<String, Object> data, Map<String, Object> passwordHash) {
        Map<String, Object> fields = RequestData.withoutFields(data, DERIVED_FIELDS);
        return (transaction, events) -> {
            UserDefinition user = read(transaction, realm, RequestData.reader(fields));
            String name = user.username();
            if (transaction.hasUser(realm, name)) {
                throw Rejections.alreadyExists("user", name);
            }
            put(transaction, realm, user, passwordHash, user.hasCredentials());
            events.add(new SecurityEvent(realm, ADDED, List.of(name)));
            return RequestData.checkDerived(data, DERIVED_FIELDS, view(transaction, realm, name));
        };
    }

    /** Returns an operation that adds a user, or updates the given fields if the user exists. */
    Operation<Map<String, Object>> upsertOperation(
            Uri realm, String username, Map<String, Object> data, Map<String, Object> hash) {
        return (transaction, events) ->
                (transaction.hasUser(realm, username)
                                ? updateOperation(
                                        realm,
                                        username,
                                        RequestData.withoutFields(data, Set.of("username")),
                                        hash)
                                : addOperation(realm, data, hash))
                        .run(transaction, events);
    }

    /** Updates the given fields and leaves the others unchanged. */
    public CompletionStage<Map<String, Object>> update(
            Uri realm, String username, Map<String, Object> data) {
        Requester requester = Requester.administratorsOf(realm);
        return hashPassword(realm, data)
                .thenCompose(
                        hash ->
                                executor.submit(
                                        requester, updateOperation(realm, username, data, hash)));
    }

    private Operation<Map<String, Object>> updateOperation(
            Uri realm, String username, Map<String, Object> data, Map<String, Object> hash) {
        return (transaction, events) -> {
            UserRecord previous = find(transaction, realm, username);
            String name = previous.username();
            Map<String, Object> fields = RequestData.withoutFields(data, DERIVED_FIELDS);
            List<String> previousKeys =
                    upperCase(credentialOwner(transaction, previous).authorizedKeys());
            // Sending back a view must not count as a change of credentials.
            if (fields.get("authorized_keys") instanceof List<?> keys
                    && upperCase(keys).equals(previousKeys)) {
                fields.remove("authorized_keys");
            }
            applyUpdate(transaction, realm, name, fields, hash);
            markAssigned(transaction, realm, previous, data);
            events.add(event(realm, "updated", name));
            if (changesCredentials(fields)) {
                events.add(event(realm, "credentials_changed", name));
            }
            return RequestData.checkDerived(data, DERIVED_FIELDS, view(transaction, realm, name));
        };
    }

    private void markAssigned(
            RecordTransaction transaction, Uri realm, UserRecord user, Map<String, Object> data) {
        String name = user.username();
        transaction.markAssigned(
                RecordId.user(realm, name), LOCAL_FIELDS.stream().filter(data::containsKey));
        Uri sso = user.ssoRealmUri();
        if (data.containsKey(Fact.KEYS)
                && (sso == null || !isProtected(transaction, realm, sso, name))) {
            RecordId owner = RecordId.user(Objects.requireNonNullElse(sso, realm), name);
            transaction.markAssigned(owner, Stream.of(Fact.KEYS));
        }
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
        ConfigReader merged = RequestData.merge(editableFields(previous), data, IMMUTABLE_FIELDS);
        UserDefinition user = read(transaction, realm, merged);
        previous.aliases().stream()
                .filter(alias -> !user.user().aliases().contains(alias))
                .forEach(alias -> transaction.remove(RecordId.alias(realm, alias)));
        boolean setsCredentials = user.hasCredentials() || changesCredentials(data);
        put(transaction, realm, user, passwordHash, setsCredentials);
        Uri sso = previous.ssoRealmUri();
        if (sso != null && data.containsKey(Fact.KEYS) && user.user().authorizedKeys().isEmpty()) {
            removeKeys(transaction, sso, previous.username());
        }
    }

    /**
     * A definition without keys keeps those of the SSO user, so their removal is a step of its own.
     */
    private void removeKeys(RecordTransaction transaction, Uri sso, String username) {
        var builder = new UserRecordBuilder(transaction, "", callerSessionId, null);
        transaction
                .findUser(sso, username)
                .map(
                        owner ->
                                builder.encode(
                                        sso,
                                        owner.withCredentials(List.of(), owner.passwordHash())))
                .ifPresent(value -> transaction.put(RecordId.user(sso, username), value));
    }

    /** Returns the stored fields that are valid input for an update. */
    private static Map<String, Object> editableFields(UserRecord user) {
        var fields = new LinkedHashMap<>(user.toJson());
        fields.keySet().retainAll(UserRecord.FIELDS);
        if (user.ssoRealmUri() != null) {
            fields.remove("authorized_keys");
        }
        return fields;
    }

    public CompletionStage<Map<String, Object>> enable(Uri realm, String username) {
        return update(realm, username, Map.of("enabled", true));
    }

    public CompletionStage<Outcome> disable(Uri realm, String username) {
        return executor.submit(
                (transaction, events) -> {
                    boolean wasEnabled = find(transaction, realm, username).isEnabled();
                    updateOperation(realm, username, Map.of("enabled", false), Map.of())
                            .run(transaction, events);
                    return Outcome.of(wasEnabled, "user '" + username + "' is already disabled");
                });
    }

    public boolean isEnabled(Uri realm, String username) {
        return findOrAnonymous(executor.records(), realm, username).isEnabled();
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
        return RequestData.prepare(
                () -> authorized.verifyAndUpdate(realm, username, data, oldPassword));
    }

    /**
     * Verifies the old password and applies the update. The transaction checks that the name still
     * refers to the verified credentials, because the user can be replaced while passwords are
     * being hashed.
     */
    private CompletionStage<Void> verifyAndUpdate(
            Uri realm, String username, Map<String, Object> data, String oldPassword) {
        UserRecord verified = credentialOwner(executor.records(), realm, username);
        Function<Map<String, Object>, VoidOperation> update =
                hash ->
                        (transaction, events) -> {
                            String current =
                                    credentialOwner(transaction, realm, username)
                                            .credentialsDigest();
                            requireOldPassword(current.equals(verified.credentialsDigest()));
                            transaction.markSelfService();
                            updateOperation(realm, username, data, hash).run(transaction, events);
                        };
        return hasher.verify(realm, verified.passwordHash(), oldPassword)
                .thenAccept(UserOperations::requireOldPassword)
                .thenCompose(valid -> hashPassword(realm, data))
                .thenApply(update)
                .thenCompose(
                        operation ->
                                executor.execute(
                                        new Requester(realm, verified.username()), operation));
    }

    private static void requireOldPassword(boolean matches) {
        if (!matches) {
            throw ManagementError.exception(BAD_SIGNATURE, "the old password is incorrect");
        }
    }

    public CompletionStage<Map<String, Object>> addAlias(Uri realm, String username, String alias) {
        return executor.submit(listUpdate(realm, username, "aliases", List.of(alias), true));
    }

    public CompletionStage<Outcome> removeAlias(Uri realm, String username, String alias) {
        return removeFromList(realm, username, "aliases", List.of(alias));
    }

    public CompletionStage<Map<String, Object>> addGroups(
            Uri realm, String username, Collection<String> groups) {
        return executor.submit(listUpdate(realm, username, "groups", groups, true));
    }

    public CompletionStage<Outcome> removeGroups(
            Uri realm, String username, Collection<String> groups) {
        return removeFromList(realm, username, "groups", groups);
    }

    private CompletionStage<Outcome> removeFromList(
            Uri realm, String username, String field, Collection<String> names) {
        return executor.submit(
                (transaction, events) -> {
                    List<String> before = listField(find(transaction, realm, username), field);
                    String list = "the %s of user '%s'".formatted(field, username);
                    return Outcome.ofRemoval(PrincipalNames.normalize(names), before, list)
                            .withResult(
                                    listUpdate(realm, username, field, names, false)
                                            .run(transaction, events));
                });
    }

    private static List<String> listField(UserRecord user, String field) {
        return field.equals("groups") ? user.groups() : user.aliases();
    }

    private Operation<Map<String, Object>> listUpdate(
            Uri realm, String username, String field, Collection<String> names, boolean adds) {
        return (transaction, events) -> {
            UserRecord previous = find(transaction, realm, username);
            List<String> list = listField(previous, field);
            List<String> changed =
                    adds
                            ? GroupOperations.union(list, names)
                            : GroupOperations.difference(list, names);
            applyUpdate(transaction, realm, username, Map.of(field, changed), Map.of());
            if (!adds) {
                transaction.reassert(RecordId.user(realm, previous.username()), field, names);
            }
            events.add(event(realm, "updated", previous.username()));
            return view(transaction, realm, previous.username());
        };
    }

    /**
     * Stores a new hash of the same password, unless the stored hash has changed in the meantime.
     */
    public CompletionStage<Void> replacePasswordHash(
            Uri realm, String username, Map<String, Object> previous, Map<String, Object> newHash) {
        RecordId id = RecordId.user(realm, username);
        return executor.execute(
                new Requester(realm, username),
                (transaction, events) -> {
                    UserRecord user = transaction.findUser(realm, username).orElse(null);
                    if (user != null && user.passwordHash().equals(previous)) {
                        transaction.put(id, user.withRehashedPassword(newHash).toJson());
                    }
                },
                WriteOrigin.GENERATED);
    }

    /** Deletes a user with its aliases, sources, grants, tickets and tokens. */
    public CompletionStage<Void> remove(Uri realm, String username) {
        return executor.execute(
                (transaction, events) -> {
                    String name = PrincipalNames.normalize(username);
                    if (!transaction.isStored(RecordId.user(realm, name))) {
                        name = find(transaction, realm, username).username();
                    }
                    transaction.remove(RecordId.user(realm, name));
                    events.add(event(realm, "deleted", name));
                });
    }

    /**
     * Returns the public view of a user, which contains no secrets. As in Bondy, {@code anonymous}
     * is a built-in user that is not listed and cannot be changed.
     */
    public Map<String, Object> get(Uri realm, String username) {
        RecordView records = executor.records();
        return view(records, findOrAnonymous(records, realm, username));
    }

    /**
     * Returns a page of the users that satisfy the condition, in ascending name order.
     *
     * @param after the name after which the page starts; empty for the first page
     */
    public List<Map<String, Object>> list(
            Uri realm, String after, int limit, Predicate<UserRecord> condition) {
        RecordView records = executor.records();
        requireRealm(records, realm);
        String afterKey = RecordId.user(realm, PrincipalNames.normalize(after)).key();
        var list = new ArrayList<Map<String, Object>>();
        var decoder = new RecordDecoder();
        records.forEach(
                RecordId.USERS,
                RecordId.prefix(realm),
                (id, value) -> {
                    if (list.size() < limit && id.key().compareTo(afterKey) > 0) {
                        decoder.read(id, value, UserRecord::readStored, condition)
                                .ifPresent(user -> list.add(view(records, user)));
                    }
                });
        return list;
    }

    private static Map<String, Object> view(RecordView records, Uri realm, String username) {
        return view(records, find(records, realm, username));
    }

    @SuppressWarnings("NullAway") // Bondy's result has a null sso_realm_uri.
    private static Map<String, Object> view(RecordView records, UserRecord user) {
        UserRecord credentialOwner = credentialOwner(records, user);
        Map<String, Object> view = Views.ofType("user");
        view.put("username", user.username());
        view.put("enabled", user.isEnabled());
        view.put("groups", user.groups());
        view.put("aliases", user.aliases());
        view.put("meta", user.meta());
        view.put("authorized_keys", upperCase(credentialOwner.authorizedKeys()));
        view.put("has_password", !credentialOwner.passwordHash().isEmpty());
        view.put("has_authorized_keys", !credentialOwner.authorizedKeys().isEmpty());
        view.put("sso_realm_uri", Objects.toString(user.ssoRealmUri(), null));
        if (user.ssoRealmUri() != null) {
            view.put("sso_enabled", credentialOwner.isEnabled());
        }
        return view;
    }

    /** Returns hexadecimal keys in the case of Bondy's results. They are stored in lower case. */
    private static List<String> upperCase(List<?> keys) {
        return keys.stream().map(key -> String.valueOf(key).toUpperCase(Locale.ROOT)).toList();
    }

    private static UserRecord findOrAnonymous(RecordView records, Uri realm, String username) {
        if (!PrincipalNames.normalize(username).equals(PrincipalNames.ANONYMOUS)) {
            return find(records, realm, username);
        }
        requireRealm(records, realm);
        return UserRecord.ANONYMOUS;
    }

    private static UserRecord credentialOwner(RecordView records, Uri realm, String username) {
        return credentialOwner(records, find(records, realm, username));
    }

    private static UserRecord credentialOwner(RecordView records, UserRecord user) {
        Uri sso = user.ssoRealmUri();
        return sso == null ? user : records.findUser(sso, user.username()).orElse(user);
    }

    private static UserRecord find(RecordView records, Uri realm, String username) {
        requireRealm(records, realm);

        return records.findUserOrAlias(realm, PrincipalNames.normalize(username))
                .orElseThrow(() -> Rejections.notFound("user", username));
    }

    /** Hashes the password in the request data. The result is empty if there is none. */
    private CompletionStage<Map<String, Object>> hashPassword(Uri realm, Map<String, Object> data) {
        ConfigReader reader = RequestData.reader(data).get("password");
        if (reader.value() == null) {
            return CompletableFuture.completedStage(Map.of());
        }
        return RequestData.prepare(
                () ->
                        hasher.hash(
                                UserDefinition.readPassword(reader), credentialRealm(realm, data)));
    }

    private RealmRecord credentialRealm(Uri realm, Map<String, Object> data) {
        RecordView records = executor.records();
        RealmRecord userRealm = requireRealm(records, realm);
        return data.get("sso_realm_uri") instanceof String sso
                ? records.realm(Uri.of(PrincipalNames.normalize(sso))).orElse(userRealm)
                : userRealm;
    }

    private static UserDefinition read(RecordView records, Uri realm, ConfigReader data) {
        return new RealmReader(records).user(requireRealm(records, realm), data);
    }

    /** Writes a user. It precedes every other write to the SSO realm, so it checks access. */
    private void put(
            RecordTransaction transaction,
            Uri realm,
            UserDefinition user,
            Map<String, Object> passwordHash,
            boolean setsCredentials) {
        Uri sso = user.user().ssoRealmUri();
        String name = user.username();
        // A user whose SSO realm is missing can still be updated, except for its credentials.
        Uri ssoRealm =
                sso == null || (!setsCredentials && transaction.realm(sso).isEmpty())
                        ? null
                        : requireRealm(transaction, sso).uri();
        String newId = UUID.randomUUID().toString();
        Uri tenant = Objects.equals(callerRealm, RealmRecord.MASTER) ? null : realm;
        Map<RecordId, byte[]> records =
                new UserRecordBuilder(transaction, newId, callerSessionId, tenant)
                        .build(realm, user, passwordHash, ssoRealm);
        if (sso != null && isProtected(transaction, realm, sso, name)) {
            if (setsCredentials) {
                throw ManagementError.exception(
                        NOT_ALLOWED,
                        "the credentials of '%s' are stored in SSO realm %s and can be changed only there"
                                .formatted(name, sso));
            }
            records.remove(RecordId.user(sso, name)); // do not recreate a deleted SSO user
        }
        checkNewSsoLink(transaction, realm, user);
        records.forEach(transaction::put);
    }

    private SecurityEvent event(Uri realm, String eventType, String name) {
        return new SecurityEvent(
                realm, "bondy.user." + eventType, List.of(realm.toString(), name), callerSessionId);
    }
}
