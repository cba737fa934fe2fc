package io.patchbay.staticfiles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.http.server.HttpListener;
import io.patchbay.net.EventLoops;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

class StaticRouteTest {
    private final EventLoops loops = new EventLoops(Map.of("io.threads", 1));
    private final HttpListener listener =
            new HttpListener(
                    loops,
                    Map.of(
                            "patchbay.config.file",
                            "file:/etc/io.patchbay.http-public.cfg",
                            "port",
                            "0"));
    private final FileExecutor executor = new FileExecutor();
    @TempDir Path base;

    @BeforeEach
    void createFiles() throws IOException {
        write("www/index.html", "home");
        write("www/docs/a b+c.js", "0123456789");
        write("www/.git/config", "secret");
        write("www-private/key", "secret");
        write("etc/realms.json", "secret");
    }

    @AfterEach
    void stop() {
        listener.deactivate();
        executor.close();
        loops.close();
    }

    @Test
    void servesIndexFilesAndRedirectsDirectories() throws IOException {
        mount("path", "/app", "cache.max.age", "1m");

        assertThat(get("/app/"))
                .contains("text/html; charset=utf-8", "max-age=60")
                .endsWith("home");
        assertThat(get("/app?x=1")).contains(" 301 ", "location: ./app/?x=1");
        assertThat(get("/app/docs")).contains("location: ./docs/");
        assertThat(get("/app/docs/")).contains(" 404 ");
        assertThat(get("/app/docs/a%20b+c.js")).contains("text/javascript").endsWith("0123456789");
        assertThat(send("HEAD /app/")).contains("content-length: 4").endsWith("\r\n\r\n");
        assertThat(send("DELETE /app/")).contains(" 405 ");
    }

    @Test
    void honorsValidatorsAndRanges() throws IOException {
        mount();
        String file = "/docs/a%20b+c.js";
        String etag = get(file).replaceAll("(?s).*etag: (\\S+).*", "$1");

        assertThat(get(file, "If-None-Match: \"x\", W/" + etag)).contains(" 304 ");
        assertThat(get(file, "Range: bytes=2-4")).contains("bytes 2-4/10").endsWith("\n234");
        assertThat(get(file, "Range: bytes=-2", "If-Range: " + etag)).endsWith("\n89");
        assertThat(get(file, "Range: bytes=10-")).contains(" 416 ");
        write("www/docs/a b+c.js", "changed");
        assertThat(get(file, "If-None-Match: " + etag)).endsWith("changed");
        assertThat(get(file, "Range: bytes=2-", "If-Range: " + etag)).endsWith("changed");
    }

    @Test
    void streamsEmptyAndLargeFiles() throws IOException {
        mount();
        String large =
                IntStream.range(0, 500_000)
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining());
        write("www/large", large);
        write("www/empty", "");

        assertThat(get("/large").endsWith("\r\n\r\n" + large)).isTrue();
        assertThat(get("/empty")).contains(" 200 ", "content-length: 0");
    }

    @Test
    void servesNothingOutsideTheRootOrHidden() throws IOException {
        mount();
        Files.createSymbolicLink(base.resolve("www/out"), base.resolve("www-private"));
        Files.createSymbolicLink(base.resolve("www/key"), base.resolve("www-private/key"));
        Files.createSymbolicLink(base.resolve("www/git"), Path.of(".git"));
        Files.createSymbolicLink(base.resolve("www/alias.html"), Path.of("index.html"));

        assertThat(get("/alias.html")).endsWith("home");
        for (String path :
                List.of(
                        "/out/key",
                        "/out",
                        "/key",
                        "/git/config",
                        "/.git/config",
                        "/%2egit/config",
                        "/../www-private/key",
                        "/%2e%2e%2fwww-private/key",
                        "/%252e%252e/www-private/key",
                        "/..%5cwww-private/key",
                        "/%c0%ae%c0%ae/www-private/key",
                        "/index.html%00",
                        "/index.html/x",
                        "/" + "x".repeat(300),
                        "/" + base.resolve("www-private/key"))) {
            assertThat(get(path)).as(path).containsPattern("^HTTP/1.1 40[04] ");
        }
    }

    @Test
    void neverServesTheRouterConfiguration() throws IOException {
        mount("directory", ".");

        assertThat(get("/www/")).endsWith("home");
        assertThat(get("/etc/realms.json")).contains(" 404 ");
    }

    @Test
    void neverServesAnInstanceDirectoryBelowTheRoot() throws IOException {
        write("www/router/import-report.txt", "secret");
        write("www/router/nodes/b/data/store", "secret");
        Map<String, Object> properties = Map.of("directory", base.resolve("www").toString());
        DocumentRoot root =
                SettingsBinder.bind(StaticSettings.class, properties)
                        .root(base.resolve("www/router/nodes/a"));

        assertThat(root.find("index.html")).isPresent();
        assertThat(root.find("router/import-report.txt")).isEmpty();
        assertThat(root.find("router/nodes/b/data/store")).isEmpty();
    }

    @Test
    void failsToReadAFileThatWasReplacedAfterLookup() throws IOException {
        var root = new DocumentRoot(base.resolve("www"), base);
        StaticFile page = root.find("index.html").orElseThrow();
        StaticFile script = root.find("docs/a b+c.js").orElseThrow();

        Files.move(base.resolve("www/docs"), base.resolve("outside"));
        Files.createSymbolicLink(base.resolve("www/docs"), base.resolve("outside"));
        Files.delete(base.resolve("www/index.html"));
        Files.move(base.resolve("www-private/key"), base.resolve("www/index.html"));

        assertThatIOException().isThrownBy(() -> script.read(0, 1));
        assertThatIOException().isThrownBy(() -> page.read(0, 1));
    }

    @Test
    void sharesTheRootWithACatchAllRoute() throws IOException {
        mount("fallback.file", "index.html");
        bind(
                new HttpRoute() {
                    @Override
                    public String path() {
                        return CATCH_ALL;
                    }

                    @Override
                    public boolean declines(HttpRequest head) {
                        return !head.path().equals("/api");
                    }

                    @Override
                    public CompletionStage<HttpResponse> handle(HttpRequest request) {
                        return CompletableFuture.completedStage(HttpResponse.of(204));
                    }
                });

        assertThat(get("/api")).contains(" 204 ");
        assertThat(get("/client/route")).contains("text/html").endsWith("home");
    }

    private void mount(String... settings) {
        var properties = new HashMap<String, Object>(Map.of("directory", "www"));
        for (int i = 0; i < settings.length; i += 2) {
            properties.put(settings[i], settings[i + 1]);
        }
        StaticRoute.of(SettingsBinder.bind(StaticSettings.class, properties, base), base, executor)
                .forEach(this::bind);
    }

    private void bind(HttpRoute route) {
        listener.bindRoute(route, Map.of(HttpRoute.LISTENER, "public"));
    }

    private void write(String name, String content) throws IOException {
        Files.createDirectories(base.resolve(name).getParent());
        Files.writeString(base.resolve(name), content);
    }

    private String get(String target, String... headers) throws IOException {
        return send("GET " + target, headers);
    }

    private String send(String methodAndTarget, String... headers) throws IOException {
        var request =
                new StringBuilder(
                        methodAndTarget + " HTTP/1.1\r\nHost: a\r\nConnection: close\r\n");
        for (String header : headers) {
            request.append(header).append("\r\n");
        }
        try (var socket = new Socket()) {
            socket.connect(listener.addresses().getFirst());
            socket.getOutputStream().write((request + "\r\n").getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
