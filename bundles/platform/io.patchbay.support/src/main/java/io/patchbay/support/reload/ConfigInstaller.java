package io.patchbay.support.reload;

import io.patchbay.api.config.ComponentConfig;

import org.osgi.annotation.bundle.Header;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Hashtable;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Passes the files {@code <pid>.cfg} and {@code <pid>-<name>.cfg} to Configuration Admin. As the
 * activator of this bundle, it loads them before any component starts; the deployer passes it the
 * later changes. Felix File Install would take quadratic time in the number of keys.
 */
@Header(name = Constants.BUNDLE_ACTIVATOR, value = "${@class}")
public final class ConfigInstaller implements BundleActivator {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigInstaller.class);
    private static final Pattern FILE_NAME = Pattern.compile("([^.][^-~]*)(?:[-~](.*))?\\.cfg");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^}]+)}");

    /** Lets any bundle have a configuration, also a new version of its first user. */
    private static final String ANY_LOCATION = "?";

    @Override
    public void start(BundleContext context) {
        var configurations =
                context.getService(context.getServiceReference(ConfigurationAdmin.class));
        Path base = LiveSettings.baseDirectory(context).toAbsolutePath();
        new DirectoryWatch(base.resolve("etc")).poll(file -> apply(configurations, file));
    }

    @Override
    public void stop(BundleContext context) {}

    /**
     * Creates, updates or deletes the configuration of a file. Ignores files of other types, and
     * logs a failure. The launcher has read the file in the same way, and reports it if it is
     * invalid. Blocks.
     */
    public static void apply(ConfigurationAdmin configurations, Path file) {
        Matcher name = FILE_NAME.matcher(String.valueOf(file.getFileName()));
        if (!name.matches()) {
            return;
        }
        String uri = file.toFile().toURI().toString();
        try {
            // A broken symbolic link is an error, not a deletion.
            if (Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
                delete(configurations, uri);
                return;
            }
            Hashtable<String, Object> properties = read(file);
            properties.put(ComponentConfig.FILE, uri);
            Configuration configuration =
                    name.group(2) == null
                            ? configurations.getConfiguration(name.group(1), ANY_LOCATION)
                            : configurations.getFactoryConfiguration(
                                    name.group(1), name.group(2), ANY_LOCATION);
            configuration.updateIfDifferent(properties);
        } catch (IOException | InvalidSyntaxException | RuntimeException e) {
            LOG.error("Failed to apply {}", file, e);
        }
    }

    private static Hashtable<String, Object> read(Path file) {
        var properties = new Hashtable<String, Object>();
        for (var entry : ComponentConfig.loadCfg(file).entrySet()) {
            Matcher placeholders = PLACEHOLDER.matcher(entry.getValue());
            properties.put(
                    entry.getKey(),
                    placeholders.replaceAll(
                            it -> Matcher.quoteReplacement(System.getProperty(it.group(1), ""))));
        }
        return properties;
    }

    private static void delete(ConfigurationAdmin configurations, String uri)
            throws IOException, InvalidSyntaxException {
        Configuration[] all = configurations.listConfigurations(null);
        for (Configuration each : Objects.requireNonNullElse(all, new Configuration[0])) {
            if (uri.equals(each.getProperties().get(ComponentConfig.FILE))) {
                each.delete();
            }
        }
    }
}
