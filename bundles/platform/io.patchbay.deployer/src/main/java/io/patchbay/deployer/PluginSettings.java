package io.patchbay.deployer;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.config.SettingsFile;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Validates the configuration of plug-ins against their {@link SettingsFile} records, because the
 * public API has no way to report a rejected file.
 */
record PluginSettings(BundleContext context, ConfigurationAdmin configurations, Path base) {
    private static final Logger LOG = LoggerFactory.getLogger(PluginSettings.class);

    /** Returns the errors by file name. Runs the constructors of the records. */
    Map<String, String> findErrors(List<Bundle> plugins) {
        var errors = new HashMap<String, String>();
        for (Bundle plugin : plugins) {
            try {
                for (BundleCapability declaration :
                        plugin.adapt(BundleRevision.class)
                                .getDeclaredCapabilities(SettingsFile.NAMESPACE)) {
                    Map<String, Object> attributes = declaration.getAttributes();
                    String pid = String.valueOf(attributes.get(SettingsFile.NAMESPACE));
                    Class<?> type = plugin.loadClass(String.valueOf(attributes.get("record")));
                    validate(pid, type.asSubclass(Record.class), errors);
                }
            } catch (Exception | LinkageError e) {
                LOG.debug("Cannot validate the settings of bundle {}", plugin.getSymbolicName(), e);
            }
        }
        return errors;
    }

    private void validate(String pid, Class<? extends Record> type, Map<String, String> errors)
            throws IOException, InvalidSyntaxException {
        Configuration[] files =
                configurations.listConfigurations(
                        "(|(service.pid=%s)(service.factoryPid=%s))".formatted(pid, pid));
        var reader = context.getServiceReference(ConfigurationAdmin.class);
        for (Configuration file : files == null ? new Configuration[0] : files) {
            Map<String, Object> properties =
                    FrameworkUtil.asMap(file.getProcessedProperties(reader));
            try {
                SettingsBinder.bind(type, pid, properties, base);
            } catch (ConfigException e) {
                errors.put(ComponentConfig.source(pid, properties), e.getMessage());
            }
        }
    }
}
