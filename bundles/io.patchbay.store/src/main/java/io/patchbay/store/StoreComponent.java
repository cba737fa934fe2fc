package io.patchbay.store;

import io.patchbay.api.bridge.Sink;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.spi.store.LocalStore;
import io.patchbay.store.file.CorruptStoreException;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Hashtable;
import java.util.Map;
import java.util.Optional;

/**
 * The Declarative Services component of the store. Loads the store on a separate thread and then
 * registers the {@link LocalStore} service, unless the store is corrupt or locked.
 */
@Component(
        name = StoreComponent.PID,
        immediate = true,
        service = {ReadyCheck.class, MetricSource.class})
@Designate(ocd = StoreComponent.Config.class)
public final class StoreComponent implements ReadyCheck, MetricSource {
    static final String PID = "io.patchbay.store";

    /** The settings in {@code etc/io.patchbay.store.cfg}. */
    @ObjectClassDefinition(name = "Patchbay store")
    @interface Config {
        @AttributeDefinition(description = "Directory of the store's files. Requires a restart.")
        String data_dir() default "data/store";

        @AttributeDefinition(description = "Maximum size of a value, in bytes, at most 67108864.")
        int value_limit_bytes() default 4 << 20;

        @AttributeDefinition(
                description =
                        "Maximum size of the write queue, in bytes, capped at 1/32 of the heap."
                                + " Further writes are rejected.")
        long write_queue_limit_bytes() default 64 << 20;

        @AttributeDefinition(
                description =
                        "Directory in which backups are created and from which they are"
                                + " restored.")
        String backup_dir() default "data/backup";

        @AttributeDefinition(
                description =
                        "File with a key of 64 hexadecimal digits. If set, backups are"
                                + " encrypted.")
        String backup_key_file() default "";
    }

    private static final Logger LOG = LoggerFactory.getLogger(StoreComponent.class);

    private final BundleContext bundle;
    private final Path base;
    private Thread loaderThread = new Thread();
    private @Nullable StoreSettings settings;
    private volatile @Nullable DurableStore store;
    private volatile @Nullable String notReadyReason;
    private volatile @Nullable ServiceRegistration<LocalStore> registration;

    @Activate
    public StoreComponent(BundleContext bundle, Map<String, Object> properties) {
        this.bundle = bundle;
        this.base = Path.of(Optional.ofNullable(bundle.getProperty("patchbay.base")).orElse("."));
        try {
            load(StoreSettings.of(properties, base));
        } catch (ConfigException e) {
            notReadyReason = e.getMessage();
            LOG.error("{}; the store is not opened", e.getMessage());
        }
    }

    /**
     * Applies the limits and backup key immediately, or retries opening the store if that had
     * failed.
     */
    @Modified
    void modified(Map<String, Object> properties) throws InterruptedException {
        try {
            StoreSettings changed = StoreSettings.of(properties, base);
            loaderThread.join();
            configure(changed);
        } catch (ConfigException e) {
            String effect =
                    store == null
                            ? "the store is not opened"
                            : "keeping the previous configuration";
            LOG.error("{}; {}", e.getMessage(), effect);
        }
    }

    private void configure(StoreSettings changed) {
        DurableStore opened = store;
        if (opened == null) {
            load(changed);
            return;
        }
        opened.configure(changed);
        if (settings != null && !settings.directory().equals(changed.directory())) {
            LOG.warn("{}: the new store directory takes effect after a restart", PID);
        }
    }

    private void load(StoreSettings newSettings) {
        notReadyReason = "the store is being loaded";
        settings = newSettings;
        loaderThread = new Thread(() -> open(newSettings), "patchbay-store-load");
        loaderThread.start();
    }

    private void open(StoreSettings newSettings) {
        try {
            long start = System.nanoTime();
            DurableStore opened = DurableStore.open(newSettings);
            long millis = (System.nanoTime() - start) / 1_000_000;
            LOG.info("Store of {} records loaded in {} ms", opened.recordCount(), millis);
            store = opened;
            notReadyReason = null;
            registration = bundle.registerService(LocalStore.class, opened, new Hashtable<>());
        } catch (CorruptStoreException e) {
            Path path = newSettings.directory();
            onOpenFailed("the store in " + path + " is corrupt; see the log for details", e);
        } catch (IOException | RuntimeException e) {
            onOpenFailed("the store cannot be opened: " + e.getMessage(), e);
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
            return opened.failure().map(Throwable::getMessage);
        }
        return Optional.ofNullable(notReadyReason);
    }

    @Override
    public void collect(Sink sink) {
        DurableStore opened = store;
        if (opened != null) {
            StoreMetrics.collect(opened, sink);
        }
    }

    /**
     * Waits for loading to finish and closes the store, so that the next instance can lock the
     * files.
     */
    @Deactivate
    void deactivate() throws InterruptedException {
        loaderThread.join();
        ServiceRegistration<LocalStore> registered = registration;
        if (registered != null) {
            registered.unregister();
        }
        DurableStore opened = store;
        if (opened != null) {
            opened.close();
        }
    }

    /** Validates a configuration for {@code patchbay config check}. */
    static void checkConfiguration(Map<String, Object> properties, Path base) {
        StoreSettings.of(properties, base);
    }
}
