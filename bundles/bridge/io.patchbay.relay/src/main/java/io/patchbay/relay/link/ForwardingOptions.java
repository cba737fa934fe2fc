package io.patchbay.relay.link;

import io.patchbay.spi.relay.RelayOptions;
import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Builds the options of a forwarded message from the details of the received one. Copies custom
 * attributes and routing options, and extends the path used for loop detection. A disclosed caller
 * or publisher is passed as {@code x_forward_for}, because the destination router sees the relay as
 * the originator.
 */
final class ForwardingOptions {
    static final String PATH = RelayOptions.PATH;
    static final String ORIGIN = "x_forward_for";

    /** A path of this length is treated as a loop. */
    private static final int MAX_HOPS = 16;

    private static final List<String> ELIGIBLE_LISTS =
            List.of("eligible", "eligible_authid", "eligible_authrole");
    private static final List<String> EXCLUDE_LISTS =
            List.of("exclude", "exclude_authid", "exclude_authrole");

    /** The remote router must not set other options, because the local session is trusted. */
    private static final List<String> PUBLISH_OPTIONS =
            Stream.of(
                            ELIGIBLE_LISTS,
                            EXCLUDE_LISTS,
                            List.of("retain", "_retained_ttl", RelayOptions.RETAINED_AGE, "rkey"))
                    .flatMap(List::stream)
                    .toList();

    private static final List<String> CALL_OPTIONS = List.of("timeout", "runmode", "rkey");

    /** Has the form of a custom attribute, but is an option for trusted publishers. */
    private static final String RETAINED_RESTORE = "_retained_restore";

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

    /** Returns the options for the PUBLISH of an event, or {@code null} if it has looped. */
    @Nullable Dict forPublish(Dict details) {
        Dict options = forRequest(details, "publisher", PUBLISH_OPTIONS);
        return options == null ? null : options.without(RETAINED_RESTORE);
    }

    /** Returns the options for the CALL of an invocation, or {@code null} if it has looped. */
    @Nullable Dict forCall(Dict details) {
        Dict options = forRequest(details, "caller", CALL_OPTIONS);
        return options == null
                ? null
                : copyFlag("progress", details, copyFlag("receive_progress", details, options));
    }

    /** Returns the options for a result, or for a further chunk of a progressive call. */
    static Dict forChunk(Dict details) {
        return copyFlag("progress", details, details.custom());
    }

    private static Dict copyFlag(String flag, Dict details, Dict options) {
        return details.bool(flag, false) ? options.with(flag, true) : options;
    }

    /**
     * Returns the options that calls and events have in common, or {@code null} for a loop.
     *
     * @param role the originator's role: {@code caller} or {@code publisher}
     * @param routingOptions the options to take from {@link RelayOptions#DETAIL}
     */
    private @Nullable Dict forRequest(Dict details, String role, List<String> routingOptions) {
        Dict custom = details.custom();
        Dict original = details.dict(RelayOptions.DETAIL);
        if (custom.isEmpty() && original.isEmpty() && !details.has(role)) {
            return firstHopOptions;
        }
        if (custom.get(PATH) instanceof List<?> path
                && (path.contains(relayId) || path.size() >= MAX_HOPS)) {
            return null;
        }
        var options = new LinkedHashMap<>(custom.asMap());
        options.put(PATH, append(custom.get(PATH), relayId));
        // A client can send origins itself, so the last one must always be the relay's.
        if (details.has(role) || custom.has(ORIGIN)) {
            options.put(ORIGIN, append(custom.get(ORIGIN), origin(details, role)));
        }
        for (String name : routingOptions) {
            Object value = original.get(name);
            if (value != null) {
                options.put(name, value);
            }
        }
        return Dict.of(options);
    }

    private static List<Object> append(@Nullable Object previous, Object item) {
        var items = new ArrayList<Object>();
        if (previous instanceof List<?> list) {
            items.addAll(list);
        }
        items.add(item);
        return items;
    }

    private static Map<String, Object> origin(Dict details, String role) {
        return Map.of(
                "session", details.integer(role, 0),
                "authid", details.string(role + "_authid", ""),
                "authrole", details.string(role + "_authrole", ""));
    }

    static boolean isPassthru(Dict options) {
        return options.has("ppt_scheme");
    }

    static boolean hasSubscriberList(Dict options) {
        return hasAny(options, ELIGIBLE_LISTS) || hasAny(options, EXCLUDE_LISTS);
    }

    private static boolean hasAny(Dict options, List<String> names) {
        for (String name : names) {
            if (options.has(name)) {
                return true;
            }
        }
        return false;
    }

    static boolean hasNoEligibleSubscriber(Dict options) {
        for (String name : ELIGIBLE_LISTS) {
            if (options.get(name) instanceof List<?> list && list.isEmpty()) {
                return true;
            }
        }
        return false;
    }
}
