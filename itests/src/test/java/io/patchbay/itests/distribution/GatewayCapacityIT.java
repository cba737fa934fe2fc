package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.patchbay.itests.client.Background;
import io.patchbay.itests.client.Caller;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/** Fills the memory for downloads and for configuration. What does not fit must be refused. */
@Tag("load")
class GatewayCapacityIT {
    private static final int DOWNLOAD_BYTES = 300_000;
    private static final byte[] RESPONSE =
            ("HTTP/1.1 200 OK\r\ncontent-length: %d\r\n\r\n%s"
                            .formatted(DOWNLOAD_BYTES, "x".repeat(DOWNLOAD_BYTES)))
                    .getBytes(US_ASCII);

    @TempDir private Path folder;

    /** A kind of configuration, with the arguments that add its next instance. */
    private record Kind(String procedure, IntFunction<List<?>> arguments) {}

    @Test
    void refusesDownloadsInsteadOfCuttingOthersOff() throws Exception {
        var downloads = new ArrayList<Socket>();
        try (var upstream = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
                var router = ManagedRouter.start(folder, "PATCHBAY_OPTS", "-Xmx256m");
                Caller admin = router.admin()) {
            Files.writeString(
                    router.process().etc("io.patchbay.http-public.cfg"),
                    "\nresponse.timeout = 10m\n",
                    StandardOpenOption.APPEND);
            Background.start(() -> serve(upstream));
            var action =
                    Map.of(
                            "type",
                            "forward",
                            "host",
                            "http://127.0.0.1:" + upstream.getLocalPort());
            admin.result("bondy.http_gateway.api.load", api("files", 1, action));
            int port = router.process().port("http-public");
            eventually().until(() -> startDownload(port, downloads).startsWith("HTTP/1.1 200"));

            String head;
            do {
                head = startDownload(port, downloads);
            } while (head.startsWith("HTTP/1.1 200") && downloads.size() < 2000);

            assertThat(head).startsWith("HTTP/1.1 503");
            assertThat(downloads).hasSizeGreaterThanOrEqualTo(1000);
            for (Socket download : downloads) {
                assertThat(download.getInputStream().readNBytes(DOWNLOAD_BYTES))
                        .hasSize(DOWNLOAD_BYTES);
            }
            assertThat(startDownload(port, downloads)).startsWith("HTTP/1.1 200");
        } finally {
            for (Socket download : downloads) {
                download.close();
            }
        }
    }

    /** Closes each connection after its response, which must not make the router read ahead. */
    private static void serve(ServerSocket upstream) {
        try {
            while (true) {
                Socket socket = upstream.accept();
                Background.start(
                        () -> {
                            try (socket) {
                                readHead(socket.getInputStream());
                                socket.getOutputStream().write(RESPONSE);
                            } catch (IOException e) {
                                // The router has refused the download.
                            }
                        });
            }
        } catch (IOException e) {
            // The test has ended.
        }
    }

    /** Returns the head of the response, and leaves the body of a successful one unread. */
    private static String startDownload(int port, List<Socket> downloads) throws IOException {
        var socket = new Socket();
        socket.setReceiveBufferSize(32 * 1024);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        socket.getOutputStream()
                .write("GET /files/0 HTTP/1.1\r\nhost: localhost\r\n\r\n".getBytes(US_ASCII));
        String head = readHead(socket.getInputStream());
        if (head.startsWith("HTTP/1.1 200")) {
            downloads.add(socket);
        } else {
            socket.close();
        }
        return head;
    }

    private static String readHead(InputStream in) throws IOException {
        var head = new StringBuilder();
        for (int next = 0; next >= 0 && head.indexOf("\r\n\r\n") < 0; head.append((char) next)) {
            next = in.read();
        }
        return head.toString();
    }

    @Test
    void refusesConfigurationThatDoesNotFitAndStartsWithTheRest() throws Exception {
        var call =
                Map.of(
                        "type",
                        "wamp_call",
                        "procedure",
                        "get",
                        "args",
                        List.of("{{request.body}}"));
        List<Kind> kinds =
                List.of(
                        new Kind("http_gateway.api.load", i -> List.of(api("api" + i, 200, call))),
                        new Kind(
                                "rpc_gateway.service.load",
                                i -> List.of("service" + i, service(i))),
                        new Kind("router.bridge.add", i -> List.of(relay(i))));
        try (var router = ManagedRouter.start(folder, "PATCHBAY_OPTS", "-Xmx128m")) {
            long idleBytes = router.process().liveHeapBytes();
            try (Caller admin = router.admin()) {
                for (Kind kind : kinds) {
                    int count = 0;
                    Caller.Response response;
                    do {
                        response =
                                admin.call(
                                        "bondy." + kind.procedure,
                                        kind.arguments.apply(count),
                                        Map.of());
                    } while (response.error() == null && ++count < 100);

                    assertThat(response.toString()).contains("increase the heap");
                    assertThat(count).as(kind.procedure).isGreaterThan(3);
                }
            }

            router.process().kill();
            router.process().exitCode();
            router.process().start();

            assertThat(router.process().problems("api_failed")).isEmpty();
            // The three budgets are 36% of the heap together.
            assertThat(router.process().liveHeapBytes() - idleBytes).isLessThan(46 << 20);
        }
    }

    private static Map<String, ?> api(String id, int operations, Map<String, ?> action) {
        var paths = new HashMap<String, Object>();
        for (int i = 0; i < operations; i++) {
            paths.put("/" + i, Map.of("get", Map.of("action", action)));
        }
        var versions = Map.of("1", Map.of("base_path", "/" + id, "paths", paths));
        return Map.of("id", id, "realm_uri", ManagedRouter.REALM, "versions", versions);
    }

    private static Map<String, ?> service(int index) {
        var procedures = new HashMap<String, Object>();
        for (int i = 0; i < 200; i++) {
            procedures.put(
                    "p" + i, Map.of("realm", ManagedRouter.REALM, "uri", "s" + index + ".p" + i));
        }
        return Map.of("base_url", "http://127.0.0.1:1", "procedures", procedures);
    }

    private static Map<String, ?> relay(int index) {
        var topics = new ArrayList<Object>();
        for (int i = 0; i < 200; i++) {
            topics.add(Map.of("uri", "t" + i, "match", "exact", "direction", "out"));
        }
        var realms = List.of(Map.of("uri", ManagedRouter.REALM, "topics", topics));
        return Map.of("name", "relay" + index, "endpoint", "127.0.0.1:1", "realms", realms);
    }
}
