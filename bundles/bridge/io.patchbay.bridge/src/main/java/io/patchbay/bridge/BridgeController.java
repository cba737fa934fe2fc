package io.patchbay.bridge;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementError;
import io.patchbay.bridge.config.BridgeSpecRepository;
import io.patchbay.bridge.mapping.RunningMapping;
import io.patchbay.spi.store.Store;
import io.patchbay.support.concurrent.Threads;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the running links and mappings in line with the configuration and the store. It makes all
 * changes on one worker thread. Thread-safe.
 *
 * <p>Mappings start from the cache and the files, so that events are queued as soon as realms
 * exist. Three further steps follow, each as soon as it is safe:
 *
 * <ol>
 *   <li>With the store, the mappings are complete, and the core may acknowledge all other events.
 *   <li>With all bundles started, the connectors have validated the files, and their edits are
 *       stored. An invalid edit therefore never reaches other nodes.
 *   <li>With the subscriptions of other nodes known, inbound mappings publish.
 * </ol>
 */
final class BridgeController {

    private static final Logger LOG = LoggerFactory.getLogger(BridgeController.class);
    private static final long STARTUP_POLL_MILLIS = 50;
    private static final long STARTUP_RETRY_MILLIS = 5000;
    private static final long WORKER_STOP_TIMEOUT_S = 1;

    private final ScheduledExecutorService worker =
            Executors.newSingleThreadScheduledExecutor(Threads.factory("patchbay-bridge"));
    private final BridgeConfiguration configuration;
    private final BridgeSpecRepository specs;
    private final LinkAndMappingManager bridges;
    private final StartupChecks checks;

    // The steps of the class comment.
    private volatile boolean isAttached;
    private volatile boolean isStoringFiles;
    private volatile boolean isRoutingReady;

    private volatile @Nullable Store store;
    private @Nullable ListenerRegistration storeRegistration;

    /**
     * The incarnation and last restore of the store at the last maintenance. Confined to the
     * worker.
     */
    private String incarnation = "";

    BridgeController(
            BridgeConfiguration configuration,
            BridgeSpecRepository specs,
            LinkAndMappingManager bridges,
            StartupChecks checks) {
        this.configuration = configuration;
        this.specs = specs;
        this.bridges = bridges;
        this.checks = checks;
    }

    /**
     * Starts the mappings on the calling thread.
     *
     * @param monitor runs once per second on the worker
     */
    void start(Runnable monitor) {
        bridges.setProvisional(true);
        applyConfiguration();
        worker.scheduleWithFixedDelay(() -> runMaintenance(monitor), 1, 1, TimeUnit.SECONDS);
        worker.execute(this::continueStartup);
    }

    private void continueStartup() {
        if (worker.isShutdown()) {
            return;
        }
        long delayMillis = STARTUP_POLL_MILLIS;
        try {
            if (!isStoringFiles && canStoreFiles()) {
                applySpecs(true);
                bridges.setProvisional(false);
                bridges.warnAboutMissingConnectors();
                isStoringFiles = true;
            }
            if (!isRoutingReady && canEnableSources()) {
                applySpecs();
                isRoutingReady = true;
            }
            if (isStoringFiles && isRoutingReady) {
                return;
            }
        } catch (RuntimeException e) {
            LOG.error("Failed to complete the startup of the bridge; retrying", e);
            delayMillis = STARTUP_RETRY_MILLIS;
        }
        worker.schedule(this::continueStartup, delayMillis, TimeUnit.MILLISECONDS);
    }

    private boolean canStoreFiles() {
        if (store == null || !checks.areBundlesStarted() || configuration.error().isPresent()) {
            return false;
        }
        configuration.checkWithConverters(); // the check for the last one may still be queued
        return configuration.error().isEmpty();
    }

    private boolean canEnableSources() {
        return store != null
                && configuration.error().isEmpty()
                && !bridges.context().shardAssignment().isSearching()
                && checks.isRoutingReady();
    }

    /** Returns whether the stored links, which a new node gets from its peers, are applied. */
    boolean hasAllLinks() {
        return isStoringFiles && checks.isRoutingReady() && pendingStartupStep().isEmpty();
    }

    /** Returns whether the stored mappings have been applied. This remains so during a stop. */
    boolean hasAllMappings() {
        return isAttached;
    }

    /** Returns whether inbound mappings may publish. */
    boolean isRoutingReady() {
        return isRoutingReady;
    }

    /** Holds inbound mappings back until the subscriptions on other nodes are known again. */
    void awaitRouting() {
        if (isRoutingReady) {
            isRoutingReady = false;
            worker.schedule(this::continueStartup, STARTUP_POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Applies changed settings, without restarting unchanged mappings. */
    void update(Map<String, Object> properties) {
        worker.execute(
                () -> {
                    configuration.update(properties);
                    applyConfiguration();
                });
    }

    /** Validates the configuration with a new converter. */
    void onConverterAdded() {
        bridges.mappings().forEach(RunningMapping::onConverterAdded);
        try {
            // Compiling schemas on this thread could exceed the bundle's activation timeout.
            worker.execute(configuration::checkWithConverters);
        } catch (RejectedExecutionException e) {
            LOG.debug("Skipping the validation of converter settings during shutdown", e);
        }
    }

    private void applyConfiguration() {
        if (configuration.poll()) {
            applySpecs();
        }
    }

    private void runMaintenance(Runnable monitor) {
        try {
            applyConfiguration();
            Store current = store;
            if (current != null && isStoringFiles) {
                specs.storeDeclarations(current); // another node may have applied its files
            }
            bridges.retryFailedStarts();
            if (current != null && isAttached) {
                bridges.context().data().catalog().sync(current);
                bridges.sweepData();
            }
            if (current != null
                    && isStoringFiles
                    && isRoutingReady
                    && configuration.error().isEmpty()) {
                releaseUnusedState(current);
            }
            bridges.saveSourceState();
            monitor.run();
        } catch (RuntimeException e) {
            LOG.error("Periodic bridge maintenance failed; retrying in one second", e);
        }
    }

    private void releaseUnusedState(Store current) {
        // A mapping that a restore has removed must not be taken for a deleted one.
        if (!bridges.formerMappingNames().stream()
                .allMatch(name -> specs.isSettled(current, name))) {
            return;
        }
        String previous = incarnation;
        incarnation = current.lastRestoreId().map(id -> current.incarnation() + id).orElse("");
        // A restore changes the incarnation first. Its records have been applied by the next run.
        if (incarnation.equals(previous) && !incarnation.isEmpty()) {
            bridges.releaseUnusedState(specs.mappingErrors().keySet(), incarnation);
        }
    }

    /** Applies the stored specifications. The stage completes when they are in effect. */
    CompletionStage<Void> reconcile() {
        try {
            return CompletableFuture.runAsync(this::applySpecs, worker);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedStage(null); // already deactivated
        }
    }

    private void applySpecs() {
        applySpecs(isStoringFiles);
    }

    private void applySpecs(boolean storesFiles) {
        Store current = store;
        if (current != null) {
            if (storesFiles) {
                specs.storeDeclarations(current);
            }
            specs.load(current);
            bridges.context().data().catalog().sync(current);
        }
        bridges.setLoadErrors(specs.mappingErrors());
        bridges.apply(specs.links(), specs.mappingsToRun());
        if (current != null && !isAttached && configuration.isLoaded()) {
            bridges.markAttached();
            isAttached = true;
        }
    }

    void addStore(Store added) {
        store = added;
        storeRegistration =
                added.listen(
                        changes -> {
                            if (changes.stream().anyMatch(it -> it.map().startsWith("bridge."))) {
                                reconcile();
                            }
                        });
        reconcile();
    }

    void removeStore(Store removed) {
        ListenerRegistration registration = storeRegistration;
        if (store == removed && registration != null) {
            registration.close();
            store = null;
        }
    }

    /** Returns the store, or throws a management error if it is unavailable. */
    Store store() {
        Store current = store;
        if (current == null) {
            throw ManagementError.exception(
                    ManagementError.INTERNAL_ERROR, "the store is unavailable");
        }
        return current;
    }

    /** Requires a valid configuration, and no errors in the mappings that set {@code ready}. */
    Optional<String> unmetCondition() {
        return configuration.error().or(this::pendingStartupStep).or(this::requiredMappingError);
    }

    /** Leaves it to the other bundles to report what the bridge is waiting for. */
    private Optional<String> pendingStartupStep() {
        boolean isStepDue =
                (!isStoringFiles && store != null) || (!isRoutingReady && canEnableSources());
        return isStepDue
                ? Optional.of("the stored bridge mappings are being loaded")
                : Optional.empty();
    }

    /**
     * Ignores mappings that are quarantined, or whose link is. Waiting does not repair that record,
     * and all nodes share it, so none would be ready for the operator to replace it.
     */
    private Optional<String> requiredMappingError() {
        return bridges.mappings().stream()
                .filter(mapping -> mapping.spec().isRequiredForReadiness())
                .filter(mapping -> mapping.spec().loadError().isEmpty())
                .filter(mapping -> !mapping.currentError().isEmpty())
                .map(mapping -> "mapping " + mapping.spec().name() + ": " + mapping.currentError())
                .findFirst();
    }

    /** Accepts no further work. */
    void shutdown() {
        worker.shutdown();
    }

    /** Waits briefly for the work in progress, and then interrupts it. */
    void awaitTermination() throws InterruptedException {
        if (!worker.awaitTermination(WORKER_STOP_TIMEOUT_S, TimeUnit.SECONDS)) {
            LOG.warn("Timed out waiting for a change of the mappings; interrupting it");
            worker.shutdownNow();
        }
    }
}
