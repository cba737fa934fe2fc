package io.patchbay.management.rest.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.session.Identity;
import io.patchbay.support.crypto.RandomSecrets;
import io.patchbay.support.disk.PrivateFiles;
import io.patchbay.wamp.Dict;

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Authenticates the operating system account that runs the router by a random bearer token in
 * {@code data/admin-token}, which only that account can read. The token is replaced at every
 * activation and is accepted only from this host. Its holder is unrestricted, because the account
 * can already change the realm file and deploy code. Thread-safe.
 */
@Component(service = LocalLogin.class, immediate = true)
public final class LocalLogin {
    private static final Logger LOG = LoggerFactory.getLogger(LocalLogin.class);
    private static final int TOKEN_BYTES = 32;

    private final Path file;
    private final byte[] authorization;
    private final Identity identity =
            new Identity(
                    System.getProperty("user.name"),
                    Identity.TRUSTED,
                    "local-token",
                    "patchbay",
                    Dict.EMPTY);

    @Activate
    public LocalLogin(BundleContext bundle) {
        this(Path.of(Objects.requireNonNullElse(bundle.getProperty("patchbay.base"), ".")));
    }

    LocalLogin(Path base) {
        String token = RandomSecrets.base64Url(TOKEN_BYTES);
        this.authorization = ("Bearer " + token).getBytes(UTF_8);
        this.file = base.resolve("data/admin-token");
        try {
            PrivateFiles.writeAtomically(file, (token + "\n").getBytes(UTF_8));
        } catch (IOException e) {
            LOG.warn(
                    "Cannot write {}; the command line needs --admin-user: {}", file, e.toString());
        }
    }

    @Deactivate
    void deactivate() throws IOException {
        Files.deleteIfExists(file);
    }

    /**
     * Returns the identity of the router's account if the request has the token and comes from this
     * host.
     */
    Optional<Identity> authenticate(HttpRequest request) {
        List<String> headers = request.header("authorization");
        boolean isOwner =
                headers.size() == 1
                        && MessageDigest.isEqual(authorization, headers.getFirst().getBytes(UTF_8))
                        && isFromThisHost(request);
        return isOwner ? Optional.of(identity) : Optional.empty();
    }

    /** Returns whether the client has an address of this host, or none. */
    public static boolean isFromThisHost(HttpRequest request) {
        return request.connection().address().map(LocalLogin::isLocal).orElse(true);
    }

    private static boolean isLocal(InetAddress address) {
        try {
            return address.isLoopbackAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            return false;
        }
    }
}
