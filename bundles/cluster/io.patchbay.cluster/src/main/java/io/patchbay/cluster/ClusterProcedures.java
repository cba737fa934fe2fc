package io.patchbay.cluster;

import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Parameter.keyword;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.BOOLEAN;
import static io.patchbay.api.management.Schema.INTEGER;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.api.management.Schema.mapOf;
import static io.patchbay.api.management.Schema.object;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementEvents;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.management.Schema;
import io.patchbay.cluster.config.HostPortFormat;
import io.patchbay.cluster.link.NodeLink;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Implements the {@code bondy.cluster.*} procedures and publishes the connection up and down
 * events.
 */
@Component(
        name = "io.patchbay.cluster.management",
        immediate = true,
        service = ManagementProcedures.class)
public final class ClusterProcedures implements ManagementProcedures {
    private static final String ADDRESS = "address";
    private static final String NAME = "name";
    private static final String FORCE = "force";
    private static final String QUESTION = "question";

    private static final Schema INFO =
            object("ClusterInfo")
                    .required(STRING, "nodename", ADDRESS)
                    .optional(STRING, "cluster_id", "boot_id")
                    .required(INTEGER, "nodes")
                    .required(STRING.list(), "unreachable")
                    .optional(INTEGER, "protocol_version")
                    .optional(STRING.list(), "removed", "decommissioned")
                    .optional(BOOLEAN, "discovering", "leaving");
    private static final Schema CONNECTION =
            object("ClusterConnection")
                    .required(STRING, "node")
                    .required(BOOLEAN, "connected")
                    .optional(BOOLEAN, "left", "leaving")
                    .optional(STRING, ADDRESS, "via")
                    .optional(INTEGER, "connections", "clock_skew_ms", "protocol_version")
                    .optional(mapOf(INTEGER), "channels");

    private static final Schema DECOMMISSION =
            object("DecommissionStatus")
                    .required(STRING, "state")
                    .required(STRING.list(), "reasons");

    private static final Schema SAFETY =
            object("DiskSafety")
                    .required(BOOLEAN, "safe")
                    .required(STRING.list(), "missing")
                    .required(INTEGER, QUESTION);

    private final ClusterComponent cluster;
    private final ListenerRegistration registration;
    private Set<Node> lastReachable = Set.of();

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable ManagementEvents events;

    @Activate
    public ClusterProcedures(@Reference ClusterComponent cluster) {
        this.cluster = cluster;
        this.registration = cluster.watch(this::onMembershipChanged);
    }

    @Deactivate
    void deactivate() {
        registration.close();
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        return List.of(
                onMaster("cluster.members", "List the reachable nodes, including this one")
                        .onNode()
                        .returns(STRING.list())
                        .route("GET /cluster/members")
                        .answers(call -> members()),
                onMaster("cluster.info", "Get the cluster status of this node")
                        .onNode()
                        .returns(INFO)
                        .route("GET /cluster")
                        .answers(call -> info()),
                onMaster("cluster.connections", "List the connections to other nodes")
                        .onNode()
                        .returns(CONNECTION.list())
                        .route("GET /cluster/connections")
                        .answers(call -> connections()),
                onMaster("cluster.join", "Join the cluster of a node", required(ADDRESS, STRING))
                        .onNode()
                        .route("POST /cluster/members")
                        .runs(this::join),
                onMaster("cluster.leave", "Leave the cluster", keyword(FORCE, BOOLEAN))
                        .onNode()
                        .route("POST /services/leave_cluster")
                        .runs(this::leave),
                onMaster(
                                "cluster.safety",
                                "Check that all that a node has acknowledged has a copy on another running node",
                                keyword(QUESTION, INTEGER))
                        .onNode()
                        .returns(SAFETY)
                        .route("GET /cluster/safety")
                        .runs(this::safety),
                onMaster(
                                "cluster.decommission.start",
                                "Move the data of a node to the others, then remove and stop it")
                        .onNode()
                        .route("POST /cluster/decommission")
                        .runs(call -> CompletableFuture.runAsync(cluster.decommission()::start)),
                onMaster(
                                "cluster.decommission.status",
                                "Get whether a node is a member, leaving or removed, and what it waits for")
                        .onNode()
                        .returns(DECOMMISSION)
                        .route("GET /cluster/decommission")
                        .answers(call -> decommissionStatus()),
                onMaster("cluster.decommission.cancel", "Let a leaving node serve again")
                        .onNode()
                        .route("DELETE /cluster/decommission")
                        .runs(call -> CompletableFuture.runAsync(cluster.decommission()::cancel)),
                onMaster(
                                "cluster.forget",
                                "Remove a dead node from the cluster",
                                required(NAME, STRING),
                                keyword(FORCE, BOOLEAN))
                        .replicated()
                        .route("DELETE /cluster/members/{node}")
                        .runs(this::forget));
    }

    private CompletionStage<Map<String, Object>> safety(ManagementCall call) {
        return cluster.diskSafety()
                .ask(call.longKwarg(QUESTION, Long.MAX_VALUE, 0))
                .thenApply(
                        answer ->
                                Map.of(
                                        "safe",
                                        answer.missing().isEmpty(),
                                        "missing",
                                        answer.missing(),
                                        QUESTION,
                                        answer.question()));
    }

    private Map<String, Object> decommissionStatus() {
        Decommission.Status status = cluster.decommission().status();
        return Map.of(
                "state",
                status.state().name().toLowerCase(Locale.ROOT),
                "reasons",
                status.reasons());
    }

    private List<String> members() {
        return cluster.reachableNodes().stream().map(Node::name).sorted().toList();
    }

    private Map<String, Object> info() {
        var info = new LinkedHashMap<String, Object>();
        info.put("nodename", cluster.self().name());
        info.put(
                "cluster_id", cluster.identity().map(identity -> identity.claim().id()).orElse(""));
        info.put("boot_id", Long.toString(cluster.self().bootId()));
        info.put(ADDRESS, cluster.address().orElse(""));
        info.put("nodes", cluster.reachableNodes().size());
        Stream<NodeLink> unreachable = cluster.links().stream().filter(link -> link.node() == null);
        info.put("unreachable", unreachable.map(NodeLink::name).toList());
        Set<String> removed = cluster.removedNodeNames();
        info.put("removed", List.copyOf(removed));
        Set<String> resigned =
                cluster.identity().map(identity -> identity.members().resigned()).orElse(Set.of());
        info.put("decommissioned", removed.stream().filter(resigned::contains).toList());
        info.put("leaving", cluster.isLeaving(cluster.self().name()));
        info.put("discovering", cluster.isDiscovering());
        info.put("protocol_version", cluster.protocolVersion());
        return info;
    }

    private List<Map<String, Object>> connections() {
        return cluster.links().stream().map(this::describe).toList();
    }

    private Map<String, Object> describe(NodeLink link) {
        var connection = new LinkedHashMap<String, Object>();
        connection.put("node", link.name());
        connection.put(ADDRESS, link.address());
        connection.put("connected", link.node() != null);
        connection.put("left", link.hasLeft());
        connection.put("leaving", cluster.isLeaving(link.name()));
        connection.put("via", link.via().orElse(""));
        connection.put("connections", link.connectionCount());
        connection.put("channels", link.channelCounts());
        connection.put("clock_skew_ms", link.skewMillis());
        connection.put("protocol_version", link.version());
        return connection;
    }

    private CompletionStage<?> join(ManagementCall call) {
        String address = call.stringArg(ADDRESS);
        if (!HostPortFormat.isValid(address)) {
            throw ManagementError.exception(
                    ManagementError.INVALID_VALUE,
                    "argument '" + ADDRESS + "' must have the form HOST:PORT",
                    ADDRESS);
        }
        cluster.join(address);
        return CompletableFuture.completedStage(null);
    }

    private CompletionStage<?> forget(ManagementCall call) {
        String name = call.stringArg(NAME);
        if (cluster.reachableNodes().stream().anyMatch(node -> node.name().equals(name))) {
            throw ManagementError.exception(
                    ManagementError.INVALID_VALUE,
                    "node '" + name + "' is reachable; decommission it instead",
                    NAME);
        }
        if (cluster.links().stream().noneMatch(link -> link.name().equals(name))) {
            throw ManagementError.exception(
                    ManagementError.NOT_FOUND, "no unreachable node is named '" + name + "'", NAME);
        }
        requireMajority(call);
        return cluster.forget(name);
    }

    private CompletionStage<?> leave(ManagementCall call) {
        requireMajority(call);
        return CompletableFuture.runAsync(cluster::leave);
    }

    /** A minority could remove the nodes that are serving, or escape {@code nodes.min}. */
    private void requireMajority(ManagementCall call) {
        if (!call.booleanKwarg(FORCE) && !cluster.hasMajority()) {
            throw ManagementError.exception(
                    ManagementError.INVALID_VALUE,
                    "this node does not reach a majority of the members; use a node that does, or"
                            + " set 'force' if the unreachable nodes are gone for good",
                    FORCE);
        }
    }

    private void onMembershipChanged(Set<Node> reachable) {
        Set<Node> previous = lastReachable;
        lastReachable = reachable;
        publishEvents("up", reachable, previous);
        publishEvents("down", previous, reachable);
    }

    /** Publishes an event for each of the nodes that is not excluded. */
    private void publishEvents(String event, Set<Node> nodes, Set<Node> excluded) {
        ManagementEvents publisher = events;
        Uri topic = Uri.of("bondy.cluster.connection." + event);
        for (Node node : nodes) {
            if (publisher != null && !excluded.contains(node) && !node.equals(cluster.self())) {
                publisher.publish(RealmDirectory.MASTER, topic, Payload.of(node.name()));
            }
        }
    }
}
