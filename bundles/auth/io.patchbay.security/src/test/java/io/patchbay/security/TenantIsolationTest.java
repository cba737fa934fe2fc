package io.patchbay.security;

import static io.patchbay.security.LoginFixture.fail;
import static io.patchbay.security.LoginFixture.rejection;
import static io.patchbay.security.SecurityHarness.done;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.UserRecord;
import io.patchbay.spi.token.AccessTokens.Grant;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks the tenant isolation rules of docs/concepts/security.md. Two tenants share an SSO realm
 * and a prototype. Each has every permission in its realm and knows only its own password.
 * Initially, tenant A owns the SSO user ann, and tenant B owns bob and links to the deleted SSO
 * user gone.
 */
@Tag("slow")
class TenantIsolationTest {
    private static final Uri SSO = Uri.of("sso");
    private static final Uri PROTOTYPE = Uri.of("base");
    private static final List<String> NAMES = List.of("ann", "bob", "gone", "new");
    private static final String REALMS =
            """
            [{"uri": "sso", "is_sso_realm": true, %1$s,
              "users": [{"username": "ann", "password": "password of A"},
                        {"username": "bob", "password": "password of B"}, {"username": "gone"}]},
             {"uri": "base", "is_prototype": true, "sso_realm_uri": "sso",
              "authmethods": ["password", "trust", "ticket", "oauth2"],
              "groups": [{"name": "staff"}],
              "sources": [
                {"usernames": "all", "authmethod": "password", "cidr": "0.0.0.0/0"},
                {"usernames": "all", "authmethod": "trust", "cidr": "0.0.0.0/0"},
                {"usernames": "all", "authmethod": "ticket", "cidr": "0.0.0.0/0"},
                {"usernames": "all", "authmethod": "oauth2", "cidr": "0.0.0.0/0"}],
              "grants": [
                {"roles": "all", "permissions": ["bondy.issue"], "uri": ""},
                {"roles": ["staff"], "permissions": ["wamp.call"], "uri": "app.staff"}]},
             {"uri": "a", "prototype_uri": "base", %1$s,
              "users": [{"username": "ann", "sso_realm_uri": "sso", "groups": ["staff"]}]},
             {"uri": "b", "prototype_uri": "base", %1$s,
              "users": [{"username": "bob", "sso_realm_uri": "sso", "groups": ["staff"]},
                        {"username": "gone", "sso_realm_uri": "sso"}]}]
            """
                    .formatted(
                            """
            "password_opts": {"params": {"iterations": 1, "memory": 8}}""");

    enum Tenant {
        A,
        B;

        Uri realm() {
            return Uri.of(this == A ? "a" : "b");
        }

        String password() {
            return "password of " + this;
        }

        Tenant other() {
            return this == A ? B : A;
        }
    }

    enum Operation {
        ADD_LOCAL,
        ADD_SSO,
        LINK,
        CONVERT_TO_SSO,
        RESET_PASSWORD,
        CHANGE_PASSWORD,
        CLEAR_KEYS,
        ADD_CLIENT,
        DISABLE,
        ENABLE,
        DELETE,
        ADD_ALIAS,
        JOIN_GROUP,
        SHADOW_GROUP,
        DELETE_GROUP,
        GRANT,
        REVOKE_GRANT,
        DELETE_SOURCE,
        LOGIN,
        TRUST,
        GUESS,
        ISSUE,
        REVOKE_ALL
    }

    record Step(Tenant tenant, Operation operation, String name) {}

    /** A password, ticket or access token. */
    private record Secret(String authid, String method, String value) {}

    @Provide
    Arbitrary<List<Step>> steps() {
        return Combinators.combine(
                        Arbitraries.of(Tenant.class),
                        Arbitraries.of(Operation.class),
                        Arbitraries.of(NAMES))
                .as(Step::new)
                .list()
                .ofMinSize(30)
                .ofMaxSize(60);
    }

    @Property(tries = 10, seed = "1")
    void tenantDoesNotAffectOtherRealms(@ForAll("steps") List<Step> steps) {
        try (var node = new SecurityHarness(REALMS)) {
            var world = new World(node);
            steps.forEach(world::check);
        }
    }

    @Example
    void linkedNameGivesNoControlOverSsoUser() {
        tenantDoesNotAffectOtherRealms(
                Stream.of(
                                Operation.ADD_LOCAL,
                                Operation.LOGIN,
                                Operation.CONVERT_TO_SSO,
                                Operation.ISSUE,
                                Operation.TRUST,
                                Operation.ISSUE,
                                Operation.REVOKE_ALL,
                                Operation.RESET_PASSWORD,
                                Operation.GUESS,
                                Operation.DISABLE,
                                Operation.DELETE)
                        .map(operation -> new Step(Tenant.A, operation, "bob"))
                        .toList());
    }

    private static final class World {
        private final SecurityHarness node;
        private final Map<Tenant, Session> admins = new HashMap<>();
        private final Map<Tenant, Set<Secret>> tokens =
                Map.of(Tenant.A, new LinkedHashSet<>(), Tenant.B, new LinkedHashSet<>());

        /** The tenant that knows the password of each SSO user. */
        private final Map<String, Tenant> owners =
                new HashMap<>(Map.of("ann", Tenant.A, "bob", Tenant.B));

        World(SecurityHarness node) {
            this.node = node;
            node.call(admin(SSO), "user.delete", Map.of("username", "gone")).orElseThrow();
            owners.forEach(
                    (name, tenant) -> {
                        admins.put(tenant, admin(tenant.realm()));
                        Session session =
                                node.login(tenant.realm(), name, "password", tenant.password())
                                        .orElseThrow();
                        issue(tenant, session);
                        assertThat(tokens.get(tenant)).hasSize(2);
                        tokens.get(tenant)
                                .forEach(secret -> assertThat(login(tenant, secret)).isPresent());
                    });
        }

        private Session admin(Uri realm) {
            return node.open(
                    realm,
                    Identity.ofExternal("operator", List.of(Identity.TRUSTED), "test", "test"));
        }

        private Optional<Session> login(Tenant tenant, Secret secret) {
            return node.login(tenant.realm(), secret.authid, secret.method, secret.value);
        }

        void check(Step step) {
            Tenant other = step.tenant.other();
            Map<RecordId, String> records = protectedRecords(step);
            Map<Session, List<Boolean>> sessions = sessions(other, step);
            List<Boolean> throttled = throttled(other);
            boolean wasSsoUser = node.realms.repository().hasUser(SSO, step.name);

            run(step);
            node.settle();
            if (!wasSsoUser && node.realms.repository().hasUser(SSO, step.name)) {
                assertThat(links(other, step.name)).as("rule 2 after %s", step).isFalse();
                owners.put(step.name, step.tenant);
            }

            Map<RecordId, String> after = protectedRecords(step);
            assertThat(after).as("rules 1 and 2 after %s", step).containsAllEntriesOf(records);
            after.keySet()
                    .removeIf(
                            id ->
                                    records.containsKey(id)
                                            || (id.realm().equals(SSO)
                                                    && id.name().equals(step.name)));
            assertThat(after).as("records created by %s", step).isEmpty();

            assertThat(sessions(other, step))
                    .as("rules 4 and 5 after %s", step)
                    .isEqualTo(sessions);
            assertThat(throttled(other)).as("rule 5 after %s", step).isEqualTo(throttled);
            checkLogins(step);
        }

        /** Rule 3: tries the tenant's secrets for the step's name in the other tenant. */
        private void checkLogins(Step step) {
            Tenant other = step.tenant.other();
            boolean isShared = owners.get(step.name) == step.tenant && links(other, step.name);
            var principal =
                    done(node.begin(other.realm(), step.name).principal("password", 0, Dict.EMPTY));
            if (!(owners.get(principal.username()) == step.tenant
                    && links(other, principal.username()))) {
                assertThat(done(principal.verifyPassword(step.tenant.password())))
                        .as("rule 3 after %s", step)
                        .isFalse();
            }
            for (Secret secret : tokens.get(step.tenant)) {
                if (secret.authid.equals(step.name)
                        && (!isShared || secret.method.equals("oauth2"))) {
                    assertThat(login(other, secret))
                            .as("rule 3 for %s after %s", secret.method, step)
                            .isEmpty();
                }
            }
        }

        private boolean links(Tenant tenant, String name) {
            return node.realms
                    .repository()
                    .findUser(tenant.realm(), name)
                    .map(UserRecord::ssoRealmUri)
                    .isPresent();
        }

        /**
         * Returns whether the step may change the SSO user, because the tenant knows its password.
         */
        private boolean mayChange(Step step, String name) {
            return step.operation == Operation.CHANGE_PASSWORD && owners.get(name) == step.tenant;
        }

        /** Returns the records that the step must not change. */
        private Map<RecordId, String> protectedRecords(Step step) {
            var records = new HashMap<RecordId, String>();
            for (String map :
                    List.of(
                            RecordId.GROUPS,
                            RecordId.USERS,
                            RecordId.ALIASES,
                            RecordId.SOURCES,
                            RecordId.GRANTS,
                            RecordId.TICKETS,
                            RecordId.TOKENS)) {
                for (Uri realm : List.of(step.tenant.other().realm(), PROTOTYPE, SSO)) {
                    node.realms
                            .repository()
                            .forEach(
                                    map,
                                    RecordId.prefix(realm),
                                    (id, value) -> {
                                        boolean isTicket = map.equals(RecordId.TICKETS);
                                        String name = isTicket ? id.tokenHolder() : id.name();
                                        boolean isOwn =
                                                mayChange(step, name)
                                                        || (isTicket
                                                                && realm.equals(SSO)
                                                                && owners.get(name) == step.tenant);
                                        if (!isOwn) {
                                            records.put(
                                                    id, new String(value, StandardCharsets.UTF_8));
                                        }
                                    });
                }
            }
            return records;
        }

        /** Returns the tenant's sessions that the step must not end, with their permissions. */
        private Map<Session, List<Boolean>> sessions(Tenant tenant, Step step) {
            var found = new HashMap<Session, List<Boolean>>();
            for (Session session : node.sessions) {
                if (session.realm().equals(tenant.realm())
                        && !mayChange(step, session.identity().authid())) {
                    found.put(
                            session,
                            Stream.of("app.staff", "app.granted")
                                    .map(
                                            uri ->
                                                    session.permissions()
                                                            .isAllowed(
                                                                    Action.CALL,
                                                                    Uri.of(uri),
                                                                    MatchPolicy.EXACT))
                                    .toList());
                }
            }
            return found;
        }

        private List<Boolean> throttled(Tenant tenant) {
            return NAMES.stream()
                    .map(
                            name ->
                                    rejection(node.begin(tenant.realm(), name), "password")
                                            .isPresent())
                    .toList();
        }

        private void run(Step step) {
            Tenant tenant = step.tenant;
            String name = step.name;
            String password = tenant.password();
            Session admin = admins.get(tenant);
            Map<String, Object> user = Map.of("username", name);
            Map<String, Object> grant =
                    Map.of(
                            "data",
                            Map.of(
                                    "roles",
                                    "all",
                                    "permissions",
                                    List.of("wamp.call"),
                                    "uri",
                                    "app.granted"));
            switch (step.operation) {
                case ADD_LOCAL ->
                        node.call(
                                admin,
                                "user.add",
                                Map.of("data", Map.of("username", name, "password", password)));
                case ADD_SSO ->
                        node.call(
                                admin,
                                "user.add",
                                Map.of(
                                        "data",
                                        Map.of(
                                                "username",
                                                name,
                                                "password",
                                                password,
                                                "sso_realm_uri",
                                                "sso")));
                case LINK ->
                        node.call(
                                admin,
                                "user.add",
                                Map.of("data", Map.of("username", name, "sso_realm_uri", "sso")));
                case CONVERT_TO_SSO ->
                        node.call(
                                admin,
                                "user.update",
                                Map.of(
                                        "username",
                                        name,
                                        "data",
                                        Map.of(
                                                "sso_realm_uri",
                                                "sso",
                                                "meta",
                                                Map.of("by", password))));
                case RESET_PASSWORD ->
                        node.call(
                                admin,
                                "user.change_password",
                                Map.of("username", name, "password", password));
                case CHANGE_PASSWORD ->
                        node.call(
                                admin,
                                "user.change_password",
                                Map.of(
                                        "username",
                                        name,
                                        "password",
                                        password,
                                        "old_password",
                                        password));
                case CLEAR_KEYS ->
                        node.call(
                                admin,
                                "user.update",
                                Map.of(
                                        "username",
                                        name,
                                        "data",
                                        Map.of("authorized_keys", List.of())));
                case ADD_CLIENT ->
                        node.call(
                                admin,
                                "oauth2.client.add",
                                Map.of(
                                        "data",
                                        Map.of(
                                                "client_id",
                                                name,
                                                "client_secret",
                                                password,
                                                "sso_realm_uri",
                                                "sso")));
                case DISABLE -> node.call(admin, "user.disable", user);
                case ENABLE -> node.call(admin, "user.enable", user);
                case DELETE -> node.call(admin, "user.delete", user);
                case ADD_ALIAS ->
                        node.call(
                                admin,
                                "user.add_alias",
                                Map.of(
                                        "username",
                                        tenant == Tenant.A ? "ann" : "bob",
                                        "alias",
                                        name));
                case JOIN_GROUP ->
                        node.call(
                                admin,
                                "user.add_group",
                                Map.of("username", name, "groups", "staff"));
                case SHADOW_GROUP ->
                        node.call(admin, "group.add", Map.of("data", Map.of("name", "staff")));
                case DELETE_GROUP -> node.call(admin, "group.delete", Map.of("name", "staff"));
                case GRANT -> node.call(admin, "grant.create", grant);
                case REVOKE_GRANT ->
                        node.call(
                                admin,
                                "grant.revoke",
                                Map.of(
                                        "data",
                                        Map.of(
                                                "roles",
                                                List.of("staff"),
                                                "permissions",
                                                List.of("wamp.call"),
                                                "uri",
                                                "app.staff")));
                case DELETE_SOURCE ->
                        node.call(
                                admin,
                                "source.delete",
                                Map.of("usernames", "all", "cidr", "0.0.0.0/0"));
                case LOGIN -> node.login(tenant.realm(), name, "password", password);
                case TRUST -> node.login(tenant.realm(), name, "trust", "");
                case GUESS -> {
                    for (int i = 0; i < 20; i++) {
                        fail(node.begin(tenant.realm(), name), "password");
                    }
                }
                case ISSUE -> userSessions(step).forEach(session -> issue(tenant, session));
                case REVOKE_ALL ->
                        Stream.concat(Stream.of(admin), userSessions(step).stream())
                                .forEach(
                                        session ->
                                                node.call(
                                                        session,
                                                        "ticket.revoke_all",
                                                        Map.of("authid", name)));
            }
        }

        private List<Session> userSessions(Step step) {
            return node.sessions.stream()
                    .filter(
                            session ->
                                    session.realm().equals(step.tenant.realm())
                                            && session.identity().authid().equals(step.name))
                    .toList();
        }

        private void issue(Tenant tenant, Session session) {
            Identity identity = session.identity();
            node.issueTicket(session, Map.of("device_id", tenant + " " + session.id()))
                    .ifPresent(
                            ticket ->
                                    tokens.get(tenant)
                                            .add(new Secret(identity.authid(), "ticket", ticket)));
            done(node.tokens.grant(
                            tenant.realm(), new Grant(identity, "app", "" + session.id(), false)))
                    .ifPresent(
                            issued ->
                                    tokens.get(tenant)
                                            .add(
                                                    new Secret(
                                                            identity.authid(),
                                                            "oauth2",
                                                            issued.accessToken())));
        }
    }
}
