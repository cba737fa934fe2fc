package io.patchbay.relay.link;

import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds the options of a forwarded message from the details of the received one. Copies custom
 * attributes and extends the path used for loop detection. A disclosed caller or publisher is
 * passed as {@code x_forward_for}, because the destination router sees the relay as the originator.
 */
final class ForwardingOptions {
    static final String PATH = "x_relay_path";
    static final String ORIGIN = "x_forward_for";

    /** A path of this length is treated as a loop. */
    private static final int MAX_HOPS = 16;

    private final long relayId;

    /** Cached options for the common case of a message without attributes to forward. */
    private final Dict firstHopOptions;

    /**
     * Creates a builder.
     *
     * @param relayId the ID of this relay in the path
     */
    ForwardingOptions(long relayId) {
        this.relayId = relayId;
        this.firstHopOptions = Dict.of(PATH, List.of(relayId));
    }

    /**
     * Returns the options for a forwarded CALL or PUBLISH.
     *
     * @param role the originator's role: {@code caller} or {@code publisher}
     * @return the options, or {@code null} if a loop was detected
     */
    @Nullable Dict forRequest(Dict details, String role) {
        Dict custom = details.custom();
        boolean needsOrigin = details.has(role) && !details.has(ORIGIN);
        if (custom.isEmpty() && !needsOrigin) {
            return firstHopOptions;
        }
        var path = new ArrayList<Object>();
        if (custom.get(PATH) instanceof List<?> previousPath) {
            if (previousPath.contains(relayId) || previousPath.size() >= MAX_HOPS) {
                return null;
            }
            path.addAll(previousPath);
        }
        path.add(relayId);
        var options = new LinkedHashMap<>(custom.asMap());
        options.put(PATH, path);
        if (needsOrigin) {
            options.put(ORIGIN, List.of(origin(details, role)));
        }
        return Dict.of(options);
    }

    private static Map<String, Object> origin(Dict details, String role) {
        return Map.of(
                "session", details.integer(role, 0),
                "authid", details.string(role + "_authid", ""),
                "authrole", details.string(role + "_authrole", ""));
    }

    /** Returns the custom attributes and progress flag of a RESULT or ERROR. */
    static Dict forResponse(Dict details) {
        Dict custom = details.custom();
        return details.bool("progress", false) ? custom.with("progress", true) : custom;
    }
}
