package io.patchbay.core.meta;

import static io.patchbay.api.management.ManagementProcedure.inRealm;
import static io.patchbay.api.management.ManagementProcedure.ofSession;
import static io.patchbay.api.management.Parameter.LIMIT;
import static io.patchbay.api.management.Parameter.SEARCH;
import static io.patchbay.api.management.Parameter.keyword;
import static io.patchbay.api.management.Parameter.optional;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.BOOLEAN;
import static io.patchbay.api.management.Schema.INTEGER;
import static io.patchbay.api.management.Schema.OBJECT;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.api.management.Schema.anyOf;
import static io.patchbay.api.management.Schema.mapOf;
import static io.patchbay.api.management.Schema.object;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.management.NodeAggregator;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.api.session.Identity;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmRegistry;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionDetails;
import io.patchbay.wamp.Uri;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The management procedures {@code bondy.session.*}, {@code bondy.quota.*}, {@code
 * bondy.registration.*} and {@code bondy.subscription.*}. The router's internal registrations are
 * hidden. Thread-safe.
 */
public final class RoutingProcedures implements ManagementProcedures {

    private static final Schema TRANSPORT =
            object().optional(STRING, "type", "listener", "peername").optional(BOOLEAN, "secure");
    private static final Schema SESSION =
            object("Session")
                    .required(INTEGER, "session")
                    .required(STRING, "authid", "authrole", "authmethod", "node")
                    .optional(STRING, "authprovider", "agent")
                    .required(TRANSPORT, "transport");
    private static final Schema QUOTA_USAGE =
            object("QuotaUsage")
                    .required(STRING, "node")
                    .required(OBJECT, "limits")
                    .required(mapOf(INTEGER), "usage")
                    .optional(mapOf(mapOf(INTEGER)), "exceeded");
    private static final Schema REGISTRATION =
            registryEntry("Registration")
                    .required(STRING, "invoke")
                    .required(INTEGER, "callees")
                    .required(
                            object().required(INTEGER, "session")
                                    .required(STRING, "authid")
                                    .list()
                                    .describedAs("Up to three of the callees"),
                            "first_callees");
    private static final Schema SUBSCRIPTION =
            registryEntry("Subscription").required(INTEGER, "subscribers");
    private static final Schema CALLEE =
            object("Callee")
                    .required(INTEGER, "session_id")
                    .optional(REGISTRATION.list(), "registrations");
    private static final Schema REGISTRATION_SUMMARY =
            object("RegistrationSummary")
                    .required(INTEGER, "registrations", "callees")
                    .required(mapOf(INTEGER), "match_policy", "invoke");
    private static final Schema SUBSCRIPTION_SUMMARY =
            object("SubscriptionSummary")
                    .required(INTEGER, "subscriptions", "subscribers")
                    .required(mapOf(INTEGER), "match_policy");

    private final RealmRegistry realms;

    public RoutingProcedures(RealmRegistry realms) {
        this.realms = realms;
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        Parameter after = keyword("after", INTEGER);
        Parameter session = required("session", INTEGER);
        Parameter registration = required("registration", INTEGER);
        Parameter subscription = required("subscription", INTEGER);
        Parameter procedure = optional("procedure", anyOf(INTEGER, STRING));
        return List.of(
                ofSession("session.self", "Get the caller's session")
                        .replicated()
                        .returns(OBJECT)
                        .readOnly()
                        .answers(this::self),
                inRealm("session.list", "List the sessions, sorted by ID", LIMIT, after, SEARCH)
                        .onEveryNode(LocalSessionQueries::mergePages)
                        .returns(SESSION.list())
                        .route("GET /realms/{realm}/sessions")
                        .answers(call -> sessions(call).list(call)),
                inRealm("session.summary", "Count the sessions")
                        .onEveryNode((call, results) -> LocalSessionQueries.mergeCounts(results))
                        .returns(object("SessionSummary").required(INTEGER, "sessions"))
                        .route("GET /realms/{realm}/sessions_summary")
                        .answers(call -> sessions(call).count()),
                inRealm("session.get", "Get all details of a session", session)
                        .onEveryNode(NodeAggregator.FIRST)
                        .returns(SESSION)
                        .route("GET /realms/{realm}/sessions/{session}")
                        .answers(call -> sessions(call).get(call)),
                inRealm("session.kill", "Kill a session", session, keyword("message", STRING))
                        .onEveryNode(NodeAggregator.FIRST)
                        .route("DELETE /realms/{realm}/sessions/{session}")
                        .answers(call -> sessions(call).kill(call)),
                inRealm("quota.usage", "Get the quotas of a realm and their usage on a node")
                        .onNode()
                        .returns(QUOTA_USAGE)
                        .route("GET /realms/{realm}/quota_usage")
                        .answers(this::quotaUsage),
                inRealm("registration.list", "List the registrations", LIMIT, after, SEARCH)
                        .onEveryNode(
                                (call, results) ->
                                        views(call).mergePages(RegistryKind.REGISTRATION, results))
                        .returns(REGISTRATION.list())
                        .route("GET /realms/{realm}/registrations")
                        .answers(call -> views(call).page(RegistryKind.REGISTRATION)),
                inRealm("registration.get", "Get a registration", registration)
                        .onEveryNode(
                                (call, results) ->
                                        views(call).mergeEntry(RegistryKind.REGISTRATION, results))
                        .returns(REGISTRATION)
                        .route("GET /realms/{realm}/registrations/{registration}")
                        .answers(call -> views(call).entry(RegistryKind.REGISTRATION)),
                inRealm("registration.summary", "Count the registrations")
                        .onEveryNode(
                                (call, results) ->
                                        RegistryReports.mergeSummaries(
                                                RegistryKind.REGISTRATION, results))
                        .returns(REGISTRATION_SUMMARY)
                        .route("GET /realms/{realm}/registrations_summary")
                        .answers(
                                call ->
                                        views(call)
                                                .summary(
                                                        RegistryKind.REGISTRATION,
                                                        findCaller(call).isPresent())),
                inRealm("registration.callee.list", "List the callees", procedure, LIMIT)
                        .onEveryNode((call, results) -> views(call).mergeCallees(results))
                        .returns(CALLEE.list())
                        .route("GET /realms/{realm}/callees")
                        .route("GET /realms/{realm}/registrations/{registration}/callees")
                        .answers(call -> views(call).callees()),
                inRealm("registration.callee.get", "Get a callee's registrations", session, LIMIT)
                        .onEveryNode((call, results) -> views(call).mergeCallee(results))
                        .returns(CALLEE)
                        .route("GET /realms/{realm}/callees/{session}")
                        .answers(call -> views(call).callee()),
                inRealm("subscription.list", "List the subscriptions", LIMIT, after, SEARCH)
                        .onEveryNode(
                                (call, results) ->
                                        views(call).mergePages(RegistryKind.SUBSCRIPTION, results))
                        .returns(SUBSCRIPTION.list())
                        .route("GET /realms/{realm}/subscriptions")
                        .answers(call -> views(call).page(RegistryKind.SUBSCRIPTION)),
                inRealm("subscription.get", "Get a subscription", subscription)
                        .onEveryNode(
                                (call, results) ->
                                        views(call).mergeEntry(RegistryKind.SUBSCRIPTION, results))
                        .returns(SUBSCRIPTION)
                        .route("GET /realms/{realm}/subscriptions/{subscription}")
                        .answers(call -> views(call).entry(RegistryKind.SUBSCRIPTION)),
                inRealm("subscription.summary", "Count the subscriptions")
                        .onEveryNode(
                                (call, results) ->
                                        RegistryReports.mergeSummaries(
                                                RegistryKind.SUBSCRIPTION, results))
                        .returns(SUBSCRIPTION_SUMMARY)
                        .route("GET /realms/{realm}/subscriptions_summary")
                        .answers(
                                call ->
                                        views(call)
                                                .summary(
                                                        RegistryKind.SUBSCRIPTION,
                                                        findCaller(call).isPresent())));
    }

    private static Schema registryEntry(String name) {
        return object(name)
                .required(INTEGER, "entry_id")
                .required(STRING, "uri", "match_policy", "created")
                .optional(STRING, "type", "realm_uri")
                .optional(STRING.list(), "other_nodes");
    }

    private Map<String, Object> quotaUsage(ManagementCall call) {
        Realm realm = realm(call);
        var report = new TreeMap<>(realm.quotas().report());
        report.put("node", realm.peers().localNodeName());
        return report;
    }

    private RegistryReports views(ManagementCall call) {
        return new RegistryReports(realm(call), call);
    }

    private LocalSessionQueries sessions(ManagementCall call) {
        return new LocalSessionQueries(realm(call));
    }

    private Realm realm(ManagementCall call) {
        return require(realms, call.realm());
    }

    static Realm require(RealmRegistry realms, Uri uri) {
        Realm realm = realms.find(uri).orElse(null);
        if (realm == null) {
            throw ManagementError.exception(
                    ManagementError.NOT_FOUND, "there is no realm '" + uri + "'");
        }
        return realm;
    }

    private Optional<RouterSession> findCaller(ManagementCall call) {
        return realms.find(call.caller().realm()).map(realm -> realm.session(call.caller().id()));
    }

    private RouterSession caller(ManagementCall call) {
        RouterSession session = findCaller(call).orElse(null);
        if (session == null) {
            throw ManagementError.exception(
                    ManagementError.NOT_IN_SESSION, "the caller's session has ended");
        }
        return session;
    }

    private Map<String, Object> self(ManagementCall call) {
        RouterSession session = caller(call);
        Identity identity = session.identity();
        Map<String, Object> details = SessionDetails.of(session);
        details.put("realm", session.realm().toString());
        details.put("x_authroles", identity.activeRoles());
        details.put(
                "x_meta", Objects.requireNonNullElse(identity.authextra().get("meta"), Map.of()));
        return details;
    }
}
