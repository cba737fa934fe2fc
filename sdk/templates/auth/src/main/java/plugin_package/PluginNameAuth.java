package plugin_package;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.auth.PlainSecretExchange;
import io.patchbay.api.auth.WampAuthMethod;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.Uri;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Modified;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Authenticates the users of a realm by API key. The configuration maps {@code
 * key.<username>@<realm>} to the SHA-256 digest of that user's key. There are no keys by default.
 */
@Component(immediate = true, configurationPid = PluginNameAuth.PID)
@WampAuthMethod(method = PluginNameAuth.METHOD)
public final class PluginNameAuth implements AuthMethod {
    static final String METHOD = "plugin-name";

    /** The name of the configuration file in {@code etc/}, without {@code .cfg}. */
    static final String PID = "plugin_package";

    private static final Logger LOG = LoggerFactory.getLogger(PluginNameAuth.class);
    private static final byte[] DUMMY_DIGEST = new byte[32];

    /** Replaced on the configuration thread and read on all event loops. */
    private volatile Map<String, byte[]> digests;

    @Activate
    public PluginNameAuth(Map<String, Object> properties) {
        digests = readDigests(properties);
    }

    @Modified
    void reconfigure(Map<String, Object> properties) {
        try {
            digests = readDigests(properties);
        } catch (ConfigException e) {
            LOG.error("{}; keeping the previous keys", e.getMessage());
        }
    }

    private static Map<String, byte[]> readDigests(Map<String, Object> properties) {
        var digests = new HashMap<String, byte[]>();
        SettingsBinder.bind(PluginNameSettings.class, properties)
                .digests()
                .forEach((user, digest) -> digests.put(user, HexFormat.of().parseHex(digest)));
        return Map.copyOf(digests);
    }

    /** Requires TLS or a local client, because the key is sent in clear text. */
    @Override
    public boolean supports(Uri realm, ConnectionInfo connection) {
        return connection.secure()
                || (connection.remote() instanceof InetSocketAddress remote
                        && remote.getAddress().isLoopbackAddress());
    }

    /** Runs on an event loop. To call an external service, return a stage that completes later. */
    @Override
    public AuthExchange begin(AuthRequest request) {
        return new PlainSecretExchange(
                key -> CompletableFuture.completedStage(verify(request, key)));
    }

    /** Does the same work for unknown users, so that clients cannot enumerate usernames. */
    private AuthOutcome verify(AuthRequest request, String key) {
        String user = request.principal().username() + "@" + request.realm();
        byte[] expected = digests.getOrDefault(user, DUMMY_DIGEST);
        return MessageDigest.isEqual(sha256(key), expected)
                ? new AuthOutcome.Accepted(request.principal().identity(METHOD))
                : new AuthOutcome.Rejected();
    }

    static byte[] sha256(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform supports SHA-256", e);
        }
    }
}
