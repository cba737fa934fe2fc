package io.patchbay.cluster;

import static io.patchbay.api.management.ManagementProcedure.onMaster;

import io.patchbay.api.cluster.Node;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementEvents;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.realm.RealmDirectory;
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
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** {@code bondy.cluster.*}, and the events that tell of links. */
@Component(
        name = "io.patchbay.cluster.management",
        immediate = true,
        service = ManagementProcedures.class)
public final class ClusterProcedures implements ManagementProcedures {
    private static final String ADDRESS = "address";
    private static final String NAME = "name";

    private final ClusterComponent cluster;
    private final ClusterComponent.Watch watch;
    private Set<Node> known = Set.of();

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable ManagementEvents events;

    @Activate
    public ClusterProcedures(@Reference ClusterComponent cluster) {
        this.cluster = cluster;
        this.watch = cluster.watch(this::changed);
    }

    @Deactivate
    void deactivate() {
        watch.close();
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        return List.of(
                onMaster("cluster.members", this::members),
                onMaster("cluster.info", this::info),
                onMaster("cluster.connections", this::connections),
                onMaster("cluster.join", this::join, ADDRESS),
                onMaster("cluster.leave", this::leave),
                onMaster("cluster.forget", this::forget, NAME));
    }

    private CompletionStage<Payload> members(ManagementCall call) {
        return answer(cluster.present().stream().map(Node::name).sorted().toList());
    }

    private CompletionStage<Payload> info(ManagementCall call) {
        var info = new LinkedHashMap<String, Object>();
        info.put("nodename", cluster.self().name());
        info.put(
                "cluster_id", cluster.identity().map(identity -> identity.claim().id()).orElse(""));
        info.put("run", Long.toString(cluster.self().run()));
        info.put(ADDRESS, cluster.address().orElse(""));
        info.put("nodes", cluster.present().size());
        info.put(
                "missing",
                cluster.links().stream()
                        .filter(link -> link.node() == null)
                        .map(Link::name)
                        .toList());
        info.put("searching", cluster.isSearching());
        return answer(info);
    }

    private CompletionStage<Payload> connections(ManagementCall call) {
        return answer(cluster.links().stream().map(ClusterProcedures::describe).toList());
    }

    private static Map<String, Object> describe(Link link) {
        var connection = new LinkedHashMap<String, Object>();
        connection.put("node", link.name());
        connection.put(ADDRESS, link.address());
        connection.put("connected", link.node() != null);
        connection.put("channels", link.channels());
        connection.put("clock_skew_ms", link.skewMillis());
        return connection;
    }

    private CompletionStage<Payload> join(ManagementCall call) {
        String address = call.string(ADDRESS);
        if (!Addresses.isValid(address)) {
            throw ManagementError.because(
                    ManagementError.INVALID_VALUE,
                    "argument '" + ADDRESS + "' is no HOST:PORT",
                    ADDRESS);
        }
        cluster.join(address);
        return answer(null);
    }

    private CompletionStage<Payload> leave(ManagementCall call) {
        return CompletableFuture.runAsync(cluster::leave).thenApply(left -> Payload.EMPTY);
    }

    private CompletionStage<Payload> forget(ManagementCall call) {
        String name = call.string(NAME);
        if (cluster.present().stream().anyMatch(node -> node.name().equals(name))) {
            throw ManagementError.because(
                    ManagementError.INVALID_VALUE, "the node '" + name + "' is there", NAME);
        }
        if (!cluster.forget(name)) {
            throw ManagementError.because(
                    ManagementError.NOT_FOUND, "no node '" + name + "' is missing", NAME);
        }
        return answer(null);
    }

    private static CompletionStage<Payload> answer(@Nullable Object result) {
        return CompletableFuture.completedStage(
                result == null ? Payload.EMPTY : Payload.of(result));
    }

    private void changed(Set<Node> present) {
        Set<Node> former = known;
        known = present;
        tell("up", without(present, former));
        tell("down", without(former, present));
    }

    private static Set<Node> without(Set<Node> all, Set<Node> those) {
        var rest = new HashSet<>(all);
        rest.removeAll(those);
        return rest;
    }

    private void tell(String what, Set<Node> nodes) {
        ManagementEvents told = events;
        for (Node node : nodes) {
            if (told != null && !node.equals(cluster.self())) {
                told.publish(
                        RealmDirectory.MASTER,
                        Uri.of("bondy.cluster.connection." + what),
                        Payload.of(node.name()));
            }
        }
    }
}
