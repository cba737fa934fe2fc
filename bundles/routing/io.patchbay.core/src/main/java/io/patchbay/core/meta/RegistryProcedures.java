package io.patchbay.core.meta;

import io.patchbay.core.broker.Subscription;
import io.patchbay.core.dealer.Registration;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmSession;
import io.patchbay.core.registry.UriPattern;
import io.patchbay.core.registry.UriRegistry;
import io.patchbay.core.remote.RegistryEntry;
import io.patchbay.core.remote.RouteSummary;
import io.patchbay.spi.relay.RelayOptions;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The meta procedures common to registrations and subscriptions. */
abstract class RegistryProcedures<E extends RegistryEntry> {
    private static final int MAX_REASON_LENGTH = 1000;
    private static final DateTimeFormatter TIMESTAMP_FORMAT =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter();

    final Realm realm;
    final UriRegistry<E> registry;
    private final String entryType;
    private final Uri noSuchEntry;

    /**
     * @param entryType the entry type as named in error messages
     * @param noSuchEntry the error URI for an unknown ID
     */
    RegistryProcedures(Realm realm, UriRegistry<E> registry, String entryType, Uri noSuchEntry) {
        this.realm = realm;
        this.registry = registry;
        this.entryType = entryType;
        this.noSuchEntry = noSuchEntry;
    }

    /** Returns the procedures by the last component of their URI. Subclasses add their own. */
    Map<String, MetaProcedure> byName() {
        var byName = new HashMap<String, MetaProcedure>();
        byName.put("list", this::list);
        byName.put("lookup", this::lookup);
        byName.put("get", call -> call.respond(details(find(call))));
        return byName;
    }

    /** Revokes an entry on the session's event loop and returns whether the session had it. */
    abstract boolean revoke(RealmSession member, long entry, @Nullable String reason);

    /** Responds with the entry IDs, grouped by match policy. */
    private void list(MetaCall call) {
        var ids = new LinkedHashMap<String, List<Long>>();
        for (MatchPolicy policy : MatchPolicy.values()) {
            ids.put(policy.wireName(), new ArrayList<>());
        }
        PageRequest page = PageRequest.of(call);
        page.forEach(
                call.caller(),
                registry.from(page.firstId()),
                entry -> !entry.isRemoteOnly(),
                entry ->
                        call.collect(
                                Objects.requireNonNull(ids.get(entry.match().wireName())),
                                entry.id()),
                () -> call.respondWithIds(ids, ids.values().stream().mapToInt(List::size).sum()));
    }

    /** Responds with the ID of the entry with the exact URI and match policy, or {@code null}. */
    private void lookup(MetaCall call) {
        MatchPolicy match = MatchPolicy.of(MetaCall.dict("options", call.get(1)));
        Uri uri = Uri.of(call.string(0, "uri"));
        E found = registry.find(match, uri);
        if (found != null) {
            call.respond(found.id());
        } else {
            UriPattern pattern = UriPattern.ofValid(match, uri);
            boolean isRemote =
                    pattern != null && remoteRoutes().anyMatch(routes -> routes.contains(pattern));
            call.respondWith(isRemote ? registry.idOf(match, uri) : null);
        }
    }

    /** Returns the summaries of the peers' entries. */
    abstract Stream<RouteSummary> remoteRoutes();

    /** Returns the details of an entry, as reported by the meta API. */
    static Map<String, Object> details(RegistryEntry entry) {
        var details = new LinkedHashMap<String, Object>();
        details.put("id", entry.id());
        details.put("created", TIMESTAMP_FORMAT.format(entry.created()));
        details.put("uri", entry.uri().toString());
        details.put("match", entry.match().wireName());
        if (entry instanceof Registration registration) {
            details.put("invoke", registration.policy().wireName());
        } else if (entry instanceof Subscription subscription && subscription.hasHistory()) {
            details.put(RelayOptions.HAS_HISTORY, true);
        }
        return details;
    }

    /** Removes a session from an entry. */
    void removeSession(MetaCall call) {
        long entry = call.id(0, entryType);
        long id = call.id(1, "session");
        String reason = call.string("reason", MAX_REASON_LENGTH);
        RealmSession member = SessionProcedures.find(realm, id);
        SessionProcedures.requireClient(member.session());
        Runnable resume = call.caller().suspend();
        Runnable revocation =
                () -> {
                    boolean isRevoked = revoke(member, entry, reason);
                    call.caller().loop().execute(() -> onRevoked(call, resume, isRevoked, entry));
                };
        member.session().loop().execute(revocation);
    }

    private void onRevoked(MetaCall call, Runnable resume, boolean isRevoked, long entry) {
        resume.run();
        if (isRevoked) {
            call.respond();
        } else {
            call.reject(noSuchEntry, "the session has no " + entryType + " " + entry);
        }
    }

    /** Returns the entry identified by the first argument, which must exist on this node. */
    E find(MetaCall call) {
        long id = call.id(0, entryType);
        E found = registry.get(id);
        if (found == null || found.isRemoteOnly()) {
            throw notFound(id);
        }
        return found;
    }

    MetaCallException notFound(long id) {
        return new MetaCallException(noSuchEntry, "there is no " + entryType + " " + id);
    }
}
