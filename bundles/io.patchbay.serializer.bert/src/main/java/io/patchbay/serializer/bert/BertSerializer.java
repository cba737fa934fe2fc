package io.patchbay.serializer.bert;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;

import org.osgi.service.component.annotations.Component;

/**
 * The BERT 1.0 serializer: Erlang terms, with tagged tuples for booleans and dictionaries. It has
 * no RawSocket serializer ID.
 */
@Component(immediate = true, property = "wamp.serializer=" + BertSerializer.NAME)
public final class BertSerializer implements Serializer {
    static final String NAME = "bert";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public int rawSocketId() {
        return 0;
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
        return new TermWriter(true);
    }
}
