package io.patchbay.relay;

import io.patchbay.api.outbound.Outbound;
import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.relay.link.RealmLink;
import io.patchbay.relay.spec.RelaySpec;
import io.patchbay.spi.cluster.Cluster;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The relays running on this node. In a cluster, each relay runs on one node. Thread-safe. */
final class RelayManager {
    private static final Logger LOG = LoggerFactory.getLogger(RelayManager.class);

    private static final int STOP_TIMEOUT_S = 3;

    private final RealmLink.Context context;
    private final Outbound outbound;
    private final Map<String, RunningRelay> running = new TreeMap<>();

    /** The relays that have been enabled since this node started, on whichever node they ran. */
    private final Set<String> started = new HashSet<>();

    private @Nullable Cluster cluster;

    private record RunningRelay(RelaySpec spec, OutboundClient client, List<RealmLink> links) {}

    RelayManager(RealmLink.Context context, Outbound outbound) {
        this.outbound = outbound;
        this.context = context;
    }

    /**
     * Sets the cluster.
     *
     * @param newCluster the cluster, or {@code null} if this router is not in one
     */
    synchronized void setCluster(@Nullable Cluster newCluster) {
        cluster = newCluster;
    }

    private boolean runsHere(RelaySpec spec) {
        return spec.isEnabled() && (cluster == null || cluster.isLocalOwner(taskName(spec)));
    }

    private static String taskName(RelaySpec spec) {
        return "relay " + spec.name();
    }

    /**
     * Starts the enabled relays that this node owns and stops all others. Unchanged relays keep
     * running.
     */
    synchronized void apply(Map<String, RelaySpec> specs) {
        for (RunningRelay relay : List.copyOf(running.values())) {
            RelaySpec desired = specs.get(relay.spec.name());
            if (desired == null
                    || !desired.json().equals(relay.spec.json())
                    || !runsHere(desired)) {
                running.remove(relay.spec.name());
                stop(relay.links);
                relay.client.close();
            }
        }
        started.retainAll(specs.keySet());
        for (RelaySpec spec : specs.values()) {
            if (spec.isEnabled()) {
                started.add(spec.name());
            }
            if (runsHere(spec) && !running.containsKey(spec.name())) {
                OutboundClient client = outbound.open(taskName(spec), spec.connection());
                List<RealmLink> links =
                        spec.realms().stream()
                                .map(realm -> new RealmLink(spec, realm, client, context))
                                .toList();
                running.put(spec.name(), new RunningRelay(spec, client, links));
                links.forEach(RealmLink::start);
            }
        }
    }

    /** Stops the links and waits up to three seconds for them to leave their realms. */
    private static void stop(List<RealmLink> links) {
        var stopped = new CountDownLatch(links.size());
        links.forEach(link -> link.stop(stopped::countDown));
        try {
            if (!stopped.await(STOP_TIMEOUT_S, TimeUnit.SECONDS)) {
                LOG.warn(
                        "Timed out waiting for {} relay sessions to leave their realms",
                        stopped.getCount());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    synchronized void close() {
        apply(Map.of());
    }

    /** Returns the links of all local relays. */
    synchronized List<RealmLink> links() {
        return running.values().stream().flatMap(relay -> relay.links.stream()).toList();
    }

    /** Returns the status of a relay as seen by this node. */
    synchronized Map<String, Object> status(RelaySpec spec) {
        var status = new LinkedHashMap<String, Object>();
        RunningRelay relay = running.get(spec.name());
        status.put("name", spec.name());
        status.put("endpoint", spec.connectOptions().toString());
        if (relay != null) {
            status.put("status", "running");
            status.put("realms", relay.links.stream().map(RealmLink::status).toList());
        } else if (spec.isEnabled()) {
            status.put("status", "elsewhere");
        } else {
            status.put("status", started.contains(spec.name()) ? "stopped" : "not_started");
        }
        if (cluster != null && spec.isEnabled()) {
            status.put("node", cluster.owner(taskName(spec)).name());
        }
        return status;
    }
}
