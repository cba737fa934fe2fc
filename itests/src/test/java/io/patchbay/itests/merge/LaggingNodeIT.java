package io.patchbay.itests.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.auth.oauth2.OAuth2Auth;
import io.patchbay.auth.oauth2.OAuthTokenIssuer;
import io.patchbay.auth.ticket.TicketAuth;
import io.patchbay.auth.ticket.TicketIssuer;
import io.patchbay.auth.ticket.TicketScope;
import io.patchbay.auth.ticket.TicketSettings;
import io.patchbay.security.key.SigningKey;
import io.patchbay.security.realm.EffectiveRealmPolicy;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.UserRecord;
import io.patchbay.spi.token.AccessTokens.CodeBinding;
import io.patchbay.spi.token.AccessTokens.Grant;
import io.patchbay.spi.token.AccessTokens.TokenResponse;
import io.patchbay.spi.token.TokenAuthority;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Tests revocations and credentials on a node that has not received the changes of another. */
class LaggingNodeIT {
    private static final Uri REALM = Uri.of("shop");
    private static final Uri SSO = Uri.of("sso");
    private static final String KEY = "%064x".formatted(1);
    private static final String FIRST_SIGNING_KEY = SigningKey.generate();
    private static final String REDIRECT_URI = "https://app.test/";
    private static final String CODE_VERIFIER = "v".repeat(43);
    private static final Map<String, Object> GRANT =
            Map.of("roles", "alice", "permissions", List.of("wamp.call"), "uri", "vault");

    private final SimulatedCluster cluster =
            new SimulatedCluster(1, 2, SimulatedCluster.SECURITY_RULES, 600);

    /** Its clock is ahead, so its changes always appear to be the latest. */
    private final SimulatedNode issuer = cluster.nodes().getFirst();

    private final SimulatedNode lagging = cluster.nodes().getLast();

    /** The ticket or token that was issued last. */
    private String secret = "";

    @BeforeEach
    void createRealmsAndPartition() {
        issuer.skew = 10_000;
        issuer.await(issuer.realms.create(Map.of("uri", "sso", "is_sso_realm", true)));
        issuer.await(
                issuer.realms.create(
                        Map.of(
                                "uri", "shop",
                                "sso_realm_uri", "sso",
                                "private_keys", List.of(FIRST_SIGNING_KEY),
                                "groups", List.of(Map.of("name", "ops"), Map.of("name", "dev")),
                                "users",
                                        List.of(
                                                Map.of("username", "alice"),
                                                Map.of(
                                                        "username",
                                                        "sam",
                                                        "sso_realm_uri",
                                                        "sso",
                                                        "password",
                                                        "secret")))));
        cluster.heal();
        cluster.isolate(lagging);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /**
     * A way to take away access that the revoking node has not seen.
     *
     * @param isRefused whether the node must refuse the request instead of making it take effect
     * @param prepare runs on the lagging node first
     */
    private record Removal(
            String procedure,
            Map<String, Object> arguments,
            boolean isRefused,
            Consumer<LaggingNodeIT> prepare,
            Access access) {
        Removal(String procedure, Map<String, Object> arguments, boolean isRefused, Access access) {
            this(procedure, arguments, isRefused, test -> {}, access);
        }

        @Override
        public String toString() {
            return procedure + " of " + access + (isRefused ? " is refused" : " takes effect");
        }
    }

    private enum Access {
        REALM,
        OPEN_REALM,
        STATIC_TICKETS,
        EXPIRED_SESSIONS,
        AUTHENTICATOR,
        SIGNING_KEY,
        USER,
        GROUP,
        PARENT_GROUP,
        MEMBERSHIP,
        ALIAS,
        KEY,
        GRANT,
        SOURCE,
        TICKET,
        SSO_TICKET,
        SSO_TICKET_OF_NEW_USER,
        TOKEN
    }

    private void give(SimulatedNode node, Access access) {
        CompletionStage<?> given =
                switch (access) {
                    case REALM -> node.realms.create(Map.of("uri", "new"));
                    case OPEN_REALM -> node.realms.setSecurityEnabled(REALM, false);
                    case STATIC_TICKETS ->
                            node.realms.update(REALM, Map.of("static_tickets", true));
                    case EXPIRED_SESSIONS ->
                            node.realms.update(REALM, Map.of("close_on_token_expiry", false));
                    case AUTHENTICATOR ->
                            node.realms.update(
                                    REALM,
                                    Map.of(
                                            "dynamic_authenticators",
                                            Map.of(
                                                    "ticket",
                                                    Map.of(
                                                            "procedure",
                                                            "com.example.authenticate"))));
                    case SIGNING_KEY ->
                            node.realms.update(
                                    REALM,
                                    Map.of(
                                            "private_keys",
                                            List.of(SigningKey.generate(), FIRST_SIGNING_KEY)));
                    case USER -> node.users.add(REALM, Map.of("username", "bob"));
                    case GROUP -> node.groups.add(REALM, Map.of("name", "new"));
                    case PARENT_GROUP -> node.groups.addGroups(REALM, "dev", List.of("ops"));
                    case MEMBERSHIP -> node.users.addGroups(REALM, "alice", List.of("ops"));
                    case ALIAS -> node.users.addAlias(REALM, "alice", "boss");
                    case KEY ->
                            node.users.update(
                                    REALM, "alice", Map.of("authorized_keys", List.of(KEY)));
                    case GRANT -> node.grants.create(REALM, GRANT);
                    case SOURCE -> addSource(node, "trust");
                    case TICKET ->
                            node.browserLogin(REALM, "alice")
                                    .thenAccept(issued -> secret = issued.token());
                    case SSO_TICKET ->
                            issueSsoTicket(node, "sam")
                                    .thenAccept(issued -> secret = issued.token());
                    case SSO_TICKET_OF_NEW_USER -> {
                        if (!node.records.hasUser(REALM, "sue")) {
                            node.await(
                                    node.users.add(
                                            REALM,
                                            Map.of(
                                                    "username",
                                                    "sue",
                                                    "sso_realm_uri",
                                                    "sso",
                                                    "password",
                                                    "secret")));
                        }
                        yield issueSsoTicket(node, "sue")
                                .thenAccept(issued -> secret = issued.token());
                    }
                    case TOKEN ->
                            node.tokens
                                    .grant(REALM, oauthGrant(node))
                                    .thenAccept(
                                            issued -> secret = issued.orElseThrow().accessToken());
                };
        node.await(given);
    }

    private boolean has(SimulatedNode node, Access access) {
        Predicate<Predicate<UserRecord>> alice =
                node.records.findUser(REALM, "alice").stream()::anyMatch;
        return switch (access) {
            case REALM -> node.records.realm(Uri.of("new")).isPresent();
            case OPEN_REALM -> !node.realms.isSecured(REALM);
            case STATIC_TICKETS -> policy(node).acceptsStaticTickets();
            case EXPIRED_SESSIONS -> !policy(node).closesOnTokenExpiry();
            case AUTHENTICATOR -> !policy(node).dynamicAuth().authenticators().isEmpty();
            case SIGNING_KEY -> node.authority.publicKeys(REALM).size() > 1;
            case USER ->
                    node.records.findUser(REALM, "bob").filter(UserRecord::isEnabled).isPresent();
            case GROUP -> node.records.groups(REALM).containsKey("new");
            case PARENT_GROUP -> !node.records.groups(REALM).get("dev").groups().isEmpty();
            case MEMBERSHIP -> alice.test(user -> user.groups().contains("ops"));
            case ALIAS -> node.records.findUserOrAlias(REALM, "boss").isPresent();
            case KEY -> alice.test(user -> user.authorizedKeys().contains(KEY));
            case GRANT -> !node.grants.list(REALM).isEmpty();
            case SOURCE -> !node.sources.list(REALM).isEmpty();
            case TICKET, SSO_TICKET, SSO_TICKET_OF_NEW_USER ->
                    node.tickets.verify(REALM, secret).isPresent();
            case TOKEN -> node.await(node.tokens.introspect(REALM, secret)).isPresent();
        };
    }

    private static EffectiveRealmPolicy policy(SimulatedNode node) {
        return node.directory.find(REALM).orElseThrow().policy();
    }

    private static CompletionStage<?> addSource(SimulatedNode node, String method) {
        return node.sources.add(
                REALM, Map.of("usernames", "alice", "authmethod", method, "cidr", "10.0.0.0/8"));
    }

    private static CompletionStage<TicketIssuer.IssuedTicket> issueSsoTicket(
            SimulatedNode node, String username) {
        var verified =
                node.directory
                        .account(REALM, username)
                        .orElseThrow()
                        .authentication(REALM, "password");
        Identity user = Identity.ofUser(username, "password").withAuthentication(verified);
        return node.tickets.issue(REALM, user, 0, new TicketScope(null, null, null), 0);
    }

    private static Grant oauthGrant(SimulatedNode node) {
        Identity alice = node.authority.admit(REALM, Identity.ofUser("alice", "trust"));
        return new Grant(alice, "app", "", true);
    }

    static Stream<Removal> removals() {
        Map<String, Object> bob = Map.of("username", "bob", "client_id", "bob");
        Map<String, Object> membership =
                Map.of("username", "alice", "name", "dev", "groups", List.of("ops"));
        Map<String, Object> source = Map.of("usernames", "alice", "cidr", "10.0.0.0/8");
        Map<String, Object> holder = Map.of("authid", "Alice", "client_id", "app");
        Map<String, Object> alias = Map.of("authid", "boss", "client_id", "app");
        Consumer<LaggingNodeIT> addAlias = test -> test.give(test.issuer, Access.ALIAS);
        Map<String, Object> newRealm = Map.of("uri", "new");
        Map<String, Object> newGroup = Map.of("name", "new");
        Consumer<LaggingNodeIT> addBob = test -> test.give(test.lagging, Access.USER);
        return Stream.of(
                new Removal("realm.delete", newRealm, true, Access.REALM),
                new Removal(
                        "realm.delete",
                        newRealm,
                        false,
                        test -> test.give(test.lagging, Access.REALM),
                        Access.REALM),
                new Removal(
                        "realm.security.enable", Map.of("uri", "shop"), false, Access.OPEN_REALM),
                new Removal(
                        "realm.update",
                        Map.of(
                                "uri",
                                "shop",
                                "data",
                                Map.of("private_keys", List.of(FIRST_SIGNING_KEY))),
                        false,
                        Access.SIGNING_KEY),
                realmUpdate(Map.of("static_tickets", false), Access.STATIC_TICKETS),
                realmUpdate(Map.of("close_on_token_expiry", true), Access.EXPIRED_SESSIONS),
                realmUpdate(Map.of("dynamic_authenticators", Map.of()), Access.AUTHENTICATOR),
                realmUpdate(
                        Map.of("groups", List.of(Map.of("name", "dev", "groups", List.of()))),
                        Access.PARENT_GROUP),
                new Removal("user.delete", bob, true, Access.USER),
                new Removal("user.delete", bob, false, addBob, Access.USER),
                new Removal("user.disable", bob, true, Access.USER),
                new Removal("user.disable", bob, false, addBob, Access.USER),
                new Removal("oauth2.client.delete", bob, true, Access.USER),
                new Removal("oauth2.resource_owner.delete", bob, true, Access.USER),
                new Removal("user.remove_group", membership, false, Access.MEMBERSHIP),
                new Removal("user.remove_groups", membership, false, Access.MEMBERSHIP),
                new Removal(
                        "user.remove_alias",
                        Map.of("username", "alice", "alias", "boss"),
                        false,
                        Access.ALIAS),
                new Removal(
                        "user.update",
                        Map.of("username", "alice", "data", Map.of("authorized_keys", List.of())),
                        false,
                        Access.KEY),
                new Removal(
                        "user.update",
                        Map.of("username", "alice", "data", Map.of("groups", List.of())),
                        false,
                        Access.MEMBERSHIP),
                new Removal(
                        "user.update",
                        Map.of("username", "alice", "data", Map.of("aliases", List.of())),
                        false,
                        Access.ALIAS),
                new Removal(
                        "group.update",
                        Map.of("name", "dev", "data", Map.of("groups", List.of())),
                        false,
                        Access.PARENT_GROUP),
                new Removal("group.delete", newGroup, true, Access.GROUP),
                new Removal(
                        "group.delete",
                        newGroup,
                        false,
                        test -> test.give(test.lagging, Access.GROUP),
                        Access.GROUP),
                new Removal("group.remove_group", membership, false, Access.PARENT_GROUP),
                new Removal("group.remove_groups", membership, false, Access.PARENT_GROUP),
                new Removal("grant.revoke", Map.of("data", GRANT), false, Access.GRANT),
                new Removal("source.delete", source, true, Access.SOURCE),
                new Removal(
                        "source.delete",
                        source,
                        false,
                        test -> test.lagging.await(addSource(test.lagging, "password")),
                        Access.SOURCE),
                new Removal("ticket.revoke", Map.of(), true, Access.TICKET),
                new Removal("ticket.revoke_all", holder, false, Access.TICKET),
                new Removal("ticket.revoke_all", Map.of("authid", "sam"), false, Access.SSO_TICKET),
                new Removal("ticket.revoke_all", alias, true, addAlias, Access.TICKET),
                new Removal("oauth2.token.revoke_all", alias, true, addAlias, Access.TOKEN),
                new Removal(
                        "oauth2.token.revoke_all",
                        Map.of("authid", "alice", "client_id", "App"),
                        false,
                        Access.TOKEN),
                new Removal("oauth2.token.revoke", holder, true, Access.TOKEN),
                new Removal("oauth2.token.revoke_all", holder, false, Access.TOKEN));
    }

    /** Applies the restriction beforehand, so that repeating it changes nothing on its node. */
    private static Removal realmUpdate(Map<String, Object> data, Access access) {
        Consumer<LaggingNodeIT> restrict =
                test -> {
                    test.lagging.await(test.lagging.realms.update(REALM, data));
                    test.cluster.heal();
                    test.cluster.isolate(test.lagging);
                };
        return new Removal(
                "realm.update", Map.of("uri", "shop", "data", data), false, restrict, access);
    }

    @Test
    void coversEveryProcedureThatRemovesAccess() {
        assertThat(lagging.procedures().keySet())
                .filteredOn(name -> name.matches(".*\\.(delete|remove|revoke|disable).*"))
                .filteredOn(name -> !name.equals("realm.security.disable"))
                .isSubsetOf(removals().map(Removal::procedure).toList());
    }

    @ParameterizedTest
    @MethodSource("removals")
    void removalTakesEffectOrIsRefused(Removal removal) {
        removal.prepare.accept(this);
        give(issuer, removal.access);
        if (removal.isRefused) {
            assertThatThrownBy(() -> call(removal.procedure, removal.arguments))
                    .extracting(WampException::unwrap)
                    .isInstanceOf(WampException.class);
        } else {
            call(removal.procedure, removal.arguments);
        }
        cluster.heal();

        assertThat(cluster.nodes())
                .allMatch(node -> has(node, removal.access) == removal.isRefused);
        if (!removal.isRefused) {
            if (removal.procedure.equals("user.disable")) {
                issuer.await(issuer.users.enable(REALM, "bob"));
            } else {
                give(issuer, removal.access);
            }
            cluster.heal();
            assertThat(cluster.nodes())
                    .as("after giving it again")
                    .allMatch(node -> has(node, removal.access));
        }
    }

    private record Administrator(
            long id,
            Uri realm,
            Identity identity,
            ConnectionInfo connection,
            SessionPermissions permissions)
            implements Session {
        @Override
        public DecodeBudget openDecodeBudget(long limit) {
            return new DecodeBudget(limit);
        }
    }

    private void call(String procedure, Map<String, Object> arguments) {
        var identity = new Identity("root", Identity.TRUSTED, "local", "test", Dict.EMPTY);
        SessionPermissions permissions =
                lagging.directory.find(REALM).orElseThrow().permissions(identity);
        var all = new HashMap<>(arguments);
        all.putAll(Map.of("ticket", secret, "token", secret));
        var call =
                new ManagementCall(
                        new Administrator(1, REALM, identity, null, permissions),
                        REALM,
                        all,
                        Map.of());
        lagging.await(lagging.procedures().get(procedure).handler().handle(call));
    }

    /** The node cannot tell the name from an alias, so it must not report success. */
    @Test
    void revokesTicketsOfUnknownUserWithoutAcknowledgingIt() {
        give(issuer, Access.SSO_TICKET_OF_NEW_USER);
        assertThatThrownBy(() -> call("ticket.revoke_all", Map.of("authid", "sue")))
                .hasMessageContaining("not_found");
        cluster.heal();

        assertThat(cluster.nodes()).noneMatch(node -> has(node, Access.SSO_TICKET_OF_NEW_USER));
    }

    @Test
    void appliesBothOfTwoConcurrentBulkRevocations() {
        var tickets = new ArrayList<String>();
        for (SimulatedNode node : cluster.nodes()) {
            node.await(node.tickets.revokeAll(REALM, "alice", true, REALM));
            give(node, Access.TICKET);
            tickets.add(secret);
        }
        cluster.heal();

        assertThat(tickets).allMatch(ticket -> issuer.tickets.verify(REALM, ticket).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsRecreatedSourceThatAnotherNodeWritesWithoutKnowingItsDeletion(boolean isRepeated) {
        Map<String, Object> source = Map.of("usernames", "alice", "cidr", "10.0.0.0/8");
        give(issuer, Access.SOURCE);
        if (isRepeated) { // leaves a marker from the clock that is ahead
            issuer.await(issuer.sources.remove(REALM, List.of("alice"), "10.0.0.0/8"));
            give(issuer, Access.SOURCE);
        }
        cluster.heal();
        cluster.isolate(lagging);

        call("source.delete", source);
        give(lagging, Access.SOURCE);
        cluster.now += 1000;
        issuer.await(addSource(issuer, "password"));
        issuer.await(
                issuer.sources.add(
                        REALM,
                        Map.of(
                                "usernames", "alice",
                                "authmethod", "trust",
                                "cidr", "10.0.0.0/8",
                                "meta", Map.of("edited", true))));
        cluster.heal();

        for (SimulatedNode node : cluster.nodes()) {
            assertThat(node.sources.list(REALM))
                    .extracting(found -> found.get("authmethod"))
                    .containsExactly("trust");
        }
    }

    @Test
    void keepsMarkerWhileMemberIsCutOff() {
        give(issuer, Access.SSO_TICKET);
        call("ticket.revoke_all", Map.of("authid", "sam"));
        lagging.skew = Duration.ofDays(31).toMillis();
        lagging.records.removeOrphans();
        lagging.skew = 0;
        cluster.heal();

        assertThat(cluster.nodes()).noneMatch(node -> has(node, Access.SSO_TICKET));
    }

    @Test
    void removesMarkerOnlyTogetherWithWhatItRevoked() {
        give(issuer, Access.SSO_TICKET);
        String revoked = secret;
        call("ticket.revoke_all", Map.of("authid", "sam"));
        call("ticket.revoke_all", Map.of("authid", "alice"));
        cluster.heal();
        give(issuer, Access.TICKET);
        cluster.now += Duration.ofDays(31).toMillis();
        lagging.records.removeOrphans();
        cluster.heal();

        assertThat(issuer.disk.map(RecordId.REVOCATIONS).size()).isZero();
        assertThat(issuer.records.ids(RecordId.TICKETS, RecordId.prefix(SSO))).isEmpty();
        assertThat(issuer.tickets.verify(REALM, revoked)).isEmpty();
        assertThat(has(lagging, Access.TICKET)).isTrue();
    }

    @Test
    void keepsTicketThatReplacesOneOfTheOldPassword() {
        give(issuer, Access.SSO_TICKET);
        cluster.heal();
        issuer.await(issuer.users.changePassword(REALM, "sam", "changed", null));
        cluster.deliverOne(); // the password, but not the removal of the old ticket
        cluster.isolate(lagging);
        give(issuer, Access.SSO_TICKET);
        cluster.heal();

        assertThat(cluster.nodes()).allMatch(node -> has(node, Access.SSO_TICKET));
    }

    @ParameterizedTest
    @EnumSource(names = {"TICKET", "TOKEN"})
    void keepsCredentialsThatReplaceExpiredOnes(Access access) {
        cluster.heal();
        cluster.nodes().forEach(node -> logInFromOwnDevice(node, access));
        cluster.heal();
        cluster.isolate(lagging);
        cluster.now += Duration.ofDays(400).toMillis();

        List<String> renewed =
                cluster.nodes().stream().map(node -> logInFromOwnDevice(node, access)).toList();
        cluster.heal();

        for (String credential : renewed) {
            secret = credential;
            assertThat(cluster.nodes()).allMatch(node -> has(node, access));
        }
    }

    @Test
    void keepsRefreshedGrantThatAnotherNodeEvicts() {
        String refreshToken = issue(Use.FIRST_REFRESH);
        cluster.heal();
        cluster.isolate(lagging);
        secret =
                issuer.await(issuer.tokens.refresh(REALM, "app", refreshToken))
                        .orElseThrow()
                        .accessToken();
        var limited =
                new OAuthTokenIssuer(Map.of("oauth2.grants.per.user.max", "1"), lagging.authority);
        lagging.await(limited.grant(REALM, oauthGrant(lagging)));
        assertThat(lagging.records.ids(RecordId.TOKENS, "")).hasSize(1);
        cluster.heal();

        assertThat(cluster.nodes()).allMatch(node -> has(node, Access.TOKEN));
    }

    private String refresh(SimulatedNode node, String token) {
        TokenResponse response = node.await(node.tokens.refresh(REALM, "app", token)).orElseThrow();
        secret = response.accessToken();
        return response.refreshToken().orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({"0, 0, true", "50, 1, true", "50, 20, true", "80, 0, false", "80, 3, false"})
    void keepsGrantOnlyIfAnotherNodeRepeatsRefreshInTime(
            long delayS, int laterRefreshes, boolean isKept) {
        String token = issue(Use.FIRST_REFRESH);
        cluster.heal();
        cluster.isolate(lagging);
        refresh(issuer, token);
        cluster.now += delayS * 1000;
        for (int i = 0; i <= laterRefreshes; i++) {
            token = refresh(lagging, token);
            cluster.now += 20_000;
        }
        cluster.heal();

        assertThat(cluster.nodes()).allMatch(node -> has(node, Access.TOKEN) == isKept);
        assertThat(issuer.await(issuer.tokens.refresh(REALM, "app", token)).isPresent())
                .isEqualTo(isKept);
    }

    @Test
    void waitsForFurthestOfConcurrentRefreshes() {
        String first = issue(Use.FIRST_REFRESH);
        cluster.heal();
        String second = refresh(lagging, first);
        refresh(lagging, second);
        cluster.dropMessages();
        refresh(issuer, first);
        cluster.deliverOne();

        String third = refresh(lagging, second);

        assertUnavailable(present(issuer.impatientAuthority, Use.LATER_REFRESH, third)::join);
    }

    @Test
    void revokesGrantWhoseCodeWasRedeemedOnTwoNodes() {
        String code = issue(Use.CODE);
        cluster.heal();
        cluster.isolate(lagging);
        for (SimulatedNode node : cluster.nodes()) {
            secret =
                    node.await(
                                    node.tokens.redeemCode(
                                            REALM, "app", code, REDIRECT_URI, CODE_VERIFIER))
                            .orElseThrow()
                            .accessToken();
        }
        cluster.heal();

        assertThat(cluster.nodes()).noneMatch(node -> has(node, Access.TOKEN));
    }

    @Test
    void keepsRenewedTicketThatAnotherNodeEvicts() {
        logInFromOwnDevice(issuer, Access.TICKET);
        cluster.heal();
        cluster.isolate(lagging);
        secret = logInFromOwnDevice(issuer, Access.TICKET);
        var settings = new TicketSettings(Set.of(), Duration.ofDays(1), 1);
        var limited = new TicketIssuer(lagging.authority, () -> settings);
        var scope = new TicketScope(REALM, null, null);
        lagging.await(limited.issue(REALM, oauthGrant(lagging).user(), 0, scope, 0));
        assertThat(lagging.records.ids(RecordId.TICKETS, "")).hasSize(1);
        cluster.heal();

        assertThat(cluster.nodes()).allMatch(node -> has(node, Access.TICKET));
    }

    private static String logInFromOwnDevice(SimulatedNode node, Access access) {
        Identity alice = oauthGrant(node).user();
        if (access == Access.TICKET) {
            var scope = new TicketScope(REALM, null, node.name);
            return node.await(node.tickets.issue(REALM, alice, 0, scope, 3600)).token();
        }
        var grant = new Grant(alice, "app", node.name, true);
        return node.await(node.tokens.grant(REALM, grant)).orElseThrow().accessToken();
    }

    private enum Use {
        TICKET,
        LOGOUT,
        ACCESS_TOKEN,
        INTROSPECTION,
        FIRST_REFRESH,
        LATER_REFRESH,
        CODE
    }

    private String issue(Use use) {
        if (use == Use.TICKET || use == Use.LOGOUT) {
            return issuer.await(issuer.browserLogin(REALM, "alice")).token();
        }
        if (use == Use.CODE) {
            var binding = new CodeBinding(REDIRECT_URI, Hashes.pkceChallenge(CODE_VERIFIER));
            return issuer.await(issuer.tokens.issueCode(REALM, oauthGrant(issuer), binding))
                    .orElseThrow();
        }
        TokenResponse first =
                issuer.await(issuer.tokens.grant(REALM, oauthGrant(issuer))).orElseThrow();
        String refreshToken = first.refreshToken().orElseThrow();
        if (use == Use.LATER_REFRESH) {
            cluster.heal();
            cluster.isolate(lagging);
            return issuer.await(issuer.tokens.refresh(REALM, "app", refreshToken))
                    .flatMap(TokenResponse::refreshToken)
                    .orElseThrow();
        }
        return use == Use.FIRST_REFRESH ? refreshToken : first.accessToken();
    }

    private CompletableFuture<Boolean> present(TokenAuthority authority, Use use, String token) {
        var tokens = new OAuthTokenIssuer(Map.of(), authority);
        CompletionStage<? extends Optional<?>> result =
                switch (use) {
                    case TICKET -> new TicketAuth().verify(authority, REALM, token);
                    case LOGOUT ->
                            new TicketIssuer(authority, lagging.tickets.settings())
                                    .logout(REALM, token);
                    case ACCESS_TOKEN -> new OAuth2Auth().verify(authority, REALM, token);
                    case INTROSPECTION -> tokens.introspect(REALM, token);
                    case FIRST_REFRESH, LATER_REFRESH -> tokens.refresh(REALM, "app", token);
                    case CODE ->
                            tokens.redeemCode(REALM, "app", token, REDIRECT_URI, CODE_VERIFIER);
                };
        return result.thenApply(Optional::isPresent).toCompletableFuture();
    }

    private static void assertUnavailable(ThrowingCallable request) {
        assertThatThrownBy(request)
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        WampException.class,
                        e -> assertThat(e.error()).isEqualTo(WampError.UNAVAILABLE));
    }

    @ParameterizedTest
    @EnumSource
    void waitsForRecordOfNewCredential(Use use) {
        String token = issue(use);

        assertUnavailable(present(lagging.impatientAuthority, use, token)::join);
        CompletableFuture<Boolean> waiting = present(lagging.authority, use, token);
        assertThat(waiting).isNotDone();
        cluster.connect(issuer, lagging);
        cluster.deliverAll();

        assertThat(waiting.join()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "LATER_REFRESH")
    void waitsForChangesThatTheRecordHasOvertaken(Use use) {
        issuer.await(issuer.users.disable(REALM, "alice"));
        cluster.heal();
        issuer.await(issuer.users.enable(REALM, "alice"));
        cluster.dropMessages();
        String token = issue(use);
        cluster.deliverOne();

        assertUnavailable(present(lagging.impatientAuthority, use, token)::join);
        CompletableFuture<Boolean> waiting = present(lagging.authority, use, token);
        cluster.connect(issuer, lagging);
        cluster.deliverAll();

        assertThat(waiting.join()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void waitsForNewSigningKey(Use use) {
        give(issuer, Access.SIGNING_KEY);
        waitsForRecordOfNewCredential(use);
    }

    @ParameterizedTest
    @EnumSource
    void refusesRevokedCredentialWithoutWaiting(Use use) {
        String token = issue(use);
        issuer.await(issuer.tickets.revokeAll(REALM, "alice", true, REALM));
        issuer.await(issuer.tokens.revokeAll(REALM, "app", "alice", REALM));
        cluster.heal();
        cluster.isolate(lagging);

        assertThat(present(lagging.impatientAuthority, use, token).join()).isFalse();
    }

    @Test
    void refusesForgedExpiredAndLostTokensWithoutWaiting() {
        String accessToken = issue(Use.ACCESS_TOKEN);
        String ticket = issue(Use.TICKET);
        String forged =
                ticket.substring(0, ticket.lastIndexOf('.'))
                        + accessToken.substring(accessToken.lastIndexOf('.'));

        assertThat(present(lagging.authority, Use.TICKET, forged)).isCompletedWithValue(false);
        cluster.now += Duration.ofHours(1).toMillis();
        assertThat(present(lagging.authority, Use.ACCESS_TOKEN, accessToken))
                .isCompletedWithValue(false);
        cluster.now += Duration.ofDays(1).toMillis();
        assertThat(present(lagging.authority, Use.TICKET, ticket)).isCompletedWithValue(false);
    }

    @Test
    void refusesTokenOfRemovedKeyWithoutWaiting() {
        String ticket = issue(Use.TICKET);
        issuer.await(
                issuer.realms.update(
                        REALM, Map.of("private_keys", List.of(SigningKey.generate()))));
        cluster.heal();

        assertThat(present(lagging.authority, Use.TICKET, ticket)).isCompletedWithValue(false);
    }

    @Test
    void limitsWaitingRequestsWithUnknownKeySeparately() {
        String ticket = issue(Use.TICKET);
        give(issuer, Access.SIGNING_KEY);
        String unverifiable = issue(Use.TICKET);
        CompletableFuture<Boolean> last;
        do {
            last = present(lagging.authority, Use.TICKET, unverifiable);
        } while (!last.isDone());

        assertUnavailable(last::join);
        CompletableFuture<Boolean> waiting = present(lagging.authority, Use.TICKET, ticket);
        cluster.heal();
        assertThat(waiting.join()).isTrue();
    }
}
