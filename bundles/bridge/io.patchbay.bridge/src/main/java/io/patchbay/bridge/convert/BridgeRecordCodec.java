package io.patchbay.bridge.convert;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.json.JsonValues;
import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Encodes bridge records as JSON for the dead-letter queue. The payload is in Base64. A key or
 * header value is a string if it is text, and otherwise in Base64 under a name that ends in {@code
 * _base64}. Null values are omitted.
 */
public final class BridgeRecordCodec {
    private static final String UNREADABLE = "unreadable";
    private static final String BASE64 = "_base64";

    private BridgeRecordCodec() {}

    public static byte[] write(BridgeRecord record) {
        return write(record, new LinkedHashMap<>());
    }

    /** Encodes a record whose content is lost, which distinguishes it from a tombstone. */
    public static byte[] writeUnreadable(BridgeRecord record) {
        return write(record, new LinkedHashMap<>(Map.of(UNREADABLE, "the content is lost")));
    }

    /**
     * Returns whether the dead letter has the content of its record, so that it can be replayed.
     */
    public static boolean hasContent(byte[] content) throws IOException {
        return content.length > 0 && !toMap(content).containsKey(UNREADABLE);
    }

    private static byte[] write(BridgeRecord record, Map<String, Object> json) {
        json.put("id", record.id());
        json.put("topic", record.topic());
        putBytes(json, "key", record.key());
        json.put("headers", record.headers().stream().map(BridgeRecordCodec::writeHeader).toList());
        if (record.contentType() != null) {
            json.put("content_type", record.contentType());
        }
        json.put("timestamp", record.timestamp());
        json.put("options", record.options().asMap());
        if (record.payload() != null) {
            json.put("payload", Base64.getEncoder().encodeToString(record.payload()));
        }
        return Json.write(json);
    }

    private static Map<String, Object> writeHeader(RecordHeader header) {
        var json = new LinkedHashMap<String, Object>();
        json.put("name", header.name());
        putBytes(json, "value", header.value());
        return json;
    }

    private static void putBytes(Map<String, Object> json, String name, byte @Nullable [] bytes) {
        if (RecordFields.toValue(bytes) instanceof String text) {
            json.put(name, text);
        } else if (bytes != null) {
            json.put(name + BASE64, Base64.getEncoder().encodeToString(bytes));
        }
    }

    private static byte @Nullable [] getBytes(Map<String, Object> json, String name) {
        return json.containsKey(name)
                ? RecordFields.toBytes(json.get(name))
                : decode(json.get(name + BASE64));
    }

    private static byte @Nullable [] decode(@Nullable Object base64) {
        return base64 == null ? null : Base64.getDecoder().decode(base64.toString());
    }

    private static List<RecordHeader> readHeaders(@Nullable Object headers) {
        if (!(headers instanceof List<?> list)) {
            return List.of();
        }
        return list.stream()
                .map(header -> JsonValues.toMap(header))
                .map(
                        json ->
                                new RecordHeader(
                                        String.valueOf(json.get("name")), getBytes(json, "value")))
                .toList();
    }

    public static Map<String, Object> toMap(byte[] content) throws IOException {
        try {
            if (Json.read(content) instanceof Map<?, ?> map) {
                return JsonValues.toMap(map);
            }
        } catch (InvalidJsonException e) {
            throw new IOException("the dead letter is not valid JSON", e);
        }
        throw new IOException("the dead letter is not a JSON object");
    }

    public static BridgeRecord read(byte[] content) throws IOException {
        Map<String, Object> json = toMap(content);
        return new BridgeRecord(
                String.valueOf(json.get("id")),
                String.valueOf(json.get("topic")),
                getBytes(json, "key"),
                readHeaders(json.get("headers")),
                decode(json.get("payload")),
                (String) json.get("content_type"),
                json.get("timestamp") instanceof Number time ? time.longValue() : 0,
                Dict.of(JsonValues.toMap(json.get("options"))));
    }
}
