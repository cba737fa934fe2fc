package io.patchbay.bridge.convert;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.bridge.support.JsonValues;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.wamp.Dict;

import java.io.IOException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;

/** Encodes bridge records as JSON for the dead-letter queue. */
public final class BridgeRecordCodec {
    private BridgeRecordCodec() {}

    public static byte[] write(BridgeRecord record) {
        var json = new LinkedHashMap<String, Object>();
        json.put("id", record.id());
        json.put("topic", record.topic());
        if (record.key() != null) {
            json.put("key", record.key());
        }
        json.put("headers", record.headers());
        if (record.contentType() != null) {
            json.put("content_type", record.contentType());
        }
        json.put("timestamp", record.timestamp());
        json.put("options", record.options().asMap());
        json.put("payload", Base64.getEncoder().encodeToString(record.payload()));
        return Json.write(json);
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
                (String) json.get("key"),
                JsonValues.toMap(json.get("headers"), String::valueOf),
                Base64.getDecoder().decode(String.valueOf(json.get("payload"))),
                (String) json.get("content_type"),
                json.get("timestamp") instanceof Number time ? time.longValue() : 0,
                Dict.of(JsonValues.toMap(json.get("options"))));
    }
}
