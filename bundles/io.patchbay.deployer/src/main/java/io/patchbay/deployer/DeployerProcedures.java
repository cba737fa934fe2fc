package io.patchbay.deployer;

import static io.patchbay.api.management.ManagementError.INVALID_DATATYPE;
import static io.patchbay.api.management.ManagementError.INVALID_VALUE;
import static io.patchbay.api.management.ManagementError.NOT_FOUND;
import static io.patchbay.api.management.ManagementError.exception;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.permission.Action;
import io.patchbay.deployer.feature.Feature;
import io.patchbay.deployer.feature.FeatureSelection;
import io.patchbay.deployer.repository.BundleJar;
import io.patchbay.deployer.repository.InvalidBundleException;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The procedures {@code bondy.bundle.*} and {@code bondy.feature.*}. They change the same files
 * that an operator would edit, so the files remain the only source of truth.
 */
record DeployerProcedures(
        Deployer deployer,
        Supplier<Map<String, Object>> clusterComparison,
        BooleanSupplier isApiEnabled)
        implements ManagementProcedures {

    /** The bundles that carry a management call, which must be answered before they stop. */
    private static final String CALL_PATH =
            "io\\.patchbay\\.(core|security|http|(store|management|transport|serializer).*)";

    /** A handler that may block. */
    @FunctionalInterface
    private interface Operation {
        Object apply(ManagementCall call) throws IOException, InterruptedException;
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        return List.of(
                procedure("bundle.list", call -> toJson(deployer.status())),
                procedure("bundle.get", call -> toJson(find(call.stringArg("name"))), "name"),
                restricted("bundle.install", this::install, "jar"),
                restricted("bundle.remove", this::remove, "name"),
                restricted("bundle.rollback", this::rollBack, "name"),
                procedure("cluster.bundle.list", call -> clusterComparison.get()),
                procedure("feature.list", call -> features()),
                procedure("feature.install", call -> setFeature(call, true), "name"),
                procedure("feature.uninstall", call -> setFeature(call, false), "name"));
    }

    private static ManagementProcedure procedure(
            String name, Operation operation, String... arguments) {
        return ManagementProcedure.onMaster(
                name,
                call ->
                        CompletableFuture.supplyAsync(
                                () -> run(operation, call), Thread::startVirtualThread),
                arguments);
    }

    private static Payload run(Operation operation, ManagementCall call) {
        try {
            return Payload.of(operation.apply(call));
        } catch (ConfigException e) {
            throw exception(INVALID_VALUE, e.getMessage());
        } catch (IOException | InterruptedException e) {
            throw exception(ManagementError.INTERNAL_ERROR, "failed to change the files: " + e);
        }
    }

    /** Defines a procedure that decides which code runs. */
    private ManagementProcedure restricted(String name, Operation operation, String argument) {
        Uri uri = Uri.of("bondy." + name);
        Operation checked =
                call -> {
                    authorize(call, uri);
                    return operation.apply(call);
                };
        return procedure(name, checked, argument);
    }

    private void authorize(ManagementCall call, Uri procedure) {
        if (!isApiEnabled.getAsBoolean()) {
            throw exception(
                    WampError.NOT_AUTHORIZED,
                    "deployment through the API is disabled; set api.enabled = true in"
                            + " etc/io.patchbay.deployer.cfg");
        } else if (!call.caller()
                .permissions()
                .isAllowed(Action.DEPLOY, procedure, MatchPolicy.EXACT)) {
            throw exception(
                    WampError.NOT_AUTHORIZED,
                    "%s on '%s' is not granted".formatted(Action.DEPLOY.permission(), procedure));
        }
    }

    private Object install(ManagementCall call) throws IOException, InterruptedException {
        if (!(call.arguments().get("jar") instanceof byte[] content)) {
            throw exception(INVALID_DATATYPE, "argument 'jar' is not binary", "jar");
        }
        BundleJar jar =
                deployer.edit(
                        (repository, features) -> {
                            try {
                                return repository.add(content);
                            } catch (InvalidBundleException e) {
                                throw exception(
                                        INVALID_VALUE,
                                        "the jar was rejected: " + e.getMessage(),
                                        "jar");
                            }
                        });
        return deploy(jar);
    }

    /** Applies a file in {@code deploy/} and fails if its jar is rejected. */
    private Object deploy(BundleJar jar) throws IOException, InterruptedException {
        List<BundleStatus> result = apply(jar.name(), jar.file());
        for (BundleStatus status : result) {
            if (status.checksum().equals(jar.checksum())
                    && status.state() == BundleStatus.State.REJECTED) {
                throw exception(
                        INVALID_VALUE,
                        "bundle %s was rejected: %s".formatted(jar, status.reason()));
            }
        }
        return toJson(result);
    }

    private Object remove(ManagementCall call) throws IOException, InterruptedException {
        String name = call.stringArg("name");
        find(name);
        if (!deployer.edit((repository, features) -> repository.remove(name))) {
            throw exception(
                    INVALID_VALUE,
                    "bundle %s has no jar in deploy/; uninstall its feature instead"
                            .formatted(name));
        }
        return toJson(apply(name, ""));
    }

    private Object rollBack(ManagementCall call) throws IOException, InterruptedException {
        String name = call.stringArg("name");
        find(name);
        Optional<BundleJar> previous =
                deployer.edit(
                        (repository, features) -> {
                            Optional<BundleJar> restored = repository.rollBack(name);
                            restored.ifPresent(jar -> deployer.expectRollback(name));
                            return restored;
                        });
        return deploy(
                previous.orElseThrow(
                        () ->
                                exception(
                                        INVALID_VALUE,
                                        "bundle " + name + " has no previous version")));
    }

    /** Deploys a changed file, and returns the resulting state of its bundle. */
    private List<BundleStatus> apply(String name, String file)
            throws IOException, InterruptedException {
        applyFile(file, List.of(name));
        return deployer.status().stream().filter(status -> status.name().equals(name)).toList();
    }

    /** Leaves the change to the directory watcher if it would interrupt the calling session. */
    private void applyFile(String file, List<String> bundles)
            throws IOException, InterruptedException {
        if (bundles.stream().noneMatch(name -> name.matches(CALL_PATH) && isRunning(name))) {
            deployer.fileChanged(file);
            deployer.awaitSettled(bundles);
        }
    }

    private boolean isRunning(String name) {
        return deployer.status().stream().anyMatch(status -> status.name().equals(name));
    }

    private List<BundleStatus> find(String name) {
        List<BundleStatus> found =
                deployer.status().stream().filter(status -> status.name().equals(name)).toList();
        if (found.isEmpty()) {
            throw exception(NOT_FOUND, "no such bundle: '" + name + "'");
        }
        return found;
    }

    private static Object toJson(List<BundleStatus> bundles) {
        return bundles.stream().map(BundleStatus::toJson).toList();
    }

    private Object setFeature(ManagementCall call, boolean enabled)
            throws IOException, InterruptedException {
        String name = call.stringArg("name");
        if (!deployer.catalog().selectable().contains(name)) {
            throw exception(NOT_FOUND, "no such feature: '" + name + "'");
        }
        var changed = deployer.edit((repository, features) -> features.set(name, enabled));
        applyFile(
                FeatureSelection.FILE_NAME,
                deployer.catalog().bundles(changed).stream().map(Feature.Entry::artifact).toList());
        return Map.of(enabled ? "installed" : "uninstalled", List.copyOf(changed));
    }

    private Object features() {
        return deployer.catalog().selectable().stream().map(this::describeFeature).toList();
    }

    private Object describeFeature(String name) {
        Feature feature = deployer.catalog().get(name);
        var json = new LinkedHashMap<String, Object>();
        json.put("name", name);
        json.put("description", feature.description());
        json.put("installed", deployer.installedFeatures().contains(name));
        json.put("default", feature.isDefault());
        json.put("requires", feature.requires());
        json.put("bundles", feature.bundles().stream().map(Feature.Entry::artifact).toList());
        return json;
    }
}
