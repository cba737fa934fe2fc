package io.patchbay.deployer;

import io.patchbay.api.config.ConfigException;
import io.patchbay.deployer.BundleTransaction.BreaksDependent;
import io.patchbay.deployer.BundleTransaction.Failed;
import io.patchbay.deployer.BundleTransaction.Result;
import io.patchbay.deployer.BundleTransaction.SingletonBlocked;
import io.patchbay.deployer.BundleTransaction.Unresolved;
import io.patchbay.deployer.feature.Feature;
import io.patchbay.deployer.feature.FeatureCatalog;
import io.patchbay.deployer.feature.FeatureSelection;
import io.patchbay.deployer.framework.BundleResolver;
import io.patchbay.deployer.framework.BundleRunner;
import io.patchbay.deployer.framework.ComponentInspector;
import io.patchbay.deployer.framework.RunningTimeout;
import io.patchbay.deployer.repository.BundleJar;
import io.patchbay.deployer.repository.BundleRepository;
import io.patchbay.deployer.repository.InvalidBundleException;
import io.patchbay.spi.deploy.Deployment;
import io.patchbay.spi.deploy.RequiredPlugin;
import io.patchbay.spi.deploy.UpdateCheck.Failure;
import io.patchbay.support.concurrent.Threads;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.Problem;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.ServiceRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reconciles the running bundles with the {@link BundleRepository}.
 *
 * <p>A coordinator thread compares the two whenever something changes, and runs one {@link
 * BundleTransaction} per difference, in start order. Each transaction has its own thread, so the
 * coordinator can move on while a plug-in hangs. The state, including the repository, is guarded by
 * this object's monitor, which is never held while code of another bundle starts or stops.
 */
final class Deployer implements StartupVerifier.Bundles {
    private static final Logger LOG = LoggerFactory.getLogger(Deployer.class);

    /** Plug-ins start after the router's services and before its listeners open. */
    private static final int PLUGIN_START_LEVEL = 40;

    /** How long a plug-in may delay other deployments, startup or shutdown. */
    private static final Duration PLUGIN_GRACE = Duration.ofSeconds(3);

    /** How often the coordinator checks whether a file that holds up an update was corrected. */
    private static final Duration FILE_POLL_INTERVAL = Duration.ofMillis(250);

    /** A planned transaction. At least one of the two bundles is present. */
    private record Change(
            String name, @Nullable InstalledBundle current, @Nullable InstalledBundle next) {}

    private final BundleContext context;
    private final FeatureCatalog catalog;
    private final FeatureSelection selection;
    private final BundleRepository repository;
    private final BundleResolver resolver;
    private final BundleRunner runner;
    private final ComponentInspector inspector;
    private final PluginSettings pluginSettings;
    private final DeploymentLog log;
    private final Supplier<Duration> timeout;
    private final PluginRequirements requirements;
    private final ProblemReporter problems = new ProblemReporter();
    private final ProblemReporter pluginProblems = new ProblemReporter();
    private final Semaphore wakeUp = new Semaphore(0);
    private final Checkpoints checkpoints;
    private final StartupVerifier verifier;
    private final Thread verification = Threads.create("patchbay-verification", this::verify);

    private final Map<String, InstalledBundle> running = new TreeMap<>();
    private final Map<String, Change> changes = new HashMap<>();
    private final Map<String, Bundle> blockedSingletons = new HashMap<>();
    private final Set<String> misconfigured = new HashSet<>();

    /** The checksum of the jar to which a bundle is being rolled back on request, by name. */
    private final Map<String, String> rollbacks = new HashMap<>();

    /** The bundles that have not reached their final state, which may take several transactions. */
    private final Map<String, ServiceRegistration<Deployment>> pending = new HashMap<>();

    /** The last logged reason why a jar does not run, by {@link BundleJar#id}. */
    private final Map<String, String> reported = new HashMap<>();

    /** The errors in configuration files because of which an update was rejected. */
    private final Set<Problem> updateBlockers = new HashSet<>();

    private Set<String> features = Set.of();
    private Set<String> featureBundles = Set.of();
    private Map<RequiredPlugin.Kind, List<String>> requiredPlugins = Map.of();
    private boolean isStarting = true;

    /** The bundle whose previous version runs only for a comparison, or an empty string. */
    private String compared = "";

    private volatile boolean isStopping;
    private volatile Optional<String> unmetCondition = Optional.of("bundles are starting");

    Deployer(
            BundleContext context,
            Path home,
            Path base,
            ComponentInspector inspector,
            PluginSettings pluginSettings,
            DeploymentLog log,
            Supplier<Duration> timeout)
            throws IOException {
        this.context = context;
        this.catalog = new FeatureCatalog(home);
        this.selection = new FeatureSelection(catalog, base);
        this.repository = new BundleRepository(base, catalog::jar);
        this.checkpoints = new Checkpoints(base.resolve("data/bundles/checkpoints.json"));
        this.resolver = new BundleResolver(context);
        this.runner = new BundleRunner(context, resolver);
        this.inspector = inspector;
        this.pluginSettings = pluginSettings;
        this.log = log;
        this.timeout = timeout;
        this.requirements = new PluginRequirements(context);
        loadFeatures();
        repository.scan(null, log::rejected);
        this.verifier = new StartupVerifier(this, repository.markNewConnectors());
    }

    /**
     * @param onChange receives the status on the coordinator thread whenever it may have changed
     */
    void start(Consumer<List<BundleStatus>> onChange) {
        context.addBundleListener(
                event -> {
                    if (event.getType() == BundleEvent.UNINSTALLED) {
                        wakeUp.release(); // a blocked bundle may have finished
                    }
                });
        context.addServiceListener(
                event -> {
                    if (ComponentInspector.isStateChange(event)) {
                        wakeUp.release(); // a component may have failed or recovered
                    }
                });
        wakeUp.release();
        Threads.start("patchbay-deployer", () -> coordinate(onChange));
        verification.start();
    }

    StartupVerifier verifier() {
        return verifier;
    }

    private void verify() {
        try {
            verifier.run(timeout.get());
        } catch (InterruptedException | RuntimeException e) {
            if (!isStopping) {
                LOG.error("Failed to verify the new connectors; restart the router", e);
            }
        }
    }

    @Override
    public Optional<List<Failure>> failures() {
        return unmetCondition.isPresent() ? Optional.empty() : runner.failures();
    }

    @Override
    public synchronized boolean canCompare(String name) {
        InstalledBundle current = running.get(name);
        return current != null
                && repository.isUnverified(current.jar())
                && repository.fallbackOf(current.jar()).isPresent();
    }

    @Override
    public synchronized void beginComparison(String name) {
        compared = name;
        repository.demote(repository.selected().get(name));
        wakeUp.release();
    }

    @Override
    public synchronized void endComparison() {
        // The previous version may have rejected settings that only the new one knows.
        pending.computeIfAbsent(compared, this::announce);
        compared = "";
        repository.demote(null);
        wakeUp.release();
    }

    @Override
    public synchronized void verified() {
        repository.verified(running.values().stream().map(InstalledBundle::jar).toList());
        save();
    }

    /** Applies a change to {@code features.properties} or to a file in {@code deploy/}. */
    synchronized void fileChanged(String file) throws IOException {
        if (file.equals(FeatureSelection.FILE_NAME)) {
            try {
                loadFeatures();
                problems.clear(ProblemKind.CONFIG_REJECTED, file);
            } catch (ConfigException e) {
                problems.raise(ProblemKind.CONFIG_REJECTED, file, String.valueOf(e.getMessage()));
                LOG.error("{}; the installed features are unchanged", e.getMessage());
            }
        } else {
            repository.scan(Set.of(file), log::rejected);
        }
        repository.retryRejected();
        publishRequirements();
        wakeUp.release();
    }

    /** Sets the bundles that must provide a plug-in even if they are not deployed. */
    synchronized void setRequiredPlugins(Map<RequiredPlugin.Kind, List<String>> names) {
        requiredPlugins = names;
        publishRequirements();
    }

    private void publishRequirements() {
        List<BundleJar> jars = running.values().stream().map(InstalledBundle::jar).toList();
        var all = new ArrayList<RequiredPlugin>();
        for (RequiredPlugin.Kind kind : RequiredPlugin.Kind.values()) {
            List<String> configured = requiredPlugins.getOrDefault(kind, List.of());
            all.addAll(
                    PluginRequirements.of(
                            kind, configured, repository, jars, name -> pluginProblem(kind, name)));
        }
        requirements.publish(all);
    }

    /** See {@link RequiredPlugin#problem}. Returns empty if no jar of the bundle can run. */
    private Optional<String> pluginProblem(RequiredPlugin.Kind kind, String name) {
        InstalledBundle current = running.get(name);
        if (current == null || changes.containsKey(name)) {
            boolean isDeploying = current != null || repository.selected().containsKey(name);
            return isDeploying ? Optional.of("") : Optional.empty();
        }
        return inspector.components(current.bundle()).stream()
                .filter(component -> component.state() != ComponentInspector.State.ACTIVE)
                .map(String::valueOf)
                .findFirst()
                .or(
                        () ->
                                Optional.of(
                                        "it runs, but provides no "
                                                + kind.simpleName()
                                                + " service"));
    }

    /**
     * Restarts the bundles whose components rejected their configuration, because Declarative
     * Services does not retry a failed activation.
     */
    synchronized void configurationChanged() {
        for (InstalledBundle installed : running.values()) {
            if (inspector.isMisconfigured(installed.bundle())) {
                misconfigured.add(installed.jar().name());
                repository.retryRejected();
                wakeUp.release();
            } else if (isPlugin(installed)) {
                wakeUp.release(); // to validate its settings
            }
        }
    }

    private boolean isPlugin(InstalledBundle installed) {
        return catalog.startLevel(installed.jar().name()).isEmpty();
    }

    /** Reports the invalid files of plug-ins that still run with their previous settings. */
    private void checkPluginSettings() {
        List<Bundle> plugins;
        synchronized (this) {
            plugins =
                    running.values().stream()
                            .filter(this::isPlugin)
                            .map(InstalledBundle::bundle)
                            .filter(bundle -> !inspector.isMisconfigured(bundle))
                            .toList();
        }
        pluginProblems.replaceAll(ProblemKind.CONFIG_REJECTED, pluginSettings.findErrors(plugins));
    }

    private void loadFeatures() {
        Set<String> selected = selection.read();
        var jars = new ArrayList<BundleJar>();
        for (Feature.Entry entry : catalog.bundles(selected)) {
            try {
                jars.add(BundleJar.shipped(entry.jar()));
            } catch (InvalidBundleException e) {
                throw new ConfigException(entry.jar() + ": " + e.getMessage());
            }
        }
        repository.setShipped(jars);
        features = selected;
        featureBundles = new TreeSet<>(jars.stream().map(BundleJar::name).toList());
    }

    private void coordinate(Consumer<List<BundleStatus>> onChange) {
        while (!isStopping) {
            try {
                awaitChange();
                if (isStopping) {
                    return;
                }
                checkPluginSettings();
                reconcile();
                List<BundleStatus> status = status();
                BundleStatus.report(status, problems);
                onChange.accept(status);
            } catch (InterruptedException | RuntimeException e) {
                if (!isStopping) {
                    LOG.error("Failed to deploy bundles; retrying after the next change", e);
                }
            }
        }
    }

    /** Polls while an update is blocked, because there is no event for a corrected file. */
    private void awaitChange() throws InterruptedException {
        while (checkUpdateBlockers()) {
            if (wakeUp.tryAcquire(FILE_POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                wakeUp.drainPermits();
                return;
            }
        }
        wakeUp.acquire();
        wakeUp.drainPermits();
    }

    /** Retries the updates if an error that blocked one is gone. Returns whether any remains. */
    private synchronized boolean checkUpdateBlockers() {
        if (updateBlockers.retainAll(RejectedFiles.current().problems())) {
            repository.retryRejected();
            wakeUp.release();
        }
        return !updateBlockers.isEmpty();
    }

    private void reconcile() throws InterruptedException {
        for (Change change : plan()) {
            if (isStopping) {
                return;
            }
            Duration maxWait = isExclusive(change) ? timeout.get() : PLUGIN_GRACE;
            Thread deployment = Threads.start("patchbay-deployment", () -> execute(change));
            if (!RunningTimeout.join(deployment, maxWait)) {
                LOG.warn(
                        "Bundle {} is still starting or stopping after {} s; continuing with the other bundles",
                        change.name(),
                        maxWait.toSeconds());
            }
            wakeUp.release();
        }
    }

    /** The router's own services depend on each other, so they change one at a time. */
    private boolean isExclusive(Change change) {
        InstalledBundle target = change.next() == null ? change.current() : change.next();
        return target != null
                && catalog.startLevel(change.name()).isPresent()
                && (target.jar().isShipped() || BundleResolver.isSingleton(target.bundle()));
    }

    /** Installs the jars that should run but do not, and returns the changes in execution order. */
    private synchronized List<Change> plan() {
        blockedSingletons.values().removeIf(bundle -> bundle.getState() == Bundle.UNINSTALLED);
        Map<String, BundleJar> selected = repository.selected();
        var names = new TreeSet<>(selected.keySet());
        names.addAll(running.keySet());
        names.removeAll(changes.keySet());
        names.removeAll(blockedSingletons.keySet());
        var plan = new ArrayList<Change>();
        for (String name : names) {
            Change change = plan(name, selected.get(name));
            if (change != null) {
                plan.add(change);
                changes.put(name, change);
                pending.computeIfAbsent(name, this::announce);
            }
        }
        publishRequirements();
        if (plan.isEmpty()) {
            finish();
        }
        plan.sort(Comparator.comparingInt(this::executionOrder));
        return plan;
    }

    private @Nullable Change plan(String name, @Nullable BundleJar jar) {
        InstalledBundle current = running.get(name);
        if (jar == null) {
            return current == null ? null : new Change(name, current, null);
        }
        boolean needsRestart =
                current != null
                        && (misconfigured.remove(name) || resolver.isStale(current.bundle()));
        if (current != null && current.jar().hasContentOf(jar) && !needsRestart) {
            running.put(name, new InstalledBundle(jar, current.bundle()));
            repository.started(jar, null);
            return null;
        }
        Optional<Problem> blocker =
                current == null ? Optional.empty() : updateBlocker(current, jar);
        if (blocker.isPresent()) {
            String reason =
                    "the update waits for a valid configuration: " + blocker.get().message();
            updateBlockers.add(blocker.get());
            repository.reject(jar, reason, true);
            reportRejected(jar, reason, null);
            return plan(name, repository.selected().get(name));
        }
        try {
            return new Change(name, current, new InstalledBundle(jar, resolver.install(jar)));
        } catch (InvalidBundleException e) {
            repository.reject(jar, e.getMessage(), false);
            reportRejected(jar, e.getMessage(), null);
            return plan(name, repository.selected().get(name));
        }
    }

    /**
     * Returns an invalid file with which neither version could start. The update of one of the
     * router's own services also restarts the components of other bundles, so any file counts.
     */
    private Optional<Problem> updateBlocker(InstalledBundle current, BundleJar next) {
        if (current.jar().hasContentOf(next) || !repository.canFallBackTo(current.jar())) {
            return Optional.empty();
        }
        boolean isRouterService =
                catalog.startLevel(next.name()).isPresent()
                        && BundleResolver.isSingleton(current.bundle());
        RejectedFiles files = RejectedFiles.current();
        return isRouterService
                ? files.findAny()
                : files.find(inspector.configurationPids(current.bundle()));
    }

    private ServiceRegistration<Deployment> announce(String name) {
        Deployment deployment = () -> name;
        return context.registerService(Deployment.class, deployment, null);
    }

    /** Removals come first, in reverse start order. Libraries precede bundles of the same level. */
    private int executionOrder(Change change) {
        int order = 2 * startLevel(change.name());
        InstalledBundle next = change.next();
        return next == null
                ? -order
                : order - (BundleResolver.exportsPackages(next.bundle()) ? 1 : 0);
    }

    private int startLevel(String name) {
        return catalog.startLevel(name).orElse(PLUGIN_START_LEVEL);
    }

    private void execute(Change change) {
        var transaction = new BundleTransaction(resolver, runner, inspector, timeout.get());
        InstalledBundle current = change.current();
        InstalledBundle next = change.next();
        try {
            if (next != null) {
                complete(change, transaction.deploy(current, next, this::isUnchanged));
            } else if (current != null) {
                complete(change, transaction.remove(current));
            }
        } catch (InterruptedException | RuntimeException e) {
            if (!isStopping) {
                complete(change, new Failed("its deployment failed: " + e, e, false));
            }
        }
    }

    /** Returns whether a bundle runs and is not about to be replaced or removed. */
    private synchronized boolean isUnchanged(Bundle bundle) {
        InstalledBundle current = running.get(bundle.getSymbolicName());
        return current != null
                && current.bundle().equals(bundle)
                && !changes.containsKey(bundle.getSymbolicName());
    }

    private synchronized void complete(Change change, Result result) {
        InstalledBundle current = change.current();
        InstalledBundle next = change.next();
        changes.remove(change.name());
        if (result instanceof SingletonBlocked && current != null) {
            running.remove(change.name());
            blockedSingletons.put(change.name(), current.bundle());
        } else if (next == null && current != null) {
            running.remove(change.name());
            log.removed(current.jar());
        } else if (next != null) {
            switch (result) {
                case Unresolved(String reason) -> {
                    repository.reject(next.jar(), reason, true);
                    reportRejected(next.jar(), reason, null);
                }
                case BreaksDependent(String reason) -> {
                    repository.postpone(next.jar(), reason);
                    reportRejected(next.jar(), reason, null);
                }
                case Failed failure -> failed(current, next.jar(), failure);
                default -> committed(current, next);
            }
        }
        publishRequirements();
        save();
        wakeUp.release();
    }

    private void committed(@Nullable InstalledBundle previous, InstalledBundle next) {
        BundleJar jar = next.jar();
        running.put(jar.name(), next);
        reported.remove(jar.id());
        boolean isRequested = jar.checksum().equals(rollbacks.remove(jar.name()));
        // A rollback keeps its target, so that repeating it does not roll forward again.
        repository.started(jar, previous == null || isRequested ? null : previous.jar());
        repository.retryRejected();

        if (previous == null) {
            if (!(isStarting && jar.isShipped())) {
                log.installed(jar);
            }
        } else if (previous.jar().hasContentOf(jar)) {
            LOG.info(
                    "Restarted bundle {} because its configuration or a dependency has changed",
                    jar);
        } else {
            reported.put(previous.jar().id(), supersededBy(jar));
            if (!jar.name().equals(compared)) {
                boolean isDowngrade = jar.version().compareTo(previous.jar().version()) < 0;
                log.replaced(previous.jar(), jar, isRequested || isDowngrade);
            }
        }
    }

    private void failed(@Nullable InstalledBundle previous, BundleJar jar, Failed failure) {
        boolean timedOut = failure.cause() instanceof BundleRunner.BlockedException;
        if (previous != null
                && failure.isRestored()
                && inspector.isMisconfigured(previous.bundle())) {
            repository.reject(jar, failure.reason(), true); // neither version accepts the file
        } else if (!jar.isShipped() && (timedOut || previous != null)) {
            repository.quarantine(jar, failure.reason());
        } else {
            repository.reject(jar, failure.reason(), false);
        }
        if (jar.checksum().equals(rollbacks.remove(jar.name())) && previous != null) {
            repository.keepRunning(previous.jar(), jar);
        }
        if (previous != null && failure.isRestored()) {
            reported.put(jar.id(), failure.reason());
            log.restored(previous.jar(), jar, failure.reason(), failure.cause());
        } else {
            running.remove(jar.name());
            reportRejected(jar, failure.reason(), failure.cause());
        }
    }

    private void reportRejected(BundleJar jar, String reason, @Nullable Throwable cause) {
        if (!reason.equals(reported.put(jar.id(), reason))) {
            log.rejected(jar, reason, cause);
        }
    }

    static String supersededBy(BundleJar jar) {
        return "version %s (%s) takes precedence".formatted(jar.version(), jar.source());
    }

    /** Runs when no further transaction is needed, apart from those that are still in progress. */
    private void finish() {
        if (changes.isEmpty() && repository.retryPostponed()) {
            wakeUp.release();
            return;
        }
        reportUnusedJars();
        save();
        for (var deployment : Map.copyOf(pending).entrySet()) {
            String name = deployment.getKey();
            if (!changes.containsKey(name) && !blockedSingletons.containsKey(name)) {
                pending.remove(name);
                deployment.getValue().unregister();
            }
        }
        unmetCondition =
                featureBundles.stream()
                        .filter(name -> !running.containsKey(name))
                        .filter(name -> isStarting || !changes.containsKey(name))
                        .map(name -> "bundle " + name + " is not running")
                        .findFirst();
        isStarting &= unmetCondition.isPresent();
        notifyAll();
    }

    private void reportUnusedJars() {
        Map<String, BundleJar> selected = repository.selected();
        List<BundleJar> jars = repository.jars();
        reported.keySet().retainAll(jars.stream().map(BundleJar::id).toList());
        for (BundleJar jar : jars) {
            Optional<String> rejection = repository.rejection(jar);
            BundleJar winner = selected.getOrDefault(jar.name(), jar);
            if (jar.isShipped() || reported.containsKey(jar.id())) {
                continue;
            }
            if (rejection.isPresent()) {
                reportRejected(jar, rejection.get() + "; copy the jar again to retry", null);
            } else if (!winner.hasContentOf(jar)) {
                reported.put(jar.id(), supersededBy(winner));
                LOG.warn("Bundle {} is not started: {}", jar, supersededBy(winner));
            }
        }
    }

    private void save() {
        var inUse = new ArrayList<>(running.values());
        changes.values()
                .forEach(change -> Optional.ofNullable(change.next()).ifPresent(inUse::add));
        repository.save(
                Stream.concat(inUse.stream().map(InstalledBundle::jar), checkpoints.jars().stream())
                        .toList());
    }

    /** Returns why the router is not ready. Does not block. */
    Optional<String> unmetCondition() {
        return unmetCondition;
    }

    /**
     * Returns the problems that make the start fail. There are none while a bundle is being
     * deployed, because it may provide what a configuration file refers to.
     */
    synchronized Optional<String> startupFailure() {
        return isStarting || !pending.isEmpty() || !compared.isEmpty()
                ? Optional.empty()
                : NodeHealth.fatalProblems();
    }

    /** Stops the bundles in reverse start order. The framework stops those that take too long. */
    void stop() throws InterruptedException {
        isStopping = true;
        verification.interrupt();
        problems.close();
        pluginProblems.close();
        wakeUp.release();
        List<InstalledBundle> bundles;
        synchronized (this) {
            bundles = new ArrayList<>(running.values());
        }
        bundles.sort(Comparator.comparingInt(bundle -> -startLevel(bundle.jar().name())));
        for (InstalledBundle bundle : bundles) {
            runner.stopForShutdown(bundle.bundle(), PLUGIN_GRACE);
        }
    }

    /** A file operation on behalf of the management API. */
    @FunctionalInterface
    interface Edit<T> {
        T apply(BundleRepository repository, FeatureSelection selection) throws IOException;
    }

    /** Runs an operation with exclusive access to the files. */
    synchronized <T> T edit(Edit<T> edit) throws IOException {
        return edit.apply(repository, selection);
    }

    /** See {@link BundleRepository#rollBack}. The next replacement is reported as a rollback. */
    synchronized Optional<BundleJar> rollBack(String name) throws IOException {
        Optional<BundleJar> restored = repository.rollBack(name);
        restored.ifPresent(jar -> rollbacks.put(name, jar.checksum()));
        return restored;
    }

    Checkpoints checkpoints() {
        return checkpoints;
    }

    /** Restores the jars of a checkpoint, and blocks until that has taken effect. */
    synchronized void restore(Checkpoints.Jars saved) throws IOException, InterruptedException {
        String name = saved.snapshot().name();
        fileChanged(""); // the change may still be in progress, or have failed halfway
        awaitSettled(List.of(name));
        repository.restore(saved.snapshot());
        rollbacks.put(name, saved.running());
        fileChanged("");
        awaitSettled(List.of(name));
    }

    /** Returns the checksum of the running jar of a bundle, or an empty string. */
    synchronized String runningChecksum(String name) {
        InstalledBundle current = running.get(name);
        return current == null ? "" : current.jar().checksum();
    }

    /** Waits until the bundles are active, and otherwise returns one that is not. */
    Optional<BundleStatus> awaitActive(List<String> names) throws InterruptedException {
        var deadline = new RunningTimeout(timeout.get());
        while (true) {
            Optional<BundleStatus> inactive =
                    names.stream()
                            .flatMap(name -> status(name).stream().limit(1))
                            .filter(status -> status.state() != BundleStatus.State.ACTIVE)
                            .findFirst();
            if (inactive.isEmpty()
                    || inactive.get().state() != BundleStatus.State.WAITING
                    || deadline.hasExpired()) {
                return inactive;
            }
            Thread.sleep(FILE_POLL_INTERVAL);
        }
    }

    /** Blocks until the deployer has reconciled the given bundles with the repository. */
    @Override
    public synchronized void awaitSettled(List<String> names) throws InterruptedException {
        while (!names.stream().allMatch(this::isSettled)) {
            wait();
        }
    }

    /** Blocks until the changes that are in progress have been accepted or rolled back. */
    synchronized void awaitPendingChanges() throws InterruptedException {
        awaitSettled(List.copyOf(pending.keySet()));
    }

    private boolean isSettled(String name) {
        BundleJar selected = repository.selected().get(name);
        InstalledBundle current = running.get(name);
        boolean isCurrent = current == null ? selected == null : current.jar().equals(selected);
        return blockedSingletons.containsKey(name) || (isCurrent && !pending.containsKey(name));
    }

    FeatureCatalog catalog() {
        return catalog;
    }

    synchronized Set<String> installedFeatures() {
        return features;
    }

    @Override
    public List<BundleStatus> status(String name) {
        return status().stream().filter(status -> status.name().equals(name)).toList();
    }

    /** Returns a snapshot of all bundles and jars. */
    List<BundleStatus> status() {
        var report = new BundleReport(inspector);
        resolver.platform().forEach(report::addPlatform);
        var active = new ArrayList<InstalledBundle>();
        synchronized (this) {
            var trials = new ArrayList<BundleJar>();
            for (InstalledBundle current : running.values()) {
                BundleJar trial = versionOnTrial(current);
                if (trial == null) {
                    active.add(current);
                } else {
                    trials.add(trial);
                    report.addTrial(trial);
                    report.addStandby(current.jar());
                }
            }
            Map<String, BundleJar> selected = repository.selected();
            for (BundleJar jar : repository.jars()) {
                InstalledBundle current = running.get(jar.name());
                Optional<String> rejection = repository.rejection(jar);
                BundleJar winner = selected.getOrDefault(jar.name(), jar);
                if (!trials.contains(jar)
                        && (current == null || !current.jar().hasContentOf(jar))) {
                    report.addInactive(
                            jar, rejection, winner, blockedSingletons.containsKey(jar.name()));
                }
            }
            repository.invalidFiles().forEach(report::addInvalidFile);
        }
        active.forEach(report::addRunning);
        resolver.abandoned().forEach(report::addAbandoned);
        return report.sorted();
    }

    /** Returns the update for which a bundle has been stopped, if any. */
    private @Nullable BundleJar versionOnTrial(InstalledBundle current) {
        Change change = changes.get(current.jar().name());
        InstalledBundle next = change == null ? null : change.next();
        if (next == null || next.jar().hasContentOf(current.jar())) {
            return null;
        }
        return current.bundle().getState() == Bundle.ACTIVE ? null : next.jar();
    }
}
