package io.patchbay.core.broker;

import io.patchbay.spi.store.RecordMap;
import io.patchbay.spi.store.Store;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.Publish;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.codec.CodecCache;
import io.patchbay.wamp.codec.MessageCodec;
import io.patchbay.wamp.format.Format;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Persists event history in a node-local map of the store. Each record is a length-prefixed
 * serializer name followed by a PUBLISH message in the format of its payload. Thread-safe.
 */
public final class EventHistoryStore {
    private static final Logger LOG = LoggerFactory.getLogger(EventHistoryStore.class);

    private final Supplier<? extends Collection<? extends Format>> formats;
    private final AtomicReference<@Nullable Store> store;
    private final long generation;
    private final HistoryWriter writer;

    /**
     * @param formats supplies the currently available serializers
     */
    public EventHistoryStore(Supplier<? extends Collection<? extends Format>> formats) {
        this(formats, new AtomicReference<>(), 0);
    }

    private EventHistoryStore(
            Supplier<? extends Collection<? extends Format>> formats,
            AtomicReference<@Nullable Store> store,
            long generation) {
        this.formats = formats;
        this.store = store;
        this.generation = generation;
        this.writer = new HistoryWriter(store::get);
    }

    /** Returns a view of the same store that discards the events of a realm's other generations. */
    public EventHistoryStore forGeneration(long realmGeneration) {
        return new EventHistoryStore(formats, store, realmGeneration);
    }

    public void setStore(Store newStore) {
        store.set(newStore);
    }

    /** Unsets the store unless it has already been replaced. */
    public void unsetStore(Store oldStore) {
        store.compareAndSet(oldStore, null);
    }

    /**
     * Returns the record of an event.
     *
     * @param codecs the codecs of the calling thread
     */
    byte[] encode(HistoryEvent event, CodecCache codecs) {
        Format format = event.payload().format();
        return encode(event, codecs.of(format == null ? formats.get().iterator().next() : format));
    }

    CompletableFuture<Void> put(Uri realm, EventPosition position, byte[] record) {
        return writer.put(key(realm, position), record);
    }

    void remove(Uri realm, List<EventPosition> positions) {
        writer.delete(positions.stream().map(position -> key(realm, position)).toList());
    }

    /** Returns a key that sorts in publication order within the realm. */
    private String key(Uri realm, EventPosition at) {
        HexFormat hex = HexFormat.of();
        return prefix(realm)
                + hex.toHexDigits(at.timestampMicros())
                + hex.toHexDigits(at.publication());
    }

    private String prefix(Uri realm) {
        return generation == 0 ? realm + " " : realm + " " + generation + " ";
    }

    private static byte[] encode(HistoryEvent event, MessageCodec codec) {
        var options = new LinkedHashMap<String, Object>(event.filter().options());
        options.put(PublishOptions.PUBLISHED, event.position().timestampMicros());
        options.put(PublishOptions.DETAILS, event.details().asMap());
        long publication = event.position().publication();
        codec.encode(new Publish(publication, Dict.of(options), event.topic(), event.payload()));
        byte[] message = codec.toBytes();
        byte[] name = codec.format().name().getBytes(StandardCharsets.US_ASCII);
        ByteBuffer encoded = ByteBuffer.allocate(1 + name.length + message.length);
        return encoded.put((byte) name.length).put(name).put(message).array();
    }

    /**
     * Reads a realm's events in publication order. Events whose serializer is unavailable are
     * skipped and remain in the store.
     *
     * @param isLoaded selects the publication IDs to skip
     */
    void read(Uri realm, LongPredicate isLoaded, Consumer<HistoryEvent> consumer) {
        Store current = store.get();
        if (current == null) {
            return;
        }
        var codecs = new CodecCache();
        String prefix = prefix(realm);
        var obsolete = new ArrayList<String>();
        RecordMap.Visitor visitor =
                (key, value) -> {
                    if (!key.startsWith(prefix) || key.indexOf(' ', prefix.length()) >= 0) {
                        obsolete.add(key); // the realm was replaced while it was closed
                        return;
                    }
                    HistoryEvent event;
                    try {
                        long id =
                                HexFormat.fromHexDigitsToLong(key, key.length() - 16, key.length());
                        event = isLoaded.test(id) ? null : read(value, codecs);
                    } catch (RuntimeException | StackOverflowError | LinkageError e) {
                        PluginGuard.logFailure(
                                LOG,
                                "Failed to decode event history record " + key + "; skipping it",
                                null,
                                e);
                        return;
                    }
                    if (event != null) {
                        consumer.accept(event);
                    }
                };
        current.map(HistoryWriter.MAP).forEach(realm + " ", visitor);
        writer.delete(obsolete);
    }

    private @Nullable HistoryEvent read(byte[] value, CodecCache codecs) {
        String name = new String(value, 1, value[0], StandardCharsets.US_ASCII);
        int start = 1 + value[0];
        for (Format format : formats.get()) {
            if (format.name().equals(name)) {
                Message message =
                        codecs.of(format).decodeTrusted(value, start, value.length - start);
                return toHistoryEvent((Publish) message);
            }
        }
        return null;
    }

    private static HistoryEvent toHistoryEvent(Publish message) {
        Dict options = message.options();
        return new HistoryEvent(
                new EventPosition(options.integer(PublishOptions.PUBLISHED, 0), message.request()),
                message.topic(),
                options.dict(PublishOptions.DETAILS),
                message.payload().detach(),
                SubscriberFilter.of(options),
                EventSizeEstimator.of(message));
    }
}
