package io.patchbay.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.patchbay.itests.brokers.TcpProxy;

import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Follows {@code docs/guides/applications.md} with Chromium. The documented port is replaced with
 * one proxy for the page and one for the other clients, so that the test can disconnect either.
 */
class ApplicationGuideIT {
    private static final Path DOCS = Path.of("../../distribution/docs").toAbsolutePath();
    private static final Path PAGE = DOCS.resolve("guides/applications.md");
    private static final Path FILES = DOCS.resolve("examples/bookmarks");
    private static final Path HOME = Path.of(System.getProperty("patchbay.distribution"));

    private static final String APP_URL = "http://127.0.0.1:18080/app/";
    private static final Pattern LISTING =
            Pattern.compile("```(?:html|js|json|properties|python|ts)\n(.*?)```", Pattern.DOTALL);
    private static final Pattern PUBLIC_PORT = Pattern.compile("ws://127\\.0\\.0\\.1:(\\d+)/ws");

    @TempDir private Path folder;
    private final TcpProxy pageProxy = new TcpProxy(0);
    private final TcpProxy serviceProxy = new TcpProxy(0);

    /** Also kills a router that a failure has left running; it is not a job of the shell. */
    @AfterEach
    void stop() throws IOException {
        pageProxy.close();
        serviceProxy.close();
        PageShell.killRouter(base());
    }

    @Test
    void listingsAreTheExampleFiles() throws IOException {
        var contents = new ArrayList<String>();
        for (Path file : files()) {
            if (!file.endsWith("package.json")) {
                contents.add(Files.readString(file));
            }
        }

        assertThat(LISTING.matcher(Files.readString(PAGE)).results().map(match -> match.group(1)))
                .containsExactlyInAnyOrderElementsOf(contents);
    }

    @Test
    void exampleUsesTestedLibraryVersions() throws IOException {
        assertThat(dependencies(Path.of("")).properties())
                .containsAll(dependencies(FILES).properties());
    }

    @Test
    void usersSeeOnlyTheirOwnChangesAcrossReconnects() throws Exception {
        Runtimes.node();
        try (Browser browser = Browser.start(folder);
                PageShell shell = startShell()) {
            shell.run("patchbay start");
            connectProxies();
            shell.run("contract load");
            shell.run("service.py");
            shell.run("tsc");

            assertThat(PAGE).content().contains("<" + APP_URL + ">");
            browser.open(withProxyPorts(APP_URL));
            logIn(browser, "alice", "alice-secret");
            save(browser, "javascript:alert(1)", "Invalid");
            await(browser, "document.querySelector('#error').innerText.includes('/kwargs/url')");
            save(browser, "https://example.com/a", "First");
            awaitTitles(browser, "First");

            pageProxy.block();
            shell.run("patchbay call");
            pageProxy.unblock();
            awaitTitles(browser, "First,WAMP");
            browser.evaluate("document.querySelector('li button').click()");
            awaitTitles(browser, "WAMP");

            // Bob's login waits for the list, whose procedure the service registers last.
            serviceProxy.dropConnections();
            browser.evaluate("document.querySelector('#logout').click()");
            logIn(browser, "bob@example.com", "bob-secret");
            save(browser, "https://example.com/b", "Second");
            awaitTitles(browser, "Second");

            shell.run("curl");
            awaitTitles(browser, "Second,REST");

            assertThat(shell.run("node --test")).contains("pass 1");
            shell.run("patchbay stop");
            assertThat(shell.isFinished()).isTrue();
        }
    }

    private void logIn(Browser browser, String user, String password) {
        await(browser, "document.readyState === 'complete' && document.forms[0].username");
        submit(browser, Map.of("username", user, "password", password));
        await(browser, "document.body.innerText.includes('Logged in as " + user + "')");
    }

    private static void save(Browser browser, String url, String title) {
        submit(browser, Map.of("url", url, "title", title));
    }

    private static void submit(Browser browser, Map<String, String> fields) {
        fields.forEach(
                (name, value) ->
                        browser.evaluate(
                                "document.forms[0].elements.%s.value = '%s'"
                                        .formatted(name, value)));
        browser.evaluate("document.querySelector('form button').click()");
    }

    private void awaitTitles(Browser browser, String titles) {
        await(browser, "[...document.links].map(link => link.text).join() === '" + titles + "'");
    }

    /** Waits for a condition, and fails with the text of the page and the router's log. */
    private void await(Browser browser, String condition) {
        try {
            browser.await(condition);
        } catch (ConditionTimeoutException e) {
            String text =
                    browser.evaluate("location.href + ' ' + document.body.innerText").asText();
            throw new AssertionError(
                    text + contentOf(base().resolve("log/patchbay.log").toFile()), e);
        }
    }

    private PageShell startShell() throws IOException {
        Path example = folder.resolve("example");
        for (Path file : files()) {
            Path copy = example.resolve(FILES.relativize(file));
            Files.createDirectories(copy.getParent());
            Files.writeString(copy, withProxyPorts(Files.readString(file)));
        }
        var builder = new ProcessBuilder().directory(HOME.toFile());
        Map<String, String> variables = builder.environment();
        for (String listener : List.of("PUBLIC", "ADMIN", "RAWSOCKET", "CLUSTER")) {
            variables.put("PATCHBAY_" + listener + "_HOST", "127.0.0.1");
            variables.put("PATCHBAY_" + listener + "_PORT", "0");
        }
        variables.put("PATCHBAY_CONTEXT", "local");
        variables.put("PATCHBAY_START_TIMEOUT_S", "180");
        variables.put("JAVA_HOME", System.getProperty("java.home"));
        String page =
                withProxyPorts(Files.readString(PAGE))
                        .replace("~/bookmarks", "'" + base() + "'")
                        .replace("docs/examples/bookmarks", "'" + example + "'")
                        .replace("python3 ", Runtimes.python() + " ");
        return new PageShell(page, builder, folder, PageShell.LINK_NODE_MODULES);
    }

    private void connectProxies() throws IOException {
        String endpoints = Files.readString(base().resolve("data/endpoints"));
        String port = PUBLIC_PORT.matcher(endpoints).results().findFirst().orElseThrow().group(1);
        pageProxy.setTargetPort(Integer.parseInt(port));
        serviceProxy.setTargetPort(Integer.parseInt(port));
    }

    private String withProxyPorts(String text) {
        return text.replace("http://127.0.0.1:18080", "http://127.0.0.1:" + pageProxy.port())
                .replace("ws://127.0.0.1:18080", "ws://127.0.0.1:" + serviceProxy.port());
    }

    private Path base() {
        return folder.resolve("bookmarks");
    }

    private static List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(FILES)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    private static JsonNode dependencies(Path project) throws IOException {
        return new ObjectMapper()
                .readTree(project.resolve("package.json").toFile())
                .required("dependencies");
    }
}
