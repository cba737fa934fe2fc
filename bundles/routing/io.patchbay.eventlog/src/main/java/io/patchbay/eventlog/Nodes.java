package io.patchbay.eventlog;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The members of the cluster and the channels to them. Confined to the thread of the logs. */
final class Nodes {
    private final Membership membership;
    private final Map<String, Peer> peers = new TreeMap<>();
    private long self;
    private Set<Long> members = Set.of();
    private Set<Long> reachable = Set.of();
    private Set<Long> removed = Set.of();
    private List<String> unreachable = List.of();
    private Set<String> alive = Set.of();
    private boolean isStarting = true;
    private boolean isConnecting;

    Nodes(Membership membership) {
        this.membership = membership;
        refresh();
    }

    /** Reads the membership again. */
    void refresh() {
        var others = new TreeSet<>(membership.members());
        alive = new TreeSet<>(membership.reachable());
        alive.addAll(peers.keySet());
        others.addAll(alive);
        self = Keys.of(membership.self());
        members = keysOf(others);
        reachable = keysOf(alive);
        removed = keysOf(membership.removed());
        removed.removeAll(members); // rejoining
        unreachable = others.stream().filter(name -> !peers.containsKey(name)).toList();
        isConnecting = isStarting && !peers.keySet().containsAll(alive);
    }

    private static Set<Long> keysOf(Set<String> names) {
        return names.stream()
                .map(name -> Keys.of(name))
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Stops waiting for the channels to reachable nodes, which may not have this bundle. */
    void endStart() {
        isStarting = false;
        refresh();
    }

    /** Returns whether this node has just started, and a reachable node has no channel yet. */
    boolean isConnecting() {
        return isConnecting;
    }

    /** Returns the key of this node as an origin. */
    long self() {
        return self;
    }

    /** Returns the keys of the other members, including those that are down. */
    Set<Long> members() {
        return members;
    }

    /** Returns the keys of the other members that are alive, with or without a channel. */
    Set<Long> reachable() {
        return reachable;
    }

    /** Returns whether another member is alive, with or without a channel. */
    boolean isAlive(String name) {
        return alive.contains(name);
    }

    /** Returns the names of the other members, including those that are down. */
    List<String> memberNames() {
        return Stream.concat(peers.keySet().stream(), unreachable.stream()).sorted().toList();
    }

    /** Returns the keys of the nodes that will not return with their data. */
    Set<Long> removed() {
        return removed;
    }

    /** Returns the names of the members without a channel. */
    List<String> unreachable() {
        return unreachable;
    }

    /** Returns the nodes with an open channel. */
    Collection<Peer> peers() {
        return peers.values();
    }

    void add(Peer peer) {
        peers.put(peer.name(), peer);
        refresh();
    }

    void remove(Peer peer) {
        peers.remove(peer.name(), peer);
        refresh();
    }
}
