package io.patchbay.relay.spec;

import static io.patchbay.support.spec.RecordBinder.require;

import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.spi.transport.ConnectOptions;
import io.patchbay.support.concurrent.Backoff;
import io.patchbay.support.spec.WhenAbsent;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The specification of a relay.
 *
 * @param base the directory against which relative file names are resolved
 * @param json the original specification
 * @param view the specification with the defaults of omitted settings, as management calls show it
 */
public record RelaySpec(
        String name,
        boolean isEnabled,
        ConnectOptions connectOptions,
        ConnectionSettings connection,
        Reconnect reconnect,
        Outage outage,
        List<RealmSpec> realms,
        Path base,
        Map<String, Object> json,
        Map<String, Object> view) {
    /** Whether the reconnect delay is randomized. */
    public enum BackoffType {
        JITTER,
        NORMAL
    }

    /**
     * The settings for reconnecting after a connection failure.
     *
     * @param maxRetries the number of failed attempts after which an error is logged; zero for
     *     never
     */
    public record Reconnect(
            @WhenAbsent("true") boolean enabled,
            @WhenAbsent("100") int maxRetries,
            @WhenAbsent("5s") Duration backoffMin,
            @WhenAbsent("60s") Duration backoffMax,
            @WhenAbsent("jitter") BackoffType backoffType) {
        public Reconnect {
            require(backoffMin.isPositive(), "backoff_min", "a positive duration");
            require(backoffMax.compareTo(backoffMin) >= 0, "backoff_max", "at least backoff_min");
        }

        /** Returns the exponential backoff delay after the given number of failed attempts. */
        public Duration delay(int attempts) {
            var backoff = new Backoff(backoffMin, backoffMax);
            boolean isJittered = backoffType == BackoffType.JITTER;
            return Duration.ofNanos(
                    isJittered
                            ? backoff.jitteredDelayNanos(attempts)
                            : backoff.delayNanos(attempts));
        }
    }

    /** How long and how many bytes per realm are buffered while the relay is disconnected. */
    public record Outage(
            @WhenAbsent("30s") Duration maxTime,
            @WhenAbsent(value = "8MiB", max = 1 << 30) int bytesMax) {}
}
