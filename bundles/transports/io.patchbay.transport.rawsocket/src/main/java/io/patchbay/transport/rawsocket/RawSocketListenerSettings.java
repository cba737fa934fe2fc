package io.patchbay.transport.rawsocket;

import static io.patchbay.api.config.SettingsBinder.require;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.net.ListenerOptions;

/** The settings of one RawSocket listener. */
@SettingsFile(pid = RawSocketTransport.PID, instances = SettingsFile.Instances.ONE_OR_MORE)
@Description("WAMP over RawSocket. Each file defines one listener.")
record RawSocketListenerSettings(
        @Setting(key = "host", byDefault = "0.0.0.0") @Description("Address to listen on.")
                String host,
        @Setting(key = "port", byDefault = "18082", min = "-1", max = "65535")
                @Description("TCP port. 0 selects a free port, which is logged; -1 disables TCP.")
                int port,
        ListenerOptions listener,
        RawSocketSettings connection) {

    RawSocketListenerSettings {
        listener.requireSocket(port);
        require(
                Integer.bitCount(connection.messageLimitBytes()) == 1,
                "message.limit",
                "a power of two from 512B to 16MiB");
    }
}
