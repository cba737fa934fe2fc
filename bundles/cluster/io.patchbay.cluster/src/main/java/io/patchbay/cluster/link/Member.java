package io.patchbay.cluster.link;

import io.patchbay.spi.cluster.Node;

import java.util.Set;

/**
 * A member as reported by the {@link MembershipProtocol}.
 *
 * @param id changes when the node restarts or is reconfigured
 * @param address the advertised address
 * @param protocols the names of the cluster protocols that the node supports
 */
public record Member(String id, Node node, String address, Set<String> protocols) {}
