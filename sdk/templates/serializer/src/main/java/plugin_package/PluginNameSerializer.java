package plugin_package;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;

import org.osgi.service.component.annotations.Component;

/** The serializer for the WebSocket subprotocol {@code wamp.2.plugin-name}. */
@Component(immediate = true)
public final class PluginNameSerializer implements Serializer {
    @Override
    public String name() {
        return "plugin-name";
    }

    /** Returns 0, so RawSocket clients cannot select this serializer. */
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
        return new TlvReader();
    }

    @Override
    public ValueWriter newWriter() {
        return new TlvWriter();
    }
}
