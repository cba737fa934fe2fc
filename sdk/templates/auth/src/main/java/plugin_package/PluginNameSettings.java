package plugin_package;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.config.SettingsFile;

import java.util.Map;

/** The settings in {@code etc/plugin_package.cfg}. */
@SettingsFile(pid = PluginNameAuth.PID)
record PluginNameSettings(
        @Setting(key = "key.*")
                @Description("The SHA-256 digest of the key of `<username>@<realm>`.")
                Map<String, String> digests) {

    PluginNameSettings {
        for (var digest : digests.entrySet()) {
            SettingsBinder.require(
                    digest.getValue().matches("\\p{XDigit}{64}"),
                    "key." + digest.getKey(),
                    "a SHA-256 digest in hexadecimal");
        }
    }
}
