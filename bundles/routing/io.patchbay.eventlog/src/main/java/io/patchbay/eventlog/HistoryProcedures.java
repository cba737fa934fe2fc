package io.patchbay.eventlog;

import static io.patchbay.api.management.ManagementProcedure.inRealm;
import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Schema.BOOLEAN;
import static io.patchbay.api.management.Schema.INTEGER;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.api.management.Schema.object;

import io.patchbay.api.internal.MasterRealm;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.eventlog.SubscriptionListing.SubscriptionStatus;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The {@code bondy.history.*} management procedures. */
record HistoryProcedures(EventLogService logs) implements ManagementProcedures {
    private static final Pattern ID = Pattern.compile("[0-9a-f]{32}");

    private static final Schema LOG =
            object("HistoryLog")
                    .required(STRING, "uri", "match")
                    .required(INTEGER, "events", "bytes", "bytes_max", "age_max_s")
                    .optional(INTEGER.describedAs("Absent without a limit"), "events_max")
                    .optional(
                            STRING.describedAs("Time of the oldest event, if there is one"),
                            "oldest")
                    .required(BOOLEAN, "is_durable")
                    .optional(STRING, "error");

    private static final Schema SUBSCRIPTION =
            object("DurableSubscription")
                    .required(
                            STRING,
                            "id",
                            "name",
                            "authid",
                            "authprovider",
                            "topic",
                            "match",
                            "position")
                    .required(INTEGER.describedAs("Epoch milliseconds"), "last_used")
                    .required(
                            INTEGER.describedAs(
                                    "Events of the rule's log from the next one that is due"),
                            "lag_events")
                    .required(INTEGER.describedAs("Age of the oldest of them"), "lag_ms")
                    .required(BOOLEAN, "has_gap");

    @Override
    public Collection<ManagementProcedure> procedures() {
        return List.of(
                inRealm("history.list", "List this node's copies of the event logs")
                        .onNode()
                        .returns(LOG.list())
                        .route("GET /realms/{realm}/history")
                        .runs(
                                call ->
                                        logs.statusOf(call.realm())
                                                .thenApply(HistoryProcedures::describeLogs)),
                onMaster(
                                "history.purge",
                                "Delete the events of a history rule in the cluster",
                                Parameter.required("realm", STRING),
                                Parameter.required("uri", STRING),
                                Parameter.keyword(
                                        "match", Schema.enumOf("exact", "prefix", "wildcard")))
                        .route("DELETE /realms/{realm}/history/{uri}", 204)
                        .replicated()
                        .runs(this::purge),
                inRealm(
                                "history.subscription.list",
                                "List the durable subscriptions and their lag",
                                Parameter.SEARCH,
                                Parameter.LIMIT,
                                Parameter.keyword("after", STRING))
                        .replicated()
                        .returns(SUBSCRIPTION.list())
                        .route("GET /realms/{realm}/durable_subscriptions")
                        .handledBy(this::listSubscriptions),
                inRealm(
                                "history.subscription.delete",
                                "Delete a durable subscription",
                                Parameter.required("id", STRING))
                        .replicated()
                        .route("DELETE /realms/{realm}/durable_subscriptions/{id}", 204)
                        .runs(this::deleteSubscription));
    }

    private static List<Map<String, Object>> describeLogs(List<LogStatus> statuses) {
        return statuses.stream().map(HistoryProcedures::describe).toList();
    }

    private static Map<String, Object> describe(LogStatus log) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("uri", log.id().uri().toString());
        fields.put("match", log.id().match().wireName());
        fields.put("events", log.events());
        fields.put("bytes", log.bytes());
        if (log.rule().hasEventLimit()) {
            fields.put("events_max", log.rule().events());
        }
        fields.put("bytes_max", log.rule().bytes());
        fields.put("age_max_s", log.rule().age().toSeconds());
        fields.put("is_durable", log.rule().isDurable());
        if (log.oldest() != null) {
            fields.put("oldest", log.oldest().toString());
        }
        if (log.error() != null) {
            fields.put("error", log.error());
        }
        return fields;
    }

    private CompletionStage<Payload> listSubscriptions(ManagementCall call) {
        Predicate<String> search = call.searchFilter();
        Predicate<DurableSubscription> filter =
                each -> Stream.of(each.name(), each.authid(), each.topic()).anyMatch(search);
        return logs.subscriptionsOf(
                        call.realm(), call.stringKwarg("after", ""), filter, call.limit())
                .thenApply(
                        found ->
                                call.listResult(
                                        found.stream().map(HistoryProcedures::describe).toList()));
    }

    private static Map<String, Object> describe(SubscriptionStatus status) {
        Map<String, Object> fields = status.subscription().toJson();
        fields.put("id", status.id());
        fields.put("lag_events", status.lag().events());
        fields.put("lag_ms", status.lag().millis());
        fields.put("has_gap", status.lag().hasGap());
        return fields;
    }

    private CompletionStage<Void> deleteSubscription(ManagementCall call) {
        String id = call.stringArg("id");
        CompletionStage<Boolean> deletion =
                ID.matcher(id).matches()
                        ? logs.deleteSubscription(call.realm(), id)
                        : CompletableFuture.completedStage(false);
        return deletion.thenAccept(
                existed -> {
                    if (!existed) {
                        throw ManagementError.exception(
                                ManagementError.NOT_FOUND,
                                "there is no such durable subscription",
                                "id");
                    }
                });
    }

    private CompletionStage<Void> purge(ManagementCall call) {
        Uri realm = Uri.of(MasterRealm.resolveAlias(call.stringArg("realm")));
        Uri uri = Uri.of(call.stringArg("uri"));
        return logs.purge(realm, call.stringKwarg("match", MatchPolicy.infer(uri).wireName()), uri)
                .thenAccept(
                        exists -> {
                            if (!exists) {
                                throw ManagementError.exception(
                                        ManagementError.NOT_FOUND,
                                        "the realm has no history rule with this URI and match policy; for one topic of a rule, use 'patchbay room clear'; for a removed rule, see 'patchbay detached list'",
                                        "uri");
                            }
                        });
    }
}
