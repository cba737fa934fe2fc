package io.patchbay.core.meta;

import io.patchbay.core.dealer.Registration;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmSession;
import io.patchbay.core.remote.RouteSummary;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Implements {@code wamp.registration.*}.
 *
 * <p>Specification: Advanced Profile, "Registration Meta API".
 */
final class RegistrationProcedures extends RegistryProcedures<Registration> {
    RegistrationProcedures(Realm realm) {
        super(realm, realm.dealer().registry(), "registration", WampError.NO_SUCH_REGISTRATION);
    }

    @Override
    Map<String, MetaProcedure> byName() {
        Map<String, MetaProcedure> byName = super.byName();
        byName.put("match", this::match);
        byName.put("list_callees", this::listCallees);
        byName.put("count_callees", call -> call.respond(find(call).calleeCount()));
        byName.put("remove_callee", this::removeSession);
        return byName;
    }

    @Override
    boolean revoke(RealmSession member, long entry, @Nullable String reason) {
        return member.revokeRegistration(entry, reason);
    }

    @Override
    Stream<RouteSummary> remoteRoutes() {
        return Arrays.stream(realm.advertisingRealms())
                .filter(peer -> !peer.isDisconnected())
                .map(peer -> peer.routes().registrations());
    }

    /** Responds with the ID of the best matching registration, or {@code null}. */
    private void match(MetaCall call) {
        Registration best =
                realm.dealer().registrations().find(Uri.of(call.string(0, "procedure")));
        call.respondWith(best == null ? null : best.id());
    }

    private void listCallees(MetaCall call) {
        Registration registration = find(call);
        var collector = new PageCollector(PageRequest.of(call), call::tryHold);
        PageRequest.ALL.forEach(
                call.caller(),
                registration.callees().iterator(),
                callee -> true,
                callee -> collector.offer(callee.session().id()),
                () -> call.respondWithIds(collector.ids()));
    }
}
