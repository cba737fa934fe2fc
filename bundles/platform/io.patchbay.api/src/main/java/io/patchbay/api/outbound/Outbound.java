package io.patchbay.api.outbound;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.SecretProvider;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Optional;

/**
 * The OSGi service that opens connections to other systems. It is available for as long as the node
 * runs. Thread-safe.
 *
 * <pre>{@code
 * record AcmeSettings(@Setting(key = "url") URI url, ConnectionSettings connection) {}
 *
 * public void validateSettings(ConfigReader settings) {
 *     outbound.validate(settings);
 * }
 *
 * public BrokerConnection open(String name, ConfigReader reader) {
 *     var settings = SettingsBinder.bind(AcmeSettings.class, reader);
 *     OutboundClient client = outbound.open("link " + name, settings.connection());
 *     return new AcmeConnection(settings.url(), client);
 * }
 * }</pre>
 */
@ProviderType
public interface Outbound {
    /**
     * Returns a client, which the caller must close. Neither connects nor blocks. While a file or
     * secret has never been usable, the node reports a problem and the client's operations fail
     * with {@link OutboundException.Reason#CREDENTIALS}.
     *
     * @param name identifies the client in logs, metrics and problems, such as {@code link orders}
     */
    OutboundClient open(String name, ConnectionSettings settings);

    /**
     * Like {@link ConnectionSettings#read}, but also checks the PEM files. Blocks on file I/O.
     *
     * @throws ConfigException if a setting or file is invalid
     */
    ConnectionSettings validate(ConfigReader settings);

    /**
     * Replaces the references in a configured text: {@code $[secret:NAME]} for a file in {@code
     * etc/secrets}, {@code $[file:PATH]}, {@code $[env:NAME]}, and those of {@link
     * SecretProvider}s. Never pass text that a client controls. Blocks on file I/O.
     *
     * @return the text, or empty if one of its secrets is unavailable
     */
    Optional<String> resolveSecrets(String text);
}
