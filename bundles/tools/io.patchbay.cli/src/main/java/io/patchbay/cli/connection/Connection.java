package io.patchbay.cli.connection;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.internal.MasterRealm;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.ExitCode;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Option;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/**
 * Resolves the connection options of a command. The command line takes precedence over the context,
 * and a context without URLs selects the local router.
 */
public final class Connection {
    public static final Option CONTEXT =
            Option.of(
                    "--context",
                    "NAME",
                    "Saved context to use. Default: $PATCHBAY_CONTEXT, or the selected one.");
    public static final Option REALM =
            Option.of("-r --realm", "REALM", "Realm URI, or master for the master realm.")
                    .withDefault("realm1");
    public static final Option URL =
            Option.of(
                    "--url",
                    "URL",
                    "WAMP router: ws://, wss://, or rs:// and rss:// for RawSocket. Default: the local router.");
    public static final Option USER =
            Option.of("-u --user", "NAME", "Authentication ID in the realm. Default: anonymous.");
    public static final Option PASSWORD_FILE =
            Option.of(
                    "--password-file",
                    "FILE",
                    "File with the user's password or ticket; - for standard input. Default: $PATCHBAY_PASSWORD, or a prompt.");
    public static final Option KEY_FILE =
            Option.of(
                    "--key-file",
                    "FILE",
                    "File with an Ed25519 private key in hexadecimal, for cryptosign.");
    public static final Option AUTH_METHOD =
            Option.of(
                    "--auth-method",
                    "METHOD",
                    "Offer only this method: wampcra, password, ticket, oauth2, jwt, cryptosign, tls, trust, anonymous, or a plug-in's method that takes the password as it is.");
    public static final Option ADMIN_URL =
            Option.of("--admin-url", "URL", "Admin API of a router. Default: the local router.");
    public static final Option ADMIN_USER =
            Option.of(
                    "--admin-user",
                    "NAME",
                    "User of the master realm. The account that runs the local router needs none.");
    public static final Option ADMIN_REALM =
            Option.of(
                    "--admin-realm",
                    "REALM",
                    "Realm in which a tenant's administrator logs in, instead of the master realm.");
    public static final Option ADMIN_PASSWORD_FILE =
            Option.of(
                    "--admin-password-file",
                    "FILE",
                    "File with that user's password; - for standard input. Default: $PATCHBAY_ADMIN_PASSWORD, or a prompt.");
    public static final Option ADMIN_TOKEN_FILE =
            Option.of(
                    "--admin-token-file",
                    "FILE",
                    "File with a ticket or access token of the master realm.");
    public static final Option TLS_CA =
            Option.of("--tls-ca", "FILE", "PEM file with the certificates to trust.");
    public static final Option TLS_CERT =
            Option.of("--tls-cert", "FILE", "PEM file with a client certificate.");
    public static final Option TLS_KEY =
            Option.of("--tls-key", "FILE", "PEM file with the key of the client certificate.");
    public static final Option TIMEOUT =
            Option.of("--timeout", "DURATION", "Time to wait for a response; 0 for no limit.")
                    .withDefault("60s");

    public static final List<Option> WAMP_OPTIONS =
            List.of(
                    CONTEXT,
                    LocalInstance.NODE,
                    URL,
                    USER,
                    PASSWORD_FILE,
                    KEY_FILE,
                    AUTH_METHOD,
                    TLS_CA,
                    TLS_CERT,
                    TLS_KEY);
    public static final List<Option> ADMIN_OPTIONS =
            List.of(
                    CONTEXT,
                    LocalInstance.NODE,
                    ADMIN_URL,
                    ADMIN_USER,
                    ADMIN_REALM,
                    ADMIN_PASSWORD_FILE,
                    ADMIN_TOKEN_FILE,
                    TLS_CA,
                    TLS_CERT,
                    TLS_KEY);

    private final Invocation invocation;
    private final String contextName;
    private final Map<String, @Nullable Object> context;
    private final Map<Option, String> secrets = new HashMap<>();

    /**
     * Ignores the default context if the command line names a router, which must not receive the
     * context's credentials.
     */
    public Connection(Invocation invocation) throws IOException {
        this(invocation, Stream.of(URL, ADMIN_URL, LocalInstance.NODE).anyMatch(invocation::has));
    }

    private Connection(Invocation invocation, boolean ignoresDefaultContext) throws IOException {
        this.invocation = invocation;
        var contexts = new Contexts(invocation.environment());
        String defaultContext =
                invocation.environment().variable("PATCHBAY_CONTEXT").orElse(contexts.selected());
        this.contextName =
                invocation
                        .find(CONTEXT)
                        .orElse(ignoresDefaultContext ? Contexts.LOCAL : defaultContext);
        this.context = contexts.get(contextName);
    }

    /** Returns the connection of a command that always concerns the local router. */
    public static Connection local(Invocation invocation) throws IOException {
        return new Connection(invocation, true);
    }

    static String key(Option option) {
        return option.name().substring("--".length());
    }

    /** Returns the value from the command line, the context or the option's default. */
    public Optional<String> find(Option option) {
        return !invocation.has(option) && context.get(key(option)) instanceof String saved
                ? Optional.of(saved)
                : invocation.find(option);
    }

    public String realm() {
        return (invocation.has(REALM) ? find(REALM) : find(ADMIN_REALM).or(() -> find(REALM)))
                .map(MasterRealm::resolveAlias)
                .orElseThrow();
    }

    public LocalInstance localInstance() {
        return LocalInstance.of(invocation.environment(), find(LocalInstance.NODE));
    }

    /**
     * Returns the URL in an option, or else the local router's first endpoint of the given kinds.
     */
    public URI url(Option option, String... kinds) throws IOException {
        Optional<String> configured = find(option);
        if (configured.isEmpty()
                && (context.containsKey(key(URL)) || context.containsKey(key(ADMIN_URL)))) {
            // Falling back to the local router would change the wrong one.
            throw CommandException.usage("context " + contextName + " has no " + option.name());
        }
        return parseUrl(
                option,
                configured.isPresent() ? configured.get() : localInstance().url(option, kinds));
    }

    static URI parseUrl(Option option, String text) {
        List<String> schemes =
                option.equals(URL) ? List.of("ws", "wss", "rs", "rss") : List.of("http", "https");
        try {
            var url = new URI(text);
            if (schemes.contains(String.valueOf(url.getScheme()))
                    && url.getHost() != null
                    && url.getUserInfo() == null
                    && url.getFragment() == null
                    && url.getPort() <= 65_535) {
                return url;
            }
        } catch (URISyntaxException e) {
            // reported below, without the text, which may contain a password
        }
        throw CommandException.usage(
                option.name()
                        + ": expected a URL without credentials and with one of the schemes "
                        + String.join(", ", schemes));
    }

    /** Returns a secret from the file that an option names, an environment variable or a prompt. */
    public String secret(Option fileOption, String variable, String prompt) throws IOException {
        String secret = secrets.get(fileOption);
        if (secret == null) {
            secret = readSecret(fileOption, variable, prompt);
            secrets.put(fileOption, secret);
        }
        return secret;
    }

    private String readSecret(Option fileOption, String variable, String prompt)
            throws IOException {
        Optional<String> file = find(fileOption);
        if (file.isPresent()) {
            return invocation.terminal().readSecret(file.get());
        }
        String missing = "a password is required; use " + fileOption.name() + " or set " + variable;
        return invocation
                .environment()
                .variable(variable)
                .or(() -> invocation.terminal().promptSecret(prompt))
                .orElseThrow(() -> CommandException.usage(missing));
    }

    /** Returns the TLS context for a URL, or empty if its scheme does not use TLS. */
    public Optional<SSLContext> tls(URI url) throws IOException {
        if (!List.of("https", "wss", "rss").contains(url.getScheme())) {
            return Optional.empty();
        }
        if (find(TLS_CERT).isPresent() != find(TLS_KEY).isPresent()) {
            throw CommandException.usage("--tls-cert and --tls-key must be used together");
        }
        var files =
                new ClientTlsFiles(
                        find(TLS_CA).map(Path::of).or(() -> pinnedCertificate(url)),
                        find(TLS_CERT).map(Path::of),
                        find(TLS_KEY).map(Path::of));
        Optional<SSLContext> custom =
                files.createContext(ConfigReader.of("the TLS configuration", Map.of()));
        try {
            return custom.isPresent() ? custom : Optional.of(SSLContext.getDefault());
        } catch (GeneralSecurityException e) {
            throw new IOException("TLS is unavailable: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the certificate file that identifies the local admin listener, whose URL has an
     * address instead of a name of the certificate.
     */
    public Optional<Path> pinnedCertificate(URI url) {
        return url.getScheme().equals("https") && find(ADMIN_URL).isEmpty()
                ? localInstance().adminCertificate(invocation.environment())
                : Optional.empty();
    }

    /** Describes a failure to connect. */
    public static CommandException unreachable(URI url, Throwable cause) {
        String reason =
                cause instanceof UnknownHostException
                                || Stream.iterate(cause, Objects::nonNull, Throwable::getCause)
                                        .anyMatch(UnresolvedAddressException.class::isInstance)
                        ? "unknown host"
                        : Objects.requireNonNullElse(
                                cause.getMessage(),
                                cause instanceof ConnectException
                                        ? "Connection refused"
                                        : cause.toString());
        String hint = cause instanceof SSLException ? tlsHint(cause) : "";
        return new CommandException(
                ExitCode.UNREACHABLE, "cannot reach " + url + ": " + reason, hint);
    }

    private static String tlsHint(Throwable failure) {
        boolean isUntrusted =
                Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .anyMatch(GeneralSecurityException.class::isInstance);
        return isUntrusted
                ? "Use --tls-ca for a private CA, and a URL with a host name of the certificate."
                : "If the port does not use TLS, use the scheme ws, rs or http. If it requires a client certificate, use --tls-cert.";
    }
}
