package io.patchbay.serializer.json;

import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;

/**
 * JSON with the literals {@code NaN}, {@code Infinity} and {@code -Infinity}, which Python writes
 * by default. They are only read; the writer produces valid JSON.
 */
final class LenientJson implements Format {
    static final Format INSTANCE = new LenientJson();

    private LenientJson() {}

    @Override
    public String name() {
        return JsonSerializer.NAME;
    }

    @Override
    public ValueReader newReader() {
        return new JsonReader(true);
    }

    @Override
    public ValueWriter newWriter() {
        return new JsonWriter();
    }
}
