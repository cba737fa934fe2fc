package io.patchbay.core.cluster;

import io.patchbay.wamp.Uri;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A per-channel dictionary that maps realm and serializer names to integer IDs. Each side assigns
 * IDs to the names it sends and defines them before first use. Confined to the channel's event
 * loop.
 */
final class SymbolTable {
    private final Map<String, Integer> outbound = new HashMap<>();
    private final List<String> outboundNames = new ArrayList<>();
    private final List<Uri> inbound = new ArrayList<>();

    /** Returns the outbound ID of a name, or -1 if none is assigned. */
    int idOf(String name) {
        return outbound.getOrDefault(name, -1);
    }

    /** Assigns the next outbound ID. The caller must send the definition to the peer. */
    int addOutbound(String name) {
        outbound.put(name, outbound.size());
        outboundNames.add(name);
        return outbound.size() - 1;
    }

    String outboundName(int id) {
        return outboundNames.get(id);
    }

    /** Assigns the next inbound ID to a name defined by the peer. */
    void addInbound(String name) {
        inbound.add(Uri.of(name));
    }

    /** Returns the name for an inbound ID. */
    Uri resolve(int id) {
        return inbound.get(id);
    }
}
