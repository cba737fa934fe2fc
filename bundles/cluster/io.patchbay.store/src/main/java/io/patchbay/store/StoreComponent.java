package io.patchbay.store;

import io.patchbay.api.bridge.Sink;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.spi.store.LocalStore;
import io.patchbay.support.concurrent.Threads;
import io.patchbay.support.reload.LiveSettings;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.channels.OverlappingFileLockException;
import java.time.Duration;
import java.util.Hashtable;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * The Declarative Services component of the store. Loads the store on a separate thread and then
 * registers the {@link LocalStore} service, unless the store is inaccessible or locked.
 */
@Component(
        name = StoreComponent.PID,
        immediate = true,
        service = {ReadyCheck.class, MetricSource.class})
public final class StoreComponent implements ReadyCheck, MetricSource {
    static final String PID = "io.patchbay.store";

    private static final Logger LOG = LoggerFactory.getLogger(StoreComponent.class);

    private static final Duration LOADER_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LOCK_RETRY_DELAY = Duration.ofMillis(250);

    private final BundleContext bundle;
    private volatile boolean isDeactivated;
    private final LiveSettings<StoreSettings> settings;
    private Thread loaderThread = Threads.create("patchbay-store-load", () -> {});
    private volatile @Nullable DurableStore store;
    private volatile @Nullable String notReadyReason;
    private volatile @Nullable ServiceRegistration<LocalStore> registration;

    @Activate
    public StoreComponent(BundleContext bundle, Map<String, Object> properties) {
        this.bundle = bundle;
        this.settings = new LiveSettings<>(StoreSettings.class, LiveSettings.baseDirectory(bundle));
        settings.update(properties, this::load);
    }

    /** Applies the limits and backup key, or retries opening the store if that had failed. */
    @Modified
    void modified(Map<String, Object> properties) throws InterruptedException {
        loaderThread.join();
        settings.update(properties, this::configure);
    }

    private void configure(StoreSettings changed) {
        DurableStore opened = store;
        if (opened == null) {
            load(changed);
        } else {
            opened.configure(changed);
        }
    }

    private void load(StoreSettings newSettings) {
        notReadyReason = "the store is being loaded";
        loaderThread = Threads.create("patchbay-store-load", () -> open(newSettings));
        loaderThread.start();
    }

    private void open(StoreSettings newSettings) {
        try {
            long start = System.nanoTime();
            DurableStore opened = openWhenUnlocked(newSettings);
            long millis = (System.nanoTime() - start) / 1_000_000;
            LOG.info("Store of {} records loaded in {} ms", opened.recordCount(), millis);
            store = opened;
            if (isDeactivated) {
                opened.close();
                return;
            }
            notReadyReason = null;
            registration = bundle.registerService(LocalStore.class, opened, new Hashtable<>());
        } catch (IOException | RuntimeException e) {
            onOpenFailed("the store cannot be opened: " + e.getMessage(), e);
        }
    }

    /** The previous instance keeps the lock for as long as its disk does not respond. */
    private DurableStore openWhenUnlocked(StoreSettings newSettings) throws IOException {
        while (true) {
            try {
                return DurableStore.open(newSettings);
            } catch (IOException e) {
                if (isDeactivated || !(e.getCause() instanceof OverlappingFileLockException)) {
                    throw e;
                }
                LockSupport.parkNanos(LOCK_RETRY_DELAY.toNanos());
            }
        }
    }

    private void onOpenFailed(String reason, Exception cause) {
        notReadyReason = reason;
        LOG.error("Failed to open the store: {}", cause.getMessage());
        LOG.debug("Failed to open the store", cause);
    }

    @Override
    public Optional<String> unmetCondition() {
        DurableStore opened = store;
        if (opened != null) {
            return opened.damage().or(() -> opened.failure().map(Throwable::getMessage));
        }
        return Optional.ofNullable(notReadyReason).or(settings::error);
    }

    @Override
    public void collect(Sink sink) {
        DurableStore opened = store;
        if (opened != null) {
            StoreMetrics.collect(opened, sink);
        }
    }

    /**
     * Waits some time for loading to finish and closes the store, so that the next instance can
     * lock the files.
     */
    @Deactivate
    void deactivate() throws InterruptedException {
        settings.close();
        isDeactivated = true;
        if (!loaderThread.join(LOADER_TIMEOUT)) {
            LOG.warn("Stopping while the store is still loading; its files stay locked until then");
        }
        ServiceRegistration<LocalStore> registered = registration;
        if (registered != null) {
            registered.unregister();
        }
        DurableStore opened = store;
        if (opened != null) {
            opened.close();
        }
    }
}
