package io.patchbay.security.record;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.permission.Action;
import io.patchbay.spi.realm.UriPatterns;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A grant that allows or denies permissions to a role on a URI pattern.
 *
 * @param role the role in {@link RoleNameFormat} format
 * @param denies whether it denies the permissions, overriding all grants that allow them
 * @param permissions the permissions of {@link Action}, or custom permission URIs
 */
public record GrantRecord(
        String role, boolean denies, SortedSet<String> permissions, Uri uri, MatchPolicy match) {
    public static final Set<String> FIELDS =
            Set.of(
                    "roles",
                    "permissions",
                    "uri",
                    "match",
                    "resource",
                    "resources",
                    "effect",
                    "meta");
    public static final Set<String> RESOURCE_FIELDS = Set.of("uri", "match");
    private static final int MAX_URI_LENGTH = 400;
    private static final int MAX_PERMISSIONS = 100;

    /**
     * Bondy's permissions to end a call, registration or subscription, with the permission that
     * implies each. They are accepted for its realm files, and have no effect.
     */
    private static final Map<String, String> IMPLIED_PERMISSIONS =
            Map.of(
                    "wamp.cancel", Action.CALL.permission(),
                    "wamp.unregister", Action.REGISTER.permission(),
                    "wamp.unsubscribe", Action.SUBSCRIBE.permission());

    private static final List<String> PERMISSIONS =
            Stream.of(
                            Stream.of(Action.values()).map(Action::permission),
                            IMPLIED_PERMISSIONS.keySet().stream(),
                            Stream.of("bondy.authenticate", "bondy.callback.register"))
                    .flatMap(Function.identity())
                    .sorted()
                    .toList();
    private static final Map<String, Action> ACTIONS =
            Stream.of(Action.values())
                    .collect(Collectors.toUnmodifiableMap(Action::permission, action -> action));

    private enum Effect {
        ALLOW,
        DENY
    }

    /**
     * Parses a grant definition into one grant per role and resource.
     *
     * @param roles resolves a role name to {@link RoleNameFormat} format
     */
    public static List<GrantRecord> read(ConfigReader grant, Function<ConfigReader, String> roles) {
        var grants = new ArrayList<GrantRecord>();
        boolean denies = EnumNames.read(grant.get("effect"), Effect.ALLOW) == Effect.DENY;
        SortedSet<String> permissions = permissions(grant.get("permissions"));
        for (ConfigReader name : grant.get("roles").oneOrMore()) {
            String role = roles.apply(name);
            for (ConfigReader resource : resources(grant)) {
                Uri uri = uri(resource.get("uri"));
                MatchPolicy match = match(resource.get("match"), uri);
                grants.add(new GrantRecord(role, denies, permissions, uri, match));
            }
        }
        return grants;
    }

    /** Returns the number of records that a definition stores, without creating them. */
    public static long countRecords(ConfigReader grant) {
        int roles = grant.get("roles").oneOrMore().size();
        int permissions = grant.get("permissions").items("an array of permissions").size();
        if (permissions > MAX_PERMISSIONS) {
            throw grant.invalid("permissions", "at most " + MAX_PERMISSIONS + " permissions");
        }
        return (long) roles * Math.max(1, permissions) * resources(grant).size();
    }

    /**
     * Parses the output of {@link #toJson}. Rejects an incorrect placeholder, with which a denial
     * would silently match nothing.
     */
    public static GrantRecord readStored(ConfigReader grant) {
        GrantRecord stored = read(grant, ConfigReader::asString).get(0);
        if (NamePattern.hasPlaceholder(stored.uri)) {
            Optional<String> expected = NamePattern.findMistake(stored.uri, stored.match);
            if (expected.isPresent()) {
                throw grant.invalid("uri", expected.get());
            }
        }
        return stored;
    }

    /**
     * Returns the resources of a grant definition: {@code resource}, the items of {@code
     * resources}, or the definition itself.
     */
    public static List<ConfigReader> resources(ConfigReader grant) {
        var present = new ArrayList<ConfigReader>();
        for (String field : List.of("uri", "resource", "resources")) {
            if (grant.has(field)) {
                present.add(grant.get(field));
            }
        }
        if (present.size() > 1) {
            throw present.get(1).invalid("no value (conflicts with " + present.get(0).path() + ")");
        }
        if (grant.has("resource")) {
            return List.of(grant.get("resource"));
        }
        return grant.has("resources")
                ? grant.get("resources").items("an array of {uri, match}")
                : List.of(grant);
    }

    private static SortedSet<String> permissions(ConfigReader list) {
        var permissions = new TreeSet<String>();
        for (ConfigReader item : list.items("an array of permissions")) {
            if (!isPermission(item.asString())) {
                throw item.invalid("a permission, one of " + PERMISSIONS + " or another URI");
            }
            permissions.add(item.asString());
        }
        return permissions;
    }

    /**
     * Rejects the mistakes that would silently defeat a grant. Applies only to new grants, so that
     * stored ones can still be loaded and revoked.
     */
    public static void validateNew(ConfigReader grant) {
        rejectUnknownPermissions(grant);
        if (EnumNames.read(grant.get("effect"), Effect.ALLOW) == Effect.DENY) {
            if (permissions(grant.get("permissions")).isEmpty() || resources(grant).isEmpty()) {
                throw grant.get("effect")
                        .error("is \"deny\", but there is no permission or resource to deny");
            }
            rejectImpliedDenials(grant.get("permissions"));
        }
        resources(grant).forEach(GrantRecord::rejectUnmatchable);
    }

    private static void rejectImpliedDenials(ConfigReader list) {
        SortedSet<String> denied = permissions(list);
        for (String permission : denied) {
            if (!denied.contains(decidingPermission(permission))) {
                throw list.error(
                        "denies %s, which cannot be denied without %s"
                                .formatted(permission, decidingPermission(permission)));
            }
        }
    }

    /** Returns the permission that implies the given one, or else the given one. */
    public static String decidingPermission(String permission) {
        return IMPLIED_PERMISSIONS.getOrDefault(permission, permission);
    }

    private static void rejectUnmatchable(ConfigReader resource) {
        ConfigReader reader = resource.get("uri");
        Uri uri = uri(reader);
        MatchPolicy match = match(resource.get("match"), uri);
        Optional<String> expected =
                UriPatterns.findMistake(uri, match).or(() -> NamePattern.findMistake(uri, match));
        if (expected.isPresent()) {
            throw reader.invalid(expected.get());
        }
    }

    /**
     * Rejects undefined permissions in the {@code wamp} and {@code bondy} namespaces, and near
     * misses of defined ones.
     */
    private static void rejectUnknownPermissions(ConfigReader grant) {
        for (ConfigReader item : grant.get("permissions").items("an array of permissions")) {
            String permission = item.asString();
            if (permission.matches("(?i)(wamp|bondy)\\..*") && !PERMISSIONS.contains(permission)) {
                String closest = ConfigReader.closest(permission, PERMISSIONS).orElseThrow();
                throw item.invalid("a defined permission; the closest is \"" + closest + "\"");
            }
            Optional<String> intended = nearMiss(permission);
            if (intended.isPresent()) {
                throw item.invalid(
                        "a defined permission or a clearly different URI; the closest is \""
                                + intended.get()
                                + "\"");
            }
        }
    }

    /** Returns the defined permission that has been misspelled or lacks its namespace. */
    private static Optional<String> nearMiss(String permission) {
        for (String defined : PERMISSIONS) {
            if (permission.equalsIgnoreCase(defined.substring(defined.indexOf('.') + 1))) {
                return Optional.of(defined);
            }
        }
        return ConfigReader.nearMiss(permission, PERMISSIONS);
    }

    static Uri uri(ConfigReader reader) {
        String text = reader.asString();
        if (text.isEmpty() || text.equals("*") || text.equals("any")) {
            return Uri.of("");
        }
        Uri uri = Uri.of(text);
        if (!uri.isValidPattern(UriRule.LOOSE)
                || text.length() > MAX_URI_LENGTH
                || text.chars().anyMatch(Character::isISOControl)) {
            String expected = "a URI or a pattern of up to " + MAX_URI_LENGTH + " characters";
            throw reader.invalid(
                    text.length() > MAX_URI_LENGTH
                            ? expected
                            : UriPatterns.findForeignWildcard(uri).orElse(expected));
        }
        return uri;
    }

    /** Parses the match policy. The pattern for all URIs is valid only as a prefix. */
    static MatchPolicy match(ConfigReader reader, Uri uri) {
        MatchPolicy match = EnumNames.read(reader, MatchPolicy.infer(uri));
        if (uri.toString().isEmpty() && match != MatchPolicy.PREFIX) {
            throw reader.invalid(
                    "\"prefix\" or no value (a uri of \"\", \"*\" or \"any\" matches every URI)");
        }
        return match;
    }

    /** Returns the number of leading characters that two URIs share. */
    public static int commonPrefixLength(Uri first, Uri second) {
        int length = CharBuffer.wrap(first.toString()).mismatch(CharBuffer.wrap(second.toString()));
        return length < 0 ? Integer.MAX_VALUE : length;
    }

    /** Returns the actions as a bit mask indexed by {@link Action#ordinal}. */
    public int actions() {
        int actions = 0;
        for (String permission : permissions) {
            Action action = ACTIONS.get(permission);
            actions |= action == null ? 0 : 1 << action.ordinal();
        }
        return actions;
    }

    /** Returns the permissions that the router itself never checks. */
    public Set<String> customPermissions() {
        return permissions.stream()
                .filter(permission -> !ACTIONS.containsKey(permission))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the action for a permission, or empty for a custom permission. */
    public static Optional<Action> action(String permission) {
        return Optional.ofNullable(ACTIONS.get(permission));
    }

    /** Returns whether the text is a valid permission URI. */
    public static boolean isPermission(String text) {
        return !text.isEmpty() && Uri.of(text).isValid(UriRule.LOOSE);
    }

    /** The role, effect and resource that identify a grant. */
    public record Key(String role, boolean denies, Uri uri, MatchPolicy match)
            implements Comparable<Key> {
        private static final Comparator<Key> ORDER =
                Comparator.comparing(Key::role)
                        .thenComparing(Key::denies)
                        .thenComparing(Key::uri)
                        .thenComparing(Key::match);

        /** Lets hash maps use a search tree for roles that were chosen to collide. */
        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    public Key key() {
        return new Key(role, denies, uri, match);
    }

    /** Returns whether both grants have the same key and share a permission. */
    public boolean overlaps(GrantRecord other) {
        return key().equals(other.key()) && !Collections.disjoint(permissions, other.permissions);
    }

    /** Merges the permissions of grants with the same key. */
    public static List<GrantRecord> mergeByKey(List<GrantRecord> grants) {
        var merged = new LinkedHashMap<Key, GrantRecord>();
        for (GrantRecord grant : grants) {
            merged.computeIfAbsent(grant.key(), key -> grant.withPermissions(new TreeSet<>()))
                    .permissions
                    .addAll(grant.permissions);
        }
        return List.copyOf(merged.values());
    }

    /**
     * Splits grants into their stored form, with one permission each, so that concurrent changes on
     * several nodes conflict only if they affect the same permission.
     */
    public static List<GrantRecord> splitByPermission(List<GrantRecord> grants) {
        var split = new ArrayList<GrantRecord>();
        for (GrantRecord grant : mergeByKey(grants)) {
            if (grant.permissions.isEmpty()) {
                split.add(grant);
            }
            for (String permission : grant.permissions) {
                split.add(grant.withPermissions(new TreeSet<>(Set.of(permission))));
            }
        }
        return split;
    }

    public GrantRecord withPermissions(SortedSet<String> newPermissions) {
        return new GrantRecord(role, denies, newPermissions, uri, match);
    }

    public Map<String, Object> toJson() {
        return Map.of(
                "roles", List.of(role),
                "effect", denies ? "deny" : "allow",
                "permissions", List.copyOf(permissions),
                "uri", uri.toString(),
                "match", match.wireName());
    }
}
