package io.patchbay.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.patchbay.itests.brokers.TcpProxy;

import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Follows {@code docs/guides/applications.md} with Chromium. The documented port is replaced with
 * one proxy for the page and one for the other clients, so that the test can disconnect either.
 * Access tokens last ten seconds.
 */
class ApplicationGuideIT {
    private static final Path DOCS = Path.of("../../distribution/docs").toAbsolutePath();
    private static final Path PAGE = DOCS.resolve("guides/applications.md");
    private static final Path FILES = DOCS.resolve("examples/bookmarks");
    private static final Path CLIENT = Path.of("../../sdk/typescript").toAbsolutePath();
    private static final Path HOME = Path.of(System.getProperty("patchbay.distribution"));

    private static final String APP_URL = "http://127.0.0.1:18080/app/";
    private static final Pattern LISTING =
            Pattern.compile("```(?:html|js|json|properties|python|ts)\n(.*?)```", Pattern.DOTALL);
    private static final Pattern PUBLIC_PORT =
            Pattern.compile("http-public listens on \\S*:(\\d+)");
    private static final Pattern CLUSTER_PORT = Pattern.compile("cluster listens on \\S*:(\\d+)");

    /** Counts what a tab sends, and loses every other token response. A navigation removes it. */
    private static final String PROBE =
            """
            window.probe = { logins: 0, lists: 0, tokens: new Set(), responses: 0 };
            const send = WebSocket.prototype.send;
            WebSocket.prototype.send = function (text) {
              const [type, , , uri, args] = JSON.parse(text);
              if (type === 1) probe.logins++;
              if (uri === 'bookmarks.api.list') probe.lists++;
              if (uri === 'wamp.session.renew') probe.tokens.add(args[0]);
              send.call(this, text);
            };
            const realFetch = fetch;
            window.fetch = async (url, request) => {
              const response = await realFetch(url, request);
              if (url.endsWith('/token') && probe.responses++ % 2 === 0) throw new TypeError();
              return response;
            };
            """;

    @TempDir private Path folder;
    private final TcpProxy pageProxy = new TcpProxy(0);
    private final TcpProxy serviceProxy = new TcpProxy(0);
    private final List<Path> nodes = new ArrayList<>();

    /** Also kills a router that a failure has left running; it is not a job of the shell. */
    @AfterEach
    void stop() throws IOException {
        pageProxy.close();
        serviceProxy.close();
        for (Path node : nodes) {
            PageShell.killRouter(node);
        }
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
    void exampleAndClientUseTestedLibraryVersions() throws IOException {
        assertThat(dependencies(Path.of("")))
                .containsAllEntriesOf(dependencies(FILES))
                .containsAllEntriesOf(dependencies(CLIENT));
    }

    @Test
    void clientPassesItsUnitTestsAndIsShippedAsBuiltFromItsSources() throws IOException {
        Runtimes.node();
        var builder = new ProcessBuilder().directory(folder.toFile());
        try (var shell = new PageShell("", builder, folder, PageShell.LINK_NODE_MODULES)) {
            shell.runUnlisted(
                    "cp -r '%s'/{src,test,*.js,*.json} . && npm install".formatted(CLIENT));
            shell.runUnlisted("command npm test");
            shell.runUnlisted("diff -r dist '%s'/sdk/typescript/dist".formatted(HOME));
        }
    }

    @Test
    void usersSeeOnlyTheirOwnChangesAcrossTabsRenewalsAndReconnects() throws Exception {
        Runtimes.node();
        try (Browser browser = Browser.start(folder);
                PageShell shell = startShell(PageShell.INSTALL_CLIENT_OFFLINE)) {
            startApplication(shell);

            assertThat(PAGE).content().contains("<" + APP_URL + ">");
            browser.open(withProxyPorts(APP_URL));
            logIn(browser, "alice", "alice-secret");
            save(browser, "javascript:alert(1)", "Invalid");
            await(browser, "document.querySelector('#error').innerText.includes('/kwargs/url')");
            save(browser, "https://example.com/a", "First");
            awaitTitles(browser, "First");

            copyTabAndLoseResponses(browser);
            assertSessionsOutliveTokens(browser);

            pageProxy.block();
            shell.run("patchbay call");
            pageProxy.unblock();
            awaitTitles(browser, "First,WAMP");
            browser.evaluate("document.querySelector('li button').click()");
            awaitTitles(browser, "WAMP");

            // A login waits for the list, whose procedure the service registers last.
            serviceProxy.dropConnections();
            browser.evaluate("document.querySelector('#logout').click()");
            browser.inEachTab(() -> awaitLoginForm(browser));
            browser.selectTab(0);
            logIn(browser, "alice", "alice-secret");
            browser.selectTab(1);
            logIn(browser, "bob@example.com", "bob-secret");
            browser.inEachTab(() -> awaitList(browser, "bob@example.com"));
            save(browser, "https://example.com/b", "Second");
            awaitTitles(browser, "Second");

            shell.run("curl");
            awaitTitles(browser, "Second,REST");

            assertThat(shell.run("node --test")).contains("pass 1");
            shell.run("patchbay stop");
            assertThat(shell.isFinished()).isTrue();
        }
    }

    /** Also covers the real {@code npm install}, which needs the registry. */
    @Test
    @Tag("extended")
    void tabsMissNoEventThroughLostResponsesAndRollingRestart() throws Exception {
        Runtimes.node();
        try (Browser browser = Browser.start(folder);
                PageShell shell = startShell("")) {
            startApplication(shell);
            for (String name : List.of("n2", "n3")) {
                Path node = Files.createDirectory(folder.resolve(name));
                nodes.add(node);
                shell.runUnlisted("cp -r etc deploy web '%s'".formatted(node));
                startNode(shell, node, base());
            }
            browser.open(withProxyPorts(APP_URL));
            logIn(browser, "alice", "alice-secret");
            copyTabAndLoseResponses(browser);
            assertSessionsOutliveTokens(browser);

            var titles = new ArrayList<String>();
            for (Path node : nodes) {
                Path next = nodes.get((nodes.indexOf(node) + 1) % nodes.size());
                serviceProxy.setTargetPort(port(next, PUBLIC_PORT));
                shell.runUnlisted("PATCHBAY_BASE='%s' patchbay stop".formatted(node));
                // The tabs still try the stopped node, so they must catch up with this event.
                titles.add("Away" + titles.size());
                saveOverHttp(shell, titles.getLast());
                pageProxy.setTargetPort(port(next, PUBLIC_PORT));
                startNode(shell, node, next);
                browser.inEachTab(
                        () -> {
                            titles.add("Back" + titles.size());
                            save(
                                    browser,
                                    "https://example.com/" + titles.getLast(),
                                    titles.getLast());
                            await(browser, "document.links.length === " + titles.size());
                        });
                awaitTitles(browser, String.join(",", titles));
            }

            assertSessionsOutliveTokens(browser);
            browser.inEachTab(
                    () -> {
                        assertThat(browser.evaluate("probe.lists").asInt()).as("gaps").isZero();
                        String error = "document.querySelector('#error').innerText";
                        assertThat(browser.evaluate(error).asText()).isEmpty();
                    });
        }
    }

    private void startApplication(PageShell shell) throws IOException {
        nodes.add(base());
        shell.run("patchbay start");
        pageProxy.setTargetPort(port(base(), PUBLIC_PORT));
        serviceProxy.setTargetPort(port(base(), PUBLIC_PORT));
        shell.run("contract load");
        shell.run("service.py");
        shell.run("tsc");
    }

    private static void startNode(PageShell shell, Path node, Path seed) throws IOException {
        shell.runUnlisted(
                "PATCHBAY_BASE='%s' PATCHBAY_NODE_NAME=%s patchbay start --seeds 127.0.0.1:%d"
                        .formatted(node, node.getFileName(), port(seed, CLUSTER_PORT)));
    }

    /** Retries until the service has reconnected. */
    private void saveOverHttp(PageShell shell, String title) {
        String command =
                """
                curl -fsS -u alice:alice-secret http://127.0.0.1:%d/api/bookmarks \
                -H 'content-type: application/json' -d '{"url": "https://%s", "title": "%s"}'
                """
                        .formatted(serviceProxy.port(), title, title);
        PageShell.eventually().untilAsserted(() -> shell.runUnlisted(command));
    }

    private void copyTabAndLoseResponses(Browser browser) {
        browser.copyTab();
        browser.selectTab(1);
        awaitList(browser, "alice");
        browser.inEachTab(() -> browser.evaluate(PROBE));
    }

    /** Waits for three renewals, which span a token's lifetime. Each tab has a read pending. */
    private void assertSessionsOutliveTokens(Browser browser) {
        browser.inEachTab(() -> browser.evaluate("probe.logins = 0; probe.tokens.clear()"));
        browser.inEachTab(
                () -> {
                    await(browser, "probe.tokens.size >= 3");
                    assertThat(browser.evaluate("probe.logins").asInt())
                            .as("new sessions")
                            .isZero();
                });
    }

    private void logIn(Browser browser, String user, String password) {
        awaitLoginForm(browser);
        submit(browser, Map.of("username", user, "password", password));
        awaitList(browser, user);
    }

    private void awaitLoginForm(Browser browser) {
        await(browser, "document.readyState === 'complete' && document.forms[0].username");
    }

    private void awaitList(Browser browser, String user) {
        await(browser, "document.body.innerText.includes('Logged in as " + user + "')");
        await(browser, "!document.forms[0].hidden");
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
        String condition = "[...document.links].map(link => link.text).join() === '" + titles + "'";
        browser.inEachTab(() -> await(browser, condition));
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

    private PageShell startShell(String setup) throws IOException {
        Path example = folder.resolve("example");
        for (Path file : files()) {
            Path copy = example.resolve(FILES.relativize(file));
            Files.createDirectories(copy.getParent());
            Files.writeString(copy, withProxyPorts(Files.readString(file)));
        }
        Files.writeString(
                example.resolve("etc/io.patchbay.auth.oauth2.cfg"), "oauth2.access.lifetime = 10s");
        ProcessBuilder builder = PageShell.inDistribution();
        builder.environment().put("PATCHBAY_NODE_NAME", base().getFileName().toString());
        String page =
                withProxyPorts(Files.readString(PAGE))
                        .replace("~/bookmarks", "'" + base() + "'")
                        .replace("docs/examples/bookmarks", "'" + example + "'")
                        .replace("python3 ", Runtimes.python() + " ");
        return new PageShell(page, builder, folder, setup);
    }

    private static int port(Path node, Pattern listener) throws IOException {
        String log = Files.readString(node.resolve("log/patchbay.log"));
        return Integer.parseInt(listener.matcher(log).results().toList().getLast().group(1));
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

    private static Map<String, String> dependencies(Path project) throws IOException {
        JsonNode manifest = new ObjectMapper().readTree(project.resolve("package.json").toFile());
        var versions = new HashMap<String, String>();
        for (String kind : List.of("dependencies", "devDependencies")) {
            manifest.path(kind)
                    .properties()
                    .forEach(entry -> versions.put(entry.getKey(), entry.getValue().asText()));
        }
        return versions;
    }
}
