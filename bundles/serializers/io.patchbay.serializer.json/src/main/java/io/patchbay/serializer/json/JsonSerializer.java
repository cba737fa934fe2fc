package io.patchbay.serializer.json;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;

import org.osgi.service.component.annotations.Component;

/**
 * The JSON serializer (RFC 8259). Binary values follow the WAMP convention of a NUL character
 * followed by Base64.
 */
@Component(immediate = true, property = "wamp.serializer=" + JsonSerializer.NAME)
public final class JsonSerializer implements Serializer {
    static final String NAME = "json";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public int rawSocketId() {
        return 1;
    }

    @Override
    public boolean isText() {
        return true;
    }

    @Override
    public ValueReader newReader() {
        return new JsonReader();
    }

    @Override
    public ValueWriter newWriter() {
        return new JsonWriter();
    }

    @Override
    public Format lenientVariant() {
        return LenientJson.INSTANCE;
    }
}
