package io.patchbay.relay;

import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Parameter.keyword;
import static io.patchbay.api.management.Parameter.optional;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.BOOLEAN;
import static io.patchbay.api.management.Schema.OBJECT;
import static io.patchbay.api.management.Schema.STRING;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.NodeResults;
import io.patchbay.api.management.Parameter;
import io.patchbay.relay.spec.RelaySpec;
import io.patchbay.relay.spec.RelaySpecReader;
import io.patchbay.spi.store.Store;
import io.patchbay.support.spec.SecretReferences;
import io.patchbay.support.spec.SpecRepository;
import io.patchbay.wamp.Dict;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The {@code bondy.router.bridge.*} management procedures.
 *
 * @param reconcile applies the stored specifications; its stage completes when they are in effect
 */
record RelayProcedures(
        SpecRepository<RelaySpec> specs,
        Store store,
        RelayManager relays,
        Supplier<CompletionStage<Void>> reconcile) {
    private static final String NAME = "name";
    private static final String SPEC = "spec";
    private static final String ENABLED = "enabled";

    Collection<ManagementProcedure> procedures() {
        Parameter name = required(NAME, STRING);
        Parameter spec = required(SPEC, OBJECT);
        return List.of(
                onMaster("router.bridge.add", "Add a relay", spec, keyword("autostart", BOOLEAN))
                        .replicated()
                        .returns(OBJECT)
                        .runs(this::add),
                onMaster("router.bridge.check_spec", "Validate a relay's specification", spec)
                        .replicated()
                        .returns(OBJECT)
                        .readOnly()
                        .answers(call -> redact(read(call.dictArg(SPEC)))),
                onMaster("router.bridge.update", "Replace and restart a relay", name, spec)
                        .replicated()
                        .returns(OBJECT)
                        .runs(this::update),
                onMaster("router.bridge.get", "Get a relay's specification with its defaults", name)
                        .replicated()
                        .returns(OBJECT)
                        .readOnly()
                        .answers(call -> redact(requireSpec(call))),
                onMaster("router.bridge.list", "List the relays' specifications")
                        .replicated()
                        .returns(OBJECT.list())
                        .readOnly()
                        .answers(
                                call ->
                                        specs.all().values().stream()
                                                .map(RelayProcedures::redact)
                                                .toList()),
                onMaster("router.bridge.status", "Get the relays' status", optional(NAME, STRING))
                        .onEveryNode(RelayProcedures::mergeStatus)
                        .returns(OBJECT)
                        .readOnly()
                        .answers(this::status),
                onMaster("router.bridge.start", "Enable a relay", name)
                        .replicated()
                        .runs(call -> setEnabled(call, true)),
                onMaster("router.bridge.stop", "Disable a relay", name)
                        .replicated()
                        .runs(call -> setEnabled(call, false)),
                onMaster("router.bridge.remove", "Remove a relay", name)
                        .replicated()
                        .runs(call -> apply(specs.remove(store, call.stringArg(NAME)))));
    }

    private RelaySpec read(Map<String, Object> json) {
        return specs.parse(json, SPEC, ignored -> {});
    }

    private RelaySpec requireSpec(ManagementCall call) {
        return specs.require(call.stringArg(NAME));
    }

    private CompletionStage<?> add(ManagementCall call) {
        Map<String, Object> json = call.dictArg(SPEC);
        RelaySpecReader.removeFixedSettings(json);
        if (call.booleanKwarg("autostart")) {
            json.put(ENABLED, true);
        }
        RelaySpec spec = read(json);
        return apply(specs.add(store, spec.name(), json)).thenApply(done -> redact(spec));
    }

    private CompletionStage<?> update(ManagementCall call) {
        RelaySpec previous = requireSpec(call);
        Map<String, Object> json =
                SecretReferences.restoreRedacted(call.dictArg(SPEC), previous.json());
        RelaySpecReader.removeFixedSettings(json);
        SpecRepository.keepName(json, previous.name(), SPEC);
        json.putIfAbsent(ENABLED, previous.isEnabled());
        RelaySpec spec = read(json);
        return apply(specs.put(store, spec.name(), json)).thenApply(done -> redact(spec));
    }

    private CompletionStage<?> setEnabled(ManagementCall call, boolean isEnabled) {
        var json = new LinkedHashMap<>(requireSpec(call).json());
        json.put(ENABLED, isEnabled);
        return apply(specs.put(store, call.stringArg(NAME), json));
    }

    private CompletionStage<Void> apply(CompletionStage<Void> commit) {
        return commit.thenCompose(ignored -> reconcile.get());
    }

    private Object status(ManagementCall call) {
        if (call.has(NAME)) {
            return relays.status(requireSpec(call));
        }
        var byName = new TreeMap<String, Object>();
        specs.all().values().forEach(spec -> byName.put(spec.name(), relays.status(spec)));
        return byName;
    }

    /** Takes the status of each relay from the node that runs it, or else from this node. */
    private static Object mergeStatus(ManagementCall call, NodeResults results) {
        var byName = new TreeMap<String, Map<String, Object>>();
        results.byNode()
                .forEach(
                        (node, result) -> {
                            Dict statuses = call.has(NAME) ? Dict.of(NAME, result.asMap()) : result;
                            boolean isLocal = node.equals(results.localNode());
                            for (String name : statuses.asMap().keySet()) {
                                byName.merge(
                                        name,
                                        statuses.dict(name).asMap(),
                                        (known, next) ->
                                                !isRunning(known) && (isLocal || isRunning(next))
                                                        ? next
                                                        : known);
                            }
                        });
        return call.has(NAME) ? byName.getOrDefault(NAME, Map.of()) : byName;
    }

    private static boolean isRunning(Map<String, Object> status) {
        return "running".equals(status.get("status"));
    }

    private static Map<String, Object> redact(RelaySpec spec) {
        return SecretReferences.redact(spec.view());
    }
}
