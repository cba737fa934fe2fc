package io.patchbay.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.ExitCode;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.connection.Connection;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.json.JsonValues;
import io.patchbay.pki.Pem;
import io.patchbay.support.http.PercentEncoding;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpRetryException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;

/**
 * Sends requests to the admin API. Uses {@link HttpURLConnection}, which starts several times
 * faster than the JDK's newer client.
 */
public final class AdminClient {
    private static final int CONNECT_TIMEOUT_MS = 10_000;

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(10);

    private final Invocation invocation;
    private final Connection connection;
    private final URI url;
    private final Optional<SSLContext> tls;
    private final Optional<String> authorization;
    private final int timeoutMs;

    /** A request body that the router parses as YAML. */
    record Yaml(String text) {}

    private record Response(int status, @Nullable Object body) {}

    AdminClient(Invocation invocation, Connection connection) throws IOException {
        this(invocation, connection, invocation.getDuration(Connection.TIMEOUT), true);
    }

    private AdminClient(
            Invocation invocation, Connection connection, Duration timeout, boolean logsIn)
            throws IOException {
        this.invocation = invocation;
        this.connection = connection;
        this.url = connection.url(Connection.ADMIN_URL, "admin");
        this.tls = connection.tls(url);
        this.authorization = logsIn ? authorization() : readableLocalToken();
        this.timeoutMs = (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE);
    }

    /**
     * Requests a path of the local router that needs no login, and returns the parsed response
     * whatever its status.
     *
     * @throws CommandException if the router is unreachable
     */
    public static @Nullable Object probe(Invocation invocation, String path) throws IOException {
        var client =
                new AdminClient(invocation, Connection.local(invocation), PROBE_TIMEOUT, false);
        return client.request("GET", path, null).body();
    }

    private Optional<String> readableLocalToken() {
        try {
            return Optional.of("Bearer " + connection.localInstance().adminToken());
        } catch (CommandException e) {
            return Optional.empty(); // another account gets no details
        }
    }

    /** Sends the local token only to the URL that the local router has recorded. */
    private Optional<String> authorization() throws IOException {
        Optional<String> user = connection.find(Connection.ADMIN_USER);
        if (user.isPresent()) {
            String password =
                    connection.secret(
                            Connection.ADMIN_PASSWORD_FILE,
                            "PATCHBAY_ADMIN_PASSWORD",
                            "Password of " + user.get());
            return Optional.of(
                    "Basic "
                            + Base64.getEncoder()
                                    .encodeToString((user.get() + ":" + password).getBytes(UTF_8)));
        } else if (connection.find(Connection.ADMIN_TOKEN_FILE).isPresent()) {
            return Optional.of("Bearer " + connection.secret(Connection.ADMIN_TOKEN_FILE, "", ""));
        }
        return connection.find(Connection.ADMIN_URL).isEmpty()
                ? Optional.of("Bearer " + connection.localInstance().adminToken())
                : Optional.empty();
    }

    @Nullable Object get(String path) throws IOException {
        return send("GET", path, null);
    }

    /**
     * Calls a management procedure that has no path of its own, on the given node if there is one,
     * and returns its first result.
     */
    @Nullable Object callOn(Optional<String> node, String procedure, Object... arguments)
            throws IOException {
        Map<String, String> keywords = node.map(name -> Map.of("node", name)).orElse(Map.of());
        Object result =
                send(
                        "POST",
                        "/services/call",
                        Map.of(
                                "procedure",
                                procedure,
                                "args",
                                List.of(arguments),
                                "kwargs",
                                keywords));
        List<?> results = JsonValues.asArray(JsonValues.get(result, "args"));
        return results.isEmpty() ? null : results.getFirst();
    }

    /**
     * Sends a request and returns the parsed response, or {@code null} if it is empty.
     *
     * @param body a JSON value, the bytes of a jar, a {@link Yaml} document, or {@code null}
     * @throws CommandException if the router is unreachable or responds with an error
     */
    @Nullable Object send(String method, String path, @Nullable Object body) throws IOException {
        Response response = request(method, path, body);
        if (response.status() >= 300) {
            throw error(response.status(), response.body());
        }
        return response.body();
    }

    private Response request(String method, String path, @Nullable Object body) throws IOException {
        URI target = URI.create(url.toString().replaceFirst("/$", "") + path);
        var http = (HttpURLConnection) target.toURL().openConnection(Proxy.NO_PROXY);
        if (http instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(tls.orElseThrow().getSocketFactory());
            connection
                    .pinnedCertificate(url)
                    .ifPresent(
                            file ->
                                    https.setHostnameVerifier(
                                            (host, session) -> hasCertificate(session, file)));
        }
        http.setRequestMethod(method);
        http.setInstanceFollowRedirects(false);
        http.setConnectTimeout(CONNECT_TIMEOUT_MS);
        http.setReadTimeout(timeoutMs);
        http.setRequestProperty("Accept", "application/json");
        connection
                .find(Connection.ADMIN_REALM)
                .ifPresent(realm -> http.setRequestProperty("X-Patchbay-Realm", realm));
        authorization.ifPresent(value -> http.setRequestProperty("Authorization", value));
        http.setRequestProperty(
                "Content-Type",
                switch (body) {
                    case byte[] jar -> "application/java-archive";
                    case Yaml yaml -> "application/yaml";
                    case null, default -> "application/json";
                });
        byte[] content =
                switch (body) {
                    case null -> new byte[0];
                    case byte[] jar -> jar;
                    case Yaml yaml -> yaml.text().getBytes(UTF_8);
                    default -> Json.write(body);
                };
        if (!method.equals("GET")) {
            // Streaming also prevents the JDK from silently repeating a failed request.
            http.setDoOutput(true);
            http.setFixedLengthStreamingMode(content.length);
        }
        try {
            http.connect();
        } catch (IOException e) {
            throw Connection.unreachable(url, e);
        }
        try {
            return exchange(http, content);
        } catch (HttpRetryException e) {
            throw error(e.responseCode(), null); // how the JDK reports 401 for a streamed request
        } catch (IOException e) {
            throw new CommandException(
                    ExitCode.UNREACHABLE,
                    "no response from " + url + ": " + e.getMessage(),
                    http.getDoOutput() ? "The request may have taken effect." : "");
        }
    }

    private static boolean hasCertificate(SSLSession session, Path file) {
        try {
            return session.getPeerCertificates()[0].equals(Pem.readCertificates(file)[0]);
        } catch (IOException | GeneralSecurityException e) {
            return false;
        }
    }

    private Response exchange(HttpURLConnection http, byte[] content) throws IOException {
        if (http.getDoOutput()) {
            try (OutputStream out = http.getOutputStream()) {
                out.write(content);
            }
        }
        int status = http.getResponseCode();
        Optional.ofNullable(http.getHeaderField("X-Patchbay-Unanswered"))
                .map(PercentEncoding::decode)
                .ifPresent(invocation::reportUnanswered);
        byte[] response;
        try (InputStream in = status < 400 ? http.getInputStream() : http.getErrorStream()) {
            response = in == null ? new byte[0] : in.readAllBytes();
        }
        try {
            return new Response(status, response.length == 0 ? null : Json.read(response));
        } catch (InvalidJsonException e) {
            throw CommandException.failure(
                    "%s responded with status %d and no JSON; is it the admin listener?"
                            .formatted(url, status));
        }
    }

    private CommandException error(int status, @Nullable Object body) {
        String message =
                JsonValues.get(body, "message") instanceof String text
                        ? text.replace("set 'force'", "add --force")
                        : "the router responded with status " + status;
        if ("wamp.error.no_such_procedure".equals(JsonValues.get(body, "code"))) {
            return new CommandException(
                    ExitCode.FAILURE,
                    message,
                    "Its feature may not be installed; see 'patchbay feature list'.");
        }
        return switch (status) {
            case 401 ->
                    new CommandException(
                            ExitCode.DENIED,
                            "authentication failed at " + url,
                            "Log in with --admin-user or --admin-token-file. From another host, the master realm also needs a source for this address; see docs/reference/cli.md.");
            case 403 -> new CommandException(ExitCode.DENIED, message);
            case 404 -> new CommandException(ExitCode.NOT_FOUND, message);
            default -> CommandException.failure(message);
        };
    }
}
