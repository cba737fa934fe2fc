package io.patchbay.security.authentication;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.security.operation.RealmAutoCreator;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.spi.store.StoreException;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/**
 * Creates realms on demand for joining clients, if enabled, subject to a total limit and
 * per-address throttling. Thread-safe and non-blocking.
 */
public final class RealmAutoCreateLimiter {
    private static final Logger LOG = LoggerFactory.getLogger(RealmAutoCreateLimiter.class);
    private static final RateLimitedLog LIMITED_LOG = new RateLimitedLog(LOG, 3, 100);
    private static final Duration MAX_DELAY = Duration.ofHours(1);
    private static final int MAX_TRACKED_ADDRESSES = 10_000;

    private final RealmAutoCreator creator;
    private final LongSupplier nanoTime;
    private volatile Limits limits = Limits.DISABLED;
    private volatile BackoffThrottle addressThrottle;

    /** The limits for realm auto-creation. */
    public record Limits(
            @Setting(key = "realms.auto.create", byDefault = "false")
                    @Description(
                            "Whether an unknown realm is created when a client tries to join it.")
                    boolean enabled,
            @Setting(key = "realms.auto.prototype")
                    @Description("Prototype of automatically created realms.")
                    Optional<Uri> prototype,
            @Setting(key = "realms.auto.max", byDefault = "100", min = "1", max = "100000")
                    @Description("Maximum number of automatically created realms.")
                    int maxRealms,
            @Setting(
                            key = "realms.auto.per.address.max",
                            byDefault = "10",
                            min = "1",
                            max = "100000")
                    @Description(
                            "Number of realms that one address may request before it is"
                                    + " throttled. The delay doubles from one second up to one hour.")
                    int maxPerAddress) {
        static final Limits DISABLED = new Limits(false, Optional.empty(), 0, 1);

        public Limits {
            prototype = prototype.map(uri -> Uri.of(uri.toString().toLowerCase(Locale.ROOT)));
        }

        private BackoffThrottle newThrottle(LongSupplier nanoTime) {
            return new BackoffThrottle(maxPerAddress, MAX_DELAY, MAX_TRACKED_ADDRESSES, nanoTime);
        }
    }

    public RealmAutoCreateLimiter(RealmAutoCreator creator, LongSupplier nanoTime) {
        this.creator = creator;
        this.nanoTime = nanoTime;
        this.addressThrottle = limits.newThrottle(nanoTime);
    }

    public void setLimits(Limits newLimits) {
        if (!newLimits.equals(limits)) {
            addressThrottle = newLimits.newThrottle(nanoTime);
            limits = newLimits;
        }
    }

    /**
     * Tries to create the realm and completes with whether that succeeded. The stage never fails.
     */
    public CompletionStage<Boolean> autoCreate(Uri requested, ConnectionInfo client) {
        Limits currentLimits = limits;
        Optional<Uri> uri = currentLimits.enabled() ? validate(requested) : Optional.empty();
        String address = client.address().map(BackoffThrottle::key).orElse(client.transport());
        if (uri.isEmpty() || addressThrottle.isThrottled(address)) {
            return CompletableFuture.completedStage(false);
        }
        addressThrottle.recordFailure(address); // every request counts toward the limit
        return creator.create(uri.get(), currentLimits.prototype(), currentLimits.maxRealms())
                .handle((created, failure) -> logResult(uri.get(), client, failure));
    }

    private static Optional<Uri> validate(Uri requested) {
        try {
            Uri uri = RealmRecord.readUri(ConfigReader.of("HELLO", requested.toString()));
            return uri.isReserved() ? Optional.empty() : Optional.of(uri);
        } catch (ConfigException e) {
            return Optional.empty();
        }
    }

    private static boolean logResult(Uri uri, ConnectionInfo client, @Nullable Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        switch (cause) {
            case null ->
                    LIMITED_LOG
                            .limit(LOG.atInfo(), uri)
                            .log("Auto-created realm {} for client {}", uri, client.remote());
            case WampException rejection ->
                    LIMITED_LOG
                            .atWarn(uri)
                            .log("Rejected auto-creation of realm {}: {}", uri, rejection.text());
            case StoreException e when e.reason() == StoreException.Reason.QUOTA_EXCEEDED ->
                    LIMITED_LOG
                            .atWarn(uri)
                            .log("Rejected auto-creation of realm {}: {}", uri, e.getMessage());
            default ->
                    LIMITED_LOG
                            .atError(uri)
                            .log(
                                    "Failed to auto-create realm {}; rejecting the client",
                                    uri,
                                    cause);
        }
        return failure == null;
    }
}
