package io.patchbay.security.definition;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.jwt.OidcProvider;
import io.patchbay.security.key.SigningKey;
import io.patchbay.security.record.AuthenticatorConfig;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.GroupMembershipGraph;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.security.record.RealmQuotasCodec;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordJsonCodec;
import io.patchbay.security.record.RecordLimits;
import io.patchbay.security.record.RecordReferenceException;
import io.patchbay.security.record.RecordReferenceException.Reason;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.RoleNameFormat;
import io.patchbay.security.record.SourceRecord;
import io.patchbay.security.record.UserRecord;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.support.spec.AuthMethodNames;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.InvalidKeyException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses realms with their users, groups, sources and grants. They are validated against each other
 * and against existing records, which they override. Not thread-safe.
 */
public final class RealmReader {
    private static final Logger LOG = LoggerFactory.getLogger(RealmReader.class);
    private static final RateLimitedLog LIMITED_LOG = new RateLimitedLog(LOG, 20, 100);
    private static final Set<String> CONTENT_FIELDS =
            Set.of("users", "groups", "sources", "grants");
    private static final Set<String> FIELDS =
            Stream.concat(RealmRecord.FIELDS.stream(), CONTENT_FIELDS.stream())
                    .collect(Collectors.toUnmodifiableSet());

    /** The keys that the views of users, groups and sources contain and that input may repeat. */
    private static final List<String> VIEW_KEYS = List.of("type", "version");

    private static final List<String> BONDY_REALM_KEYS = List.of("public_keys", "security_status");
    private static final List<String> BONDY_USER_KEYS =
            List.of("has_password", "has_authorized_keys");
    private static final List<String> BONDY_PASSWORD_KEYS =
            List.of("salt_length", "hash_function", "hash_length");

    /** The records that one source or grant definition of a management call may expand to. */
    private static final long MAX_RECORDS_PER_CALL = 1_000;

    /** The same limit for all sources and grants of whole realms, at 1 KiB per record. */
    private static final long MAX_RECORDS_PER_DOCUMENT = MemoryPolicy.STORED_RECORDS.bytes() / 1024;

    private final RecordView lookup;

    private final Map<Uri, ConfigReader> documents = new LinkedHashMap<>();
    private final Map<Uri, RealmRecord> realms = new HashMap<>();
    private final Map<Uri, Map<String, GroupRecord>> groups = new HashMap<>();
    private final Map<Uri, UserList> users = new HashMap<>();

    private long recordLimit = MAX_RECORDS_PER_CALL;
    private long recordCount;

    public RealmReader(RecordView lookup) {
        this.lookup = lookup;
    }

    /**
     * Parses realms and returns them with prototypes and SSO realms first, as others may reference
     * those.
     */
    public List<RealmDefinition> read(List<ConfigReader> items) {
        recordLimit = MAX_RECORDS_PER_DOCUMENT;
        items.forEach(this::readRealm);
        documents.forEach(
                (uri, item) -> {
                    checkReferences(item, get(realms, uri));
                    readGroups(uri, item.get("groups"));
                });
        var definitions = new ArrayList<RealmDefinition>();
        documents.forEach((uri, item) -> definitions.add(readDefinition(uri, item)));
        definitions.sort(Comparator.comparing(RealmReader::isRegularRealm));
        return definitions;
    }

    /** Parses a single realm. */
    public RealmDefinition realm(ConfigReader item) {
        return read(List.of(item)).getFirst();
    }

    private static boolean isRegularRealm(RealmDefinition definition) {
        return !definition.realm().isPrototype() && !definition.realm().isSso();
    }

    private static <V> V get(Map<Uri, V> map, Uri realm) {
        return Objects.requireNonNull(map.get(realm)); // added in an earlier pass
    }

    /** Rejects unknown keys, but only warns about keys that Bondy defines and Patchbay ignores. */
    private static void checkFields(
            ConfigReader object, Set<String> fields, List<String> unusedBondyKeys) {
        var known = new HashSet<>(fields);
        for (String key : unusedBondyKeys) {
            if (object.has(key)) {
                LIMITED_LOG
                        .atWarn(key)
                        .log("{} is a Bondy key that has no effect", object.get(key));
                known.add(key);
            }
        }
        object.rejectUnknownKeys(known);
    }

    private static void checkEntityFields(
            ConfigReader object, Set<String> fields, List<String> unusedBondyKeys) {
        var known = new HashSet<>(fields);
        known.addAll(VIEW_KEYS);
        checkFields(object, known, unusedBondyKeys);
    }

    private static void warnIfAdminLoginDisabled(ConfigReader item, RealmRecord realm) {
        List<String> methods = realm.inheritable().authmethods();
        if (realm.uri().equals(RealmRecord.MASTER)
                && methods != null
                && !methods.contains("password")) {
            LOG.warn(
                    "{} lacks \"password\"; the admin API will reject HTTP Basic credentials",
                    item.get("authmethods"));
        }
    }

    private void readRealm(ConfigReader item) {
        checkFields(item, FIELDS, BONDY_REALM_KEYS);
        AuthenticatorConfig.rejectUnknownKeys(item);
        RealmRecord realm = RealmRecord.read(item);
        if (realm.uri().equals(RealmRecord.MASTER)
                && Boolean.FALSE.equals(realm.inheritable().securityEnabled())) {
            throw item.invalid("security_enabled", "true (required for the master realm)");
        }
        // The JSON parser is stricter than the writer, for example about the length of keys.
        RecordJsonCodec.readStored(item.toString(), RecordJsonCodec.write(realm.toJson()));
        warnIfAdminLoginDisabled(item, realm);
        checkKeys(item.get("private_keys"));
        for (ConfigReader method : item.get("authmethods").optionalItems("an array of strings")) {
            AuthMethodNames.warnIfMisspelled(method, method.asString());
        }
        if (documents.putIfAbsent(realm.uri(), item) != null) {
            throw item.invalid("uri", "a unique realm URI");
        }
        item.get("retention").rejectUnknownKeys();
        item.get("history").rejectUnknownKeys();
        item.get(RealmQuotasCodec.FIELD).rejectUnknownKeys();
        // Options stored before they were validated must not block other updates of the realm.
        if (lookup.realm(realm.uri())
                .filter(stored -> stored.passwordOpts().equals(realm.passwordOpts()))
                .isEmpty()) {
            ConfigReader options = item.getSection("password_opts");
            options.rejectUnknownKeys(Set.of("protocol", "params"));
            checkFields(
                    options.getSection("params"),
                    Set.of("kdf", "iterations", "memory"),
                    BONDY_PASSWORD_KEYS);
        }
        checkProviders(item, realm);
        realms.put(realm.uri(), realm);
    }

    /** Skips stored providers, because the result of a merge must not block other updates. */
    private void checkProviders(ConfigReader item, RealmRecord realm) {
        Object stored =
                lookup.realm(realm.uri()).map(it -> it.info().get(OidcProvider.FIELD)).orElse(null);
        ConfigReader providers = item.getSection("info").get(OidcProvider.FIELD);
        if (!Objects.equals(stored, providers.value())) {
            providers
                    .asMap()
                    .keySet()
                    .forEach(name -> OidcProvider.read(name, providers.get(name)));
        }
    }

    private static void checkKeys(ConfigReader list) {
        for (ConfigReader item : list.optionalItems("an array of PEM-encoded keys")) {
            try {
                SigningKey.of(item.asString());
            } catch (InvalidKeyException e) {
                throw item.invalidSecret("a PEM-encoded P-256 private key");
            }
        }
    }

    private Optional<RealmRecord> realm(Uri uri) {
        RealmRecord declared = realms.get(uri);
        return declared == null ? lookup.realm(uri) : Optional.of(declared);
    }

    private void checkReferences(ConfigReader item, RealmRecord realm) {
        // References that became invalid in a merge must not prevent other updates of the realm.
        if (lookup.realm(realm.uri())
                .filter(stored -> references(stored).equals(references(realm)))
                .isPresent()) {
            return;
        }
        checkPrototype(item.get("prototype_uri"), realm);
        Uri sso = realm.inheritable().ssoRealmUri();
        if (sso != null && !realm(sso).map(RealmRecord::isSso).orElse(false)) {
            throw item.invalid("sso_realm_uri", "an SSO realm");
        }
        lookup.realm(realm.uri())
                .ifPresent(previous -> checkImmutableFields(item, previous, realm));
    }

    private static List<Object> references(RealmRecord realm) {
        return List.of(
                realm.isPrototype(),
                realm.isSso(),
                Optional.ofNullable(realm.prototypeUri()),
                Optional.ofNullable(realm.inheritable().ssoRealmUri()));
    }

    private void checkPrototype(ConfigReader reader, RealmRecord realm) {
        Uri uri = realm.prototypeUri();
        if (uri == null) {
            return;
        }
        Optional<RealmRecord> prototype = realm(uri);
        if (!prototype.map(RealmRecord::isPrototype).orElse(false)) {
            throw reader.invalid("a prototype realm");
        }
        if (realm.isSso() && prototype.get().inheritable().ssoRealmUri() != null) {
            throw reader.invalid("a prototype without sso_realm_uri (this realm is an SSO realm)");
        }
    }

    private static void checkImmutableFields(
            ConfigReader item, RealmRecord previous, RealmRecord realm) {
        if (previous.isPrototype() && !realm.isPrototype()) {
            throw item.invalid("is_prototype", "true (cannot be changed once set)");
        }
        if (previous.isSso() && !realm.isSso()) {
            throw item.invalid("is_sso_realm", "true (cannot be changed once set)");
        }
        Uri prototype = previous.prototypeUri();
        if (prototype != null && !Objects.equals(prototype, realm.prototypeUri())) {
            throw item.invalid(
                    "prototype_uri", "\"" + prototype + "\" (cannot be changed once set)");
        }
    }

    private void readGroups(Uri realm, ConfigReader list) {
        Map<String, GroupRecord> parsed = new LinkedHashMap<>();
        for (ConfigReader item : list.optionalItems("an array of groups")) {
            GroupRecord group = readGroup(realm, item);
            if (parsed.putIfAbsent(group.name(), group) != null) {
                throw item.invalid("name", "a unique group name");
            }
        }
        groups.put(realm, parsed);
    }

    private GroupRecord readGroup(Uri realm, ConfigReader item) {
        checkEntityFields(item, GroupRecord.FIELDS, List.of());
        Optional<GroupRecord> stored =
                storedGroup(realm, PrincipalNames.readGroup(item.get("name")));
        RecordLimits.checkMeta(item, stored.map(GroupRecord::meta).orElse(Map.of()));
        RecordLimits.checkMemberships(item, stored.map(GroupRecord::groups).orElse(List.of()));
        return GroupRecord.read(item);
    }

    private Optional<GroupRecord> storedGroup(Uri realm, String name) {
        return lookup.find(RecordId.group(realm, name), GroupRecord::read);
    }

    /** Returns whether a realm or its prototype has a group. */
    private boolean hasGroup(Uri realm, String name) {
        Uri prototype = get(realms, realm).prototypeUri();
        return hasOwnGroup(realm, name) || (prototype != null && hasOwnGroup(prototype, name));
    }

    private boolean hasOwnGroup(Uri realm, String name) {
        return groups.getOrDefault(realm, Map.of()).containsKey(name)
                || lookup.contains(RecordId.group(realm, name));
    }

    /** Omits the other groups, which are costly to decode and cannot close a new cycle. */
    private Map<String, GroupRecord> parsedGroupsWithAncestors(Uri realm) {
        Uri prototype = get(realms, realm).prototypeUri();
        var found = new HashMap<String, GroupRecord>();
        var seen = new HashSet<>(get(groups, realm).keySet());
        var pending = new ArrayDeque<>(seen);
        while (!pending.isEmpty()) {
            String name = pending.pop();
            GroupRecord group = ownGroup(realm, name).orElse(null);
            if (group == null && prototype != null) {
                group = ownGroup(prototype, name).orElse(null);
            }
            if (group != null) {
                found.put(name, group);
                group.groups().stream().filter(seen::add).forEach(pending::push);
            }
        }
        return found;
    }

    private Optional<GroupRecord> ownGroup(Uri realm, String name) {
        return Optional.ofNullable(groups.getOrDefault(realm, Map.of()).get(name))
                .or(() -> storedGroup(realm, name));
    }

    /** Decodes all groups, but only for a change that adds memberships. */
    private void checkMembershipCount(Uri realm, ConfigReader item) {
        int added = 0;
        for (GroupRecord group : get(groups, realm).values()) {
            added += group.groups().size();
            added -= storedGroup(realm, group.name()).map(old -> old.groups().size()).orElse(0);
        }
        if (added <= 0) {
            return;
        }
        int stored =
                lookup.groups(realm).values().stream().mapToInt(it -> it.groups().size()).sum();
        if (stored + added > RecordLimits.MAX_NESTED_MEMBERSHIPS_PER_REALM) {
            throw item.error(
                    "exceeds the limit of "
                            + RecordLimits.MAX_NESTED_MEMBERSHIPS_PER_REALM
                            + " memberships of groups in other groups per realm");
        }
    }

    /** Checks the number and the parents of the parsed groups of a realm. */
    private void checkGroupGraph(Uri realm, List<ConfigReader> items) {
        if (items.isEmpty()) {
            return;
        }
        var names = new HashSet<String>();
        lookup.ids(RecordId.GROUPS, RecordId.prefix(realm)).forEach(id -> names.add(id.name()));
        int maxGroups = Math.max(RecordLimits.MAX_GROUPS_PER_REALM, names.size());
        names.addAll(get(groups, realm).keySet());
        if (names.size() > maxGroups) {
            throw items.getLast()
                    .error(
                            "exceeds the limit of "
                                    + RecordLimits.MAX_GROUPS_PER_REALM
                                    + " groups per realm");
        }
        checkMembershipCount(realm, items.getLast());
        Map<String, GroupRecord> all = parsedGroupsWithAncestors(realm);
        BiPredicate<String, String> isInCycle = new GroupMembershipGraph(all).cycles();
        for (ConfigReader item : items) {
            checkGroups(item.get("groups"), all::containsKey);
            GroupRecord group = GroupRecord.read(item);
            // Only new parents count, because a merge can leave a group in a cycle.
            var parents = new HashSet<>(group.groups());
            storedGroup(realm, group.name())
                    .ifPresent(stored -> stored.groups().forEach(parents::remove));
            if (parents.stream().anyMatch(parent -> isInCycle.test(group.name(), parent))) {
                throw item.invalid(
                        "groups", "groups that do not form a cycle with \"" + group.name() + "\"");
            }
        }
    }

    /** Parses a group for an existing realm. */
    public GroupRecord group(RealmRecord realm, ConfigReader item) {
        GroupRecord group = readGroup(realm.uri(), item);
        realms.put(realm.uri(), realm);
        groups.put(realm.uri(), Map.of(group.name(), group));
        checkGroupGraph(realm.uri(), List.of(item));
        return group;
    }

    /** Parses a user for an existing realm. */
    public UserDefinition user(RealmRecord realm, ConfigReader item) {
        realms.put(realm.uri(), realm);
        var parsed = new UserList(realm.uri());

        UserDefinition user = parsed.add(item);
        parsed.checkAliases(item);
        return user;
    }

    /** Parses a grant definition for an existing realm into one grant per role and resource. */
    public List<GrantRecord> grants(RealmRecord realm, ConfigReader item) {
        realms.put(realm.uri(), realm);
        return GrantRecord.mergeByKey(grant(realm.uri(), item));
    }

    private static void checkGroups(ConfigReader list, Predicate<String> exists) {
        for (ConfigReader item : list.optionalItems("an array of group names")) {
            if (!exists.test(PrincipalNames.readGroup(item))) {
                throw new RecordReferenceException(
                        item, "a group of this realm", Reason.NO_SUCH_GROUPS);
            }
        }
    }

    /** The users of one realm parsed so far. */
    private final class UserList {
        final Uri realm;
        final Map<String, UserDefinition> byName = new LinkedHashMap<>();
        final Map<String, String> aliases = new HashMap<>();

        UserList(Uri realm) {
            this.realm = realm;
        }

        UserDefinition add(ConfigReader item) {
            checkEntityFields(item, UserRecord.FIELDS, BONDY_USER_KEYS);
            if (!item.has("enabled") && item.asMap().containsKey("enabled")) {
                throw item.get("enabled").error("is null, expected true or false");
            }
            String name = PrincipalNames.readUsername(item.get("username"));
            Optional<UserRecord> stored = lookup.findUser(realm, name);
            RecordLimits.checkMeta(item, stored.map(UserRecord::meta).orElse(Map.of()));
            RecordLimits.checkMemberships(item, stored.map(UserRecord::groups).orElse(List.of()));
            checkGroups(item.get("groups"), group -> hasGroup(realm, group));
            UserDefinition user = UserDefinition.read(item);
            if (byName.putIfAbsent(name, user) != null) {
                throw item.invalid("username", "a unique username");
            }
            // An existing link stays valid if the realm's SSO realm changes.
            Uri link = stored.map(UserRecord::ssoRealmUri).orElse(null);
            if (!Objects.equals(link, user.user().ssoRealmUri())) {
                checkSso(item.get("sso_realm_uri"), user.user().ssoRealmUri());
            }
            return user;
        }

        private void checkSso(ConfigReader reader, @Nullable Uri sso) {
            Uri expected = ssoOf(realm);
            if (sso != null && !Objects.equals(sso, expected)) {
                throw reader.invalid(
                        expected == null
                                ? "no value (the realm has no SSO realm)"
                                : "\"" + expected + "\" (the realm's SSO realm)");
            }
        }

        /** Checks that each alias belongs to one user and differs from all usernames. */
        void checkAliases(ConfigReader item) {
            String username = PrincipalNames.readUsername(item.get("username"));
            String owner = lookup.alias(realm, username).orElse(username);
            if (!owner.equals(username) && !byName.containsKey(owner)) {
                throw new RecordReferenceException(
                        item.get("username"),
                        "a name that is not an alias of another user",
                        Reason.ALREADY_EXISTS);
            }
            for (ConfigReader alias : item.get("aliases").optionalItems("an array of aliases")) {
                checkAlias(alias, username);
            }
        }

        private void checkAlias(ConfigReader reader, String username) {
            String alias = PrincipalNames.readAlias(reader);
            String duplicateOwner = aliases.putIfAbsent(alias, username);
            String storedOwner = lookup.alias(realm, alias).orElse(username);
            boolean isTaken = !storedOwner.equals(username) && !byName.containsKey(storedOwner);
            if (duplicateOwner != null || isTaken || hasUser(realm, alias)) {
                throw new RecordReferenceException(
                        reader,
                        "an alias that is not already a username or alias",
                        Reason.ALREADY_EXISTS);
            }
        }
    }

    private @Nullable Uri ssoOf(Uri uri) {
        RealmRecord realm = get(realms, uri);
        Uri own = realm.inheritable().ssoRealmUri();
        Uri prototypeUri = realm.prototypeUri();
        if (own != null || prototypeUri == null) {
            return own;
        }
        return realm(prototypeUri).map(found -> found.inheritable().ssoRealmUri()).orElse(null);
    }

    private boolean hasUser(Uri realm, String name) {
        UserList parsed = users.get(realm);
        return (parsed != null && parsed.byName.containsKey(name)) || lookup.hasUser(realm, name);
    }

    private RealmDefinition readDefinition(Uri uri, ConfigReader realm) {
        checkGroupGraph(uri, realm.get("groups").optionalItems("an array of groups"));

        var parsedUsers = new UserList(uri);
        List<ConfigReader> userItems = realm.get("users").optionalItems("an array of users");
        userItems.forEach(parsedUsers::add);
        users.put(uri, parsedUsers);
        userItems.forEach(parsedUsers::checkAliases);

        var sources = new ArrayList<SourceRecord>();
        for (ConfigReader item : realm.get("sources").optionalItems("an array of sources")) {
            sources.addAll(sources(uri, item));
        }
        var grants = new ArrayList<GrantRecord>();
        for (ConfigReader item : realm.get("grants").optionalItems("an array of grants")) {
            grants.addAll(grant(uri, item));
            GrantRecord.validateNew(item);
        }
        return new RealmDefinition(
                get(realms, uri),
                List.copyOf(get(groups, uri).values()),
                List.copyOf(parsedUsers.byName.values()),
                sources,
                GrantRecord.mergeByKey(grants));
    }

    /** Parses a source definition for an existing realm into one source per user. */
    public List<SourceRecord> sources(Uri realm, ConfigReader item) {
        checkEntityFields(item, SourceRecord.FIELDS, List.of());
        RecordLimits.checkMeta(item, Map.of());
        List<ConfigReader> usernames = SourceRecord.usernames(item);
        long metaKib = RecordJsonCodec.write(item.get("meta").asMap()).length / 1024;
        reserve(
                item,
                usernames.size() * (1 + metaKib),
                "one per username, and again per KiB of meta");
        List<SourceRecord> parsed = SourceRecord.read(item);

        for (int i = 0; i < parsed.size(); i++) {
            String name = parsed.get(i).username();
            if (!isBuiltInRole(name) && !hasUser(realm, name)) {
                throw new RecordReferenceException(
                        usernames.get(i), "a user of this realm", Reason.NO_SUCH_USERS);
            }
        }
        if (!parsed.isEmpty()) {
            AuthMethodNames.requireKnown(item.get("authmethod"), listedMethods(realm));
        }
        return parsed;
    }

    /** Returns the methods that a realm or its prototype lists. */
    private List<String> listedMethods(Uri uri) {
        Optional<RealmRecord> own = realm(uri);
        return own.map(found -> found.inheritable().authmethods())
                .or(
                        () ->
                                own.map(RealmRecord::prototypeUri)
                                        .flatMap(this::realm)
                                        .map(found -> found.inheritable().authmethods()))
                .orElse(List.of());
    }

    /** Counts the records that a definition expands to, before they are created. */
    private void reserve(ConfigReader item, long records, String rule) {
        recordCount += records;
        if (recordCount > recordLimit) {
            throw item.error(
                    "exceeds the limit of %d records in one request or file (%s)"
                            .formatted(recordLimit, rule));
        }
    }

    private List<GrantRecord> grant(Uri realm, ConfigReader item) {
        item.rejectUnknownKeys(GrantRecord.FIELDS);
        if (!item.has("effect") && item.asMap().containsKey("effect")) {
            throw item.get("effect").error("is null, expected \"allow\" or \"deny\"");
        }
        if (item.has("resource") || item.has("resources")) {
            if (item.has("match")) {
                throw item.invalid("match", "no value (each resource has its own match policy)");
            }
            for (ConfigReader resource : GrantRecord.resources(item)) {
                resource.rejectUnknownKeys(GrantRecord.RESOURCE_FIELDS);
            }
        }
        // Roles and permissions are looked up even if there is no resource.
        long records =
                Math.max(GrantRecord.countRecords(item), item.get("roles").oneOrMore().size());
        reserve(item, records, "one per role, permission and resource");
        return GrantRecord.read(item, name -> role(realm, name));
    }

    private String role(Uri realm, ConfigReader reader) {
        String name = PrincipalNames.normalize(reader.asString());
        if (isBuiltInRole(name)) {
            return name;
        }
        boolean namesUser = name.startsWith(RoleNameFormat.USER_PREFIX);
        boolean namesGroup = name.startsWith(RoleNameFormat.GROUP_PREFIX);
        String unqualified = namesUser || namesGroup ? name.substring(name.indexOf('/') + 1) : name;
        boolean isUser = !namesGroup && hasUser(realm, unqualified);
        boolean isGroup = !namesUser && hasGroup(realm, unqualified);
        if (isUser && isGroup) {
            throw reader.invalid(
                    "\"user/%s\" or \"group/%s\" (the name is ambiguous)"
                            .formatted(unqualified, unqualified));
        }
        if (!isUser && !isGroup) {
            throw new RecordReferenceException(
                    reader,
                    "\"all\", \"anonymous\", or a user or a group of this realm",
                    Reason.UNKNOWN_ROLES);
        }
        return isUser ? RoleNameFormat.user(unqualified) : RoleNameFormat.group(unqualified);
    }

    private static boolean isBuiltInRole(String name) {
        return name.equals(PrincipalNames.ALL) || name.equals(PrincipalNames.ANONYMOUS);
    }
}
