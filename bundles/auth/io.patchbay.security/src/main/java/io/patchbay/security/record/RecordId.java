package io.patchbay.security.record;

import io.patchbay.api.auth.TokenKind;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.token.TokenBinding;
import io.patchbay.spi.token.TokenKey;
import io.patchbay.spi.token.TokenRecord;
import io.patchbay.spi.transport.Cidr;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * The map name and key of a record in the store. A key consists of the realm URI and the components
 * that identify the record within the realm, separated by NUL.
 */
public record RecordId(String map, String key) implements Comparable<RecordId> {
    public static final String REALMS = "security.realms";
    public static final String GROUPS = "security.groups";
    public static final String USERS = "security.users";
    public static final String ALIASES = "security.aliases";
    public static final String SOURCES = "security.sources";
    public static final String GRANTS = "security.grants";

    /** The map of the security bundle's internal state. */
    public static final String INTERNAL = "security.own";

    /** The map of issued tickets, keyed by the issuing realm. */
    public static final String TICKETS = "security.tickets";

    /** The map of OAuth 2 grants. */
    public static final String TOKENS = "security.tokens";

    /**
     * The map of the markers of bulk revocations. A marker holds a random epoch, and voids the
     * records of its scope that were written without knowledge of that epoch.
     */
    public static final String REVOCATIONS = "security.revocations";

    /** The map of the documents of plug-ins, keyed by collection and name. */
    public static final String DOCUMENTS = "security.documents";

    /** The maps that hold a realm's contents, with one key per record. */
    public static final List<String> REALM_CONTENT_MAPS =
            List.of(
                    GROUPS,
                    USERS,
                    ALIASES,
                    SOURCES,
                    GRANTS,
                    TICKETS,
                    TOKENS,
                    REVOCATIONS,
                    DOCUMENTS);

    /** The maps whose records every node keeps decoded. */
    public static final List<String> CACHED_MAPS = List.of(REALMS, GROUPS, SOURCES, GRANTS);

    /** Exists once the master realm and its administrator have been created. */
    public static final RecordId MASTER_CREATED = internal("master");

    private static final char SEPARATOR = '\0';
    private static final String ALLOW = "allow";
    private static final String DENY = "deny";

    public static RecordId realm(Uri realm) {
        return new RecordId(REALMS, realm.toString());
    }

    public static RecordId internal(String name) {
        return new RecordId(INTERNAL, name);
    }

    public static RecordId group(Uri realm, String name) {
        return inRealm(GROUPS, realm, name);
    }

    public static RecordId user(Uri realm, String username) {
        return inRealm(USERS, realm, username);
    }

    public static RecordId alias(Uri realm, String alias) {
        return inRealm(ALIASES, realm, alias);
    }

    public static RecordId source(Uri realm, SourceRecord source) {
        String name = join(source.username(), source.cidr().toString(), source.authmethod());
        String listener = source.listener();
        return inRealm(SOURCES, realm, listener == null ? name : join(name, listener));
    }

    /** Returns the key prefix of a user's sources for an address range. */
    public static String sourcePrefix(Uri realm, String username, Cidr range) {
        return prefix(realm) + join(username, range.toString(), "");
    }

    /**
     * @param grant a grant returned by {@link GrantRecord#splitByPermission}
     */
    public static RecordId grant(Uri realm, GrantRecord grant) {
        return inRealm(
                GRANTS,
                realm,
                grant.role(),
                grant.denies() ? DENY : ALLOW,
                grant.match().wireName(),
                grant.uri().toString(),
                String.join(" ", grant.permissions()));
    }

    public static RecordId document(Uri realm, String collection, String name) {
        return inRealm(DOCUMENTS, realm, collection, name);
    }

    public boolean isDocumentOf(String collection) {
        return map.equals(DOCUMENTS) && firstName().equals(collection);
    }

    /** Returns the ID of the marker for a scope of a user's sources, tickets or OAuth 2 grants. */
    public static RecordId revocation(String map, Uri realm, String username, String scope) {
        return inRealm(REVOCATIONS, realm, map, username, scope);
    }

    /** Returns the ID of the marker for one of this record's {@link #revocationScopes}. */
    public RecordId revocation(String scope) {
        return revocation(map, realm(), firstName(), scope);
    }

    /**
     * Returns the scopes in which this record can be revoked together with others of its user: the
     * address range of a source, the client of an OAuth 2 grant, and for a ticket the empty string
     * and the realm of the session that requested it.
     */
    public List<String> revocationScopes(byte[] value) {
        String[] names = key.split(String.valueOf(SEPARATOR), 4);
        return switch (map) {
            case SOURCES, TOKENS -> names.length > 2 ? List.of(names[2]) : List.of();
            case TICKETS ->
                    RecordView.read(this, value, TokenBinding::read)
                            .map(TokenBinding::issuer)
                            .map(issuer -> List.of("", issuer.realm().toString()))
                            .orElse(List.of(""));
            default -> List.of();
        };
    }

    /**
     * Returns the realm in which this SSO ticket was requested, or to whose tickets this marker is
     * limited; empty for any other record.
     */
    public Optional<String> requestingRealm() {
        if (!map.equals(TICKETS) && !map.equals(REVOCATIONS)) {
            return Optional.empty();
        }
        String[] names = key.split(String.valueOf(SEPARATOR), -1);
        return names.length > 3 && (map.equals(TICKETS) || names[1].equals(TICKETS))
                ? Optional.of(names[names.length - 1]).filter(realm -> !realm.isEmpty())
                : Optional.empty();
    }

    public static String mapOf(TokenKind kind) {
        return kind == TokenKind.TICKET ? TICKETS : TOKENS;
    }

    /** Returns the key prefix of a user's tickets and OAuth 2 grants. */
    public static String userPrefix(Uri realm, String username) {
        return prefix(realm) + username + SEPARATOR;
    }

    private static RecordId inRealm(String map, Uri realm, String... names) {
        return new RecordId(map, prefix(realm) + join(names));
    }

    private static String join(String... names) {
        return String.join(String.valueOf(SEPARATOR), names);
    }

    /** Returns the key prefix of a realm's contents. */
    public static String prefix(Uri realm) {
        return realm.toString() + SEPARATOR;
    }

    /** Parses the result of {@link #fileKey}. */
    public static RecordId ofFileKey(String key) {
        int end = key.indexOf(SEPARATOR);
        return new RecordId(key.substring(0, end), key.substring(end + 1));
    }

    /** Returns the key that identifies this record among the declarations of the realm file. */
    public String fileKey() {
        return map + SEPARATOR + key;
    }

    public Uri realm() {
        int end = key.indexOf(SEPARATOR);
        return Uri.of(end < 0 ? key : key.substring(0, end));
    }

    /** Returns the key without the realm prefix. */
    public String name() {
        return key.substring(key.indexOf(SEPARATOR) + 1);
    }

    /** Returns whether this grant ID has the effect {@code deny}. */
    public boolean isDenyGrant() {
        String[] names = key.split(String.valueOf(SEPARATOR), 4);
        return map.equals(GRANTS) && names.length == 4 && names[2].equals(DENY);
    }

    /**
     * Returns whether ignoring this record cannot allow anything more. The source of anonymous
     * clients does not qualify, because it can assign a lesser role than another source.
     */
    public boolean onlyAllows() {
        String[] names = key.split(String.valueOf(SEPARATOR), 4);
        return names.length == 4
                && switch (map) {
                    case GRANTS -> names[2].equals(ALLOW);
                    case SOURCES -> !names[1].equals(PrincipalNames.ANONYMOUS);
                    default -> false;
                };
    }

    boolean isWildcardGrant() {
        return map.equals(GRANTS) && key.contains(join("", MatchPolicy.WILDCARD.wireName(), ""));
    }

    /** Returns whether this identifies a realm or one of its records. */
    public boolean isRealmScoped() {
        return map.equals(REALMS) || REALM_CONTENT_MAPS.contains(map);
    }

    /** Returns whether the record is valid without its owner, like a federated user's ticket. */
    public boolean hasOptionalOwner() {
        return map.equals(TICKETS) || map.equals(TOKENS);
    }

    /** Returns the user or group to which the record with this ID and value belongs, if any. */
    public Optional<RecordId> owner(byte[] value) {
        if (map.equals(ALIASES)) {
            return Optional.of(user(realm(), new String(value, StandardCharsets.UTF_8)));
        }
        String name = firstName();
        if (map.equals(GRANTS) && RoleNameFormat.isQualified(name)) {
            String ownerMap = name.startsWith(RoleNameFormat.USER_PREFIX) ? USERS : GROUPS;
            return Optional.of(inRealm(ownerMap, realm(), name.substring(name.indexOf('/') + 1)));
        }
        boolean isBuiltIn =
                name.equals(PrincipalNames.ALL) || name.equals(PrincipalNames.ANONYMOUS);
        return hasOptionalOwner() || (map.equals(SOURCES) && !isBuiltIn)
                ? Optional.of(user(realm(), name))
                : Optional.empty();
    }

    /** Returns the maps and key prefixes of this record's children, except a user's aliases. */
    public List<RecordId> childPrefixes() {
        return switch (map) {
            case REALMS ->
                    REALM_CONTENT_MAPS.stream()
                            .map(each -> new RecordId(each, prefix(realm())))
                            .toList();
            case GROUPS -> List.of(inRealm(GRANTS, realm(), RoleNameFormat.group(name()), ""));
            case USERS ->
                    List.of(
                            inRealm(GRANTS, realm(), RoleNameFormat.user(name()), ""),
                            inRealm(SOURCES, realm(), name(), ""),
                            inRealm(TICKETS, realm(), name(), ""),
                            inRealm(TOKENS, realm(), name(), ""));
            case REVOCATIONS -> {
                String[] names = name().split(String.valueOf(SEPARATOR), 3);
                yield List.of(inRealm(names[0], realm(), names[1], ""));
            }
            default -> List.of();
        };
    }

    /** Lets hash maps use a search tree for names that were chosen to collide. */
    @Override
    public int compareTo(RecordId other) {
        int order = map.compareTo(other.map);
        return order == 0 ? key.compareTo(other.key) : order;
    }

    /** Returns a readable form for log messages. */
    @Override
    public String toString() {
        return map + " " + key.replace(SEPARATOR, ' ');
    }

    public static RecordId of(Change change) {
        return new RecordId(change.map(), change.key());
    }

    public static RecordId of(TokenKey token) {
        String scope = join(token.scope().toArray(String[]::new));
        return new RecordId(mapOf(token.kind()), userPrefix(token.realm(), token.holder()) + scope);
    }

    public static RecordId of(TokenRecord token) {
        return new RecordId(token.map(), token.key());
    }

    /** Returns a reference to the ticket or OAuth 2 grant with the given ID in this record. */
    public TokenRecord token(String id) {
        return new TokenRecord(map, key, id);
    }

    /** Returns the user of a ticket or OAuth 2 grant. */
    public String tokenHolder() {
        return firstName();
    }

    private String firstName() {
        return name().split(String.valueOf(SEPARATOR), 2)[0];
    }

    public Change put(byte[] value) {
        return Change.put(map, key, value);
    }

    public Change remove() {
        return Change.remove(map, key);
    }
}
