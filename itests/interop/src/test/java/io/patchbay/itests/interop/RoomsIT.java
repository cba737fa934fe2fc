package io.patchbay.itests.interop;

import static io.patchbay.itests.interop.PageShell.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;

import io.patchbay.itests.brokers.TcpProxy;
import io.patchbay.testkit.TestRouter;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tests both versions of the chat in Chromium: that of {@code patchbay demo}, and that of {@code
 * docs/guides/rooms.md}, which uses the TypeScript package.
 */
class RoomsIT {
    private static final Path DOCS = Path.of("../../distribution/docs").toAbsolutePath();
    private static final Path PAGE = DOCS.resolve("guides/rooms.md");
    private static final Path FILES = DOCS.resolve("examples/chat");
    private static final Path DEMO_FILES =
            Path.of("../../bundles/tools/io.patchbay.cli/src/main/resources")
                    .resolve("io/patchbay/cli/instance/chat")
                    .toAbsolutePath();
    private static final Pattern LISTING =
            Pattern.compile("```(?:html|js|json|properties|python)\n(.*?)```", Pattern.DOTALL);
    private static final int SHOWN_MESSAGES = 20;
    private static final String MARKUP = "<img src=x><b>bold</b>";

    @TempDir private Path folder;
    private final List<ProxiedNode> nodes = new ArrayList<>();

    /** One per node. Each stands for the load balancer of the tabs that begin on that node. */
    private final List<TcpProxy> balancers = new ArrayList<>();

    /** The lines of all messages, in the order in which they were sent. */
    private final List<String> messages = new ArrayList<>();

    private Browser browser;

    private record Tab(int index, String user) {}

    @AfterEach
    void stop() throws IOException {
        if (browser != null) {
            browser.close();
        }
        balancers.forEach(TcpProxy::close);
        nodes.forEach(ProxiedNode::close);
        PageShell.killRouter(base());
    }

    @Test
    void listingsAreTheExampleFiles() throws IOException {
        var contents = new ArrayList<String>();
        try (Stream<Path> files = Files.walk(FILES)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (!file.endsWith("package.json")) {
                    contents.add(Files.readString(file));
                }
            }
        }

        assertThat(LISTING.matcher(Files.readString(PAGE)).results().map(match -> match.group(1)))
                .containsExactlyInAnyOrderElementsOf(contents);
        assertThat(DEMO_FILES.resolve("index.html"))
                .hasSameTextualContentAs(FILES.resolve("web/index.html"));
    }

    @Test
    void demoServesChatThatPythonCanJoin() throws Exception {
        String python = Runtimes.python();
        browser = Browser.start(folder);
        ProcessBuilder environment = PageShell.inDistribution();
        // The shell kills the demo, which then leaves its temporary directory behind.
        environment.environment().put("JDK_JAVA_OPTIONS", "-Djava.io.tmpdir=" + folder);
        try (var shell = new PageShell("", environment, folder, "")) {
            Path demo = Files.createFile(folder.resolve("demo.txt"));
            shell.runUnlisted("bin/patchbay demo > '%s' 2>&1 &".formatted(demo));
            eventually().untilAsserted(() -> assertThat(demo).content().contains("Press Ctrl-C"));
            String url = find("(http://\\S+/chat/)", Files.readString(demo));

            Tab ann = openTab(url, "Ann");
            awaitRoom(List.of(ann));
            say(ann, MARKUP);
            awaitRoom(List.of(ann, openTab(url, MARKUP)));
            browser.closeLastTab();
            awaitRoom(List.of(ann));

            Path output = Files.createFile(folder.resolve("python.txt"));
            String authority = URI.create(url).getAuthority();
            shell.runUnlisted(
                    "%s -u '%s' Cy ws://%s/ws > '%s' 2>&1 &"
                            .formatted(python, FILES.resolve("chat.py"), authority, output));
            awaitLines(ann, "members", List.of("Ann", "Cy"));
            awaitLines(ann, "messages", List.of("Ann: " + MARKUP, "Cy: Hello"));
            String[] lines = {"Members: ['Ann', 'Cy']", "'Ann': '" + MARKUP, "'Cy': 'Hello'"};
            eventually().untilAsserted(() -> assertThat(output).content().contains(lines));
        }
    }

    @Test
    @Tag("extended")
    void tabsAgreeAfterClosedTabsCrashPartitionAndRollingRestart() throws Exception {
        Runtimes.node();
        browser = Browser.start(folder);
        followGuide();
        var tabsByNode = new ArrayList<List<Tab>>();
        for (String name : List.of("n1", "n2", "n3")) {
            String url = "http://127.0.0.1:" + addNode(name).port() + "/chat/";
            tabsByNode.add(
                    List.of(openTab(url, "guide-" + name), openTab(url + "demo/", "demo-" + name)));
        }
        List<Tab> all = tabsByNode.stream().flatMap(List::stream).toList();
        awaitRoom(all);
        say(all.getFirst(), MARKUP);
        publishValuesWithoutText();
        awaitRoom(all);
        while (messages.size() <= SHOWN_MESSAGES) {
            talk(all);
        }
        visitAndCloseTabs(all);

        nodes.getFirst().router().kill();
        failOverAndBack(0, all, tabsByNode.getFirst());

        partitionAndHeal(all, tabsByNode.getLast());

        for (int i = 0; i < nodes.size(); i++) {
            nodes.get(i).router().terminate();
            nodes.get(i).router().exitCode();
            failOverAndBack(i, all, tabsByNode.get(i));
        }
        visitAndCloseTabs(all);
    }

    /** Runs the commands of the guide, which leave the bundled page in {@link #base}. */
    private void followGuide() throws IOException {
        String page = Files.readString(PAGE).replace("~/chat", "'" + base() + "'");
        String setup = PageShell.INSTALL_CLIENT_OFFLINE;
        try (var shell = new PageShell(page, PageShell.inDistribution(), folder, setup)) {
            shell.run("patchbay start");
            String log = Files.readString(base().resolve("log/patchbay.log"));
            String port = find("http-public listens on \\S*:(\\d+)", log);
            awaitRoom(List.of(openTab("http://127.0.0.1:" + port + "/chat/", "Ann")));
            browser.closeLastTab();
            shell.runUnlisted("patchbay stop && cp -r '%s' web/demo".formatted(DEMO_FILES));
        }
    }

    /** Starts a node that serves both pages, and returns its load balancer. */
    private TcpProxy addNode(String name) throws Exception {
        TestRouter router =
                new TestRouter()
                        .withHome(Path.of(System.getProperty("patchbay.distribution")))
                        .withBase(folder.resolve(name))
                        .withRealms(FILES.resolve("etc/realms.json"))
                        .withConfig(
                                "io.patchbay.staticfiles-chat.cfg",
                                "directory = %s\npath = /chat\n".formatted(base().resolve("web")));
        nodes.add(new ProxiedNode(name, router));
        nodes.getLast().start(nodes);
        balancers.add(new TcpProxy(router.port("http-public")));
        return balancers.getLast();
    }

    /** Publishes values that make JavaScript throw when it converts them to strings. */
    private void publishValuesWithoutText() throws IOException {
        String value = "{\"toString\":1}";
        nodes.getFirst()
                .router()
                .run("publish", "com.example.chat", "-k", "name=" + value, "-k", "text=" + value);
        messages.add("?: ?");
    }

    /** New tabs must show the same lines as the old ones, and leave the lists when closed. */
    private void visitAndCloseTabs(List<Tab> all) {
        String url = "http://127.0.0.1:" + balancers.get(1).port() + "/chat/";
        var withVisitors = new ArrayList<>(all);
        withVisitors.add(openTab(url, MARKUP));
        withVisitors.add(openTab(url + "demo/", "Visitor"));
        awaitRoom(withVisitors);
        browser.closeLastTab();
        browser.closeLastTab();
        awaitRoom(all);
    }

    /** Moves the tabs of a stopped node to another one, starts it, and moves them back. */
    private void failOverAndBack(int index, List<Tab> all, List<Tab> moved) throws Exception {
        List<Tab> others = without(all, moved);
        TcpProxy balancer = balancers.get(index);
        awaitRoom(others);
        talk(others);
        balancer.setTargetPort(nodes.get((index + 1) % nodes.size()).router().port("http-public"));
        awaitRoom(all);
        talk(all);

        nodes.get(index).start(nodes);
        balancer.block();
        awaitRoom(others);
        balancer.setTargetPort(nodes.get(index).router().port("http-public"));
        balancer.unblock();
        awaitRoom(all);
        talk(all);
    }

    /** Each side lists its own members and goes on talking. Afterwards, all have both sides. */
    private void partitionAndHeal(List<Tab> all, List<Tab> isolated) {
        List<Tab> others = without(all, isolated);
        nodes.getLast().isolate(nodes);
        awaitRoom(others);
        awaitRoom(isolated);
        say(others.getFirst(), "first in the majority");
        say(isolated.getFirst(), "in the minority");
        say(others.getLast(), "second in the majority");
        assertThat(lines(others.getFirst(), "messages")).noneMatch(it -> it.contains("minority"));

        ProxiedNode.heal(nodes);
        awaitRoom(all);
        talk(all);
    }

    private Tab openTab(String url, String user) {
        var tab = new Tab(browser.openTab(), user);
        browser.open(url);
        browser.await("document.querySelector('#members li')");
        type("user", user);
        browser.evaluate("document.forms[0].user.dispatchEvent(new Event('change'))");
        return tab;
    }

    private void talk(List<Tab> tabs) {
        tabs.forEach(tab -> say(tab, "message " + messages.size()));
        awaitRoom(tabs);
    }

    /** Sends a message and waits until it is recorded, so that the next one has a later time. */
    private void say(Tab tab, String text) {
        browser.selectTab(tab.index());
        type("text", text);
        browser.evaluate("document.querySelector('button').click()");
        String line = tab.user() + ": " + text;
        messages.add(line);
        await(tab, () -> assertThat(lines(tab, "messages")).contains(line));
    }

    private void type(String field, String text) {
        browser.evaluate("document.forms[0].%s.value = %s".formatted(field, new TextNode(text)));
    }

    /** Waits until each tab shows exactly the users of these tabs, and the latest messages. */
    private void awaitRoom(List<Tab> tabs) {
        int first = Math.max(0, messages.size() - SHOWN_MESSAGES);
        for (Tab tab : tabs) {
            awaitLines(tab, "members", tabs.stream().map(Tab::user).sorted().toList());
            awaitLines(tab, "messages", messages.subList(first, messages.size()));
        }
    }

    private void awaitLines(Tab tab, String list, List<String> expected) {
        await(tab, () -> assertThat(lines(tab, list)).isEqualTo(expected));
    }

    private static void await(Tab tab, Runnable assertion) {
        eventually().alias(tab.user()).atMost(Duration.ofMinutes(1)).untilAsserted(assertion::run);
    }

    private List<String> lines(Tab tab, String list) {
        browser.selectTab(tab.index());
        var lines = new ArrayList<String>();
        String items = "[...document.querySelectorAll('#%s li')].map(item => item.textContent)";
        browser.evaluate(items.formatted(list)).forEach(line -> lines.add(line.asText()));
        return lines;
    }

    private static List<Tab> without(List<Tab> tabs, List<Tab> excluded) {
        return tabs.stream().filter(tab -> !excluded.contains(tab)).toList();
    }

    private static String find(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().findFirst().orElseThrow().group(1);
    }

    private Path base() {
        return folder.resolve("chat");
    }
}
