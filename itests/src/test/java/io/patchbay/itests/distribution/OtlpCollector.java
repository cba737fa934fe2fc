package io.patchbay.itests.distribution;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** An OTLP/HTTP endpoint on an ephemeral port that decodes and stores spans. */
final class OtlpCollector implements AutoCloseable {
    /** The field numbers from ExportTraceServiceRequest through ResourceSpans to Span. */
    private static final int[] SPAN_PATH = {1, 2, 2};

    private final List<ExportedSpan> spans = new CopyOnWriteArrayList<>();
    private final HttpServer server;

    /** A span with hexadecimal IDs and its string attributes. */
    record ExportedSpan(
            String trace, String id, String parent, String name, Map<String, String> attributes) {}

    OtlpCollector() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext(
                "/v1/traces",
                exchange -> {
                    collect(ByteString.readFrom(exchange.getRequestBody()), 0);
                    exchange.sendResponseHeaders(200, -1);
                    exchange.close();
                });
        server.start();
    }

    /** Makes a router export its traces to this collector. */
    void attach(RouterProcess router) throws IOException {
        Files.writeString(
                router.etc("io.patchbay.tracing.cfg"),
                "endpoint = http://127.0.0.1:" + server.getAddress().getPort() + "/v1/traces");
        router.withFeature("tracing", true);
    }

    /** Waits for the span with the given ID. */
    ExportedSpan awaitSpan(String id) {
        return RouterProcess.eventually()
                .until(
                        () -> spans.stream().filter(span -> span.id.equals(id)).findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private void collect(ByteString message, int depth) throws IOException {
        if (depth < SPAN_PATH.length) {
            for (ByteString child : fields(message, SPAN_PATH[depth])) {
                collect(child, depth + 1);
            }
            return;
        }
        var attributes = new HashMap<String, String>();
        for (ByteString attribute : fields(message, 9)) {
            attributes.put(
                    field(attribute, 1).toStringUtf8(),
                    field(field(attribute, 2), 1).toStringUtf8());
        }
        spans.add(
                new ExportedSpan(
                        hex(message, 1),
                        hex(message, 2),
                        hex(message, 4),
                        field(message, 5).toStringUtf8(),
                        attributes));
    }

    private static String hex(ByteString message, int number) throws IOException {
        return HexFormat.of().formatHex(field(message, number).toByteArray());
    }

    private static ByteString field(ByteString message, int number) throws IOException {
        return fields(message, number).stream().findFirst().orElse(ByteString.EMPTY);
    }

    private static List<ByteString> fields(ByteString message, int number) throws IOException {
        return UnknownFieldSet.parseFrom(message).getField(number).getLengthDelimitedList();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
