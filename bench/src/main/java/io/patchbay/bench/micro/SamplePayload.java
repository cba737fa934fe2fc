package io.patchbay.bench.micro;

import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Sample application payloads, used as positional arguments. */
public enum SamplePayload {
    /** One 16-byte string. */
    TEXT_16 {
        @Override
        List<Object> list() {
            return List.of("abcdefghijklmnop");
        }
    },
    /** One 1 KiB string. */
    TEXT_1024 {
        @Override
        List<Object> list() {
            return List.of("abcdefghijklmnop".repeat(64));
        }
    },
    /**
     * Twenty objects with numbers, strings and booleans, about 1.3 KiB as JSON. Expensive for a
     * router that decodes payloads.
     */
    RECORDS_20 {
        @Override
        List<Object> list() {
            Map<String, Object> item =
                    Map.of("id", 123_456, "name", "thermometer", "value", 2150, "valid", true);
            return List.of(Collections.nCopies(20, item));
        }
    };

    abstract List<Object> list();
}
