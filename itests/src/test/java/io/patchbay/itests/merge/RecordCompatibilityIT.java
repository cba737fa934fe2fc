package io.patchbay.itests.merge;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Identity;
import io.patchbay.security.record.UserRecord;
import io.patchbay.testsupport.FrozenSamples;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Starts a node on the store that a node of each supported version has written: security records
 * with their merge metadata, tombstones, and the state of the replica.
 */
class RecordCompatibilityIT {
    private static final FrozenSamples FROZEN = new FrozenSamples("records");
    private static final Uri REALM = Uri.of("shop");
    private static final String TICKET = "ticket";
    private static final String REVOKED_TICKET = "revoked-ticket";

    private static SimulatedCluster newCluster() {
        return new SimulatedCluster(1, 1, SimulatedCluster.SECURITY_RULES, 600);
    }

    private static Map<String, Object> grant(String uri) {
        return Map.of("roles", "ops", "permissions", List.of("wamp.call"), "uri", uri);
    }

    /** The name of a sample is its map and its key, except for the two tickets. */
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
            samples.putAll(FrozenSamples.samplesOf(node.disk));
            return samples;
        }
    }

    private static boolean aliceMayCall(SimulatedNode node, String uri) {
        return node.directory
                .find(REALM)
                .orElseThrow()
                .permissions(Identity.ofUser("alice", "password"))
                .isAllowed(Action.CALL, Uri.of(uri), MatchPolicy.EXACT);
    }

    @Test
    void readsAndEditsFrozenRecords() throws Exception {
        FROZEN.updateOnRequest(RecordCompatibilityIT::record);
        for (Map<String, byte[]> samples : FROZEN.ofSupportedVersions()) {
            try (SimulatedCluster cluster = newCluster()) {
                SimulatedNode node =
                        cluster.restart(cluster.nodes().getFirst(), FrozenSamples.storeOf(samples));
                node.await(node.users.update(REALM, "alice", Map.of("meta", Map.of("floor", 3))));

                assertThat(node.isBootstrapped()).isTrue();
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
