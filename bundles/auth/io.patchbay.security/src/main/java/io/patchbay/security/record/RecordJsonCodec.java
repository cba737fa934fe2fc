package io.patchbay.security.record;

import io.patchbay.api.config.ConfigException;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;

import org.jspecify.annotations.Nullable;

/** Reads and writes the JSON form of records. */
public final class RecordJsonCodec {
    private RecordJsonCodec() {}

    public static @Nullable Object read(String document, byte[] json) {
        try {
            return Json.read(json);
        } catch (InvalidJsonException e) {
            throw new ConfigException(document + ", " + e.getMessage());
        }
    }

    /** Reads a stored document, unless decoding it would take too much memory. */
    public static @Nullable Object readStored(String document, byte[] json) {
        checkSize(document, json);
        return read(document, json);
    }

    public static void checkSize(String document, byte[] json) {
        if (RecordLimits.isOversized(json)) {
            throw new ConfigException(
                    document
                            + " is too large: decoded, it exceeds "
                            + (RecordLimits.MAX_DECODED_BYTES >> 20)
                            + " MiB");
        }
    }

    /** Writes canonical JSON, so that equal values produce equal bytes. */
    public static byte[] write(Object value) {
        return Json.canonical(value);
    }
}
