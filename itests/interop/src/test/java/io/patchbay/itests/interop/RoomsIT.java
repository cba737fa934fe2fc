package io.patchbay.itests.interop;

import static io.patchbay.itests.interop.PageShell.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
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
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tests the chat and the dashboard of {@code docs/guides/rooms.md} in Chromium. */
class RoomsIT {
    private static final Path DOCS = Path.of("../../distribution/docs").toAbsolutePath();
    private static final Path PAGE = DOCS.resolve("guides/rooms.md");
    private static final Path FILES = DOCS.resolve("examples/chat");
    private static final Path DASHBOARD = DOCS.resolve("examples/dashboard");
    private static final Pattern LISTING =
            Pattern.compile("```(?:html|js|json|properties|python)\n(.*?)```", Pattern.DOTALL);
    private static final int SHOWN_MESSAGES = 20;
    private static final int SHOWN_ORDERS = 10;
    private static final String TRUNCATED = "!document.querySelector('#truncated').hidden";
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
        PageShell.killRouter(folder.resolve("dashboard"));
        PageShell.killRouter(folder.resolve("second"));
    }

    @Test
    void listingsAreExcerptsOfTheExampleFiles() throws IOException {
        var contents = new StringBuilder();
        for (Path example : List.of(FILES, DASHBOARD)) {
            for (Path file : files(example)) {
                contents.append(withoutIndentation(Files.readString(file)));
            }
        }

        assertThat(LISTING.matcher(Files.readString(PAGE)).results().map(match -> match.group(1)))
                .isNotEmpty()
                .allMatch(listing -> contents.indexOf(withoutIndentation(listing)) >= 0);
    }

    /** Each user has its own port, because the tabs of one origin share a login. */
    @Test
    void dashboardKeepsCustomersApartOnTwoNodes() throws Exception {
        browser = Browser.start(folder);
        Stream.generate(() -> new TcpProxy(0)).limit(4).forEach(balancers::add);
        TcpProxy webhook = balancers.getLast();
        try (PageShell shell = dashboardShell(webhook)) {
            shell.run("patchbay start");
            Path first = folder.resolve("dashboard");
            balancers.get(0).setTargetPort(port(first, "http-public"));
            shell.runUnlisted(
                    """
                    mkdir ../second && cp -r etc deploy web ../second
                    PATCHBAY_BASE=$PWD/../second PATCHBAY_NODE_NAME=second \\
                        patchbay start --seeds 127.0.0.1:%d
                    """
                            .formatted(port(first, "cluster")));
            balancers.get(1).setTargetPort(port(folder.resolve("second"), "http-public"));
            balancers.get(2).setTargetPort(port(folder.resolve("second"), "http-public"));
            shell.run("patchbay group add");

            Tab ann = logIn(balancers.get(0), "ann");
            Tab bob = logIn(balancers.get(1), "bob");
            Tab ivy = logIn(balancers.get(2), "ivy");
            List<String> ivysOrders = List.of(order(ivy, MARKUP));
            var orders = new ArrayList<String>();
            for (int i = 0; i <= SHOWN_ORDERS; i++) {
                orders.addFirst(order(i % 2 == 0 ? ann : bob, "product " + i));
            }
            for (Tab tab : List.of(ann, bob)) {
                awaitLines(tab, "members", List.of("ann", "bob"));
                awaitLines(tab, "orders", orders.subList(0, SHOWN_ORDERS));
            }
            assertCannotSeeOrForgeOrders(ivy);

            browser.selectTab(bob.index());
            browser.evaluate("window.isSameDocument = true");
            browser.open(appUrl(balancers.get(1)) + "style.css");
            awaitLines(ann, "members", List.of("ann"));
            orders.addFirst(order(ann, "while Bob is away"));
            browser.selectTab(bob.index());
            browser.evaluate("history.back()");
            browser.await("window.isSameDocument"); // restored from the back/forward cache
            for (Tab tab : List.of(ann, bob)) {
                awaitLines(tab, "members", List.of("ann", "bob"));
                awaitLines(tab, "orders", orders.subList(0, SHOWN_ORDERS));
                assertThat(browser.evaluate("document.querySelector('#error').innerText").asText())
                        .isEmpty();
            }
            awaitLines(ivy, "members", List.of("ivy"));
            awaitLines(ivy, "orders", ivysOrders);
            assertThat(browser.evaluate(TRUNCATED).asBoolean()).isFalse();

            Path transcript = folder.resolve("transcript.txt");
            webhook.setTargetPort(
                    Integer.parseInt(find("listens on port (\\d+)", Files.readString(transcript))));
            String[] delivered = {"/hooks/orders", "product 1", "while Bob is away", "initech"};
            eventually().untilAsserted(() -> assertThat(transcript).content().contains(delivered));
            assertThat(transcript).content().doesNotContain("forged");

            assertThat(shell.run("patchbay room list")).contains("initech", "while Bob is away");
            // The other room has evicted Ivy's order.
            browser.evaluate("location.reload()");
            browser.await(TRUNCATED);
            shell.run("patchbay room clear");
        }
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
        browser = Browser.start(folder);
        followGuide();
        var tabsByNode = new ArrayList<List<Tab>>();
        for (String name : List.of("n1", "n2", "n3")) {
            String url = "http://127.0.0.1:" + addNode(name).port() + "/chat/";
            tabsByNode.add(List.of(openTab(url, "first-" + name), openTab(url, "second-" + name)));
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

    /**
     * Returns a shell for the guide's second half, with the example on the ports of the proxies.
     */
    private PageShell dashboardShell(TcpProxy webhook) throws IOException {
        String redirectUris =
                balancers.stream().map(RoomsIT::appUrl).collect(Collectors.joining("\", \""));
        Path example = folder.resolve("example");
        for (Path file : files(DASHBOARD)) {
            Path copy = example.resolve(DASHBOARD.relativize(file));
            Files.createDirectories(copy.getParent());
            Files.writeString(
                    copy,
                    Files.readString(file)
                            .replace("http://127.0.0.1:18080/app/", redirectUris)
                            .replace(":18080", ":" + balancers.getFirst().port())
                            .replace(":8099", ":" + webhook.port())
                            .replace("\"bytes_max\": 67108864", "\"events_max\": 11")
                            .replace(", 8099", ", 0"));
        }
        String page = Files.readString(PAGE);
        page =
                page.substring(page.indexOf("## A dashboard"))
                        .replace("~/dashboard", "'" + folder.resolve("dashboard") + "'")
                        .replace("docs/examples/dashboard", "'" + example + "'")
                        .replace("python3 ", Runtimes.python() + " ");
        return new PageShell(page, PageShell.inDistribution(), folder, "");
    }

    private Tab logIn(TcpProxy balancer, String user) {
        var tab = new Tab(browser.openTab(), user);
        browser.open(appUrl(balancer));
        browser.await("document.readyState === 'complete' && document.forms[0].username");
        type("username", user);
        type("password", user + "-secret");
        browser.evaluate("document.querySelector('form button').click()");
        browser.await("document.querySelector('#members li')");
        return tab;
    }

    /** Places an order, waits until the tab shows it, and returns its line. */
    private String order(Tab tab, String product) {
        browser.selectTab(tab.index());
        type("product", product);
        browser.evaluate("document.querySelector('form button').click()");
        String line = tab.user() + ": " + product;
        await(tab, () -> assertThat(lines(tab, "orders")).contains(line));
        return line;
    }

    /** Tries with the tab's login what its page does not offer. */
    private void assertCannotSeeOrForgeOrders(Tab tab) {
        browser.selectTab(tab.index());
        String attempts =
                """
                import('./patchbay-client.js').then(async ({ browserLogin, connect }) => {
                  const login = browserLogin({ issuer: '/login', clientId: 'web' });
                  const client = await connect({ url: '/ws', realm: 'orders', login });
                  const prefix = 'com.example.orders.', other = prefix + 'acme';
                  const results = await Promise.allSettled([
                    client.enter(other),
                    client.members(other).next(),
                    client.subscribe(other, () => {}),
                    client.subscribe(prefix, () => {}, { match: 'prefix' }),
                    client.history(other, { last: 1, onGap: 'fail' }).next(),
                    client.history(prefix, { match: 'prefix', last: 1, onGap: 'fail' }).next(),
                    client.publish(other, [], { product: 'forged' }),
                    client.publish(prefix + client.authrole, [], { product: 'forged' }),
                    client.register('com.example.place_order', () => {}, { invoke: 'last' }),
                  ]);
                  client.close();
                  return results.map(({ reason }) => reason?.error ?? 'allowed');
                })
                """;
        assertThat(browser.evaluate(attempts))
                .extracting(JsonNode::asText)
                .containsOnly("wamp.error.not_authorized");
    }

    /** Runs the commands of the guide, which leave the chat's page in {@link #base}. */
    private void followGuide() throws IOException {
        String page = Files.readString(PAGE).replace("~/chat", "'" + base() + "'");
        try (var shell = new PageShell(page, PageShell.inDistribution(), folder, "")) {
            shell.run("patchbay start");
            int port = port(base(), "http-public");
            awaitRoom(List.of(openTab("http://127.0.0.1:" + port + "/chat/", "Ann")));
            browser.closeLastTab();
            shell.runUnlisted("patchbay stop");
        }
    }

    /** Starts a node that serves the chat, and returns its load balancer. */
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
        withVisitors.add(openTab(url, "Visitor"));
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
        eventually().alias(tab.user()).untilAsserted(assertion::run);
    }

    private List<String> lines(Tab tab, String list) {
        browser.selectTab(tab.index());
        var lines = new ArrayList<String>();
        String items =
                """
                [...document.querySelectorAll('#%s li')].map(item => [...item.childNodes]
                    .filter(part => part.localName !== 'time').map(part => part.textContent).join(': '))
                """;
        browser.evaluate(items.formatted(list)).forEach(line -> lines.add(line.asText()));
        return lines;
    }

    private static List<Tab> without(List<Tab> tabs, List<Tab> excluded) {
        return tabs.stream().filter(tab -> !excluded.contains(tab)).toList();
    }

    private static String appUrl(TcpProxy balancer) {
        return "http://127.0.0.1:" + balancer.port() + "/app/";
    }

    private static int port(Path base, String listener) throws IOException {
        String log = Files.readString(base.resolve("log/patchbay.log"));
        return Integer.parseInt(find(listener + " listens on \\S*:(\\d+)", log));
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    private static String withoutIndentation(String text) {
        return text.replaceAll("(?m)^ +", "");
    }

    private static String find(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().findFirst().orElseThrow().group(1);
    }

    private Path base() {
        return folder.resolve("chat");
    }
}
