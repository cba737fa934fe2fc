package io.patchbay.net.outbound;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.internal.NodePaths;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.OutboundException;
import io.patchbay.api.outbound.OutboundException.Reason;
import io.patchbay.pki.CertificateExpiry;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.reload.FileWatch;
import io.patchbay.support.spec.SecretReferences;
import io.patchbay.wamp.format.LetterCase;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * The latest valid files and secrets of one client. {@link #reload} and {@link #problem} are
 * confined to the reloading thread; everything else is thread-safe and non-blocking.
 */
final class LiveCredentials {
    private static final Logger LOG = LoggerFactory.getLogger(LiveCredentials.class);

    /** The loaded files, and the settings with their secrets resolved. */
    record Snapshot(ClientTls tls, ConnectionSettings settings, @Nullable HttpProxy proxy) {}

    private final String name;
    private final ConnectionSettings configured;
    private final Path base;
    private final SecretReferences secrets;
    private final Executor reloader;
    private final FileWatch files;
    private final Map<String, CompletableFuture<String>> furtherSecrets = new ConcurrentHashMap<>();
    private volatile CompletableFuture<Snapshot> snapshot = new CompletableFuture<>();
    private volatile @Nullable ClientTls tls;
    private @Nullable ConnectionSettings resolved;
    private @Nullable HttpProxy proxy;
    private @Nullable String fileError;
    private @Nullable String secretError;

    LiveCredentials(
            String name,
            ConnectionSettings settings,
            Path base,
            SecretReferences secrets,
            Executor reloader) {
        this.name = name;
        this.configured = settings;
        this.base = base;
        this.secrets = secrets;
        this.reloader = reloader;
        this.files =
                new FileWatch(
                        Stream.of(settings.caFile(), settings.certificateFile(), settings.keyFile())
                                .flatMap(Optional::stream)
                                .map(file -> NodePaths.resolve(base, file))
                                .toList());
        reloader.execute(this::reload);
    }

    String name() {
        return name;
    }

    /** Completes after the first load, and fails while a file or secret has never been valid. */
    CompletableFuture<Snapshot> snapshot() {
        return snapshot;
    }

    CompletableFuture<String> secret(String text) {
        if (!text.contains("$[")) {
            return CompletableFuture.completedFuture(text);
        }
        CompletableFuture<String> value = furtherSecrets.get(text);
        if (value == null) {
            value = furtherSecrets.computeIfAbsent(text, unused -> new CompletableFuture<>());
            reloader.execute(this::reload);
        }
        return value.copy();
    }

    Map<String, Instant> expiries() {
        ClientTls current = tls;
        return current == null ? Map.of() : current.expiries();
    }

    void reload() {
        reloadFiles();
        reloadSettings();
        ClientTls current = tls;
        if (current == null || resolved == null) {
            snapshot = fail(snapshot, String.valueOf(current == null ? fileError : secretError));
        } else {
            snapshot = complete(snapshot, new Snapshot(current, resolved, proxy));
        }
        furtherSecrets.forEach(this::reloadSecret);
    }

    private void reloadFiles() {
        ClientTls previous = tls;
        if (!files.hasChanged() && previous != null && fileError == null) {
            return;
        }
        try {
            ClientTls next = ClientTls.load(configured, base);
            if (previous != null && previous.isCurrent() && !next.isCurrent()) {
                fileError = "a new certificate has expired or is not yet valid";
                return;
            }
            if (previous != null) {
                LOG.info("Reloaded the outbound TLS files of {}", name);
            }
            tls = next;
            fileError = null;
        } catch (ClientTls.InvalidFileException e) {
            fileError = e.key() + " cannot be used: " + e.getMessage();
        }
    }

    private void reloadSettings() {
        ConnectionSettings.OAuth oauth = configured.oauth();
        try {
            var headers = new HashMap<String, String>();
            configured
                    .headers()
                    .forEach(
                            (header, value) ->
                                    headers.put(LetterCase.lower(header), resolve(value).strip()));
            var next =
                    new ConnectionSettings(
                            configured.caFile(),
                            configured.certificateFile(),
                            configured.keyFile(),
                            headers,
                            new ConnectionSettings.OAuth(
                                    oauth.tokenUrl().map(this::resolve),
                                    oauth.clientId().map(this::resolve),
                                    oauth.clientSecret().map(this::resolve),
                                    oauth.scope().map(this::resolve),
                                    oauth.audience().map(this::resolve)),
                            configured.proxy().map(this::resolve),
                            configured.connectTimeout(),
                            configured.timeout());
            proxy = next.proxy().map(HttpProxy::parse).orElse(null);
            resolved = next;
            secretError = null;
        } catch (ConfigException e) {
            secretError = e.getMessage();
        }
    }

    private void reloadSecret(String text, CompletableFuture<String> value) {
        try {
            furtherSecrets.put(text, complete(value, resolve(text)));
        } catch (ConfigException e) {
            secretError = e.getMessage();
            if (value.state() != CompletableFuture.State.SUCCESS) {
                furtherSecrets.put(text, fail(value, e.getMessage()));
            }
        }
    }

    private String resolve(String text) {
        return secrets.resolve(text)
                .orElseThrow(
                        () ->
                                new ConfigException(
                                        "a secret was not found: "
                                                + SecretReferences.referencesIn(text)));
    }

    /** Completes the future that callers wait for, and returns the one for later callers. */
    private static <T> CompletableFuture<T> complete(CompletableFuture<T> previous, T value) {
        previous.complete(value);
        return CompletableFuture.completedFuture(value);
    }

    private static <T> CompletableFuture<T> fail(CompletableFuture<T> previous, String message) {
        var failure = new OutboundException(Reason.CREDENTIALS, message, null, true);
        previous.completeExceptionally(failure);
        return CompletableFuture.failedFuture(failure);
    }

    /** Returns the message of the problem of one kind, if the client has it. */
    Optional<String> problem(ProblemKind kind) {
        String message =
                switch (kind) {
                    case CERTIFICATE_REJECTED -> fileError;
                    case SECRET_UNAVAILABLE -> secretError;
                    case CERTIFICATE_EXPIRING -> expiryWarning();
                    default -> null;
                };
        return Optional.ofNullable(message).map(text -> name + ": " + text);
    }

    private @Nullable String expiryWarning() {
        Map<String, Instant> expiries = expiries();
        if (expiries.isEmpty()) {
            return null;
        }
        var first = Collections.min(expiries.entrySet(), Map.Entry.comparingByValue());
        if (!CertificateExpiry.isNear(first.getValue())) {
            return null;
        }
        String verb = first.getValue().isBefore(Instant.now()) ? "expired" : "expires";
        return "the %s certificate %s at %s".formatted(first.getKey(), verb, first.getValue());
    }
}
