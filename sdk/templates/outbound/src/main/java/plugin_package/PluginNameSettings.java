package plugin_package;

import static io.patchbay.api.config.SettingsBinder.require;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;

import java.nio.file.Path;

/** The settings of a link. The router validates them, and the console builds its form from them. */
record PluginNameSettings(
        @Setting(key = "directory") @Description("Absolute path of the spool directory.")
                Path directory) {
    PluginNameSettings {
        require(directory.isAbsolute(), "directory", "an absolute path");
    }
}
