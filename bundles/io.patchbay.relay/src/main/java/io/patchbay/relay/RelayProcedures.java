package io.patchbay.relay;

import static io.patchbay.api.management.ManagementProcedure.onMaster;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.relay.spec.RelaySpec;
import io.patchbay.support.secret.Secrets;
import io.patchbay.wamp.Payload;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The {@code bondy.router.bridge.*} management procedures. */
final class RelayProcedures {
    private static final String NAME = "name";
    private static final String SPEC = "spec";
    private static final String ENABLED = "enabled";

    private final RelaySpecRepository specs;
    private final RelayRegistry relays;
    private final Control control;

    /** Applies specification changes to the running relays. */
    @FunctionalInterface
    interface Control {
        /** Applies the stored specifications. The stage completes when they are in effect. */
        CompletionStage<Void> reconcile();
    }

    RelayProcedures(RelaySpecRepository specs, RelayRegistry relays, Control control) {
        this.specs = specs;
        this.relays = relays;
        this.control = control;
    }

    Collection<ManagementProcedure> procedures() {
        String prefix = "router.bridge.";
        return List.of(
                onMaster(prefix + "add", this::add, SPEC),
                onMaster(
                        prefix + "check_spec",
                        call -> result(redact(read(call.dictArg(SPEC)))),
                        SPEC),
                onMaster(prefix + "update", this::update, NAME, SPEC),
                onMaster(prefix + "get", call -> result(redact(requireSpec(call))), NAME),
                onMaster(prefix + "list", this::list),
                onMaster(prefix + "status", this::status).withOptionalArgs(NAME),
                onMaster(prefix + "start", call -> setEnabled(call, true), NAME),
                onMaster(prefix + "stop", call -> setEnabled(call, false), NAME),
                onMaster(prefix + "remove", this::remove, NAME));
    }

    private static CompletionStage<Payload> result(Object result) {
        return CompletableFuture.completedStage(Payload.of(result));
    }

    private RelaySpec read(Map<String, Object> json) {
        try {
            return specs.read(json);
        } catch (ConfigException e) {
            throw ManagementError.exception(
                    ManagementError.INVALID_VALUE, String.valueOf(e.getMessage()), SPEC);
        }
    }

    private RelaySpec requireSpec(ManagementCall call) {
        String name = call.stringArg(NAME);
        return specs.find(name)
                .orElseThrow(
                        () ->
                                ManagementError.exception(
                                        ManagementError.NOT_FOUND,
                                        "relay '" + name + "' does not exist",
                                        NAME));
    }

    private CompletionStage<Payload> add(ManagementCall call) {
        RelaySpec spec = read(call.dictArg(SPEC));
        if (specs.find(spec.name()).isPresent()) {
            throw ManagementError.exception(
                    ManagementError.ALREADY_EXISTS,
                    "relay '" + spec.name() + "' already exists",
                    NAME);
        }
        return put(call.booleanKwarg("autostart") ? withEnabled(spec, true) : spec);
    }

    private CompletionStage<Payload> update(ManagementCall call) {
        RelaySpec previous = requireModifiable(call);
        Map<String, Object> json = call.dictArg(SPEC);
        json.put(NAME, previous.name());
        json.putIfAbsent(ENABLED, previous.isEnabled());
        return put(read(Secrets.restoreRedacted(json, previous.json())));
    }

    private CompletionStage<Payload> setEnabled(ManagementCall call, boolean isEnabled) {
        return put(withEnabled(requireModifiable(call), isEnabled))
                .thenApply(done -> Payload.EMPTY);
    }

    private RelaySpec withEnabled(RelaySpec spec, boolean isEnabled) {
        var json = new LinkedHashMap<>(spec.json());
        json.put(ENABLED, isEnabled);
        return read(json);
    }

    private RelaySpec requireModifiable(ManagementCall call) {
        RelaySpec spec = requireSpec(call);
        if (specs.isConfigured(spec.name())) {
            throw ManagementError.exception(
                    ManagementError.INVALID_VALUE,
                    "'"
                            + spec.name()
                            + "' is defined in etc/"
                            + RelayComponent.FILE
                            + " and can be changed only there",
                    NAME);
        }
        return spec;
    }

    private CompletionStage<Payload> put(RelaySpec spec) {
        return specs.put(spec)
                .thenCompose(done -> control.reconcile())
                .thenApply(done -> Payload.of(redact(spec)));
    }

    private CompletionStage<Payload> remove(ManagementCall call) {
        return specs.remove(requireModifiable(call).name())
                .thenCompose(done -> control.reconcile())
                .thenApply(done -> Payload.EMPTY);
    }

    private CompletionStage<Payload> list(ManagementCall call) {
        return result(specs.all().values().stream().map(RelayProcedures::redact).toList());
    }

    private CompletionStage<Payload> status(ManagementCall call) {
        return call.has(NAME)
                ? result(relays.status(requireSpec(call)))
                : result(specs.all().values().stream().map(relays::status).toList());
    }

    private static Map<String, Object> redact(RelaySpec spec) {
        return Secrets.redact(spec.json());
    }
}
