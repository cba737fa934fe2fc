package io.patchbay.security.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.security.definition.BlockingPasswordHasher;
import io.patchbay.security.definition.RealmDefinition;
import io.patchbay.security.definition.UserDefinition;
import io.patchbay.security.definition.UserRecordBuilder;
import io.patchbay.security.password.PasswordOptions;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordJsonCodec;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.UserRecord;
import io.patchbay.security.record.UserRevision;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.spi.store.Change;
import io.patchbay.support.reload.DeclaredRecords;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The records that one version of the realm file declares.
 *
 * <p>A password is a declaration of its own. Otherwise, users who change their password would delay
 * every edit of their record, including their removal.
 */
final class RealmDeclarations implements DeclaredRecords {

    /** Takes the place of the map in the ID of a password, which is stored within its user. */
    private static final String PASSWORDS = "security.passwords";

    /** Begins the internal records that name the options with which a file has hashed passwords. */
    private static final String USED_OPTIONS = "realm_file/password_options/";

    /** The terms for the records that a file can declare, by map. */
    private static final Map<String, String> TERMS =
            Map.of(
                    RecordId.REALMS,
                    "realm",
                    RecordId.GROUPS,
                    "group",
                    RecordId.USERS,
                    "user",
                    PASSWORDS,
                    "password of",
                    RecordId.ALIASES,
                    "alias",
                    RecordId.SOURCES,
                    "source",
                    RecordId.GRANTS,
                    "grant");

    private final SecurityRepository repository;
    private final Consumer<List<Change>> writer;
    private final BlockingPasswordHasher hasher;
    private final UserRecordBuilder userBuilder;
    private final Map<String, Object> declarations = new LinkedHashMap<>();
    private final Map<Uri, RealmRecord> realms = new HashMap<>();
    private final Map<RecordId, UserRecord> users = new HashMap<>();
    private final Map<String, Password> passwords = new HashMap<>();
    private final Map<String, List<Object>> equivalents = new HashMap<>();

    private record Password(String text, PasswordOptions options) {
        @Override
        public String toString() {
            return "Password[" + options + "]";
        }
    }

    /** The SSO accounts to which declared users link. */
    private final Set<RecordId> linkedAccounts = new HashSet<>();

    /** The SSO accounts of which the file declares only the credentials, in a linked user. */
    private final Set<RecordId> credentialAccounts = new HashSet<>();

    /** Caches a scan of all users, which a waiting edit would otherwise repeat at every poll. */
    private final Map<Uri, Set<String>> groupsInUse = new HashMap<>();

    /**
     * Blocks while hashing the passwords in the file.
     *
     * @param definitions the realms, with each SSO realm before the realms that use it
     * @param writer commits changes and waits for them
     */
    RealmDeclarations(
            List<RealmDefinition> definitions,
            SecurityRepository repository,
            BlockingPasswordHasher hasher,
            Consumer<List<Change>> writer) {
        this.repository = repository;
        this.writer = writer;
        this.userBuilder = new UserRecordBuilder(repository);
        this.hasher = hasher;
        definitions.forEach(each -> realms.put(each.realm().uri(), each.realm()));
        for (RealmDefinition definition : definitions) {
            RealmRecord realm = definition.realm();
            declare(RecordId.realm(realm.uri()), realm.toJson());
            definition.policyRecords().forEach(this::declare);
            definition.users().forEach(user -> declareUser(realm, user));
        }
    }

    private void declare(RecordId id, Object json) {
        declarations.put(id.fileKey(), json);
    }

    private void declareUser(RealmRecord realm, UserDefinition user) {
        Uri ssoUri = user.user().ssoRealmUri();
        RealmRecord credentialRealm = null;
        if (ssoUri != null) {
            linkedAccounts.add(RecordId.user(ssoUri, user.username()));
            credentialRealm = user.hasCredentials() ? findRealm(ssoUri) : null;
        }
        RealmRecord owner = Objects.requireNonNullElse(credentialRealm, realm);
        Map<String, Object> hash = declarePassword(owner, user);
        // Without the stored users, every node computes the same declarations.
        Map<RecordId, byte[]> records =
                new UserRecordBuilder(RecordView.EMPTY)
                        .build(realm.uri(), user, hash, credentialRealm == null ? null : ssoUri);
        for (var record : records.entrySet()) {
            RecordId id = record.getKey();
            if (id.map().equals(RecordId.ALIASES)) {
                declare(id, user.username());
            } else if (!users.containsKey(id)) {
                declareUser(id, RecordView.parse(id, record.getValue(), UserRecord::readStored));
                if (!id.realm().equals(realm.uri())) {
                    credentialAccounts.add(id);
                }
            }
        }
    }

    /** Returns the hash of the user's password, or an empty map if the file has none. */
    private Map<String, Object> declarePassword(RealmRecord realm, UserDefinition user) {
        String text = user.password();
        if (text == null) {
            return Map.of();
        }
        PasswordOptions options = realm.passwordOptions();
        String key = passwordOf(RecordId.user(realm.uri(), user.username())).fileKey();
        passwords.putIfAbsent(key, new Password(text, options));
        return hasher.hashBlocking(user.username(), text, realm.uri(), options);
    }

    private void declareUser(RecordId id, UserRecord user) {
        users.put(id, user);
        declare(id, withoutPassword(user));
        if (!user.passwordHash().isEmpty()) {
            declare(passwordOf(id), user.passwordHash());
        }
    }

    private @Nullable RealmRecord findRealm(Uri uri) {
        return Optional.ofNullable(realms.get(uri)).or(() -> repository.realm(uri)).orElse(null);
    }

    private static RecordId passwordOf(RecordId user) {
        return new RecordId(PASSWORDS, user.key());
    }

    private static RecordId userOf(RecordId password) {
        return new RecordId(RecordId.USERS, password.key());
    }

    private static Map<String, Object> withoutPassword(UserRecord user) {
        return user.withPassword(Map.of()).withRevision(UserRevision.of("")).toJson();
    }

    @Override
    public Map<String, Object> declarations() {
        return declarations;
    }

    @Override
    public @Nullable Object stored(String key) {
        RecordId id = RecordId.ofFileKey(key);
        if (!declarations.containsKey(key) && outlivesDeclaration(id)) {
            return null;
        }
        if (id.map().equals(PASSWORDS)) {
            return repository
                    .find(userOf(id), UserRecord::readStored)
                    .map(UserRecord::passwordHash)
                    .filter(hash -> !hash.isEmpty())
                    .orElse(null);
        }
        // An alias is plain text, and an invalid record counts as its text.
        return repository
                .bytes(id)
                .map(value -> readStored(id, value).orElseGet(() -> new String(value, UTF_8)))
                .orElse(null);
    }

    /** The master realm is needed to manage the others, and an SSO account by its links. */
    private boolean outlivesDeclaration(RecordId id) {
        return id.map().equals(PASSWORDS)
                || id.equals(RecordId.realm(RealmRecord.MASTER))
                || linkedAccounts.contains(id);
    }

    private Optional<Object> readStored(RecordId id, byte[] value) {
        return switch (id.map()) {
            case RecordId.ALIASES -> Optional.empty();
            case RecordId.REALMS ->
                    RecordView.read(id, value, RealmRecord::read).map(this::withoutGeneratedKeys);
            case RecordId.USERS ->
                    RecordView.read(id, value, UserRecord::readStored)
                            .map(user -> withoutPassword(declaredPart(id, user)));
            default -> RecordView.read(id, value, ConfigReader::asMap);
        };
    }

    private Map<String, Object> withoutGeneratedKeys(RealmRecord stored) {
        RealmRecord definition = realms.get(stored.uri());
        // The keys of a removed realm count as generated, so they do not look like an API change.
        RealmRecord.Keys declared =
                definition == null ? new RealmRecord.Keys(List.of(), List.of()) : definition.keys();
        var keys =
                new RealmRecord.Keys(
                        declared.signing().isEmpty() ? List.of() : stored.keys().signing(),
                        declared.encryption().isEmpty() ? List.of() : stored.keys().encryption());
        return stored.withKeys(keys).toJson();
    }

    private UserRecord declaredPart(RecordId id, UserRecord stored) {
        UserRecord declared = users.get(id);
        if (declared == null || !credentialAccounts.contains(id)) {
            return stored;
        }
        return declared.authorizedKeys().isEmpty()
                ? declared
                : declared.withCredentials(stored.authorizedKeys(), Map.of());
    }

    /** A realm's new options change the hashes of its passwords, but do not edit the passwords. */
    @Override
    public List<Object> equivalents(String key) {
        Password password = passwords.get(key);
        return password == null
                ? List.of()
                : equivalents.computeIfAbsent(
                        key, absent -> hashWithOtherOptions(RecordId.ofFileKey(key), password));
    }

    private List<Object> hashWithOtherOptions(RecordId id, Password password) {
        return repository.ids(RecordId.INTERNAL, USED_OPTIONS).stream()
                .map(used -> PasswordOptions.decode(used.key().substring(USED_OPTIONS.length())))
                .filter(options -> !options.equals(password.options))
                .<Object>map(
                        options ->
                                hasher.hashBlocking(id.name(), password.text, id.realm(), options))
                .toList();
    }

    @Override
    public Set<String> corruptKeys() {
        return TERMS.keySet().stream()
                .filter(map -> !map.equals(PASSWORDS))
                .flatMap(map -> repository.corruptIds(map).stream())
                .map(RecordId::fileKey)
                .collect(Collectors.toSet());
    }

    @Override
    public String describe(String key) {
        RecordId id = RecordId.ofFileKey(key);
        if (id.map().equals(RecordId.REALMS)) {
            return "realm " + id.realm();
        }
        return "%s %s in realm %s"
                .formatted(TERMS.get(id.map()), id.name().replace('\0', ' '), id.realm());
    }

    @Override
    public Optional<String> findHazard(String key, Set<String> edits) {
        RecordId id = RecordId.ofFileKey(key);
        if (!declarations.containsKey(key)) {
            return findRemovalHazard(id, edits);
        }
        if (id.map().equals(RecordId.REALMS) && lowersHistoryLimit(id.realm())) {
            return Optional.of("a lower limit of a history rule deletes the events beyond it");
        }
        boolean isNewRealm = edits.contains(RecordId.realm(id.realm()).fileKey());
        return isNewRealm || exists(id.realm())
                ? Optional.empty()
                : Optional.of("this restores its realm, which the management API has deleted");
    }

    private boolean lowersHistoryLimit(Uri realm) {
        RealmRecord declared = Objects.requireNonNull(realms.get(realm));
        return repository.realm(realm).filter(declared::lowersHistoryLimitOf).isPresent();
    }

    private Optional<String> findRemovalHazard(RecordId id, Set<String> edits) {
        if (id.map().equals(RecordId.REALMS)) {
            return Optional.of("this ends its sessions and cannot be undone");
        }
        // Declaring the group again would not bring its members back.
        boolean losesMembers =
                id.map().equals(RecordId.GROUPS)
                        && realms.containsKey(id.realm())
                        && groupsInUse
                                .computeIfAbsent(id.realm(), realm -> findGroupsInUse(realm, edits))
                                .contains(id.name());
        return losesMembers
                ? Optional.of("it has members that the file did not declare")
                : Optional.empty();
    }

    /** Returns the groups of the unedited users and groups of a realm and of its inheritors. */
    private Set<String> findGroupsInUse(Uri realm, Set<String> edits) {
        var groups = new HashSet<String>();
        BiConsumer<RecordId, byte[]> collector =
                (id, value) -> {
                    if (!edits.contains(id.fileKey())) {
                        RecordView.read(id, value, json -> json.getStringList("groups"))
                                .ifPresent(groups::addAll);
                    }
                };
        for (RealmRecord each : repository.findAll(RecordId.REALMS, "", RealmRecord::read)) {
            if (realm.equals(each.uri()) || Objects.equals(realm, each.prototypeUri())) {
                repository.forEach(RecordId.USERS, RecordId.prefix(each.uri()), collector);
                repository.forEach(RecordId.GROUPS, RecordId.prefix(each.uri()), collector);
            }
        }
        return groups;
    }

    /** A new node with the default file must not propose to delete the realms of the cluster. */
    @Override
    public boolean covers(String key) {
        return realms.containsKey(RecordId.ofFileKey(key).realm());
    }

    private boolean exists(Uri realm) {
        RecordId id = RecordId.realm(realm);
        return repository.contains(id) || repository.corruptIds(id.map()).contains(id);
    }

    /** Omits tickets and tokens, which no file can declare. */
    @Override
    public List<String> children(String key) {
        return RecordId.ofFileKey(key).childPrefixes().stream()
                .filter(prefix -> TERMS.containsKey(prefix.map()))
                .flatMap(prefix -> repository.ids(prefix.map(), prefix.key()).stream())
                .map(RecordId::fileKey)
                .toList();
    }

    @Override
    public boolean isInitialized() {
        return repository.contains(RecordId.MASTER_CREATED);
    }

    @Override
    public void commit(Set<String> writes, Set<String> removals, List<Change> bookkeeping) {
        var changes = new ArrayList<>(bookkeeping);
        removals.forEach(key -> changes.add(RecordId.ofFileKey(key).remove()));
        Set<RecordId> written = withMissingRealms(writes);
        var records = new LinkedHashMap<RecordId, byte[]>();
        for (RecordId id : written) {
            switch (id.map()) {
                case RecordId.USERS -> putUser(id, written, records);
                case PASSWORDS -> putUser(userOf(id), written, records);
                case RecordId.REALMS -> records.put(id, encodeRealm(id.realm()));
                case RecordId.ALIASES -> records.put(id, declared(id).toString().getBytes(UTF_8));
                default -> records.put(id, RecordJsonCodec.write(declared(id)));
            }
        }
        records.forEach((id, value) -> changes.add(id.put(value)));
        passwords.values().stream()
                .map(password -> RecordId.internal(USED_OPTIONS + password.options.encode()))
                .distinct()
                .filter(used -> !repository.contains(used))
                .forEach(used -> changes.add(used.put(new byte[] {'1'})));
        writer.accept(changes);
    }

    private Object declared(RecordId id) {
        return Objects.requireNonNull(declarations.get(id.fileKey()));
    }

    /** Adds all declarations of the realms that do not exist, so that none is created in part. */
    private Set<RecordId> withMissingRealms(Set<String> writes) {
        Set<Uri> missing =
                writes.stream()
                        .map(key -> RecordId.ofFileKey(key).realm())
                        .distinct()
                        .filter(realm -> !exists(realm))
                        .collect(Collectors.toSet());
        return declarations.keySet().stream()
                .map(RecordId::ofFileKey)
                .filter(id -> writes.contains(id.fileKey()) || missing.contains(id.realm()))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Keeps the stored keys if the file specifies none. */
    private byte[] encodeRealm(Uri uri) {
        RealmRecord realm = Objects.requireNonNull(realms.get(uri));
        RealmRecord.Keys declared = realm.keys();
        RealmRecord.Keys stored = repository.realm(uri).orElse(realm).keys();
        var keys =
                new RealmRecord.Keys(
                        (declared.signing().isEmpty() ? stored : declared).signing(),
                        (declared.encryption().isEmpty() ? stored : declared).encryption());
        return RecordJsonCodec.write(realm.withKeys(keys).toJson());
    }

    /** Writes the user, its password or both, and keeps the other part as it is stored. */
    private void putUser(RecordId id, Set<RecordId> written, Map<RecordId, byte[]> records) {
        UserRecord declared = Objects.requireNonNull(users.get(id));
        UserRecord stored = repository.find(id, UserRecord::readStored).orElse(declared);
        UserRecord user = stored;
        if (written.contains(id)) {
            user =
                    credentialAccounts.contains(id)
                            ? stored.withCredentials(declared.authorizedKeys(), Map.of())
                            : declared;
        }
        Uri ssoUri = user.ssoRealmUri();
        boolean keepsPassword = ssoUri == null && !written.contains(passwordOf(id));
        user = user.withPassword((keepsPassword ? stored : declared).passwordHash());
        records.put(id, userBuilder.encode(id.realm(), user));
        if (ssoUri != null && !repository.hasUser(ssoUri, user.username())) {
            records.putIfAbsent(
                    RecordId.user(ssoUri, user.username()),
                    userBuilder.encode(ssoUri, UserRecord.empty(user.username())));
        }
    }
}
