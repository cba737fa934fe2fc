package plugin_package;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;

/** The settings in {@code etc/plugin_package.cfg}. */
@SettingsFile(pid = PluginNameService.PID)
record PluginNameSettings(
        @Setting(key = "realm", byDefault = "realm1")
                @Description("The realm in which the service registers its procedure.")
                String realm) {}
