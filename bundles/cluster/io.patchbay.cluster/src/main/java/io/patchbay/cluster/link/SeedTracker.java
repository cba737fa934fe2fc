package io.patchbay.cluster.link;

import io.patchbay.cluster.config.HostPortFormat;
import io.patchbay.cluster.config.SeedList;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Tracks which node answered at each seed address. Guarded by the lock of {@link
 * ClusterLinkManager}.
 */
public final class SeedTracker {
    private final Map<String, List<String>> addressesByHost = new HashMap<>();
    private final Map<String, String> nodeByAddress = new HashMap<>();

    /** Starts with all seeds unresolved. */
    public SeedTracker(SeedList seeds) {
        seeds.entries().forEach(entry -> addressesByHost.put(entry, List.of()));
    }

    boolean hasSeeds() {
        return !addressesByHost.isEmpty();
    }

    public void resolved(Map<String, List<String>> hosts) {
        addressesByHost.clear();
        addressesByHost.putAll(hosts);
        var current = new HashSet<String>();
        hosts.values().forEach(current::addAll);
        nodeByAddress.keySet().retainAll(current);
    }

    public void answered(String address, String node) {
        if (!node.isEmpty()) {
            nodeByAddress.put(address, node);
        }
    }

    /** Returns the name of the node that last answered at the address; empty if none did. */
    String nodeAt(String address) {
        return nodeByAddress.getOrDefault(address, "");
    }

    /** Returns whether a seed refers to the node with the given advertised address. */
    boolean includes(String node, String address) {
        return addressesByHost.containsKey(address)
                || nodeByAddress.containsValue(node)
                || addressesByHost.values().stream().anyMatch(all -> all.contains(address));
    }

    /** Forgets the addresses of a node that has restarted, because it may have moved. */
    void forget(String node) {
        nodeByAddress.values().removeIf(node::equals);
    }

    /**
     * Returns the seeds that may be a node other than the linked ones.
     *
     * @param linked the advertised addresses of this node and the linked nodes, by node name
     */
    public List<String> unreached(Map<String, String> linked) {
        Predicate<String> isReached =
                address ->
                        linked.containsValue(address)
                                || linked.containsKey(nodeByAddress.getOrDefault(address, ""));
        var unreached = new ArrayList<String>();
        addressesByHost.forEach(
                (host, addresses) -> {
                    if (!linked.containsValue(host) && !isOneFamilyReached(addresses, isReached)) {
                        unreached.add(addresses.isEmpty() ? host + " (unresolved)" : host);
                    }
                });
        unreached.sort(null);
        return unreached;
    }

    /** Each address may be another node, but dual-stack hosts often listen on one IP family. */
    private static boolean isOneFamilyReached(List<String> addresses, Predicate<String> isReached) {
        Function<String, Boolean> isIpv6 = address -> HostPortFormat.host(address).contains(":");
        Map<Boolean, List<String>> families =
                addresses.stream().collect(Collectors.groupingBy(isIpv6));
        return families.values().stream().anyMatch(family -> family.stream().allMatch(isReached));
    }
}
