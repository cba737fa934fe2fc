package io.patchbay.deployer;

import static io.patchbay.api.management.ManagementError.INVALID_DATATYPE;
import static io.patchbay.api.management.ManagementError.INVALID_VALUE;
import static io.patchbay.api.management.ManagementError.NOT_FOUND;
import static io.patchbay.api.management.ManagementError.exception;
import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Parameter.keyword;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.BOOLEAN;
import static io.patchbay.api.management.Schema.OBJECT;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.api.management.Schema.binary;
import static io.patchbay.api.management.Schema.object;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.api.permission.Action;
import io.patchbay.deployer.feature.Feature;
import io.patchbay.deployer.feature.FeatureSelection;
import io.patchbay.deployer.repository.BundleJar;
import io.patchbay.deployer.repository.BundleRepository;
import io.patchbay.deployer.repository.InvalidBundleException;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;

import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * The procedures {@code bondy.bundle.*} and {@code bondy.feature.*}. They change the same files
 * that an operator would edit, so the files remain the only source of truth.
 */
record DeployerProcedures(Deployer deployer, BooleanSupplier isApiEnabled)
        implements ManagementProcedures {

    /** The bundles that carry a management call, which must be answered before they stop. */
    private static final String CALL_PATH =
            "io\\.patchbay\\.(core|security|http|cluster|(store|management|transport|serializer).*)";

    /** The bundles without which a node cannot answer the admin API or another node. */
    private static final String ROLLOUT_PATH =
            "io\\.patchbay\\.(core|security|http|cluster|(store|management).*)";

    private static final String FORCE = "force";
    private static final String CHECKPOINT = "checkpoint";

    private static final Schema COMPONENT =
            object("Component").required(STRING, "name", "state").optional(STRING, "reason");
    private static final Schema BUNDLES =
            object("Bundle")
                    .required(STRING, "name", "state")
                    .optional(STRING, "version", "reason", "location", "sha256")
                    .optional(STRING.list(), "provides")
                    .optional(COMPONENT.list(), "components")
                    .list();
    private static final Schema COMPARISON =
            object("BundleComparison")
                    .required(STRING.list(), "nodes", "unanswered_nodes")
                    .required(OBJECT.list(), "differences");
    private static final Schema FEATURE =
            object("Feature")
                    .required(STRING, "name")
                    .optional(STRING, "description")
                    .required(BOOLEAN, "installed")
                    .optional(BOOLEAN, "default")
                    .optional(STRING.list(), "requires", "bundles");
    private static final Schema FEATURE_CHANGE =
            object("FeatureChange").optional(STRING.list(), "installed", "uninstalled");

    private static final Schema CHECKPOINT_INFO =
            object("Checkpoint")
                    .required(STRING, "id")
                    .optional(STRING, "running", "previous")
                    .optional(BOOLEAN, "deployed");

    /** A handler that may block. */
    @FunctionalInterface
    private interface Operation {
        Object apply(ManagementCall call) throws IOException, InterruptedException;
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        return declarations().stream().map(this::requireEnabledApi).toList();
    }

    private List<ManagementProcedure> declarations() {
        Parameter name = required("name", STRING);
        Parameter id = required("id", STRING);
        Parameter checkpoint = keyword(CHECKPOINT, STRING);
        Parameter jar = required("jar", binary("application/java-archive"));
        return List.of(
                onMaster("bundle.list", "List the bundles and jars of this node")
                        .onNode()
                        .returns(BUNDLES)
                        .route("GET /bundles")
                        .handledBy(blocking(call -> toJson(deployer.status()))),
                onMaster("bundle.get", "List the versions of a bundle", name)
                        .onNode()
                        .returns(BUNDLES)
                        .route("GET /bundles/{bundle}")
                        .handledBy(blocking(call -> toJson(find(call.stringArg("name"))))),
                onMaster("bundle.install", "Install or update a bundle", jar, checkpoint)
                        .onNode()
                        .returns(BUNDLES)
                        .requires(Action.DEPLOY)
                        .maxBodyBytes(48 << 20)
                        .route("POST /bundles")
                        .handledBy(blocking(this::install)),
                onMaster("bundle.remove", "Remove the deployed jars of a bundle", name, checkpoint)
                        .onNode()
                        .returns(BUNDLES)
                        .requires(Action.DEPLOY)
                        .route("DELETE /bundles/{bundle}")
                        .handledBy(blocking(this::remove)),
                onMaster(
                                "bundle.rollback",
                                "Restore the previous version of a bundle",
                                name,
                                checkpoint)
                        .onNode()
                        .returns(BUNDLES)
                        .requires(Action.DEPLOY)
                        .route("POST /bundles/{bundle}/rollback")
                        .handledBy(blocking(this::rollBack)),
                onMaster(
                                "bundle.checkpoint.create",
                                "Prepare a reversible change of a bundle",
                                keyword("bundle", STRING))
                        .onNode()
                        .returns(CHECKPOINT_INFO)
                        .requires(Action.DEPLOY)
                        .route("POST /bundle_checkpoints")
                        .handledBy(blocking(this::createCheckpoint)),
                onMaster("bundle.checkpoint.restore", "Undo a change of a bundle", id)
                        .onNode()
                        .returns(BUNDLES)
                        .requires(Action.DEPLOY)
                        .route("POST /bundle_checkpoints/{id}/restore")
                        .handledBy(blocking(this::restoreBundle)),
                onMaster("feature.checkpoint.create", "Prepare a reversible change of the features")
                        .onNode()
                        .returns(CHECKPOINT_INFO)
                        .route("POST /feature_checkpoints")
                        .handledBy(blocking(call -> Map.of("id", deployer.checkpoints().create()))),
                onMaster("feature.checkpoint.restore", "Undo a change of the features", id)
                        .onNode()
                        .returns(FEATURE_CHANGE)
                        .route("POST /feature_checkpoints/{id}/restore")
                        .handledBy(blocking(this::restoreFeatures)),
                onMaster("cluster.bundle.list", "Compare the bundles of the nodes")
                        .onEveryNode((call, results) -> ClusterInventory.compare(results))
                        .returns(COMPARISON)
                        .route("GET /cluster/bundles")
                        .handledBy(blocking(call -> ClusterInventory.of(deployer.status()))),
                onMaster("feature.list", "List the features")
                        .onNode()
                        .returns(FEATURE.list())
                        .route("GET /features")
                        .handledBy(blocking(call -> features())),
                onMaster("feature.install", "Install a feature", name, checkpoint)
                        .onNode()
                        .returns(FEATURE_CHANGE)
                        .route("PUT /features/{feature}")
                        .handledBy(blocking(call -> setFeature(call, true))),
                onMaster(
                                "feature.uninstall",
                                "Uninstall a feature",
                                name,
                                keyword(FORCE, BOOLEAN),
                                checkpoint)
                        .onNode()
                        .returns(FEATURE_CHANGE)
                        .route("DELETE /features/{feature}")
                        .handledBy(blocking(call -> setFeature(call, false))));
    }

    private static ManagementProcedure.Handler blocking(Operation operation) {
        return call ->
                CompletableFuture.supplyAsync(
                        () -> run(operation, call), Thread::startVirtualThread);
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

    /** Refuses a deployment while the API is disabled, whatever the caller's permissions. */
    private ManagementProcedure requireEnabledApi(ManagementProcedure procedure) {
        if (procedure.operation().permission() != Action.DEPLOY) {
            return procedure;
        }
        return new ManagementProcedure(
                procedure.operation(),
                call -> {
                    if (!isApiEnabled.getAsBoolean()) {
                        throw exception(
                                WampError.NOT_AUTHORIZED,
                                "deployment through the API is disabled; set api.enabled = true in"
                                        + " etc/io.patchbay.deployer.cfg");
                    }
                    return procedure.handler().handle(call);
                });
    }

    private Object install(ManagementCall call) throws IOException, InterruptedException {
        if (!(call.arguments().get("jar") instanceof byte[] content)) {
            throw exception(INVALID_DATATYPE, "argument 'jar' is not binary", "jar");
        }
        BundleJar jar =
                deployer.edit(
                        (repository, features) -> {
                            try {
                                return repository.add(
                                        content, name -> beforeChange(call, repository, name));
                            } catch (InvalidBundleException e) {
                                throw exception(
                                        INVALID_VALUE,
                                        "the jar was rejected: " + e.getMessage(),
                                        "jar");
                            }
                        });
        return deploy(call, jar);
    }

    /** Applies a file in {@code deploy/} and fails unless its jar runs. */
    private Object deploy(ManagementCall call, BundleJar jar)
            throws IOException, InterruptedException {
        String name = jar.name();
        if (applyFile(call, jar.file(), List.of(name))) {
            requireRunning(name, jar.checksum());
        }
        if (isRollout(call)) {
            requireActive(List.of(name));
        }
        return toJson(deployer.status(name));
    }

    private void requireRunning(String name, String checksum) {
        if (!deployer.runningChecksum(name).equals(checksum)) {
            throw exception(
                    INVALID_VALUE,
                    deployer.status(name).stream()
                            .filter(status -> status.checksum().equals(checksum))
                            .map(BundleStatus::describe)
                            .findFirst()
                            .orElse("bundle " + name + " was changed concurrently"));
        }
    }

    private void requireActive(List<String> bundles) throws InterruptedException {
        Optional<BundleStatus> inactive = deployer.awaitActive(bundles);
        if (inactive.isPresent()) {
            throw exception(INVALID_VALUE, inactive.get().describe());
        }
    }

    private static boolean isRollout(ManagementCall call) {
        return !call.stringKwarg(CHECKPOINT, "").isEmpty();
    }

    private void beforeChange(ManagementCall call, BundleRepository repository, String name) {
        // The change would overlook the new file, which would then take effect instead.
        if (repository.awaitsScan(name)) {
            throw exception(WampError.UNAVAILABLE, "bundle " + name + " is still being installed");
        }
        beforeChange(
                call,
                List.of(name),
                new Checkpoints.Jars(repository.snapshot(name), deployer.runningChecksum(name)));
    }

    private void beforeChange(ManagementCall call, List<String> bundles, Checkpoints.State state) {
        for (String name : bundles) {
            if (isRollout(call)
                    && name.matches(ROLLOUT_PATH)
                    && !deployer.runningChecksum(name).isEmpty()) {
                throw exception(
                        INVALID_VALUE,
                        "a rollout needs bundle " + name + "; change it on each node separately");
            }
        }
        deployer.checkpoints().beforeChange(call.stringKwarg(CHECKPOINT, ""), state);
    }

    private Object createCheckpoint(ManagementCall call) throws IOException, InterruptedException {
        // The jar of an interrupted command must not be saved as good while it is being judged.
        deployer.awaitPendingChanges();
        String name = call.stringKwarg("bundle", "");
        return deployer.edit(
                (repository, features) -> {
                    if (!repository.isWritable()) {
                        throw exception(INVALID_VALUE, "deploy/ is read-only");
                    }
                    return Map.of(
                            "id",
                            deployer.checkpoints().create(),
                            "running",
                            deployer.runningChecksum(name),
                            "previous",
                            repository.rollbackTarget(name).map(BundleJar::checksum).orElse(""),
                            "deployed",
                            repository.isDeployed(name));
                });
    }

    private Object restoreBundle(ManagementCall call) throws IOException, InterruptedException {
        var saved = deployer.checkpoints().toRestore(call.stringArg("id"), Checkpoints.Jars.class);
        if (saved.isEmpty()) {
            return List.of();
        }
        String name = saved.get().snapshot().name();
        deployer.restore(saved.get());
        requireRunning(name, saved.get().running());
        return toJson(deployer.status(name));
    }

    private Object restoreFeatures(ManagementCall call) throws IOException, InterruptedException {
        var saved =
                deployer.checkpoints().toRestore(call.stringArg("id"), Checkpoints.Features.class);
        if (saved.isEmpty()) {
            return Map.of();
        }
        Set<String> before = deployer.installedFeatures();
        Set<String> after =
                deployer.edit(
                        (repository, features) -> {
                            if (!features.text().equals(saved.get().text())) {
                                features.setText(saved.get().text());
                            }
                            return features.read();
                        });
        List<String> installed = after.stream().filter(name -> !before.contains(name)).toList();
        List<String> uninstalled = before.stream().filter(name -> !after.contains(name)).toList();
        deployer.fileChanged(FeatureSelection.FILE_NAME);
        deployer.awaitSettled(bundlesOf(uninstalled));
        deployer.awaitSettled(bundlesOf(installed));
        requireActive(bundlesOf(installed));
        return Map.of("installed", installed, "uninstalled", uninstalled);
    }

    private List<String> bundlesOf(Collection<String> features) {
        return deployer.catalog().bundles(features).stream().map(Feature.Entry::artifact).toList();
    }

    private Object remove(ManagementCall call) throws IOException, InterruptedException {
        String name = call.stringArg("name");
        String method = "AuthMethod:" + call.caller().identity().authmethod();
        boolean providesLogin =
                find(name).stream().anyMatch(jar -> jar.provides().contains(method));
        if (providesLogin && deployer.catalog().startLevel(name).isEmpty()) {
            throw exception(
                    INVALID_VALUE,
                    "bundle %s provides your authentication method; log in with another one to remove it"
                            .formatted(name));
        }
        boolean isRemoved =
                deployer.edit(
                        (repository, features) -> {
                            beforeChange(call, repository, name);
                            return repository.remove(name);
                        });
        if (!isRemoved) {
            throw exception(
                    INVALID_VALUE,
                    "bundle %s has no jar in deploy/; uninstall its feature instead"
                            .formatted(name));
        }
        applyFile(call, "", List.of(name));
        return toJson(deployer.status(name));
    }

    private Object rollBack(ManagementCall call) throws IOException, InterruptedException {
        String name = call.stringArg("name");
        find(name);
        Optional<BundleJar> previous =
                deployer.edit(
                        (repository, features) -> {
                            beforeChange(call, repository, name);
                            // A rollout has chosen one target for all nodes.
                            Optional<BundleJar> kept =
                                    isRollout(call)
                                            ? Optional.empty()
                                            : repository.discardRejectedUpdates(name);
                            return kept.isPresent() ? kept : deployer.rollBack(name);
                        });
        String missing = "bundle " + name + " has no previous version";
        return deploy(call, previous.orElseThrow(() -> exception(INVALID_VALUE, missing)));
    }

    /**
     * Leaves the change to the directory watcher if it would interrupt the calling session.
     *
     * @return whether the change has been applied
     */
    private boolean applyFile(ManagementCall call, String file, List<String> bundles)
            throws IOException, InterruptedException {
        if (!isRollout(call)
                && bundles.stream()
                        .anyMatch(
                                name ->
                                        name.matches(CALL_PATH)
                                                && !deployer.status(name).isEmpty())) {
            return false;
        }
        deployer.fileChanged(file);
        deployer.awaitSettled(bundles);
        return true;
    }

    private List<BundleStatus> find(String name) {
        List<BundleStatus> found = deployer.status(name);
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
        if (!enabled && !call.booleanKwarg(FORCE)) {
            rejectLockout(name, call.caller().identity().authmethod());
        }
        Set<String> changed =
                deployer.edit(
                        (repository, features) -> {
                            var state = new Checkpoints.Features(features.text());
                            return features.set(
                                    name,
                                    enabled,
                                    names -> beforeChange(call, bundlesOf(names), state));
                        });
        // An interrupted rollout may have selected the feature without verifying it.
        var affected = new TreeSet<>(changed);
        affected.add(name);
        applyFile(call, FeatureSelection.FILE_NAME, bundlesOf(affected));
        if (enabled && isRollout(call)) {
            requireActive(bundlesOf(affected));
        }
        return Map.of(enabled ? "installed" : "uninstalled", List.copyOf(changed));
    }

    private void rejectLockout(String feature, String authmethod) throws IOException {
        if (deployer.edit(
                (repository, features) -> features.isNeededForManagement(feature, authmethod))) {
            throw exception(
                    INVALID_VALUE,
                    "without feature %s, administrators may be locked out until you edit etc/%s; set 'force' to uninstall it anyway"
                            .formatted(feature, FeatureSelection.FILE_NAME),
                    FORCE);
        }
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
