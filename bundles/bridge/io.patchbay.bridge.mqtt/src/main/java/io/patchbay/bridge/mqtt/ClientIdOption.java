package io.patchbay.bridge.mqtt;

import static io.patchbay.api.config.SettingsBinder.require;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsBinder;

import java.util.Optional;

/** The option of sinks and sources that identifies their session. */
record ClientIdOption(
        @Setting(key = "client_id") @Description("Exact client ID. If empty, one is generated.")
                Optional<String> exact) {
    ClientIdOption {
        MqttStringValidator.requireValid(exact, "client_id");
        require(exact.stream().noneMatch(String::isEmpty), "client_id", "a non-empty client ID");
    }

    static Optional<String> read(ConfigReader options) {
        return SettingsBinder.bind(ClientIdOption.class, options).exact;
    }
}
