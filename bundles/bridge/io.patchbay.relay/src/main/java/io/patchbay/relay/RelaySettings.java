package io.patchbay.relay;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsCheck;
import io.patchbay.api.config.SettingsFile;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The relays that a file declares. */
@SettingsFile(pid = RelayComponent.PID)
@Description("Relays to remote routers. Management calls can also create relays.")
record RelaySettings(
        @Setting(key = "relay.*")
                @Description(
                        "The settings of each relay, such as `relay.core.endpoint ="
                                + " core.example.com:18085`. See docs/guides/relay.md.")
                Map<String, String> keys)
        implements SettingsCheck {

    @Override
    public List<String> check(Path base) {
        RelayComponent.newRepository(base)
                .parseAll(RelayComponent.FILE, "relay.", RelayConfigParser.parse(keys));
        return List.of();
    }
}
