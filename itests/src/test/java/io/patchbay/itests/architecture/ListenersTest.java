package io.patchbay.itests.architecture;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.cluster.ClusterComponent;
import io.patchbay.http.server.HttpListener;
import io.patchbay.net.EventLoops;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.Problem;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.testkit.RecordingAcceptor;
import io.patchbay.testkit.StubSerializer;
import io.patchbay.testsupport.Ports;
import io.patchbay.testsupport.TestCertificate;
import io.patchbay.transport.rawsocket.RawSocketTransport;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.osgi.framework.BundleContext;

import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import javax.net.ssl.SSLSocket;

/** The rules that every kind of listener obeys. */
@Isolated // the problems of a node are static
@Tag("slow")
class ListenersTest {
    enum Kind {
        HTTP,
        RAWSOCKET,
        CLUSTER
    }

    @TempDir Path base;
    private final EventLoops loops = new EventLoops(Map.of("io.threads", 1));
    private final Map<String, Object> properties = new HashMap<>();
    private MetricSource component;
    private TestCertificate client;

    @AfterEach
    void close() throws Exception {
        invoke("deactivate");
        loops.close();
    }

    @ParameterizedTest
    @EnumSource
    void renewsCertificatesButNeverWithAnInvalidOne(Kind kind) throws Exception {
        TestCertificate expiring = certificate("live", -25);
        start(kind, expiring);
        assertThat(problems()).containsExactly(ProblemKind.CERTIFICATE_EXPIRING);
        connect(expiring).close();

        TestCertificate renewed = certificate("live", -1);
        await().until(() -> problems().isEmpty());
        connect(renewed).close();

        certificate("live", -31);
        await().until(() -> problems().contains(ProblemKind.CERTIFICATE_REJECTED));
        connect(renewed).close();

        configure(certificate("expired", -31));
        assertThat(problems()).contains(ProblemKind.CONFIG_REJECTED);
        connect(renewed).close();
        assertThat(metrics().get("patchbay_listener_certificate_expiry_seconds")).isPositive();
    }

    @ParameterizedTest
    @EnumSource
    void appliesLimitsAndTlsOnTheSameAddressAndMovesToANewOne(Kind kind) throws Exception {
        start(kind, certificate("first", -1));
        TestCertificate second = certificate("second", -1);

        properties.putAll(Map.of("backlog", 7, "connections.per.address.max", 1));
        configure(second);

        try (Socket admitted = connect(second)) {
            assertThatIOException().isThrownBy(() -> connect(second));
            assertThat(metrics().get("patchbay_listener_connections_dropped_total")).isOne();

            properties.putAll(Map.of("port", Ports.reserve(), "connections.per.address.max", 0));
            configure(second);

            await().pollInterval(Duration.ofMillis(1)).until(() -> isClosed(admitted));
        }
        connect(second).close();
        assertThat(problems()).isEmpty();
    }

    private static boolean isClosed(Socket socket) {
        try {
            return socket.getInputStream().read() < 0;
        } catch (IOException e) {
            return true;
        }
    }

    private void start(Kind kind, TestCertificate server) throws IOException {
        client = certificate("client", -1);
        properties.putAll(Map.of("host", "127.0.0.1", "port", Ports.reserve()));
        properties.put("tls.client.ca.file", client.certificate());
        use(server);
        component =
                switch (kind) {
                    case HTTP -> {
                        var listener = new HttpListener(loops, properties);
                        listener.bindRoute(
                                stub(HttpRoute.class, "/"), Map.of(HttpRoute.LISTENER, "default"));
                        yield listener;
                    }
                    case RAWSOCKET ->
                            new RawSocketTransport(
                                    loops,
                                    new RecordingAcceptor(StubSerializer.MSGPACK),
                                    properties);
                    case CLUSTER ->
                            new ClusterComponent(
                                    loops, stub(BundleContext.class, base.toString()), properties);
                };
    }

    /** Returns an object that has no services, and whose other methods return the given text. */
    private static <T> T stub(Class<T> type, String text) {
        Class<?>[] types = {type};
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        types,
                        (self, method, arguments) ->
                                switch (method.getName()) {
                                    case "hashCode" -> 0;
                                    case "getServiceReference" -> null;
                                    default -> text;
                                }));
    }

    private TestCertificate certificate(String name, int startDay) {
        return TestCertificate.validFrom(base, name, Instant.now().plus(Duration.ofDays(startDay)));
    }

    private void use(TestCertificate server) {
        properties.put("tls.certificate.file", server.certificate());
        properties.put("tls.key.file", server.key());
    }

    private void configure(TestCertificate server) throws Exception {
        use(server);
        invoke("modified", properties);
    }

    /** Calls a life cycle method as Declarative Services does. */
    private void invoke(String name, Object... arguments) throws Exception {
        for (Method method : component.getClass().getDeclaredMethods()) {
            if (method.getName().equals(name)) {
                method.setAccessible(true);
                method.invoke(component, arguments);
            }
        }
    }

    /** Completes a handshake in which only the given certificate is trusted. */
    private Socket connect(TestCertificate server) throws IOException, GeneralSecurityException {
        var socket =
                (SSLSocket)
                        client.trusting(server)
                                .getSocketFactory()
                                .createSocket("127.0.0.1", (int) properties.get("port"));
        try {
            socket.startHandshake();
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private static List<ProblemKind> problems() {
        return NodeHealth.problems().stream().map(Problem::kind).toList();
    }

    private Map<String, Double> metrics() {
        var sums = new HashMap<String, Double>();
        component.collect(
                new Sink() {
                    @Override
                    public void counter(String name, String help, double value, String... labels) {
                        sums.merge(name, value, Double::sum);
                    }

                    @Override
                    public void gauge(String name, String help, double value, String... labels) {
                        counter(name, help, value, labels);
                    }
                });
        return sums;
    }
}
