package io.patchbay.serializer.ubjson;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;

import org.osgi.service.component.annotations.Component;

/** The Universal Binary JSON serializer (draft 12). */
@Component(immediate = true, property = "wamp.serializer=" + UbjsonSerializer.NAME)
public final class UbjsonSerializer implements Serializer {
    static final String NAME = "ubjson";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public int rawSocketId() {
        return 4;
    }

    @Override
    public boolean isText() {
        return false;
    }

    @Override
    public ValueReader newReader() {
        return new UbjsonReader();
    }

    @Override
    public ValueWriter newWriter() {
        return new UbjsonWriter();
    }
}
