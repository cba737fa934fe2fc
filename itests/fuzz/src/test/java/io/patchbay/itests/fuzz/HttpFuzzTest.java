package io.patchbay.itests.fuzz;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.http.server.HttpListener;

import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Fuzzes HTTP/1.1 and HTTP/2, which carry the long-poll and SSE transports. */
class HttpFuzzTest extends SocketFuzzTarget {
    @Override
    protected void listen(Path socket) {
        Map<String, Object> configuration = configuration("io.patchbay.http-public", socket);
        // Also parses the forwarding headers.
        configuration.put("proxy.trusted", "unix");
        new HttpListener(loops, configuration)
                .bindRoute(new EchoRoute(), Map.of(HttpRoute.LISTENER, "public"));
    }

    @Override
    protected List<byte[]> seeds() {
        return List.of(
                text(
                        """
                        GET /a/%62?c=d&e HTTP/1.1
                        Host: localhost:80
                        Cookie: a=b; c="d"
                        Forwarded: for="[::1]:80";proto=https;host=localhost

                        POST http://localhost/a HTTP/1.1
                        Host: localhost
                        X-Forwarded-For: 192.0.2.1, 127.0.0.1
                        Expect: 100-continue
                        Content-Length: 2

                        []"""),
                text(
                        """
                        PUT /a HTTP/1.1
                        Host: localhost
                        Transfer-Encoding: chunked

                        2;a=b
                        []
                        0
                        Trailer: a

                        """),
                concat(
                        text("PRI * HTTP/2.0\n\nSM\n\n"),
                        HexFormat.of()
                                .parseHex(
                                        "000000040000000000" // SETTINGS
                                                + "00000e010400000001" // HEADERS of POST /
                                                + "83868401096c6f63616c686f7374"
                                                + "0000020001000000015b5d" // DATA
                                                + "00000408000000000000000010" // WINDOW_UPDATE
                                                + "00000403000000000100000008" // RST_STREAM
                                                + "000000010500000003"))); // empty HEADERS
    }

    private static byte[] text(String lines) {
        return lines.replace("\n", "\r\n").getBytes(US_ASCII);
    }

    private static final class EchoRoute implements HttpRoute {
        @Override
        public String path() {
            return CATCH_ALL;
        }

        @Override
        public CompletionStage<HttpResponse> handle(HttpRequest request) {
            int status = request.cookies().isEmpty() ? 200 : 201;
            return CompletableFuture.completedStage(HttpResponse.of(status, request.body()));
        }
    }
}
