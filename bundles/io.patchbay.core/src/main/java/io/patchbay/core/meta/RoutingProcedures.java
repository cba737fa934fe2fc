package io.patchbay.core.meta;

import static io.patchbay.api.management.ManagementProcedure.inRealm;
import static io.patchbay.api.management.ManagementProcedure.ofSession;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.session.Identity;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmRegistry;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionDetails;
import io.patchbay.wamp.Payload;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The management procedures {@code bondy.session.*}, {@code bondy.quota.*}, {@code
 * bondy.registration.*} and {@code bondy.subscription.*}. The router's internal registrations are
 * hidden. Thread-safe.
 */
public final class RoutingProcedures implements ManagementProcedures {

    private final RealmRegistry realms;

    public RoutingProcedures(RealmRegistry realms) {
        this.realms = realms;
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        return List.of(
                ofSession("session.self", this::self),
                inRealm("session.list", call -> sessions(call).list()),
                inRealm("session.summary", call -> sessions(call).summary()),
                inRealm("session.get", call -> sessions(call).get(), "session"),
                inRealm("session.kill", call -> sessions(call).kill(), "session"),
                inRealm("quota.usage", this::quotaUsage),
                inRealm("registration.list", call -> views(call).registrations()),
                inRealm("registration.get", call -> views(call).registration(), "registration"),
                inRealm("registration.summary", call -> views(call).registrationSummary()),
                inRealm("registration.callee.list", call -> views(call).callees())
                        .withOptionalArgs("procedure"),
                inRealm("registration.callee.get", call -> views(call).callee(), "session"),
                inRealm("subscription.list", call -> views(call).subscriptions()),
                inRealm("subscription.get", call -> views(call).subscription(), "subscription"),
                inRealm("subscription.summary", call -> views(call).subscriptionSummary()));
    }

    private CompletionStage<Payload> quotaUsage(ManagementCall call) {
        Realm realm = realm(call);
        var report = new TreeMap<>(realm.quotas().report());
        report.put("node", realm.peers().localNodeName());
        return CompletableFuture.completedStage(Payload.of(report));
    }

    private RegistryReports views(ManagementCall call) {
        return new RegistryReports(realm(call), call, caller(call));
    }

    private ClusterSessions sessions(ManagementCall call) {
        return new ClusterSessions(realm(call), call, caller(call));
    }

    private Realm realm(ManagementCall call) {
        Realm realm = realms.find(call.realm()).orElse(null);
        if (realm == null) {
            throw ManagementError.exception(
                    ManagementError.NOT_FOUND, "there is no realm '" + call.realm() + "'");
        }
        return realm;
    }

    private RouterSession caller(ManagementCall call) {
        Realm realm = realms.find(call.caller().realm()).orElse(null);
        RouterSession session = realm == null ? null : realm.session(call.caller().id());
        if (session == null) {
            throw ManagementError.exception(
                    ManagementError.NOT_IN_SESSION, "the caller's session has ended");
        }
        return session;
    }

    private CompletionStage<Payload> self(ManagementCall call) {
        RouterSession session = caller(call);
        Identity identity = session.identity();
        Map<String, Object> details = SessionDetails.of(session);
        details.put("realm", session.realm().toString());
        details.put("x_authroles", identity.activeRoles());
        details.put(
                "x_meta", Objects.requireNonNullElse(identity.authextra().get("meta"), Map.of()));
        return CompletableFuture.completedStage(Payload.of(details));
    }
}
