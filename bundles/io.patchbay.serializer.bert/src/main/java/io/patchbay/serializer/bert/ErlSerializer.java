package io.patchbay.serializer.bert;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;

import org.osgi.service.component.annotations.Component;

/** The serializer for Erlang's native external term format. */
@Component(immediate = true, property = "wamp.serializer=" + ErlSerializer.NAME)
public final class ErlSerializer implements Serializer {
    static final String NAME = "erl";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public int rawSocketId() {
        return 15;
    }

    @Override
    public boolean isText() {
        return false;
    }

    @Override
    public ValueReader newReader() {
        return new TermReader();
    }

    @Override
    public ValueWriter newWriter() {
        return new TermWriter(false);
    }
}
