package io.patchbay.support.spec;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.spi.store.Store;
import io.patchbay.support.reload.FileOwnership;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.File;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Stores the specifications that a component's {@code .cfg} file declares, by the rule of {@link
 * FileOwnership}. Thread-safe; blocks on the store.
 */
public final class SpecConfiguration implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SpecConfiguration.class);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
    private static final Pattern VARIABLE = Pattern.compile("\\$(\\[(env|prop):|\\{)");

    private final AtomicBoolean isRetryScheduled = new AtomicBoolean();
    private final Store store;
    private final SpecRepository<?> repository;
    private final String file;
    private final String prefix;
    private final Function<Map<String, String>, Map<String, Object>> parser;
    private final FileOwnership ownership;
    private final ListenerRegistration storeRegistration;
    private boolean hasDeclarations;

    /**
     * Starts to watch the store. The caller must close the result.
     *
     * @param file the name of the file
     * @param prefix the prefix of the keys that declare specifications
     * @param parser converts those keys, without the prefix, to JSON documents by name
     */
    public SpecConfiguration(
            Store store,
            SpecRepository<?> repository,
            String file,
            String prefix,
            Function<Map<String, String>, Map<String, Object>> parser) {
        this.prefix = prefix;
        this.parser = parser;
        this.store = store;
        this.repository = repository;
        this.file = file;
        this.ownership = new FileOwnership(store, repository.map());
        this.storeRegistration =
                repository.listen(store, () -> Thread.startVirtualThread(this::poll));
    }

    private void poll() {
        ownership.poll();
        retryIfFailed();
    }

    /** The store does not announce that it accepts commits again. */
    private void retryIfFailed() {
        if (ownership.isRetryDue() && isRetryScheduled.compareAndSet(false, true)) {
            Thread.startVirtualThread(
                    () -> {
                        LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
                        isRetryScheduled.set(false);
                        poll();
                    });
        }
    }

    /** Returns whether a component's properties lack a file, as opposed to having an empty one. */
    private static boolean isFileMissing(Map<String, Object> properties) {
        return !properties.containsKey("service.pid");
    }

    /**
     * Returns keys with their variables as they are written in the component's file, but without
     * defaults, which may be secrets. The component itself receives only the values.
     */
    private Map<String, String> asWritten(
            Map<String, String> keys, Map<String, Object> properties) {
        var written = new TreeMap<>(keys);
        if (properties.get(ComponentConfig.FILE) instanceof String file
                && file.matches("file:/.*\\.cfg")) {
            Map<String, String> texts = ComponentConfig.load(new File(URI.create(file)).toPath());
            for (String key : keys.keySet()) {
                String text = texts.getOrDefault(prefix + key, "");
                if (VARIABLE.matcher(text).find()) {
                    written.put(key, text.replaceAll(";default=[^\\]]*", "").strip());
                }
            }
        }
        return written;
    }

    /**
     * Applies a version of the file.
     *
     * @param keys its keys that declare specifications, without the prefix
     * @param properties the component's properties, from which they were read
     * @throws ConfigException if any specification is invalid, in which case nothing changes
     */
    public synchronized void update(Map<String, String> keys, Map<String, Object> properties) {
        ownership.withdraw();
        Map<String, Object> documents = parser.apply(keys);
        repository.requireRoomForFile(documents);
        repository.parseAll(file, prefix, documents);
        if (!documents.isEmpty() || !isFileMissing(properties)) {
            var effective = ConfigReader.of(documents);
            var written = ConfigReader.of(parser.apply(asWritten(keys, properties)));
            var declarations = new HashMap<String, Declaration>();
            for (String name : documents.keySet()) {
                declarations.put(
                        repository.key(name),
                        new Declaration(written.get(name).asMap(), effective.get(name).asMap()));
            }
            repository.resolveWith(declarations);
            ownership.submit(file, DeclaredSpecs.of(store, List.of(repository), declarations));
            retryIfFailed();
        } else if (hasDeclarations) {
            LOG.warn(
                    "{} no longer exists; what it declared stays in force until it is removed"
                            + " through the management API",
                    file);
        }
        hasDeclarations = !documents.isEmpty();
    }

    @Override
    public void close() {
        storeRegistration.close();
        ownership.close();
    }
}
