package io.patchbay.itests.interop;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.patchbay.testsupport.Timeouts;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A headless Chromium with its own profile, driven by the DevTools protocol. Methods act on the
 * selected tab. Not thread-safe.
 */
final class Browser implements AutoCloseable {
    private static final Pattern LISTENING = Pattern.compile("listening on (ws://\\S+)");
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Process process;
    private final HttpClient client = HttpClient.newHttpClient();
    private final AtomicInteger lastId = new AtomicInteger();
    private final Map<Integer, CompletableFuture<JsonNode>> pendingRequests =
            new ConcurrentHashMap<>();
    private final WebSocket devTools;
    private final List<String> tabs = new ArrayList<>();
    private final Map<String, String> sessions = new HashMap<>();
    private String page;

    private Browser(Process process) throws IOException {
        this.process = process;
        BufferedReader lines = process.inputReader(UTF_8);
        this.devTools =
                client.newWebSocketBuilder()
                        .buildAsync(address(lines), new ResponseListener())
                        .orTimeout(Timeouts.WAIT.toSeconds(), TimeUnit.SECONDS)
                        .join();
        // A virtual thread would block its carrier while it reads from a pipe.
        Thread.ofPlatform().daemon().name("browser").start(() -> lines.lines().forEach(line -> {}));
        openTab();
    }

    /** Opens and selects an empty tab, and returns its index. */
    int openTab() {
        ObjectNode created = JSON.createObjectNode().put("url", "about:blank");
        tabs.add(send("Target.createTarget", created, "").path("targetId").asText());
        selectTab(tabs.size() - 1);
        return tabs.size() - 1;
    }

    /** Closes the tab that was opened last, and selects the first one. */
    void closeLastTab() {
        send("Target.closeTarget", JSON.createObjectNode().put("targetId", tabs.removeLast()), "");
        selectTab(0);
    }

    private String attach(String target) {
        ObjectNode attached = JSON.createObjectNode().put("targetId", target).put("flatten", true);
        return send("Target.attachToTarget", attached, "").path("sessionId").asText();
    }

    /**
     * Starts a browser with its profile in the given directory.
     *
     * @throws org.opentest4j.TestAbortedException if Chromium is not installed
     */
    static Browser start(Path folder) {
        var command =
                new ArrayList<>(
                        List.of(
                                Runtimes.chromium(),
                                "--headless=new",
                                "--disable-gpu",
                                "--disable-dev-shm-usage",
                                "--disable-background-networking",
                                "--no-first-run",
                                "--force-prefers-reduced-motion", // no colors in transition
                                "--remote-debugging-port=0",
                                "--user-data-dir=" + folder.resolve("chromium")));
        if (System.getProperty("user.name", "").equals("root")) {
            command.add("--no-sandbox"); // Chromium does not start as root otherwise
        }
        try {
            Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
            try {
                return new Browser(process);
            } catch (IOException | RuntimeException e) {
                process.destroyForcibly();
                throw e;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static URI address(BufferedReader lines) throws IOException {
        var output = new StringBuilder();
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            Matcher address = LISTENING.matcher(line);
            if (address.find()) {
                return URI.create(address.group(1));
            }
            output.append(line).append('\n');
        }
        throw new IOException("Chromium exited during startup: " + output);
    }

    /** Runs a script in every later document before its own, regardless of its security policy. */
    void inject(String script) {
        send("Page.enable", JSON.createObjectNode(), page);
        ObjectNode parameters = JSON.createObjectNode().put("source", script);
        send("Page.addScriptToEvaluateOnNewDocument", parameters, page);
    }

    /** Opens the page in another tab, which inherits its {@code sessionStorage}. */
    void copyTab() {
        evaluate("void window.open(location.href)");
        for (JsonNode target :
                send("Target.getTargets", JSON.createObjectNode(), "").path("targetInfos")) {
            String id = target.path("targetId").asText();
            if (target.has("openerId") && !tabs.contains(id)) {
                tabs.add(id);
            }
        }
    }

    /** Selects a tab by the order of opening, without bringing it to the front. */
    void selectTab(int index) {
        page = sessions.computeIfAbsent(tabs.get(index), this::attach);
    }

    /** Runs an action with each tab selected in turn. The last one stays selected. */
    void inEachTab(Runnable action) {
        for (int i = 0; i < tabs.size(); i++) {
            selectTab(i);
            action.run();
        }
    }

    /** Sets the size of the viewport in CSS pixels. */
    void resize(int width, int height) {
        ObjectNode metrics = JSON.createObjectNode().put("width", width).put("height", height);
        metrics.put("deviceScaleFactor", 1).put("mobile", false);
        send("Emulation.setDeviceMetricsOverride", metrics, page);
    }

    /** Navigates to a URL and waits until the page has loaded. */
    void open(String url) {
        JsonNode opened = send("Page.navigate", JSON.createObjectNode().put("url", url), page);
        if (opened.has("errorText")) {
            throw new AssertionError(url + ": " + opened.path("errorText").asText());
        }
        await("document.readyState === 'complete' && location.href !== 'about:blank'");
    }

    /**
     * Evaluates a JavaScript expression in the page and resolves a resulting promise. {@code await}
     * requires an enclosing async function.
     *
     * @throws IllegalStateException with the exception details if the expression throws
     */
    JsonNode evaluate(String expression) {
        ObjectNode parameters =
                JSON.createObjectNode()
                        .put("expression", expression)
                        .put("awaitPromise", true)
                        .put("returnByValue", true)
                        .put("userGesture", true);
        JsonNode evaluated = send("Runtime.evaluate", parameters, page);
        if (evaluated.has("exceptionDetails")) {
            throw new IllegalStateException(evaluated.path("exceptionDetails").toString());
        }
        return evaluated.path("result").path("value");
    }

    /** Waits until an expression is truthy, across page navigations. */
    void await(String condition) {
        Timeouts.await()
                .alias(condition)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(25))
                .ignoreException(IllegalStateException.class)
                .until(() -> evaluate("!!(" + condition + ")").asBoolean());
    }

    private JsonNode send(String method, ObjectNode parameters, String session) {
        int id = lastId.incrementAndGet();
        var future = new CompletableFuture<JsonNode>();
        pendingRequests.put(id, future);
        ObjectNode message = JSON.createObjectNode().put("id", id).put("method", method);
        message.set("params", parameters);
        if (!session.isEmpty()) {
            message.put("sessionId", session);
        }
        devTools.sendText(message.toString(), true);
        try {
            JsonNode response = future.get(Timeouts.WAIT.toSeconds(), TimeUnit.SECONDS);
            if (response.has("error")) {
                throw new IllegalStateException(method + ": " + response.path("error"));
            }
            return response.path("result");
        } catch (ExecutionException | TimeoutException e) {
            throw new AssertionError("No response from Chromium to " + method, e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private final class ResponseListener implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean isLast) {
            text.append(data);
            if (isLast) {
                receive(text.toString());
                text.setLength(0);
            }
            return WebSocket.Listener.super.onText(socket, data, isLast);
        }

        private void receive(String message) {
            try {
                JsonNode response = JSON.readTree(message);
                CompletableFuture<JsonNode> future =
                        pendingRequests.remove(response.path("id").asInt());
                if (future != null) {
                    future.complete(response);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public void close() {
        devTools.abort();
        List<ProcessHandle> helpers = process.descendants().toList(); // they write to the profile
        process.destroy();
        try {
            if (!process.waitFor(10, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
            helpers.forEach(ProcessHandle::destroyForcibly);
            helpers.forEach(helper -> helper.onExit().join());
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
        client.close();
    }
}
