package io.patchbay.net.outbound;

import io.patchbay.api.config.SecretProvider;
import io.patchbay.support.plugin.PluginGuard;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Calls a plug-in on other threads, so that one that blocks does not delay the reloading of other
 * credentials. A slow lookup yields the previous value. At most one runs per key. Thread-safe.
 */
final class IsolatedSecretProvider implements SecretProvider {
    private static final Logger LOG = LoggerFactory.getLogger(IsolatedSecretProvider.class);
    private static final long TIMEOUT_MILLIS = 1000;

    /** After a lookup that took longer, callers do not wait for the next one. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final SecretProvider provider;
    private final Executor executor;
    private final Map<String, Lookup> lookups = new ConcurrentHashMap<>();

    private record Result(Optional<String> value, boolean isSlow) {}

    /** A call of the provider, and the answer for callers, which never takes long. */
    private record Lookup(CompletableFuture<Result> call, CompletableFuture<Result> answer) {}

    IsolatedSecretProvider(SecretProvider provider, Executor executor) {
        this.provider = provider;
        this.executor = executor;
    }

    @Override
    public String name() {
        return provider.name();
    }

    @Override
    public Optional<String> secret(String key) {
        return lookups.compute(key, this::startIfIdle).answer().join().value();
    }

    private Lookup startIfIdle(String key, @Nullable Lookup last) {
        if (last != null && !last.call().isDone()) {
            return last;
        }
        Result previous = last == null ? new Result(Optional.empty(), false) : last.call().join();
        var call = CompletableFuture.supplyAsync(() -> call(key), executor);
        long timeout = previous.isSlow() ? 0 : TIMEOUT_MILLIS;
        return new Lookup(
                call, call.copy().completeOnTimeout(previous, timeout, TimeUnit.MILLISECONDS));
    }

    private Result call(String key) {
        long start = System.nanoTime();
        try {
            Optional<String> value = provider.secret(key);
            return new Result(value, System.nanoTime() - start > SLOW_NANOS);
        } catch (RuntimeException e) {
            PluginGuard.logFailure(
                    LOG, "Secret provider failed; the secret is unavailable", provider, e);
            return new Result(Optional.empty(), System.nanoTime() - start > SLOW_NANOS);
        }
    }
}
