package io.patchbay.itests.merge;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Identity;
import io.patchbay.api.store.RealmDocuments;
import io.patchbay.auth.oauth2.OAuthTokenIssuer;
import io.patchbay.security.merge.SecurityMergeRule;
import io.patchbay.security.record.UserRecord;
import io.patchbay.spi.token.AccessTokens.CodeBinding;
import io.patchbay.spi.token.AccessTokens.Grant;
import io.patchbay.spi.token.AccessTokens.TokenResponse;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.testsupport.FrozenSamples;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Starts a node on the store that a node of each supported version has written: security records
 * with their merge metadata, tombstones, and the state of the replica.
 */
class RecordCompatibilityIT {
    private static final FrozenSamples FROZEN = new FrozenSamples("records");
    private static final Uri REALM = Uri.of("shop");
    private static final String TICKET = "ticket";
    private static final String REVOKED_TICKET = "revoked-ticket";
    private static final String ACCESS_TOKEN = "access-token";
    private static final String REFRESH_TOKEN = "refresh-token";
    private static final String REVOKED_TOKEN = "revoked-token";
    private static final String CODE = "code";
    private static final String REDIRECT_URI = "https://app.test/";
    private static final String CODE_VERIFIER = "v".repeat(43);
    private static final Map<String, Object> DOCUMENT = Map.of("title", "Orders");

    private static SimulatedCluster newCluster() {
        return new SimulatedCluster(1, 1, SimulatedCluster.SECURITY_RULES, 600);
    }

    private static Map<String, Object> grant(String uri) {
        return Map.of("roles", "ops", "permissions", List.of("wamp.call"), "uri", uri);
    }

    /** The name of a sample is its map and its key, except for the credentials. */
    private static Map<String, byte[]> record() {
        try (SimulatedCluster cluster = newCluster()) {
            SimulatedNode node = cluster.nodes().getFirst();
            node.await(
                    node.realms.create(
                            Map.of(
                                    "uri",
                                    "shop",
                                    "quotas",
                                    Map.of("sessions_max", 5),
                                    "groups",
                                    List.of(Map.of("name", "ops")))));
            for (String name : List.of("alice", "bob")) {
                node.await(node.users.add(REALM, Map.of("username", name, "password", "secret")));
            }
            node.await(
                    node.users.update(
                            REALM,
                            "alice",
                            Map.of("groups", List.of("ops"), "aliases", List.of("ally"))));
            node.await(
                    node.sources.add(
                            REALM,
                            Map.of(
                                    "usernames",
                                    "alice",
                                    "authmethod",
                                    "trust",
                                    "cidr",
                                    "10.0.0.0/8")));
            node.await(node.grants.create(REALM, grant("granted")));
            node.await(node.grants.create(REALM, grant("revoked")));
            node.await(node.grants.revoke(REALM, grant("revoked")));
            var samples = new TreeMap<String, byte[]>();
            samples.put(
                    TICKET, node.await(node.browserLogin(REALM, "alice")).token().getBytes(UTF_8));
            samples.put(
                    REVOKED_TICKET,
                    node.await(node.browserLogin(REALM, "bob")).token().getBytes(UTF_8));
            node.await(node.users.remove(REALM, "bob"));
            issueTokens(node).forEach((name, token) -> samples.put(name, token.getBytes(UTF_8)));
            node.await(
                    node.documents.commit(
                            "notes", List.of(new RealmDocuments.Change(REALM, "n", DOCUMENT))));
            samples.putAll(FrozenSamples.samplesOf(node.disk));
            return samples;
        }
    }

    private static Map<String, String> issueTokens(SimulatedNode node) {
        Identity alice = node.authority.admit(REALM, Identity.ofUser("alice", "trust"));
        var grant = new Grant(alice, "app", "", true);
        TokenResponse revoked = node.await(node.tokens.grant(REALM, grant)).orElseThrow();
        node.await(node.tokens.revokeAll(REALM, "app", "alice", REALM));
        TokenResponse valid = node.await(node.tokens.grant(REALM, grant)).orElseThrow();
        var binding = new CodeBinding(REDIRECT_URI, Hashes.pkceChallenge(CODE_VERIFIER));
        var ofOtherClient = new Grant(alice, "web", "", true);
        return Map.of(
                REVOKED_TOKEN, revoked.accessToken(),
                ACCESS_TOKEN, valid.accessToken(),
                REFRESH_TOKEN, valid.refreshToken().orElseThrow(),
                CODE,
                        node.await(node.tokens.issueCode(REALM, ofOtherClient, binding))
                                .orElseThrow());
    }

    private static void assertTokens(SimulatedNode node, Function<String, String> token) {
        OAuthTokenIssuer tokens = node.tokens;
        assertThat(node.await(tokens.introspect(REALM, token.apply(REVOKED_TOKEN)))).isEmpty();
        assertThat(node.await(tokens.introspect(REALM, token.apply(ACCESS_TOKEN)))).isPresent();
        assertThat(node.await(tokens.refresh(REALM, "app", token.apply(REFRESH_TOKEN))))
                .isPresent();
        String code = token.apply(CODE);
        assertThat(node.await(tokens.redeemCode(REALM, "web", code, REDIRECT_URI, CODE_VERIFIER)))
                .isPresent();
    }

    private static boolean aliceMayCall(SimulatedNode node, String uri) {
        return node.directory
                .find(REALM)
                .orElseThrow()
                .permissions(Identity.ofUser("alice", "password"))
                .isAllowed(Action.CALL, Uri.of(uri), MatchPolicy.EXACT);
    }

    @BeforeAll
    static void updateSamplesOnRequest() throws Exception {
        FROZEN.updateOnRequest(RecordCompatibilityIT::record);
    }

    @Test
    void hasSampleOfEachSecurityMap() {
        assertThat(FrozenSamples.storeOf(FROZEN.ofSupportedVersions().getLast()).maps())
                .containsAll(new SecurityMergeRule().maps());
    }

    @Test
    void readsAndEditsFrozenRecords() throws Exception {
        for (Map<String, byte[]> samples : FROZEN.ofSupportedVersions()) {
            try (SimulatedCluster cluster = newCluster()) {
                SimulatedNode node =
                        cluster.restart(cluster.nodes().getFirst(), FrozenSamples.storeOf(samples));
                node.await(node.users.update(REALM, "alice", Map.of("meta", Map.of("floor", 3))));

                assertThat(node.isBootstrapped()).isTrue();
                assertThat(node.documents.read("notes", REALM)).isEqualTo(Map.of("n", DOCUMENT));
                assertTokens(node, name -> new String(samples.get(name), UTF_8));
                assertThat(node.records.usernames(REALM)).containsExactly("alice");
                assertThat(
                                node.records
                                        .findUserOrAlias(REALM, "ally")
                                        .map(UserRecord::passwordHash))
                        .contains(Map.of("clear", "secret"));
                assertThat(node.records.sources(REALM)).hasSize(1);
                assertThat(aliceMayCall(node, "granted")).isTrue();
                assertThat(aliceMayCall(node, "revoked")).isFalse();
                assertThat(node.tickets.verify(REALM, new String(samples.get(TICKET), UTF_8)))
                        .isPresent();
                assertThat(
                                node.tickets.verify(
                                        REALM, new String(samples.get(REVOKED_TICKET), UTF_8)))
                        .isEmpty();
            }
        }
    }
}
