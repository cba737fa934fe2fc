package io.patchbay.bridge.support;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.wamp.Payload;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;

/** Estimates the heap size of records and payloads in bytes, including bookkeeping objects. */
public final class MemorySizes {
    private static final int RECORD_BYTES = 384;
    private static final int ENTRY_BYTES = 48;
    private static final int VALUE_BYTES = 24;

    private MemorySizes() {}

    public static long of(BridgeRecord record) {
        long bytes =
                RECORD_BYTES
                        + record.topic().length()
                        + ofValue(record.key())
                        + ofValue(record.payload());
        for (RecordHeader header : record.headers()) {
            bytes += ENTRY_BYTES + header.name().length() + ofValue(header.value());
        }
        return bytes;
    }

    public static long of(Payload payload) {
        return payload.format() == null
                ? ofValue(payload.args()) + ofValue(payload.kwargs())
                : payload.length();
    }

    /** Returns the size of a WAMP value, including nested values. */
    public static long ofValue(@Nullable Object value) {
        long bytes = VALUE_BYTES;
        if (value instanceof String text) {
            bytes += text.length();
        } else if (value instanceof byte[] binary) {
            bytes += binary.length;
        } else if (value instanceof BigDecimal decimal) {
            bytes += ENTRY_BYTES + decimal.precision();
        } else if (value instanceof List<?> list) {
            for (Object item : list) {
                bytes += ofValue(item);
            }
        } else if (value instanceof Map<?, ?> map) {
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                bytes += ENTRY_BYTES + ofValue(entry.getKey()) + ofValue(entry.getValue());
            }
        }
        return bytes;
    }
}
