package io.patchbay.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.cluster.RendezvousHash;
import io.patchbay.testsupport.FrozenSamples;
import io.patchbay.testsupport.SourceTree;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Enumerates what nodes of different releases must agree on. One version covers all of it. */
class InterNodeProtocolsTest {
    private static final Pattern CHANNEL_PROTOCOL =
            Pattern.compile(
                    "(?s)implements [^{]*\\bClusterProtocol\\b.*?String name\\(\\) \\{\\s*return \"(\\w+)\";");

    /** The name of the frozen samples that cover each protocol. */
    private static final Map<String, String> SAMPLES =
            Map.ofEntries(
                    Map.entry("handshake and link", "link"),
                    Map.entry("membership and gossip", "swim"),
                    Map.entry("routing", "routes"),
                    Map.entry("queries of the routing table", "routes"),
                    Map.entry("answers to presence queries", "presence"),
                    Map.entry("forwarded management calls", "management"),
                    Map.entry("traffic, trace, audit and health queries", "node-queries"),
                    Map.entry("replication", "replica"),
                    Map.entry("replicated records", "records"),
                    Map.entry("interface documents", "contracts"),
                    Map.entry("versions of declarations in files", "file-versions"),
                    Map.entry("API definitions", "api-specs"),
                    Map.entry("bridge links and mappings", "bridge-specs"),
                    Map.entry("relays", "relay-specs"),
                    Map.entry("RPC gateway services", "service-specs"),
                    Map.entry("bridge failover", "bridges"),
                    Map.entry("event history", "eventlog"),
                    Map.entry("bundle inventory", "bundles"),
                    Map.entry("events in the history", "history-events"),
                    Map.entry("cleared topics", "history-cleared"),
                    Map.entry("durable subscriptions", "history-subscriptions"),
                    Map.entry("election of relays and bridge shards", "election"));

    @Test
    void freezesEveryProtocolInEverySupportedVersion() throws IOException {
        assertThat(channelProtocols()).isNotEmpty().isSubsetOf(SAMPLES.values());
        SAMPLES.forEach(
                (protocol, name) ->
                        assertThat(new FrozenSamples(name).ofSupportedVersions())
                                .as(protocol)
                                .noneMatch(Map::isEmpty));
    }

    private static List<String> channelProtocols() throws IOException {
        var names = new ArrayList<String>();
        for (Path file : SourceTree.sources("main")) {
            CHANNEL_PROTOCOL
                    .matcher(Files.readString(file))
                    .results()
                    .forEach(match -> names.add(match.group(1)));
        }
        return names;
    }

    /** The election has no messages: each node computes the owner of a task by itself. */
    @Test
    void electsSameOwnersAsOtherReleases() throws Exception {
        Set<Node> nodes = Set.of(new Node("n1", 1), new Node("n2", 2), new Node("n3", 3));
        var owners = new HashMap<String, byte[]>();
        for (int i = 0; i < 8; i++) {
            for (String task : List.of("relay r" + i, "orders#" + i)) {
                owners.put(
                        task, RendezvousHash.of(nodes, task).orElseThrow().name().getBytes(UTF_8));
            }
        }

        new FrozenSamples("election").assertUnchanged(owners);
    }
}
