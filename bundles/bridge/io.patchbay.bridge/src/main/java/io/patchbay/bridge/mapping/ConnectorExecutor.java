package io.patchbay.bridge.mapping;

import io.patchbay.api.config.ConfigException;
import io.patchbay.bridge.support.ConnectorException;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.bridge.support.SecretFilter;
import io.patchbay.bridge.support.SerialTask;
import io.patchbay.support.plugin.PluginException;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.InvalidOptionException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Runs calls to a connector sequentially on a separate thread, so that the caller can abandon one
 * that hangs. Until an abandoned call returns, further calls fail immediately, which bounds the
 * number of stuck threads. It holds no thread between calls. Thread-safe.
 */
public final class ConnectorExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectorExecutor.class);
    private static final Duration MAX_GRACE = Duration.ofSeconds(5);
    private static final long POLL_MILLIS = 50;

    final Object connector;
    final Duration timeout;

    /** The limit for quick methods and while stopping, and the time until a call is reported. */
    final Duration grace;

    private final String name;
    private final Queue<Runnable> calls = new ConcurrentLinkedQueue<>();
    private final SerialTask runner;
    private volatile @Nullable Call running;
    private volatile SecretFilter secrets = SecretFilter.NONE;

    private record Call(
            String method, Thread thread, long startNanos, CompletableFuture<?> result) {}

    public ConnectorExecutor(String name, Object connector, Duration timeout) {
        this.name = name;
        this.connector = connector;
        this.timeout = timeout;
        this.grace = timeout.compareTo(MAX_GRACE) < 0 ? timeout : MAX_GRACE;
        this.runner = new SerialTask("bridge-connector-" + name, this::runNext);
    }

    private long runNext() {
        Runnable call = calls.poll();
        if (call != null) {
            call.run();
        }
        return calls.isEmpty() ? SerialTask.UNTIL_WOKEN : 0;
    }

    /** Sets the secrets to remove from the failures of later calls. */
    public void setSecrets(SecretFilter filter) {
        secrets = filter;
    }

    SecretFilter secrets() {
        return secrets;
    }

    /** Asks the plug-in for the names of its secret settings. Returns empty if it fails. */
    public Optional<Set<String>> querySecretSettings(Supplier<Set<String>> names) {
        try {
            return Optional.of(query("secretSettings", () -> Set.copyOf(names.get())));
        } catch (RuntimeException e) {
            LOG.warn(
                    "Failed to get the secret settings of {}: {}; treating all as secret",
                    name,
                    ErrorMessages.describe(e));
            return Optional.empty();
        }
    }

    /**
     * Calls a method that may block, and interrupts it after the timeout, or after the grace period
     * once the caller is stopping.
     *
     * @throws ConnectorException if the call was abandoned or failed unexpectedly
     */
    public <T> T call(String method, BooleanSupplier isStopping, Callable<T> task)
            throws Exception {
        failIfStuck();
        CompletableFuture<T> result = submit(method, task);
        try {
            return await(method, result, isStopping);
        } finally {
            if (result.isCancelled()) {
                interrupt();
            }
        }
    }

    /**
     * Calls a method that must not block. It is not interrupted, so that only the first of many
     * callers waits for the grace period.
     */
    public <T> T query(String method, Callable<T> task) {
        failIfStuck();
        try {
            return await(method, submit(method, task), () -> true);
        } catch (RuntimeException e) {
            throw e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ConnectorException("interrupted while waiting for " + method, e);
        } catch (Exception e) {
            throw new ConnectorException(ErrorMessages.describe(e), e);
        }
    }

    /** Closes a resource after the running call, and waits unless that call hangs. Never throws. */
    void close(AutoCloseable resource) {
        Callable<Boolean> task =
                () -> {
                    resource.close();
                    return true;
                };
        try {
            if (isStuck()) {
                interrupt();
                submit("close", task).exceptionally(failure -> false);
            } else {
                call("close", () -> true, task);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            LOG.warn(
                    "Failed to close the connector resource of {}: {}",
                    name,
                    ErrorMessages.describe(e));
        }
    }

    /** Interrupts the running call, if there is one. */
    public void interrupt() {
        runner.interrupt();
    }

    /** Queues a call. If the result is cancelled, a resource that the call returns is closed. */
    <T> CompletableFuture<T> submit(String method, Callable<T> task) {
        var result = new CompletableFuture<T>();
        calls.add(
                () -> {
                    running = new Call(method, Thread.currentThread(), System.nanoTime(), result);
                    try {
                        T value = task.call();
                        Object resource = value instanceof Optional<?> it ? it.orElse(null) : value;
                        if (!result.complete(value) && resource instanceof AutoCloseable late) {
                            late.close();
                        }
                    } catch (Exception | Error e) {
                        result.completeExceptionally(attribute(method, e));
                    } finally {
                        running = null;
                    }
                });
        runner.startNow();
        return result;
    }

    private <T> T await(String method, CompletableFuture<T> result, BooleanSupplier isStopping)
            throws Exception {
        long start = System.nanoTime();
        try {
            while (System.nanoTime() - start
                    < (isStopping.getAsBoolean() ? grace : timeout).toNanos()) {
                try {
                    return result.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    // Check the limit again.
                } catch (ExecutionException e) {
                    throw e.getCause() instanceof Exception cause ? cause : e;
                }
            }
            Call call = running;
            var hang =
                    new ConnectorException(notReturned(call == null ? method : call.method), null);
            if (call != null) {
                hang.setStackTrace(call.thread.getStackTrace());
            }
            PluginGuard.logFailure(LOG, "Abandoning a connector call that hangs", connector, hang);
            throw hang;
        } finally {
            result.cancel(false);
        }
    }

    /** Adds the bundle name to a failure, unless the connector API defines its meaning. */
    Throwable attribute(String method, Throwable failure) {
        Throwable cause = ErrorMessages.unwrap(failure);
        if (cause instanceof PluginException) {
            Throwable filtered = secrets.apply(cause);
            PluginGuard.logFailure(LOG, "Connector failed in " + method, connector, filtered);
            return new ConnectorException(String.valueOf(filtered.getMessage()), filtered);
        }
        if (cause instanceof ConfigException invalid) {
            return secrets.apply(invalid);
        }
        if (cause instanceof InvalidOptionException
                || cause instanceof UnsupportedOperationException) {
            return cause;
        }
        cause = secrets.apply(cause);
        String description = ErrorMessages.describe(cause);
        return new ConnectorException(
                PluginGuard.describe(connector) + " failed in " + method + ": " + description,
                cause);
    }

    boolean isStuck() {
        Call call = running;
        return call != null && call.result.isCancelled();
    }

    private void failIfStuck() {
        Call call = running;
        if (call != null && call.result.isCancelled()) {
            throw new ConnectorException(notReturned(call.method), null);
        }
    }

    /** Describes a call that has exceeded the grace period, or returns an empty string. */
    String currentError() {
        Call call = running;
        return call != null && System.nanoTime() - call.startNanos > grace.toNanos()
                ? notReturned(call.method)
                : "";
    }

    private String notReturned(String method) {
        return PluginGuard.describe(connector) + " has not returned from " + method;
    }
}
