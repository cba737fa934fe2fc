package io.patchbay.bridge.mapping;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Resolves the secret references in a mapping's constant headers just before a record is sent, so
 * that a retry has the current secret and a dry run has none. Confined to the mapping's thread.
 */
final class SecretHeaderSink implements Sink {
    private static final Logger LOG = LoggerFactory.getLogger(SecretHeaderSink.class);
    private static final long RELOAD_INTERVAL_NANOS = 1_000_000_000;

    private final Sink sink;
    private final Map<RecordHeader, ResolvedSettings> secrets = new HashMap<>();
    private long loadedNanos = System.nanoTime();

    /**
     * @param configured the only headers that are resolved; those of a publisher must not be
     * @throws IllegalStateException if a secret is not found
     */
    SecretHeaderSink(
            Sink sink, List<RecordHeader> configured, UnaryOperator<Map<String, Object>> resolver) {
        this.sink = sink;
        for (RecordHeader header : configured) {
            Map<String, Object> setting = Map.of(header.name(), String.valueOf(header.text()));
            secrets.put(header, new ResolvedSettings(setting, resolver));
        }
        secrets.values().forEach(ResolvedSettings::get);
    }

    @Override
    public CompletionStage<SendResult> send(BridgeRecord record) {
        if (System.nanoTime() - loadedNanos >= RELOAD_INTERVAL_NANOS) {
            reload();
        }
        return sink.send(
                new BridgeRecord(
                        record.id(),
                        record.topic(),
                        record.key(),
                        record.headers().stream().map(this::resolve).toList(),
                        record.payload(),
                        record.contentType(),
                        record.timestamp(),
                        record.options()));
    }

    void reload() {
        for (ResolvedSettings secret : secrets.values()) {
            Optional<String> previous = secret.error();
            secret.reload(changed -> {});
            if (previous.isEmpty()) {
                secret.error()
                        .ifPresent(
                                error -> LOG.warn("Failed to reload a secret header: {}", error));
            }
        }
        loadedNanos = System.nanoTime();
    }

    private RecordHeader resolve(RecordHeader header) {
        ResolvedSettings secret = secrets.get(header);
        return secret == null
                ? header
                : RecordHeader.of(header.name(), String.valueOf(secret.get().get(header.name())));
    }

    @Override
    public void flush() {
        sink.flush();
    }

    @Override
    public boolean supportsPipelining() {
        return sink.supportsPipelining();
    }
}
