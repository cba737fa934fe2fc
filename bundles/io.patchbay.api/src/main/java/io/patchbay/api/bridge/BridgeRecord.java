package io.patchbay.api.bridge;

import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * A record sent to or received from an external broker. Its contents must not be modified. Only
 * {@code key} and {@code contentType} may be {@code null}; use an empty map, an empty array or
 * {@link Dict#EMPTY} for the other components.
 *
 * <p>If the broker supports headers, the connector must carry them in both directions: the bridge
 * detects forwarding loops by the {@code x-bridge-path} header.
 *
 * @param id outbound: unique to the record and stable across retries; inbound: stable across
 *     redeliveries, for example {@code orders-3-4711}
 * @param topic the broker's topic name
 * @param key the ordering key, or {@code null}; order is preserved per topic and key, and among the
 *     records of a topic that have no key
 * @param headers the headers by name
 * @param payload the encoded payload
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
        @Nullable String key,
        Map<String, String> headers,
        byte[] payload,
        @Nullable String contentType,
        long timestamp,
        Dict options) {}
