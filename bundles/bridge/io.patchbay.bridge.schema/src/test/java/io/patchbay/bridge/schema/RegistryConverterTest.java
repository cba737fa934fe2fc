package io.patchbay.bridge.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;

import io.patchbay.api.bridge.Converter;
import io.patchbay.api.bridge.ConverterFactory;
import io.patchbay.api.bridge.InvalidDataException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.testsupport.TestCertificate;
import io.patchbay.wamp.format.DecodeBudget;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.net.ssl.SSLParameters;

/** Tests the registry protocol against an HTTP server with scripted responses. */
class RegistryConverterTest {
    private static final InetSocketAddress ANY_PORT =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final Map<String, String> responses = new ConcurrentHashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<Converter> converters = new ArrayList<>();
    private final Map<String, Object> registry = new HashMap<>();
    private volatile String authorization;
    private HttpServer server;

    @TempDir Path base;

    /** Encodes every value as the texts of its schemas, and decodes all data to them. */
    private static final class EchoFormat implements SchemaFormat {
        @Override
        public String registryType() {
            return "AVRO";
        }

        @Override
        public String contentType() {
            return "text/plain";
        }

        @Override
        public SchemaSource read(Path file) {
            return new SchemaSource("", "root", List.of(new SchemaSource("d/e", "dep", List.of())));
        }

        @Override
        public Codec compile(SchemaSource schema, boolean isFramed) {
            String text =
                    schema.inDependencyOrder().stream()
                            .map(SchemaSource::text)
                            .collect(Collectors.joining(","));
            return new Codec() {
                @Override
                public byte[] encode(Object value) {
                    return text.getBytes(UTF_8);
                }

                @Override
                public Object decode(byte[] data, int offset, DecodeBudget budget) {
                    return text;
                }
            };
        }
    }

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(ANY_PORT, 0, "/", this::respond);
        server.start();
        registry.put("url", "http://localhost:" + server.getAddress().getPort() + "/");
    }

    @AfterEach
    void stop() {
        converters.forEach(Converter::close);
        server.stop(0);
    }

    private void respond(HttpExchange exchange) throws IOException {
        String request = exchange.getRequestMethod() + " " + exchange.getRequestURI();
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        requests.add((request + " " + body).strip());
        authorization = exchange.getRequestHeaders().getFirst("Authorization");
        if (request.startsWith("POST") && request.endsWith("/versions")) {
            responses.put(request, "200 {`id`:9}");
            responses.put(request.replace("/versions", ""), "200 {`id`:9,`version`:3}");
        }
        String response = responses.getOrDefault(request, "404 {`error_code`:40403}");
        byte[] json = response.substring(4).replace('`', '"').getBytes(UTF_8);
        try (exchange) {
            exchange.sendResponseHeaders(Integer.parseInt(response.substring(0, 3)), json.length);
            exchange.getResponseBody().write(json);
        }
    }

    private Converter create(Map<String, Object> settings, boolean isOutbound, boolean isConstant) {
        var all = new HashMap<>(settings);
        all.put("registry", registry);
        var usage = new ConverterFactory.Usage(false, isOutbound, isConstant, base);
        converters.add(
                SchemaConverters.create(
                        new EchoFormat(),
                        ConfigReader.of(all),
                        usage,
                        OutboundService.standalone()));
        return converters.getLast();
    }

    private Converter decoder() {
        return create(Map.of(), false, false);
    }

    private static byte[] framed(int id, String body) {
        return ByteBuffer.allocate(5 + body.length())
                .put((byte) 0)
                .putInt(id)
                .put(body.getBytes(UTF_8))
                .array();
    }

    private static String referring(String text, String... names) {
        return Stream.of(names)
                .map(name -> "{`name`:`%s`,`subject`:`%s`,`version`:1}".formatted(name, name))
                .collect(
                        Collectors.joining(
                                ",", "200 {`schema`:`" + text + "`,`references`:[", "]}"));
    }

    @Test
    void fetchesEachReferenceOnceAndCachesTheSchema() throws Exception {
        responses.put("GET /schemas/ids/1", referring("root", "a/b", "c"));
        responses.put("GET /subjects/a%2Fb/versions/1", referring("ab", "c"));
        responses.put("GET /subjects/c/versions/1?deleted=true", referring("c"));
        registry.putAll(Map.of("username", "u", "password", "p"));
        Converter converter = decoder();

        assertThat(converter.decode("t", framed(1, ""), new DecodeBudget())).isEqualTo("c,ab,root");
        assertThat(converter.decode("t", framed(1, ""), new DecodeBudget())).isEqualTo("c,ab,root");
        assertThat(requests).hasSize(4);
        assertThat(authorization).isEqualTo("Basic dTpw");
    }

    @Test
    void chargesTheCacheUntilItIsClosed() throws Exception {
        responses.put("GET /schemas/ids/1", referring("s".repeat(100_000)));
        MemoryBudget budget = NodeMemory.SHARED.bridges();
        long before = budget.used();
        Converter converter = decoder();

        converter.decode("t", framed(1, ""), new DecodeBudget());
        assertThat(budget.used() - before).isGreaterThan(1_000_000);
        converter.close();

        assertThat(budget.used()).isEqualTo(before);
    }

    @Test
    void decodesWithoutCachingWhileTheBudgetIsExhausted() throws Exception {
        String schema = "s".repeat(100_000);
        responses.put("GET /schemas/ids/1", referring(schema));
        MemoryAccount other = NodeMemory.SHARED.bridges().openUnsheddable("another mapping");
        other.adjust(NodeMemory.SHARED.limit() / 2);
        try {
            Converter converter = decoder();

            assertThat(converter.decode("t", framed(1, ""), new DecodeBudget())).isEqualTo(schema);
            assertThat(converter.decode("t", framed(1, ""), new DecodeBudget())).isEqualTo(schema);
            assertThat(requests).hasSize(2);
        } finally {
            other.close();
        }
    }

    @Test
    void evictsTheLeastRecentlyUsedSchema() throws Exception {
        registry.put("cache_bytes_max", 2100);
        Converter converter = decoder();
        for (int id : List.of(1, 2, 1, 3, 1, 2)) {
            responses.put("GET /schemas/ids/" + id, referring("s"));
            converter.decode("t", framed(id, ""), new DecodeBudget());
        }

        assertThat(requests)
                .map(it -> it.substring(it.length() - 1))
                .containsExactly("1", "2", "3", "2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    404 {`error_code`:40403} | true
                    200 {`schema`:`s`,`schemaType`:`JSON`} | true
                    200 {`schema`:`s`,`references`:[{`name`:`c`,`subject`:`c`,`version`:1}]} | true
                    404 {`error_code`:404} | false
                    404 <html> | false
                    401 {`error_code`:40101} | false
                    500 {`error_code`:50001} | false
                    200 {} | false
                    """)
    void blamesTheRecordOnlyIfItsSchemaIsUnusable(String response, boolean isBadData)
            throws Exception {
        responses.put("GET /schemas/ids/1", response);
        responses.put("GET /subjects/c/versions/1", referring("circular", "c"));
        Converter converter = decoder();

        assertThatThrownBy(() -> converter.decode("t", framed(1, ""), new DecodeBudget()))
                .isInstanceOf(isBadData ? InvalidDataException.class : IOException.class);

        responses.put("GET /schemas/ids/1", referring("repaired"));
        assertThat(converter.decode("t", framed(1, ""), new DecodeBudget())).isEqualTo("repaired");
    }

    @Test
    void rejectsUnframedDataWithoutRequest() {
        Converter converter = decoder();
        for (byte[] data : List.of(new byte[4], "plain".getBytes(UTF_8), framed(-1, ""))) {
            assertThatThrownBy(() -> converter.decode("t", data, new DecodeBudget()))
                    .isInstanceOf(InvalidDataException.class);
        }
        assertThat(requests).isEmpty();
    }

    @Test
    void followsTheLatestVersionAndKeepsItDuringAnOutage() throws Exception {
        String latest = "GET /subjects/t-value/versions/latest";
        registry.put("refresh", "0");
        Converter converter = create(Map.of(), true, true);

        responses.put(latest, "200 {`id`:1,`schema`:`one`}");
        assertThat(converter.encode("t", 0)).isEqualTo(framed(1, "one"));
        responses.put(latest, "200 {`id`:2,`schema`:`two`}");
        assertThat(converter.encode("t", 0)).isEqualTo(framed(2, "two"));
        server.stop(0);
        assertThat(converter.encode("t", 0)).isEqualTo(framed(2, "two"));
    }

    @Test
    void waitsForMissingSubjectUnlessThePublisherChoseIt() {
        assertThatThrownBy(() -> create(Map.of(), true, true).encode("t", 0))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> create(Map.of(), true, false).encode("t", 0))
                .isInstanceOf(InvalidDataException.class);
    }

    @Test
    void registersLocalSchemaOnlyIfAllowed() throws Exception {
        assertThatThrownBy(() -> create(Map.of("schema_file", "f"), true, true).encode("t", 0))
                .isInstanceOf(IOException.class);
        assertThat(responses).isEmpty();

        Converter converter = create(Map.of("schema_file", "f", "auto_register", true), true, true);

        assertThat(converter.encode("t", 0)).isEqualTo(framed(9, "dep,root"));
        assertThat(requests.getLast())
                .contains("POST /subjects/t-value", "\"subject\":\"d/e\"", "\"version\":3");
    }

    @Test
    void failsOverToTlsServerWithClientCertificateAndToken() throws Exception {
        TestCertificate identity = TestCertificate.create(base, "localhost");
        Object stopped = registry.get("url");
        server.stop(0);
        HttpsServer secure = HttpsServer.create(ANY_PORT, 0, "/", this::respond);
        secure.setHttpsConfigurator(
                new HttpsConfigurator(identity.trusting(identity)) {
                    @Override
                    public void configure(HttpsParameters parameters) {
                        SSLParameters tls = getSSLContext().getDefaultSSLParameters();
                        tls.setNeedClientAuth(true);
                        parameters.setSSLParameters(tls);
                    }
                });
        server = secure;
        server.start();
        responses.put("GET /schemas/ids/1", referring("s"));
        registry.put("url", List.of(stopped, "https://localhost:" + server.getAddress().getPort()));
        assertThatThrownBy(() -> decoder().decode("t", framed(1, ""), new DecodeBudget()))
                .isInstanceOf(IOException.class);

        registry.put("token", "abc");
        registry.put("tls_ca_file", identity.certificate().toString());
        registry.put("tls_certificate_file", identity.certificate().toString());
        registry.put("tls_key_file", identity.key().toString());

        assertThat(decoder().decode("t", framed(1, ""), new DecodeBudget())).isEqualTo("s");
        assertThat(authorization).isEqualTo("Bearer abc");
    }
}
