package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Caller;
import io.patchbay.json.Json;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A Prometheus server on an ephemeral port that scrapes routers every second. */
final class PrometheusProcess implements AutoCloseable {
    static final Path EXECUTABLE = Path.of("/usr/bin/prometheus");

    private static final Pattern LISTENING = Pattern.compile("Listening on\" address=(\\S+)");

    private final HttpClient http = HttpClient.newHttpClient();
    private final Path log;
    private final Process process;

    PrometheusProcess(Path folder, Path rules, RouterProcess... routers) throws IOException {
        List<String> targets =
                Stream.of(routers).map(router -> "127.0.0.1:" + router.port("http-admin")).toList();
        Path config =
                Files.write(
                        folder.resolve("prometheus.yml"),
                        Json.write(
                                Map.of(
                                        "global",
                                                Map.of(
                                                        "scrape_interval",
                                                        "1s",
                                                        "evaluation_interval",
                                                        "1s"),
                                        "rule_files", List.of(rules.toAbsolutePath().toString()),
                                        "scrape_configs",
                                                List.of(
                                                        Map.of(
                                                                "job_name",
                                                                "patchbay",
                                                                "static_configs",
                                                                List.of(
                                                                        Map.of(
                                                                                "targets",
                                                                                targets)))))));
        log = folder.resolve("prometheus.log");
        process =
                new ProcessBuilder(
                                EXECUTABLE.toString(),
                                "--config.file=" + config,
                                "--storage.tsdb.path=" + folder.resolve("tsdb"),
                                "--web.listen-address=127.0.0.1:0")
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
    }

    /** Returns the series that an instant query yields. */
    List<Object> query(String expression) throws Exception {
        return Caller.list(
                get("query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8))
                        .get("result"));
    }

    /** Returns the {@code data} of an API response, once the server is ready. */
    Map<String, Object> get(String path) throws Exception {
        RouterProcess.eventually()
                .untilAsserted(
                        () ->
                                assertThat(log)
                                        .content()
                                        .contains("Server is ready")
                                        .containsPattern(LISTENING));
        String address =
                LISTENING
                        .matcher(Files.readString(log))
                        .results()
                        .findFirst()
                        .orElseThrow()
                        .group(1);
        var request = HttpRequest.newBuilder(URI.create("http://" + address + "/api/v1/" + path));
        return Caller.dict(
                AdminClient.expectObject(200, http.send(request.build(), BodyHandlers.ofString()))
                        .get("data"));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
