package io.patchbay.bridge.schema;

import io.patchbay.api.bridge.Converter;
import io.patchbay.api.bridge.ConverterFactory.Usage;
import io.patchbay.api.bridge.InvalidDataException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;

/**
 * Converts data in the Confluent wire format: a zero byte, the schema ID as a big-endian 32-bit
 * integer, and the encoded value. Not thread-safe.
 */
final class RegistryConverter implements Converter {
    private static final Logger LOG = LoggerFactory.getLogger(RegistryConverter.class);
    private static final byte MAGIC = 0;
    private static final int HEADER_BYTES = 5;
    private static final String LATEST = "latest";

    /** Added to the weight of each cache entry, which also limits the number of entries. */
    private static final int ENTRY_BYTES = 1024;

    /** The approximate ratio of a compiled schema's heap size to its text. */
    private static final int EXPANSION = 16;

    /** The text that a cache may hold even if the budget for bridges is exhausted. */
    private static final long GUARANTEED_BYTES = 32 << 10;

    /** Compiling temporarily needs much more memory than the result, so one runs at a time. */
    private static final Object COMPILE_LOCK = new Object();

    private final MemoryBudget budget = NodeMemory.SHARED.bridges();
    private final MemoryAccount memory;
    private final SchemaFormat format;
    private final Usage usage;
    private final @Nullable SchemaSource localSchema;
    private final @Nullable String subject;
    private final String version;
    private final boolean autoRegister;
    private final Duration refreshInterval;
    private final long maxCacheBytes;
    private final SchemaRegistryClient registry;

    /** An LRU cache by schema ID for decoding and by subject for encoding. */
    private final LinkedHashMap<Object, Entry> cache = new LinkedHashMap<>(16, 0.75f, true);

    private long cacheBytes;

    private record Entry(int id, SchemaFormat.Codec codec, long bytes, long loadedNanos) {}

    RegistryConverter(
            SchemaFormat format,
            ConfigReader settings,
            Usage usage,
            @Nullable SchemaSource localSchema,
            Outbound outbound) {
        this.format = format;
        this.usage = usage;
        this.localSchema = localSchema;
        // Settings that would have no effect stay unread, so that they are rejected as unknown.
        subject = usage.isOutbound() ? settings.findString("subject").orElse(null) : null;
        version = usage.isOutbound() && localSchema == null ? readVersion(settings) : LATEST;
        autoRegister = localSchema != null && settings.getBoolean("auto_register", false);
        ConfigReader section = settings.getSection("registry");
        section.requireDurationUnit("refresh");
        refreshInterval = section.getDuration("refresh", Duration.ofMinutes(1));
        maxCacheBytes = section.getSize("cache_bytes_max", 1 << 20, 0, 1 << 30);
        registry = new SchemaRegistryClient(section, outbound);
        memory = budget.openUnsheddable("a schema cache");
    }

    private static String readVersion(ConfigReader settings) {
        String version = settings.getString("version", LATEST);
        if (!version.matches("latest|[1-9][0-9]{0,8}")) {
            throw settings.invalid("version", "latest or a positive integer");
        }
        return version;
    }

    @Override
    public String contentType() {
        return format.contentType();
    }

    @Override
    public @Nullable Object decode(String topic, byte[] data, DecodeBudget decodeBudget)
            throws InvalidDataException, IOException {
        if (data.length < HEADER_BYTES || data[0] != MAGIC || data[1] < 0) {
            throw new InvalidDataException(
                    "expected the Schema Registry wire format (a zero byte and a schema ID)");
        }
        int id = ByteBuffer.wrap(data).getInt(1);
        Entry entry = cache.get(id);
        if (entry == null) {
            try {
                entry = put(id, compile(registry.byId(id, format.registryType())));
            } catch (InvalidSchemaException e) {
                throw new InvalidDataException("schema ID " + id + ": " + e.getMessage());
            }
        }
        return entry.codec.decode(data, HEADER_BYTES, decodeBudget);
    }

    @Override
    public byte[] encode(String topic, Object value) throws InvalidDataException, IOException {
        String name = subject != null ? subject : topic + (usage.isKey() ? "-key" : "-value");
        Entry entry;
        try {
            entry = forSubject(name);
        } catch (InvalidSchemaException e) {
            String problem = "subject " + name + ": " + e.getMessage();
            if (subject == null && !usage.hasConstantTopic()) {
                throw new InvalidDataException(problem);
            }
            throw new IOException(problem, e);
        }
        byte[] body = entry.codec.encode(value);
        return ByteBuffer.allocate(HEADER_BYTES + body.length)
                .put(MAGIC)
                .putInt(entry.id)
                .put(body)
                .array();
    }

    private Entry forSubject(String name) throws IOException, InvalidSchemaException {
        Entry cached = cache.get(name);
        if (cached == null) {
            return put(name, load(name));
        }
        Duration age = Duration.ofNanos(System.nanoTime() - cached.loadedNanos);
        if (localSchema != null || !version.equals(LATEST) || age.compareTo(refreshInterval) < 0) {
            return cached;
        }
        try {
            return put(name, load(name));
        } catch (IOException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            LOG.warn(
                    "Failed to refresh subject {}: {}; continuing with schema ID {}",
                    name,
                    e.getMessage(),
                    cached.id);
            return put(name, new Entry(cached.id, cached.codec, cached.bytes, System.nanoTime()));
        }
    }

    private Entry load(String name) throws IOException, InvalidSchemaException {
        String type = format.registryType();
        return compile(
                localSchema == null
                        ? registry.byVersion(name, version, type)
                        : registry.byContent(name, localSchema, type, autoRegister));
    }

    private Entry compile(SchemaRegistryClient.Registered schema) throws InvalidSchemaException {
        SchemaSource source = schema.source();
        long bytes = source.inDependencyOrder().stream().mapToLong(it -> it.text().length()).sum();
        synchronized (COMPILE_LOCK) {
            SchemaFormat.Codec codec = format.compile(source, true);
            return new Entry(schema.id(), codec, ENTRY_BYTES + bytes, System.nanoTime());
        }
    }

    /**
     * Caches an entry. The newest entry may exceed the configured limit, but the cache takes at
     * most half of what the other users of the budget leave.
     */
    private Entry put(Object key, Entry entry) {
        Entry replaced = cache.put(key, entry);
        cacheBytes += entry.bytes - (replaced == null ? 0 : replaced.bytes);
        long affordable = (memory.bytes() + budget.available(MemoryBudget.Use.TRAFFIC)) / 2;
        long limit = Math.max(GUARANTEED_BYTES, affordable / EXPANSION);
        while (cacheBytes > limit || (cacheBytes > maxCacheBytes && cache.size() > 1)) {
            cacheBytes -= cache.pollFirstEntry().getValue().bytes;
        }
        memory.adjust(cacheBytes * EXPANSION - memory.bytes());
        return entry;
    }

    @Override
    public void close() {
        memory.close();
        registry.close();
    }
}
