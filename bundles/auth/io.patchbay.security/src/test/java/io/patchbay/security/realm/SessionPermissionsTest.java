package io.patchbay.security.realm;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.session.Identity;
import io.patchbay.security.dynamic.AuthProcedureClient;
import io.patchbay.security.dynamic.DynamicAuthorizer;
import io.patchbay.security.record.DynamicAuthConfig;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.InheritableSettings;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.UserRecord;
import io.patchbay.security.record.UserRevision;
import io.patchbay.spi.realm.RealmRules;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.Tuple;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * A property test that compares session permissions with a reference model, which evaluates every
 * rule against an exhaustive set of URIs.
 */
class SessionPermissionsTest {
    private static final Uri REALM = Uri.of("com.realm");
    private static final Uri PROTOTYPE = Uri.of("com.prototype");
    private static final Uri SSO = Uri.of("com.sso");
    private static final List<String> GROUPS = List.of("g1", "g2", "g3", "g4");
    private static final List<String> ROLES =
            List.of(
                    "all",
                    "anonymous",
                    "user/joe",
                    "user/jim",
                    "group/g1",
                    "group/g2",
                    "group/g3",
                    "group/g4");
    private static final List<Action> ACTIONS =
            List.of(Action.CALL, Action.SUBSCRIBE, Action.DISCLOSE_CALLER);
    private static final List<String> COMPONENTS = List.of("a", "b", "ab", "z");
    private static final List<String> ALL_URIS = allUris();

    /**
     * Generates URIs with more components, and more component values, than any rule uses, so that
     * the results hold for all URIs.
     */
    private static List<String> allUris() {
        List<String> all = new ArrayList<>(COMPONENTS);
        List<String> longest = COMPONENTS;
        for (int length = 2; length <= 4; length++) {
            longest =
                    longest.stream()
                            .flatMap(head -> COMPONENTS.stream().map(tail -> head + "." + tail))
                            .toList();
            all.addAll(longest);
        }
        return all;
    }

    /** A URI or pattern with its match policy. */
    record Resource(String uri, MatchPolicy match) {
        boolean matches(String candidate) {
            return switch (match) {
                case EXACT -> candidate.equals(uri);
                case PREFIX -> candidate.startsWith(uri);
                case WILDCARD -> candidate.matches(regex());
            };
        }

        private String regex() {
            return Stream.of(uri.split("\\.", -1))
                    .map(component -> component.isEmpty() ? "[^.]+" : component)
                    .reduce((head, tail) -> head + "\\." + tail)
                    .orElseThrow();
        }
    }

    record Rule(
            boolean isInherited,
            String role,
            boolean denies,
            Set<Action> actions,
            Resource resource) {
        GrantRecord record() {
            var permissions = new TreeSet<String>();
            actions.forEach(action -> permissions.add(action.permission()));
            return new GrantRecord(role, denies, permissions, Uri.of(resource.uri), resource.match);
        }
    }

    record RealmModel(
            boolean hasPrototype,
            Map<String, Set<String>> ownGroups,
            Map<String, Set<String>> inheritedGroups,
            List<Rule> rules,
            boolean isSecured) {}

    /** The client being authorized. */
    record Client(
            String kind,
            Set<String> groups,
            Set<String> requested,
            boolean enabled,
            boolean ssoEnabled) {}

    @Property(tries = 3000, seed = "1")
    @Tag("slow")
    void permissionsMatchReferenceModel(
            @ForAll("realmModels") RealmModel model,
            @ForAll("clients") Client client,
            @ForAll("resources") Resource resource,
            @ForAll("actions") Action action) {
        SessionPermissions permissions = security(model, client).permissions(identity(client));

        boolean isAllowed = permissions.isAllowed(action, Uri.of(resource.uri), resource.match);

        assertThat(isAllowed).isEqualTo(isAllowed(model, client, action, resource));
        assertThat(permissions.isAllowed(action, Uri.of(resource.uri), resource.match))
                .isEqualTo(isAllowed);
    }

    private static boolean isAllowed(
            RealmModel model, Client client, Action action, Resource resource) {
        if (!model.isSecured || client.kind.equals("trusted")) {
            return true;
        }
        if (client.kind.endsWith("user") && !client.enabled) {
            return false;
        }
        if (client.kind.equals("sso user") && !client.ssoEnabled) {
            return false;
        }
        List<String> matchingUris = ALL_URIS.stream().filter(resource::matches).toList();
        boolean isGranted = false;
        for (Rule rule : model.rules) {
            if (!rule.actions.contains(action)) {
                continue;
            }
            if (rule.denies
                    && appliesTo(model, rule, client, client.groups)
                    && matchingUris.stream().anyMatch(rule.resource::matches)) {
                return false;
            }
            isGranted |=
                    !rule.denies
                            && appliesTo(model, rule, client, activeGroups(client))
                            && matchingUris.stream().allMatch(rule.resource::matches);
        }
        return isGranted;
    }

    private static Set<String> activeGroups(Client client) {
        return client.requested.isEmpty() ? client.groups : client.requested;
    }

    private static boolean appliesTo(
            RealmModel model, Rule rule, Client client, Set<String> groups) {
        if (rule.isInherited && !model.hasPrototype) {
            return false;
        }
        boolean isAnonymous = client.kind.equals("anonymous");
        return switch (rule.role) {
            case "anonymous" -> isAnonymous;
            case "all" -> !isAnonymous;
            case "user/joe" -> client.kind.endsWith("user") && !rule.isInherited;
            case "user/jim" -> false;
            default -> {
                String group = rule.role.substring(6);
                boolean isNotShadowed = !rule.isInherited || !model.ownGroups.containsKey(group);
                RealmModel graph = rule.denies ? model : withoutCycles(model);
                yield !isAnonymous && isNotShadowed && reaches(graph, groups, group);
            }
        };
    }

    /** Memberships in a cycle of one realm's groups pass on denials only. */
    private static RealmModel withoutCycles(RealmModel model) {
        return new RealmModel(
                model.hasPrototype,
                withoutCycles(model.ownGroups),
                withoutCycles(model.inheritedGroups),
                model.rules,
                model.isSecured);
    }

    private static Map<String, Set<String>> withoutCycles(Map<String, Set<String>> groups) {
        var graph = new RealmModel(false, groups, Map.of(), List.of(), true);
        var result = new HashMap<String, Set<String>>();
        groups.forEach(
                (group, parents) -> {
                    result.put(group, new HashSet<>(parents));
                    result.get(group).removeIf(parent -> reaches(graph, Set.of(parent), group));
                });
        return result;
    }

    private static boolean reaches(RealmModel model, Set<String> from, String target) {
        Set<String> reached = new HashSet<>();
        for (String group : from) {
            if (parents(model, group).isPresent()) {
                reached.add(group);
            }
        }
        for (int i = 0; i < GROUPS.size(); i++) {
            for (String group : List.copyOf(reached)) {
                for (String parent : parents(model, group).orElse(Set.of())) {
                    if (parents(model, parent).isPresent()) {
                        reached.add(parent);
                    }
                }
            }
        }
        return reached.contains(target);
    }

    private static Optional<Set<String>> parents(RealmModel model, String group) {
        if (model.ownGroups.containsKey(group)) {
            return Optional.of(model.ownGroups.get(group));
        }
        return model.hasPrototype
                ? Optional.ofNullable(model.inheritedGroups.get(group))
                : Optional.empty();
    }

    private static Identity identity(Client client) {
        List<String> requested = List.copyOf(client.requested);
        return switch (client.kind) {
            case "anonymous" -> identity("anonymous", "anonymous", "static", List.of());
            case "trusted" -> identity("joe", Identity.TRUSTED, "static", List.of());
            case "guest" -> identity("joe", "guest", "other", List.copyOf(client.groups));
            default -> identity("joe", "default", Identity.REALM_USER, requested);
        };
    }

    private static Identity identity(
            String authid, String authrole, String provider, List<String> roles) {
        return new Identity(authid, authrole, "test", provider, Dict.EMPTY, roles);
    }

    private static StoredRealmSecurity security(RealmModel model, Client client) {
        @Nullable RealmSnapshot prototype =
                model.hasPrototype
                        ? state(
                                PROTOTYPE,
                                null,
                                true,
                                groups(model.inheritedGroups),
                                rules(model, true))
                        : null;
        Uri prototypeUri = model.hasPrototype ? PROTOTYPE : null;
        RealmSnapshot state =
                state(
                        REALM,
                        prototypeUri,
                        model.isSecured,
                        groups(model.ownGroups),
                        rules(model, false));
        return new StoredRealmSecurity(
                0,
                state,
                prototype,
                users(client),
                (security, authid, connection) -> null,
                new DynamicAuthorizer(
                        new AuthProcedureClient(AuthProcedureClient.Limits.DEFAULT),
                        DynamicAuthorizer.CacheSettings.DEFAULT,
                        System::nanoTime),
                realm -> Optional.empty());
    }

    private static RealmSnapshot state(
            Uri uri,
            @Nullable Uri prototypeUri,
            boolean isSecured,
            List<GroupRecord> groups,
            List<GrantRecord> grants) {
        var realm =
                new RealmRecord(
                        uri,
                        "",
                        false,
                        prototypeUri,
                        false,
                        new InheritableSettings(null, null, isSecured, SSO, null, null),
                        rules(),
                        Map.of(),
                        Map.of(),
                        new DynamicAuthConfig(Map.of(), Map.of(), null, Map.of()),
                        new RealmRecord.Keys(List.of(), List.of()));
        return RealmSnapshot.of(realm, groups, List.of(), GrantRecord.mergeByKey(grants));
    }

    private static RealmRules rules() {
        try {
            return RealmRecord.read(ConfigReader.of("", Map.of("uri", "a"))).rules();
        } catch (ConfigException e) {
            throw new IllegalStateException(e);
        }
    }

    private static List<GroupRecord> groups(Map<String, Set<String>> groups) {
        return groups.entrySet().stream()
                .map(
                        group ->
                                new GroupRecord(
                                        group.getKey(), List.copyOf(group.getValue()), Map.of()))
                .toList();
    }

    private static List<GrantRecord> rules(RealmModel model, boolean isInherited) {
        return model.rules.stream()
                .filter(rule -> rule.isInherited == isInherited)
                .map(Rule::record)
                .toList();
    }

    private static RecordView users(Client client) {
        Map<Uri, UserRecord> usersByRealm = new HashMap<>();
        if (client.kind.endsWith("user")) {
            Uri sso = client.kind.equals("sso user") ? SSO : null;
            usersByRealm.put(REALM, joe(client.enabled, List.copyOf(client.groups), sso));
            usersByRealm.put(SSO, joe(client.ssoEnabled, List.of(), null));
        }
        return new RecordView() {
            @Override
            public Optional<byte[]> bytes(RecordId id) {
                return Optional.empty();
            }

            @Override
            public void forEach(String map, String prefix, BiConsumer<RecordId, byte[]> visitor) {}

            @Override
            public List<String> usernames(Uri realm) {
                return List.of("joe");
            }

            @Override
            public Optional<UserRecord> findUser(Uri realm, String username) {
                return username.equals("joe")
                        ? Optional.ofNullable(usersByRealm.get(realm))
                        : Optional.empty();
            }
        };
    }

    private static UserRecord joe(boolean enabled, List<String> groups, @Nullable Uri sso) {
        return new UserRecord(
                "joe",
                enabled,
                groups,
                List.of(),
                List.of(),
                Map.of(),
                sso,
                Map.of(),
                UserRevision.of(""));
    }

    @Provide
    Arbitrary<RealmModel> realmModels() {
        return Combinators.combine(
                        Arbitraries.of(true, false),
                        groupTrees(),
                        groupTrees(),
                        ruleList(),
                        Arbitraries.frequencyOf(
                                Tuple.of(9, Arbitraries.just(true)),
                                Tuple.of(1, Arbitraries.just(false))))
                .as(RealmModel::new);
    }

    private static Arbitrary<Map<String, Set<String>>> groupTrees() {
        return Arbitraries.maps(Arbitraries.of(GROUPS), Arbitraries.of(GROUPS).set().ofMaxSize(2))
                .ofMaxSize(4);
    }

    private Arbitrary<List<Rule>> ruleList() {
        return Combinators.combine(
                        Arbitraries.of(true, false),
                        Arbitraries.of(ROLES),
                        Arbitraries.of(true, false, false),
                        Arbitraries.of(ACTIONS).set().ofMinSize(1),
                        resources())
                .as(Rule::new)
                .list()
                .ofMaxSize(12);
    }

    @Provide
    Arbitrary<Client> clients() {
        return Combinators.combine(
                        Arbitraries.of(
                                "user",
                                "user",
                                "user",
                                "sso user",
                                "anonymous",
                                "guest",
                                "trusted"),
                        Arbitraries.of(GROUPS).set().ofMinSize(1).ofMaxSize(3),
                        Arbitraries.of(true, true, true, true, false),
                        Arbitraries.of(true, true, true, false),
                        Arbitraries.integers().between(0, 3))
                .as(
                        (kind, groups, enabled, ssoEnabled, requested) ->
                                new Client(
                                        kind,
                                        groups,
                                        kind.endsWith("user")
                                                ? Set.copyOf(
                                                        groups.stream()
                                                                .sorted()
                                                                .limit(requested)
                                                                .toList())
                                                : Set.of(),
                                        enabled,
                                        ssoEnabled));
    }

    @Provide
    Arbitrary<Action> actions() {
        return Arbitraries.of(ACTIONS);
    }

    @Provide
    Arbitrary<Resource> resources() {
        Arbitrary<String> component = Arbitraries.of("a", "b", "ab");
        Arbitrary<String> uri =
                component
                        .list()
                        .ofMinSize(1)
                        .ofMaxSize(3)
                        .map(SessionPermissionsTest::joinComponents);
        Arbitrary<String> prefix =
                Combinators.combine(uri, Arbitraries.of("", ".")).as((head, end) -> head + end);
        Arbitrary<String> wildcard =
                Arbitraries.of("a", "b", "")
                        .list()
                        .ofMinSize(1)
                        .ofMaxSize(3)
                        .map(SessionPermissionsTest::joinComponents);
        return Arbitraries.oneOf(
                uri.map(text -> new Resource(text, MatchPolicy.EXACT)),
                Arbitraries.oneOf(Arbitraries.just(""), prefix)
                        .map(text -> new Resource(text, MatchPolicy.PREFIX)),
                wildcard.map(text -> new Resource(text, MatchPolicy.WILDCARD)));
    }

    private static String joinComponents(List<String> components) {
        return String.join(".", components);
    }
}
