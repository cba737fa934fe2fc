package io.patchbay.management.wamp;

import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.INTEGER;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.api.management.Schema.enumOf;
import static io.patchbay.api.management.Schema.object;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.management.Schema;
import io.patchbay.support.concurrent.Threads;
import io.patchbay.support.reload.FileOwnership;
import io.patchbay.support.reload.FilePlan;

import org.osgi.service.component.annotations.Component;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Provides the {@code bondy.config.plan.*} procedures, for the files of this node. */
@Component
public final class ConfigPlanProcedures implements ManagementProcedures {
    private static final String PLAN = "plan";
    private static final int MAX_LISTED_STEPS = 1000;

    /** Planning scans the store, and applying waits for it. */
    private static final Executor BLOCKING = task -> Threads.start("patchbay-config-plan", task);

    private static final Schema STEP =
            object().required(enumOf("create", "update", "delete"), "action")
                    .required(STRING, "record", "reason")
                    .required(STRING.list(), "fields");
    private static final Schema FILE_PLAN =
            object("FilePlan")
                    .required(STRING, "id", "file")
                    .required(STEP.list(), "steps")
                    .required(INTEGER, "omitted_steps");

    @Override
    public Collection<ManagementProcedure> procedures() {
        return List.of(
                onMaster("config.plan.list", "List the edits of files that wait for confirmation")
                        .onNode()
                        .returns(FILE_PLAN.list())
                        .route("GET /config_plans")
                        .runs(call -> CompletableFuture.supplyAsync(this::list, BLOCKING)),
                onMaster("config.plan.apply", "Confirm the edit of a file", required(PLAN, STRING))
                        .onNode()
                        .route("POST /config_plans/{plan}/apply")
                        .runs(call -> CompletableFuture.runAsync(() -> apply(call), BLOCKING)));
    }

    private List<Map<String, Object>> list() {
        return FileOwnership.pendingPlans().stream().map(ConfigPlanProcedures::toJson).toList();
    }

    private static Map<String, Object> toJson(FilePlan plan) {
        List<Map<String, Object>> steps =
                plan.steps().stream()
                        .limit(MAX_LISTED_STEPS)
                        .map(ConfigPlanProcedures::toJson)
                        .toList();
        long omitted = (long) plan.steps().size() - steps.size();
        return Map.of(
                "id", plan.id(), "file", plan.file(), "steps", steps, "omitted_steps", omitted);
    }

    private static Map<String, Object> toJson(FilePlan.Step step) {
        return Map.of(
                "action", step.action().label(),
                "record", step.record(),
                "fields", step.fields(),
                "reason", step.reason());
    }

    private static void apply(ManagementCall call) {
        boolean isApplied;
        try {
            isApplied = FileOwnership.applyPending(call.stringArg(PLAN));
        } catch (ConfigException e) {
            throw ManagementError.exception(
                    ManagementError.INVALID_VALUE, String.valueOf(e.getMessage()), PLAN);
        }
        if (!isApplied) {
            throw ManagementError.exception(
                    ManagementError.NOT_FOUND,
                    "no such plan; its file or records may have changed since it was listed",
                    PLAN);
        }
    }
}
