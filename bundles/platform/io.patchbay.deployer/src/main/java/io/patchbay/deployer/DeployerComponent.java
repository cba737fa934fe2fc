package io.patchbay.deployer;

import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.management.ManagementEvents;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.deployer.framework.ComponentInspector;
import io.patchbay.spi.cluster.ClusterProtocol;
import io.patchbay.support.concurrent.Threads;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.support.reload.LiveSettings;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationListener;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.runtime.ServiceComponentRuntime;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Connects the {@link Deployer} to the framework, and passes it the changes in {@code etc/} and
 * {@code deploy/}.
 */
@Component(
        name = DeployerComponent.PID,
        immediate = true,
        property = "patchbay.ready=bundles",
        service = {ReadyCheck.class, MetricSource.class})
public final class DeployerComponent implements ReadyCheck, MetricSource {
    static final String PID = "io.patchbay.deployer";

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable ManagementEvents events;

    private final DeploymentLog log = new DeploymentLog(() -> events);
    private final ClusterInventory inventory = new ClusterInventory();
    private final ProblemReporter launcherProblems = new ProblemReporter();
    private final ProblemReporter clusterProblems = new ProblemReporter();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Threads.factory("patchbay-deployer-timer"));
    private final Deployer deployer;
    private final LiveSettings<DeployerSettings> settings =
            new LiveSettings<>(DeployerSettings.class);

    @Activate
    public DeployerComponent(
            BundleContext context,
            Map<String, Object> properties,
            @Reference ServiceComponentRuntime components,
            @Reference ConfigurationAdmin configurations)
            throws IOException {
        settings.load(properties);
        Path home = directory(context, "patchbay.home");
        Path base = directory(context, "patchbay.base");
        deployer =
                new Deployer(
                        context,
                        home,
                        base,
                        new ComponentInspector(components),
                        new PluginSettings(context, configurations, base),
                        log,
                        this::timeout);
        deployer.setRequiredPlugins(settings.get().requiredPlugins());
        var procedures = new DeployerProcedures(deployer, this::isApiEnabled);
        context.registerService(ManagementProcedures.class, procedures, null);
        context.registerService(ClusterProtocol.class, inventory, null);
        ConfigurationListener listener = event -> deployer.configurationChanged();
        context.registerService(ConfigurationListener.class, listener, null);
        context.registerService(ReadyCheck.class, NodeHealth::fatalProblems, null);
        serveLauncher(context);
        var files = new FileChanges(base, configurations, deployer, () -> rejectedFiles(context));
        files.poll();
        context.registerService(ReadyCheck.class, deployer.verifier(), null);
        deployer.start(inventory::update);
        timer.scheduleWithFixedDelay(this::reportDifferences, 1, 1, TimeUnit.SECONDS);
        long interval = Long.parseLong(context.getProperty("patchbay.watch.interval"));
        timer.scheduleWithFixedDelay(files::poll, interval, interval, TimeUnit.MILLISECONDS);
    }

    private void reportDifferences() {
        clusterProblems.replaceAll(
                ProblemKind.BUNDLES_DIFFER, inventory.lastingDifferences(System.nanoTime()));
    }

    /** Registers services with JDK types, because the launcher cannot load those of bundles. */
    private void serveLauncher(BundleContext context) {
        Supplier<Optional<String>> startupFailure = deployer::startupFailure;
        context.registerService(
                Supplier.class,
                startupFailure,
                FrameworkUtil.asDictionary(Map.of("patchbay.startup", "failure")));
        Consumer<Map<String, String>> fileErrors =
                errors -> launcherProblems.replaceAll(ProblemKind.CONFIG_REJECTED, errors);
        context.registerService(
                Consumer.class,
                fileErrors,
                FrameworkUtil.asDictionary(Map.of("patchbay.problems", "files")));
    }

    /** Asks the launcher, so that a running router rejects the same files as its start. */
    private static Set<?> rejectedFiles(BundleContext context) {
        try {
            ServiceReference<?>[] launcher =
                    context.getServiceReferences(
                            Supplier.class.getName(), "(patchbay.files=rejected)");
            return launcher == null
                    ? Set.of()
                    : (Set<?>) ((Supplier<?>) context.getService(launcher[0])).get();
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Path directory(BundleContext context, String property) {
        return Path.of(Objects.requireNonNullElse(context.getProperty(property), "."))
                .toAbsolutePath();
    }

    @Modified
    void modified(Map<String, Object> properties) {
        settings.update(
                properties, changed -> deployer.setRequiredPlugins(changed.requiredPlugins()));
    }

    @Deactivate
    void deactivate() throws InterruptedException {
        timer.close();
        clusterProblems.close();
        settings.close();
        launcherProblems.close();
        deployer.stop();
    }

    private Duration timeout() {
        return settings.get().timeout();
    }

    private boolean isApiEnabled() {
        return settings.get().isApiEnabled();
    }

    @Override
    public Optional<String> unmetCondition() {
        return deployer.unmetCondition();
    }

    @Override
    public void collect(Sink sink) {
        log.collect(sink);
        for (BundleStatus bundle : deployer.status()) {
            String[] labels = {
                "name", bundle.name(),
                "version", bundle.version(),
                "state", BundleStatus.label(bundle.state()),
                "provides", String.join(",", bundle.provides())
            };
            sink.gauge(
                    "patchbay_bundle_info",
                    "Always 1; one series for each bundle or deployed jar",
                    1,
                    labels);
        }
    }
}
