package io.patchbay.bridge.mapping;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.bridge.support.SecretFilter;
import io.patchbay.bridge.support.SerialTask;
import io.patchbay.spi.deploy.UpdateCheck;
import io.patchbay.spi.deploy.UpdateCheck.Failure;
import io.patchbay.support.concurrent.Backoff;
import io.patchbay.support.concurrent.Threads;
import io.patchbay.support.health.Cause;
import io.patchbay.support.plugin.PluginException;
import io.patchbay.support.plugin.PluginGuard;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Keeps the broker connection of a link open while its specification and connector are available,
 * and leases it to mappings. Runs on a dedicated thread, which waits for the connector for a
 * bounded time.
 */
public final class ConnectionSupervisor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionSupervisor.class);
    private static final long CLOSE_TIMEOUT_MILLIS = 5000;
    private static final String OPENING = "the connection is being opened";

    private final String name;
    private final UnaryOperator<Map<String, Object>> secretResolver;
    private final Supplier<Duration> timeout;
    private final Thread thread;

    /** The tasks that use the connection. */
    private final Set<SerialTask> leases = new HashSet<>();

    private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();

    private @Nullable LinkSpec spec;
    private @Nullable BridgeConnector connector;
    private @Nullable ResolvedSettings resolvedSettings;

    /**
     * Incremented on every change of the specification, its secrets or the connector, to detect a
     * stale connection.
     */
    private volatile int version;

    private volatile int openedVersion;
    private volatile long openedAtNanos;
    private volatile @Nullable SupervisedConnection connection;
    private volatile String currentError = "not configured";
    private volatile boolean isClosed;

    /** The last version whose attempt to open has ended. */
    private volatile int attemptedVersion;

    /** The version whose connector has thrown an {@link Error} in the latest attempt, or 0. */
    private volatile int defectiveVersion;

    /** Opens and closes the connections of the current version. */
    private volatile @Nullable ConnectorExecutor executor;

    /**
     * Starts the supervisor thread.
     *
     * @param secretResolver resolves secret references in the link settings
     * @param timeout supplies the time limit for connector calls
     */
    public ConnectionSupervisor(
            String name,
            UnaryOperator<Map<String, Object>> secretResolver,
            Supplier<Duration> timeout) {
        this.name = name;
        this.timeout = timeout;
        this.secretResolver = secretResolver;
        this.thread = Threads.create("bridge-link-" + name, this::run);
        thread.start();
    }

    /**
     * Returns a sink that resolves the secret references in the given headers. Blocks.
     *
     * @throws IllegalStateException if a secret is not found
     */
    public Sink resolvingSecrets(Sink sink, List<RecordHeader> headers) {
        return headers.isEmpty() ? sink : new SecretHeaderSink(sink, headers, secretResolver);
    }

    public synchronized @Nullable LinkSpec spec() {
        return spec;
    }

    /**
     * Sets the specification and connector. A change reopens the connection, or closes it if either
     * is {@code null}.
     */
    public synchronized void update(
            @Nullable LinkSpec newSpec, @Nullable BridgeConnector newConnector) {
        if (newConnector != connector || (newSpec == null ? spec != null : !newSpec.equals(spec))) {
            if (newSpec == null || !newSpec.equals(spec)) {
                resolvedSettings =
                        newSpec == null
                                ? null
                                : new ResolvedSettings(newSpec.settings(), secretResolver);
            }
            spec = newSpec;

            connector = newConnector;
            executor =
                    newConnector == null
                            ? null
                            : new ConnectorExecutor(name, newConnector, timeout.get());
            version = version + 1;
            notifyAll();
        }
    }

    /**
     * Reopens the connection if its secrets have changed. Blocks.
     *
     * @param validation see {@link ResolvedSettings#reload}
     * @return why the latest secrets are not in use, if they are not
     */
    public Optional<String> reloadSecrets(BiConsumer<LinkSpec, Map<String, Object>> validation) {
        LinkSpec currentSpec;
        ResolvedSettings settings;
        synchronized (this) {
            currentSpec = spec;
            settings = resolvedSettings;
        }
        if (currentSpec == null || settings == null) {
            return Optional.empty();
        }
        if (settings.reload(changed -> validation.accept(currentSpec, changed))) {
            LOG.info("Reopening link {} because a secret has changed", name);
            synchronized (this) {
                version = version + 1;
                notifyAll();
            }
        }
        return settings.error();
    }

    /** Waits until a connection opened before the last update has closed, or until the deadline. */
    public synchronized void awaitStaleConnectionClosed(long deadlineNanos)
            throws InterruptedException {
        while (connection != null
                && openedVersion != version
                && System.nanoTime() < deadlineNanos) {
            wait(100);
        }
    }

    private void run() {
        int attempts = 0;
        while (!isClosed) {
            try {
                int attempted = version;
                attempts = runConnection() ? 0 : attempts + 1;
                if (attempts > 0) {
                    backOff(
                            Backoff.RECONNECT.jitteredDelayNanos(attempts),
                            () -> isClosed || version != attempted);
                }
            } catch (InterruptedException e) {
                LOG.debug("Link {}: supervisor interrupted", name, e);
            }
        }
    }

    /**
     * Opens the connection and closes it on the next update or shutdown. Returns {@code false} if
     * opening failed and must be retried after a delay.
     */
    private boolean runConnection() throws InterruptedException {
        LinkSpec currentSpec;
        BridgeConnector currentConnector;
        ConnectorExecutor currentExecutor;
        ResolvedSettings currentSettings;
        int expectedVersion;
        synchronized (this) {
            while (!isClosed && (spec == null || connector == null)) {
                currentError =
                        spec == null
                                ? "not configured"
                                : Cause.missingPlugin("connector", spec.connector());
                wait();
                currentError = OPENING;
            }
            currentSpec = spec;
            currentConnector = connector;
            currentExecutor = executor;
            currentSettings = resolvedSettings;
            expectedVersion = version;
        }
        if (isClosed
                || currentSpec == null
                || currentSettings == null
                || currentConnector == null
                || currentExecutor == null) {
            return true;
        }
        SupervisedConnection current =
                open(
                        currentSpec,
                        currentSettings,
                        currentConnector,
                        currentExecutor,
                        expectedVersion);
        if (current == null) {
            return isClosed || version != expectedVersion;
        }
        synchronized (this) {
            openedAtNanos = System.nanoTime();
            openedVersion = expectedVersion;
            attemptedVersion = expectedVersion;
            connection = current;
            currentError = "";
            notifyAll();
            listeners.forEach(Runnable::run);
            awaitVersionChange(expectedVersion);
        }
        closeConnection(current);
        return true;
    }

    private @Nullable SupervisedConnection open(
            LinkSpec currentSpec,
            ResolvedSettings currentSettings,
            BridgeConnector currentConnector,
            ConnectorExecutor currentExecutor,
            int expectedVersion)
            throws InterruptedException {
        try {
            Map<String, Object> resolved = currentSettings.get();
            ConfigReader settings = ConfigReader.of("link " + name, resolved);
            SupervisedConnection current =
                    currentExecutor.call(
                            "open",
                            () -> isClosed || version != expectedVersion,
                            () -> {
                                Set<String> declared =
                                        SecretFilter.secretNames(currentConnector.settingTypes());
                                currentExecutor.setSecrets(
                                        new SecretFilter(
                                                currentSpec.settings(), resolved, declared));
                                BrokerConnection opened = currentConnector.open(name, settings);
                                try {
                                    currentSpec.unknownKeys().check(settings);
                                    return new SupervisedConnection(
                                            name, opened, currentExecutor, this::isShared);
                                } catch (RuntimeException e) {
                                    opened.close();
                                    throw e;
                                }
                            });
            defectiveVersion = 0;
            LOG.info("Link {} is open ({})", name, PluginGuard.describe(currentConnector));
            return current;
        } catch (ConfigException e) {
            recordOpenFailure(String.valueOf(e.getMessage()), e, expectedVersion);
            synchronized (this) {
                awaitVersionChange(expectedVersion);
            }
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception | Error e) {
            recordOpenFailure(ErrorMessages.describe(e), e, expectedVersion);
        }
        return null;
    }

    private void recordOpenFailure(String cause, Throwable e, int failed) {
        if (!cause.equals(currentError)) {
            LOG.warn("Failed to open link {}: {}", name, cause);
            LOG.debug("Failed to open link {}", name, e);
        }
        currentError = cause;
        defectiveVersion = e.getCause() instanceof PluginException ? failed : 0;
        attemptedVersion = failed;
    }

    /** Waits for an update or shutdown. The caller must hold this object's lock. */
    private void awaitVersionChange(int expectedVersion) throws InterruptedException {
        while (!isClosed && version == expectedVersion) {
            wait();
        }
    }

    private void closeConnection(BrokerConnection current) {
        synchronized (this) {
            listeners.forEach(Runnable::run);
            awaitLeasesReleased();
            leases.forEach(SerialTask::interrupt);
            awaitLeasesReleased();
        }
        current.close();
        LOG.info("Link {} is closed", name);
        synchronized (this) {
            currentError = OPENING;
            connection = null;
            notifyAll();
        }
    }

    /**
     * Waits up to five seconds for all leases to be released. The caller must hold this object's
     * lock.
     */
    private void awaitLeasesReleased() {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CLOSE_TIMEOUT_MILLIS);
        while (!leases.isEmpty() && System.nanoTime() < deadline) {
            try {
                wait(100);
            } catch (InterruptedException e) {
                LOG.debug("Link {}: supervisor interrupted", name, e);
            }
        }
    }

    /** Adds a listener for when the connection opens or must be released. It must not block. */
    synchronized void addListener(Runnable listener) {
        listeners.add(listener);
    }

    /** Returns whether several mappings use the link. Each has one listener, even while idle. */
    private boolean isShared() {
        return listeners.size() > 1;
    }

    synchronized void removeListener(Runnable listener) {
        listeners.remove(listener);
    }

    /** Leases the connection to a task, which must release it. Returns null if it is not open. */
    synchronized @Nullable SupervisedConnection tryAcquire(SerialTask user) {
        if (!isOpen()) {
            return null;
        }
        leases.add(user);
        return connection;
    }

    synchronized void release(SerialTask user) {
        leases.remove(user);
        notifyAll();
    }

    /** Returns whether the connection is open and up to date, so that leases remain valid. */
    public boolean isOpen() {
        return connection != null && openedVersion == version && !isClosed;
    }

    /** Returns a check that a link that works now also opens after its connector is replaced. */
    public UpdateCheck.Baseline beforeUpdate() {
        if (!isWorking()) {
            return Optional::empty;
        }
        BooleanSupplier isReplaced = watchConnector();
        return () ->
                !isReplaced.getAsBoolean() || isWorking()
                        ? Optional.empty()
                        : Optional.of("link " + name + " no longer opens: " + currentError());
    }

    /** Returns a test of whether the current connector, and nothing else, has been replaced. */
    synchronized BooleanSupplier watchConnector() {
        LinkSpec formerSpec = spec;
        BridgeConnector formerConnector = connector;
        return () -> {
            synchronized (this) {
                return connector != formerConnector
                        && Objects.equals(spec, formerSpec)
                        && !isClosed;
            }
        };
    }

    /** Identifies the latest connection without keeping the classes of its connector loaded. */
    int openedVersion() {
        return openedVersion;
    }

    /** Returns the age of the latest connection. */
    long openNanos() {
        return System.nanoTime() - openedAtNanos;
    }

    synchronized String bundleName() {
        return connector == null ? "" : PluginGuard.bundleName(connector);
    }

    /** Returns why a configured link does not work. */
    public Optional<Failure> failure() {
        Failure.Kind kind;
        String bundle;
        synchronized (this) {
            if (spec == null) {
                return Optional.empty();
            }
            bundle = bundleName();
            ConnectorExecutor opening = executor;
            if (opening == null) {
                kind = Failure.Kind.MISSING;
            } else if (attemptedVersion != version && opening.currentError().isEmpty()) {
                kind = Failure.Kind.PENDING;
            } else {
                kind =
                        defectiveVersion == version
                                ? Failure.Kind.DEFECTIVE
                                : Failure.Kind.UNAVAILABLE;
            }
        }
        return isWorking()
                ? Optional.empty()
                : Optional.of(new Failure(kind, bundle, "link " + name + ": " + currentError()));
    }

    /** Most connectors connect in the background, so being open is not enough. */
    private boolean isWorking() {
        return isOpen() && currentError().isEmpty();
    }

    /** Waits until the delay has elapsed, the link changes or the condition is true. */
    private synchronized void backOff(long nanos, BooleanSupplier isCancelled)
            throws InterruptedException {
        long deadline = System.nanoTime() + nanos;
        int initialVersion = version;
        long remaining = nanos;
        while (remaining > 0 && version == initialVersion && !isCancelled.getAsBoolean()) {
            TimeUnit.NANOSECONDS.timedWait(this, remaining);
            remaining = deadline - System.nanoTime();
        }
    }

    /** Returns the connection without leasing it, or {@code null} if it is not open. */
    public @Nullable SupervisedConnection connection() {
        return connection;
    }

    /** Returns the current error, or an empty string if the link is healthy. */
    public String currentError() {
        SupervisedConnection current = connection;
        if (current != null) {
            return current.currentError().orElse("");
        }
        ConnectorExecutor opening = executor;
        String overdue = opening == null ? "" : opening.currentError();
        return overdue.isEmpty() ? currentError : overdue;
    }

    @Override
    public void close() {
        close(3 * CLOSE_TIMEOUT_MILLIS);
    }

    /** Closes the link and waits for the connector for at most the timeout. */
    public void close(long timeoutMillis) {
        synchronized (this) {
            isClosed = true;
            notifyAll();
        }
        try {
            if (!thread.join(Duration.ofMillis(timeoutMillis))) {
                LOG.warn("Timed out closing link {}; its connection may still be open", name);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
