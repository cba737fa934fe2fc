package io.patchbay.core.meta;

import io.patchbay.core.dealer.Registration;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmSession;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Implements {@code wamp.registration.*}.
 *
 * <p>Specification: Advanced Profile, "Registration Meta API".
 */
final class RegistrationProcedures {
    private final Realm realm;
    private final RegistryQueries<Registration> queries;

    RegistrationProcedures(Realm realm) {
        this.realm = realm;
        this.queries =
                new RegistryQueries<>(
                        realm.dealer().registry(),
                        Registration::id,
                        Registration::match,
                        "registration",
                        WampError.NO_SUCH_REGISTRATION);
    }

    Map<String, MetaProcedure> byName() {
        return Map.of(
                "list", queries::list,
                "lookup", queries::lookup,
                "match", this::match,
                "get", this::get,
                "list_callees", this::listCallees,
                "count_callees", this::countCallees,
                "remove_callee",
                        new RevocationProcedure(
                                        realm,
                                        RealmSession::revokeRegistration,
                                        "registration",
                                        WampError.NO_SUCH_REGISTRATION)
                                ::handle);
    }

    /** Responds with the ID of the best matching registration, or {@code null}. */
    private void match(MetaCall call) {
        Registration best = realm.dealer().find(Uri.of(call.string(0, "procedure")));
        call.respondWith(best == null ? null : best.id());
    }

    private void get(MetaCall call) {
        Registration registration = queries.find(call);
        if (registration != null) {
            call.respond(details(registration));
        }
    }

    static Map<String, Object> details(Registration registration) {
        var details = new LinkedHashMap<String, Object>();
        details.put("id", registration.id());
        details.put("created", RegistryQueries.formatTime(registration.created()));
        details.put("uri", registration.procedure().toString());
        details.put("match", registration.match().wireName());
        details.put("invoke", registration.policy().wireName());
        return details;
    }

    private void listCallees(MetaCall call) {
        Registration registration = queries.find(call);
        if (registration != null) {
            var collector = new PageCollector(PageRequest.of(call));
            registration.callees().forEach(callee -> collector.offer(callee.session().id()));
            call.respond(collector.ids());
        }
    }

    private void countCallees(MetaCall call) {
        Registration registration = queries.find(call);
        if (registration != null) {
            call.respond(registration.calleeCount());
        }
    }
}
