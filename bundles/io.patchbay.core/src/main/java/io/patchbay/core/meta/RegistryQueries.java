package io.patchbay.core.meta;

import io.patchbay.core.registry.UriRegistry;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** The meta procedures common to registrations and subscriptions. */
final class RegistryQueries<E> {
    private static final MatchPolicy[] POLICIES = MatchPolicy.values();
    private static final DateTimeFormatter TIMESTAMP_FORMAT =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter();

    private final UriRegistry<E> registry;
    private final ToLongFunction<E> id;
    private final Function<E, MatchPolicy> match;
    private final String entryType;
    private final Uri noSuchEntry;

    /**
     * @param entryType the entry type as named in error messages
     * @param noSuchEntry the error URI for an unknown ID
     */
    RegistryQueries(
            UriRegistry<E> registry,
            ToLongFunction<E> id,
            Function<E, MatchPolicy> match,
            String entryType,
            Uri noSuchEntry) {
        this.registry = registry;
        this.id = id;
        this.match = match;
        this.entryType = entryType;
        this.noSuchEntry = noSuchEntry;
    }

    /** Responds with the entry IDs, grouped by match policy. */
    void list(MetaCall call) {
        List<List<Long>> lists = new ArrayList<>();
        for (int i = 0; i < POLICIES.length; i++) {
            lists.add(new ArrayList<>());
        }
        PageRequest page = PageRequest.of(call);
        page.forEach(
                call.caller(),
                registry.from(page.firstId()),
                entry -> true,
                entry -> lists.get(match.apply(entry).ordinal()).add(id.applyAsLong(entry)),
                () -> call.respond(byName(lists)));
    }

    private static Map<String, Object> byName(List<List<Long>> lists) {
        var byName = new LinkedHashMap<String, Object>();
        for (MatchPolicy policy : POLICIES) {
            byName.put(policy.wireName(), lists.get(policy.ordinal()));
        }
        return byName;
    }

    /** Responds with the ID of the entry with the exact URI and match policy, or {@code null}. */
    void lookup(MetaCall call) {
        E found = registry.find(policy(call), Uri.of(call.string(0, "uri")));
        call.respondWith(found == null ? null : id.applyAsLong(found));
    }

    private static MatchPolicy policy(MetaCall call) {
        if (call.get(1) == null) {
            return MatchPolicy.EXACT;
        }
        return MatchPolicy.of(Dict.copyOf(call.dict(1, "options")));
    }

    /**
     * Returns the entry identified by the first argument, or rejects the call and returns {@code
     * null}.
     */
    @Nullable E find(MetaCall call) {
        long entryId = call.id(0, entryType);
        E found = registry.get(entryId);
        if (found == null) {
            call.reject(noSuchEntry, "there is no " + entryType + " " + entryId);
        }
        return found;
    }

    /** Formats an ISO 8601 timestamp with exactly three fractional digits. */
    static String formatTime(Instant instant) {
        return TIMESTAMP_FORMAT.format(instant);
    }
}
