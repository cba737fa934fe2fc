package io.patchbay.api.bridge;

import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A record sent to or received from an external broker. Its contents must not be modified. The key,
 * the header values and the payload are bytes, which a connector must carry unchanged. For each of
 * them, {@code null} differs from an empty array.
 *
 * <p>If the broker supports headers, the connector must carry them in both directions: the bridge
 * detects forwarding loops by the {@code x-bridge-path} header.
 *
 * @param id outbound: unique to the record and stable across retries; inbound: stable across
 *     redeliveries, for example {@code orders-3-4711}
 * @param topic the broker's topic name
 * @param key the ordering key, or {@code null}; order is preserved per topic and key, and among the
 *     records of a topic that have no key
 * @param headers the headers in order; a name may occur more than once
 * @param payload the encoded payload, or {@code null} for a tombstone, which deletes the key or
 *     clears the retained message. A protocol without tombstones sends an empty payload instead
 * @param contentType the media type of the payload, for example {@code application/json}, or {@code
 *     null} if unknown
 * @param timestamp the publication time in milliseconds since the epoch
 * @param options outbound: the evaluated values of the mapping options that contain expressions;
 *     inbound: broker metadata, which expressions read as {@code record.details}, such as {@code
 *     partition} or {@code retain}
 */
public record BridgeRecord(
        String id,
        String topic,
        byte @Nullable [] key,
        List<RecordHeader> headers,
        byte @Nullable [] payload,
        @Nullable String contentType,
        long timestamp,
        Dict options) {
    private static final byte[] EMPTY = {};

    /** Returns the payload, or an empty array for a tombstone. */
    public byte[] payloadOrEmpty() {
        return payload == null ? EMPTY : payload;
    }

    /** Returns the last header with the given name, or {@code null} if there is none. */
    public @Nullable RecordHeader lastHeader(String name) {
        for (int i = headers.size() - 1; i >= 0; i--) {
            if (headers.get(i).name().equals(name)) {
                return headers.get(i);
            }
        }
        return null;
    }

    /**
     * Returns the value of the last header with the given name as text, or {@code null} if there is
     * no such header or its value is not {@linkplain RecordHeader#text text}.
     */
    public @Nullable String headerText(String name) {
        RecordHeader header = lastHeader(name);
        return header == null ? null : header.text();
    }
}
