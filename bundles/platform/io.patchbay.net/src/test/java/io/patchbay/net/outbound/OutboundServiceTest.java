package io.patchbay.net.outbound;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.SecretProvider;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.outbound.ClientRequest;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.api.outbound.OutboundException;
import io.patchbay.api.outbound.OutboundException.Reason;
import io.patchbay.net.EventLoops;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.testsupport.TestCertificate;
import io.patchbay.testsupport.TestPeer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.EOFException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

class OutboundServiceTest {
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    @TempDir private Path base;
    private OutboundService outbound;
    private TestCertificate server;

    @BeforeEach
    void start() throws Exception {
        var loops = new EventLoops(Map.of("io.threads", "1"));
        resources.push(loops::close);
        outbound = own(new OutboundService(loops, base));
        server = TestCertificate.create(base, "server");
        Files.createDirectories(base.resolve("etc/secrets"));
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    private <T extends AutoCloseable> T own(T resource) {
        resources.push(resource);
        return resource;
    }

    private OutboundClient open(Map<String, ?> settings) {
        var all = new HashMap<String, Object>(Map.of("timeout", "1m", "connect_timeout", "1m"));
        all.putAll(settings);
        return own(outbound.open("test", ConnectionSettings.read(ConfigReader.of(all))));
    }

    private static Map<String, String> files(String ca, String client) {
        return Map.of(
                "tls_ca_file", ca + ".crt",
                "tls_certificate_file", client + ".crt",
                "tls_key_file", client + ".key");
    }

    private static HttpResponse get(OutboundClient client, String url) {
        var request = ClientRequest.of("GET", URI.create(url), Map.of(), new byte[0]);
        return client.send(request, 100).join();
    }

    private static OutboundException failure(OutboundClient client, String url) {
        return OutboundException.of(catchThrowable(() -> get(client, url)));
    }

    /** Checks that channels and sockets name the same cause. */
    private static void assertFails(OutboundClient client, int port, Reason reason, String text)
            throws Exception {
        OutboundException ofChannel = failure(client, "https://localhost:" + port);
        assertThat(ofChannel).hasMessageContaining(text);
        assertThat(ofChannel.reason()).isEqualTo(reason);
        try (var socket = new Socket()) {
            Throwable thrown =
                    catchThrowable(
                            () -> {
                                Socket secure =
                                        client.connect(() -> socket, "localhost", port, true);
                                secure.getInputStream().read();
                                throw new EOFException();
                            });
            assertThat(client.explain(thrown)).hasMessageContaining(text);
            assertThat(client.explain(thrown).reason()).isEqualTo(reason);
        }
    }

    private static List<String> problems(ProblemKind kind) {
        return NodeHealth.problems().stream()
                .filter(problem -> problem.kind() == kind && problem.subject().equals("test"))
                .map(problem -> problem.message())
                .toList();
    }

    @Test
    void namesTheCauseOfEachTlsFailure() throws Exception {
        var other = TestCertificate.create(base, "other", "example.com");
        var old = TestCertificate.validFrom(base, "old", Instant.now().minus(Duration.ofDays(99)));
        var issued = old.issue(base, "issued");
        TestCertificate.create(base.resolve("twin"), "server");
        int port = own(TestPeer.https(server, null)).port();
        int mutual = own(TestPeer.https(server, server)).port();
        OutboundClient trusting = open(Map.of("tls_ca_file", "server.crt"));

        assertThat(get(trusting, "https://localhost:" + port).status()).isEqualTo(200);
        assertFails(open(Map.of()), port, Reason.UNKNOWN_CA, "unknown CA (CN=server)");
        assertFails(open(Map.of("tls_ca_file", "twin/server.crt")), port, Reason.UNKNOWN_CA, "CA");
        assertFails(
                open(Map.of("tls_ca_file", "other.crt")),
                own(TestPeer.https(other, null)).port(),
                Reason.WRONG_HOST_NAME,
                "host name localhost");
        assertFails(
                open(Map.of("tls_ca_file", "old.crt")),
                own(TestPeer.https(issued, null)).port(),
                Reason.CERTIFICATE_EXPIRED,
                "expired");
        assertFails(trusting, mutual, Reason.CLIENT_CERTIFICATE, "set tls_certificate_file");
        assertFails(open(files("server", "other")), mutual, Reason.CLIENT_CERTIFICATE, "issuer");
        assertFails(open(files("server", "old")), mutual, Reason.CLIENT_CERTIFICATE, "expired");
        assertFails(open(Map.of()), own(TestPeer.http()).port(), Reason.WRONG_PROTOCOL, "uses TLS");
        assertFails(
                open(Map.of("connect_timeout", "500ms")),
                own(TestPeer.stalled()).port(),
                Reason.CONNECT_TIMEOUT,
                "timed out");
        assertFails(open(Map.of("tls_ca_file", "none")), port, Reason.CREDENTIALS, "tls_ca_file");
        assertThat(failure(trusting, "http://localhost:" + port)).hasMessageContaining("TLS");
    }

    @Test
    void reportsRefusedConnectionAsUnsent() throws Exception {
        TestPeer peer = TestPeer.http();
        peer.close();

        OutboundException failure = failure(open(Map.of()), peer.url());

        assertThat(failure.reason()).isEqualTo(Reason.UNREACHABLE);
        assertThat(failure.getMessage()).matches("cannot connect to [\\w.]+:\\d+: [^:/(]+");
        assertThat(failure.isUnsent()).isTrue();
    }

    @Test
    void limitsSizeAndTimeOfWholeResponse() throws Exception {
        TestPeer peer = own(TestPeer.http());
        OutboundClient client = open(Map.of());
        var request = ClientRequest.of("POST", URI.create(peer.url()), Map.of(), new byte[1]);

        peer.respond(seen -> TestPeer.response(200, "x".repeat(101)));
        assertThat(failure(client, peer.url()).reason()).isEqualTo(Reason.TOO_LARGE);
        assertThat(client.sendDiscardingBody(request).join().body()).isEmpty();
        var refused = new IllegalStateException();
        assertThatThrownBy(
                        () ->
                                client.send(
                                                request,
                                                200,
                                                n -> {
                                                    throw refused;
                                                })
                                        .join())
                .hasCause(refused);
        assertThat(peer.requests()).allMatch(seen -> !seen.headers().containsKey("upgrade"));

        peer.respond(seen -> "HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nx");
        assertThat(failure(open(Map.of("timeout", "500ms")), peer.url()).reason())
                .isEqualTo(Reason.TIMEOUT);
    }

    @Test
    @Tag("slow")
    void reloadsCertificateAndKeepsItIfTheReplacementIsInvalid() throws Exception {
        var authority = TestCertificate.create(base, "authority");
        TestCertificate first = authority.issue(base, "first");
        TestCertificate second = authority.issue(base, "second");
        var old = TestCertificate.validFrom(base, "old", Instant.now().minus(Duration.ofDays(99)));
        TestPeer peer = own(TestPeer.https(server, authority));
        peer.respond(seen -> TestPeer.response(200, seen.client()));
        OutboundClient client = open(files("server", "first"));
        assertThat(get(client, peer.url()).body()).asString().isEqualTo("CN=first");

        Files.copy(old.key(), first.key(), REPLACE_EXISTING);
        await().until(
                        () ->
                                problems(ProblemKind.CERTIFICATE_REJECTED)
                                        .toString()
                                        .contains("match"));
        Files.copy(old.certificate(), first.certificate(), REPLACE_EXISTING);
        await().until(
                        () ->
                                problems(ProblemKind.CERTIFICATE_REJECTED)
                                        .toString()
                                        .contains("expired"));
        assertThat(get(client, peer.url()).body()).asString().isEqualTo("CN=first");

        Files.copy(second.key(), first.key(), REPLACE_EXISTING);
        Files.copy(second.certificate(), first.certificate(), REPLACE_EXISTING);
        await().until(() -> new String(get(client, peer.url()).body(), UTF_8).equals("CN=second"));
        await().until(() -> problems(ProblemKind.CERTIFICATE_REJECTED).isEmpty());
    }

    @Test
    @Tag("slow")
    void reportsExpiryUntilClientIsClosed() {
        TestCertificate.validFrom(base, "due", Instant.now().minus(Duration.ofDays(29)));
        OutboundClient client = open(files("server", "due"));

        await().until(() -> !problems(ProblemKind.CERTIFICATE_EXPIRING).isEmpty());
        assertThat(problems(ProblemKind.CERTIFICATE_EXPIRING).getFirst())
                .contains("the client certificate expires");
        client.close();
        await().until(() -> problems(ProblemKind.CERTIFICATE_EXPIRING).isEmpty());
    }

    @Test
    @Tag("slow")
    void reloadsSecretsAndKeepsThemIfTheReplacementIsInvalid() throws Exception {
        Path secret = base.resolve("etc/secrets/token");
        TestPeer peer = own(TestPeer.http());
        peer.respond(seen -> TestPeer.response(200, seen.headers().get("x-key")));
        OutboundClient client = open(Map.of("headers", Map.of("X-Key", "a $[secret:token]")));
        assertThat(failure(client, peer.url())).hasMessageContaining("$[secret:token]");

        Files.writeString(secret, "one\n");
        await().until(() -> client.headers().handle((a, failure) -> failure == null).join());
        assertThat(client.secret("$[secret:token]").join()).isEqualTo("one");
        await().until(() -> problems(ProblemKind.SECRET_UNAVAILABLE).isEmpty());
        Files.writeString(secret, "two\r\nx-admin: 1");
        await().until(() -> !problems(ProblemKind.SECRET_UNAVAILABLE).isEmpty());
        assertThat(get(client, peer.url()).body()).asString().isEqualTo("a one");

        Files.writeString(secret, "three");
        await().until(() -> client.secret("$[secret:token]").join().equals("three"));
        assertThat(get(client, peer.url()).body()).asString().isEqualTo("a three");
    }

    @Test
    void reloadsOtherSecretsWhileAProviderBlocks() throws Exception {
        var answer = new CompletableFuture<String>();
        resources.push(() -> answer.complete(""));
        outbound.addSecrets(
                new SecretProvider() {
                    @Override
                    public String name() {
                        return "slow";
                    }

                    @Override
                    public Optional<String> secret(String key) {
                        return Optional.of(answer.join());
                    }
                },
                Map.of());
        OutboundClient slow = open(Map.of("headers", Map.of("a", "$[slow:key]")));
        Files.writeString(base.resolve("etc/secrets/token"), "one");

        assertThat(open(Map.of()).secret("$[secret:token]").get()).isEqualTo("one");
        assertThat(outbound.resolveSecrets("$[slow:key]")).isEmpty();
        answer.complete("late");
        await().until(() -> slow.headers().handle((a, failure) -> failure == null).join());
    }

    @Test
    void triesEveryAddressOfAName() throws Exception {
        int port = URI.create(own(TestPeer.http()).url()).getPort();

        HttpResponse response =
                get(open(Map.of()), "http://" + TestResolver.TWO_ADDRESSES + ":" + port);

        assertThat(response.status()).isEqualTo(200);
        try (Socket socket =
                open(Map.of()).connect(Socket::new, TestResolver.TWO_ADDRESSES, port, false)) {
            assertThat(socket.isConnected()).isTrue();
        }
    }

    @Test
    void cachesShortLivedTokenAndReplacesRejectedOne() throws Exception {
        var issued = new AtomicInteger();
        TestPeer issuer = own(TestPeer.http());
        issuer.respond(
                seen ->
                        TestPeer.response(
                                200,
                                "{\"access_token\":\"t%d\",\"expires_in\":60}"
                                        .formatted(issued.incrementAndGet())));
        var accepted = new AtomicReference<>("Bearer t1");
        TestPeer peer = own(TestPeer.http());
        peer.respond(
                seen ->
                        TestPeer.response(
                                accepted.get().equals(seen.headers().get("authorization"))
                                        ? 200
                                        : 401,
                                ""));
        Map<String, String> oauth =
                Map.of(
                        "token_url",
                        issuer.url(),
                        "client_id",
                        "a",
                        "client_secret",
                        "b:",
                        "scope",
                        "c d");
        OutboundClient client = open(Map.of("oauth", oauth, "headers", Map.of("x-key", "k")));

        assertThat(get(client, peer.url()).status()).isEqualTo(200);
        assertThat(get(client, peer.url()).status()).isEqualTo(200);
        TestPeer.Request request = issuer.requests().getFirst();
        assertThat(request.body()).isEqualTo("grant_type=client_credentials&scope=c+d");
        assertThat(request.headers())
                .containsEntry("authorization", HttpProxy.basic("a:b%3A"))
                .doesNotContainKey("x-key");
        accepted.set("Bearer t2");
        assertThat(get(client, peer.url()).status()).isEqualTo(200);
        assertThat(issued).hasValue(2);

        accepted.set("none");
        for (int i = 0; i < 10; i++) {
            assertThat(get(client, peer.url()).status()).isEqualTo(401);
        }
        assertThat(issued).hasValueLessThan(10);
        OutboundClient streaming = open(Map.of("oauth", oauth));
        issued.set(0);
        for (int i = 0; i < 10; i++) {
            var body = new SubmissionPublisher<ByteBuffer>();
            body.close();
            var post = ClientRequest.of("POST", URI.create(peer.url()), Map.of(), new byte[0]);
            assertThat(streaming.send(post.withStream(body, 0), 100).join().status())
                    .isEqualTo(401);
        }
        assertThat(issued).hasValueLessThan(10);
        issuer.respond(seen -> TestPeer.response(401, "{\"error\":\"invalid_client\"}"));
        assertThatThrownBy(() -> client.fetchAccessToken().join())
                .hasMessageContaining("HTTP status 401 (invalid_client)");
    }

    @Test
    void tunnelsTlsThroughProxyAndSendsItPlainRequests() throws Exception {
        TestPeer peer = own(TestPeer.https(server, null));
        TestPeer proxy = own(TestPeer.http());
        String url = "http://user:p@ss@localhost:" + proxy.port();
        OutboundClient client = open(Map.of("proxy", url, "tls_ca_file", "server.crt"));

        assertThat(get(client, peer.url()).status()).isEqualTo(200);
        try (var socket = new Socket()) {
            client.connect(() -> socket, "localhost", peer.port(), true);
        }
        assertThat(get(client, "http://service.invalid/a?b").status()).isEqualTo(200);

        String tunnel = "localhost:" + peer.port();
        assertThat(proxy.requests())
                .allMatch(
                        it ->
                                HttpProxy.basic("user:p@ss")
                                        .equals(it.headers().get("proxy-authorization")))
                .extracting(TestPeer.Request::target)
                .containsExactly(tunnel, tunnel, "http://service.invalid/a?b");
        assertThat(peer.requests().getFirst().headers()).doesNotContainKey("proxy-authorization");
        proxy.respond(seen -> TestPeer.response(407, ""));
        assertFails(open(Map.of("proxy", url)), peer.port(), Reason.PROXY, "HTTP status 407");
    }

    @Test
    void rejectsInvalidSettingsWithoutShowingSecrets() {
        Map.<String, Map<String, ?>>of(
                        "/tls_key_file", Map.of("tls_certificate_file", "server.crt"),
                        "/tls_ca_file", Map.of("tls_ca_file", "server.key"),
                        "/proxy", Map.of("proxy", "socks://a:hidden@b:1"),
                        "/headers/a", Map.of("headers", Map.of("a", "hidden\nb: c")),
                        "/headers/Upgrade", Map.of("headers", Map.of("Upgrade", "h2c")),
                        "/oauth/token_url", Map.of("oauth", Map.of("client_secret", "hidden")),
                        "/timeout", Map.of("timeout", "10"),
                        "/connect_timeout", Map.of("connect_timeout", "0"))
                .forEach(
                        (path, settings) ->
                                assertThatThrownBy(
                                                () -> outbound.validate(ConfigReader.of(settings)))
                                        .isInstanceOf(ConfigException.class)
                                        .hasMessageStartingWith(path)
                                        .hasMessageNotContaining("hidden"));
    }
}
