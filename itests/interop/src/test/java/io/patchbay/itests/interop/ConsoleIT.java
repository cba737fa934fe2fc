package io.patchbay.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;

import io.patchbay.testsupport.TestCertificate;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Uses every page of the web console in Chromium, and checks it with axe-core. Any script error or
 * violation of the Content-Security-Policy fails a test.
 */
class ConsoleIT {
    private static final String PASSWORD = "pässword of the console";
    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    @TempDir static Path folder;

    private static Browser browser;
    private static TestCertificate certificate;
    private static RunningRouter router;
    private static ConsoleUser user;

    @BeforeAll
    static void start() throws IOException {
        Runtimes.node(); // installs axe-core
        browser = Browser.start(folder);
        browser.resize(1280, 900);
        browser.inject(Files.readString(Path.of("node_modules/axe-core/axe.min.js")));
        browser.inject(Files.readString(Path.of("src/test/js/console-driver.js")));
        user = new ConsoleUser(browser);
        certificate = TestCertificate.create(folder, "localhost");
        router = startNode("first", "");
        browser.open("http://127.0.0.1:" + router.port("http-admin") + "/console");
    }

    private static RunningRouter startNode(String name, String seeds) {
        return RunningRouter.start(
                folder.resolve(name),
                certificate,
                Map.of("PATCHBAY_NODE_NAME", name, "PATCHBAY_CLUSTER_SEEDS", seeds));
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
        if (router != null) {
            router.close();
        }
    }

    /** Reloads the page to discard its state, and logs in if necessary. */
    @BeforeEach
    void openConsole() throws IOException {
        browser.evaluate("globalThis.isStale = true; location.reload()");
        user.await("!globalThis.isStale && document.querySelector('main')");
        if (browser.evaluate("document.querySelector('nav') === null").asBoolean()) {
            String password = Files.readString(folder.resolve("first/data/admin-password")).strip();
            user.fill("Username", "admin").fill("Password", password).click("Log in");
            user.await("document.querySelector('nav')");
        }
    }

    @AfterEach
    void pageHadNoErrors() {
        assertThat(browser.evaluate("driver.problems")).isEmpty();
    }

    @Test
    void everyPageLoadsAndIsAccessible() {
        JsonNode titles =
                browser.evaluate(
                        "[...document.querySelectorAll('.sidebar a')].flatMap(a => a.title.split(', '))");
        assertThat(titles).isNotEmpty();
        String menuHeight = "document.querySelector('.sidebar a:last-of-type').offsetTop + 50";
        assertThat(browser.evaluate(menuHeight).asInt()).as("fits a laptop").isBetween(300, 800);

        for (JsonNode title : titles) {
            user.visit(title.asText()).checkAccessibility();
            assertThat(browser.evaluate("document.querySelector('.failed')?.innerText").asText())
                    .isEmpty();
        }
    }

    @Test
    void returnsToLoginAfterRevocationAndRejectsWrongPassword() {
        user.visit("Sessions");
        assertThat(browser.evaluate("document.cookie").asText()).isEmpty();

        browser.evaluate("import('./core/api.js').then(({ api }) => api.delete('/login'))");

        user.sees("Your login has expired or was revoked.");
        user.fill("Username", "nobody").fill("Password", "wrong").click("Log in");
        user.sees("The username or password is wrong").checkAccessibility();
    }

    @Test
    void createsRealmAndUserThenExplainsDenialAndCalls() {
        user.visit("Realms").click("Create realm").fill("URI", "com.shop");
        user.fill("Description", MARKUP).checkAccessibility().submit("Create").sees(MARKUP);
        user.visit("Groups").click("Add group").fill("Name", "clerks").submit("Add");
        user.visit("Users").sees("No users").click("Add user").fill("Username", "ann");
        user.fill("Password", PASSWORD).choose("clerks").submit("Add");

        user.visit("Playground").fill("User", "ann").fill("Password or ticket", PASSWORD);
        user.click("Join com.shop").fill("Procedure or topic", "com.shop.echo").click("Call");
        user.click("Why was this denied?").sees("No grant allows wamp.call on 'com.shop.echo'");
        user.click("Add a grant").choose("wamp.register").choose("wamp.publish");
        user.choose("wamp.subscribe").submit("Add");
        user.sees("The grant to user/ann on 'com.shop.echo' (exact) allows").checkAccessibility();

        user.visit("Failures").sees("wamp.call on com.shop.echo").checkAccessibility();
        user.visit("Trace").fill("Procedure or topic", "com.shop.*").click("Start trace");
        user.sees("Procedure or topic is").fill("Procedure or topic", "com.shop.");
        user.fill("Duration", "10 minutes").click("Start trace").sees("Running until");

        user.visit("Playground").fill("Procedure or topic", "com.shop.echo");
        user.choose("Register").click("Register an echo").sees("registered com.shop.echo");
        user.choose("Call").fill("Arguments", "[42]").click("Call").sees("result com.shop.echo");
        user.choose("Subscribe").click("Subscribe").sees("subscribed com.shop.echo");
        user.choose("Publish").click("Publish").sees("event com.shop.echo").checkAccessibility();
        user.visit("Registrations").sees("com.shop.echo exact single ann");
        user.click("ann").sees("1 registration");
        user.visit("Subscriptions").sees("com.shop.echo exact");
        user.visit("Trace").sees("answered").checkAccessibility().click("Stop").sees("Ended");
        user.visit("Top URIs").click("Mean duration").sees("com.shop.echo procedure in com.shop");
        user.visit("Top sessions").click("Queue").click("ann").sees("1 registration");
        user.checkAccessibility().visit("Audit log").sees("bondy.trace.stop com.shop. ");
        user.visit("Traffic and quotas").click("Edit quotas").fill("sessions_max", "77");
        user.submit("Save").sees("sessions_max first 1 77");

        user.visit("Grants").click("Edit the grant to user/ann on com.shop.echo");
        user.choose("wamp.call").submit("Save").sees("exact wamp.publish wamp.register");
        user.visit("Users").click("Edit ann").choose("Enabled").submit("Save").sees("Disabled");
        user.visit("Playground").sees("left com.shop");
    }

    @Test
    void paginatesSearchesAndEndsSessions() {
        browser.evaluate(
                """
                globalThis.sockets = [];
                Promise.all(Array.from({ length: 30 }, (_, i) => new Promise((welcomed) => {
                  const agent = i === 7 ? '%s' : 'test';
                  sockets[i] = new WebSocket('%s', 'wamp.2.json');
                  sockets[i].onopen = () =>
                    sockets[i].send(JSON.stringify([1, '%s', { agent, roles: { caller: {} } }]));
                  sockets[i].onmessage = ({ data }) => welcomed(sockets[i].last = JSON.parse(data));
                }))).then(() => location.hash = '#/sessions?realm=%3$s')
                """
                        .formatted(
                                MARKUP,
                                router.url(Transport.WEBSOCKET),
                                RunningRouter.RESTRICTED_REALM));
        String rows = "document.querySelectorAll('tbody tr').length === ";
        String id = browser.evaluate("String(sockets[7].last[1])").asText();

        user.sees("30 sessions").await(rows + 25).checkAccessibility();
        user.click("Next").sees("Page 2").await(rows + 5);
        user.fill("Search by user, role or address", "onerror").await(rows + 1);
        user.sees(MARKUP).click("End session " + id).fill("Message to the client", "bye");
        user.submit("End session").sees("No matches");
        user.await("sockets[7].last[1].message === 'bye'");
    }

    @Test
    void showsLagOfDurableSubscriptionAndDeletesIt() throws IOException {
        browser.evaluate("location.hash = '#/history?realm=shop'");
        user.sees("shop.orders exact Recording Yes 0 of 10,000").sees("No durable subscriptions");
        String url = router.url(Transport.WEBSOCKET);
        try (var reader = new OrderReader("orders-wampy.js", url, true, folder)) {
            user.sees("orders-wampy.js billing shop.orders exact Up to date");
        }

        try (var publisher = new OrderPublisher("console")) {
            publisher.connect(router);
            publisher.publish(3);
        }

        user.sees("Yes 3 of 10,000").sees("Behind").checkAccessibility();
        user.click("Delete orders-wampy.js of billing").submit("Delete subscription");
        user.sees("No durable subscriptions");
    }

    @Test
    void listsRoomAndClearsIt() {
        browser.evaluate(
                """
                globalThis.member = new WebSocket('%s', 'wamp.2.json');
                member.onopen = () => member.send(JSON.stringify([1, 'chat', { roles: { caller: {} } }]));
                member.onmessage = () => {
                  member.onmessage = null;
                  member.send(JSON.stringify([48, 1, {}, 'wamp.presence.enter', ['chat.room', { name: '%s' }]]));
                  member.send(JSON.stringify([16, 2, {}, 'chat.room', ['hello']]));
                };
                location.hash = '#/rooms?realm=chat'
                """
                        .formatted(router.url(Transport.WEBSOCKET), MARKUP));

        user.sees("chat.room 1").checkAccessibility().click("chat.room");
        user.sees("onerror").sees("hello").checkAccessibility();
        user.click("Clear room").submit("Clear room").sees("No events");
    }

    @Test
    void browsesContractsAndFillsPlayground() throws IOException {
        String document =
                Files.readString(Path.of("../../distribution/docs/examples/contracts/todo.json"));
        browser.evaluate("location.hash = '#/contracts?realm=realm1'");
        user.sees("No contracts")
                .click("Load document")
                .fill("Definition", document)
                .submit("Save");
        user.sees("todo.add Adds an item and returns it.").checkAccessibility();
        user.click("Show todo.add").sees("todo.error.full").checkAccessibility().click("Close");

        user.click("Try todo.add")
                .await("document.querySelector('[name=kwargs]')?.value.includes('Buy milk')");
        user.fill("Fill from a contract", "topic todo.user..changed (wildcard)");
        user.await("document.querySelector('[name=kwargs]').value.includes('done')")
                .checkAccessibility();

        user.visit("Contracts").click("Delete the document of todo.add").submit("Delete document");
        user.sees("No contracts");
    }

    @Test
    void installsFeatureAndShowsWhyBundleWasRejected() throws IOException {
        user.visit("Features")
                .click("Install mqtt")
                .click("Install feature")
                .await("driver.find('button', 'Uninstall mqtt')");
        user.visit("Bundles")
                .sees("No plug-ins")
                .click("Show platform bundles")
                .sees("BridgeConnector:mqtt");

        Files.writeString(folder.resolve("first/deploy/broken.jar"), "not a jar");

        user.sees("deploy/broken.jar – Rejected").checkAccessibility();
        user.visit("Overview").sees("broken.jar (bundle failed)");
    }

    @Test
    void addsBridgeAndReplaysDeadLetter() throws IOException {
        var status = new AtomicInteger(500);
        var webhook =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext(
                "/",
                exchange -> {
                    exchange.sendResponseHeaders(status.get(), -1);
                    exchange.close();
                });
        webhook.start();
        try {
            user.visit("Bridges").click("Add link").fill("Name", "erp").fill("Connector", "http");
            user.fill("Name", "").click("Add").sees("Name is required").sees("URL is required");
            browser.evaluate("document.querySelector('details').open = true");
            user.fill("Name", "erp").fill("URL", "ftp://erp").fill("Connections", "many");
            user.click("Add").sees("URL is \"ftp").sees("Connections is").checkAccessibility();
            user.fill("Connections", "");
            user.fill("URL", "http://127.0.0.1:" + webhook.getAddress().getPort()).submit("Add");
            user.click("Edit link erp").submit("Save");
            user.click("Add mapping").fill("Name", "orders").fill("Realm", "realm1");
            user.choose("Broker to WAMP").sees("decoded as JSON");
            user.choose("WAMP to broker").sees("encoded as JSON").fill("Value", "{{event.args}}");
            user.fill("WAMP topic", "com.typo").submit("Add").click("Edit mapping orders");
            user.await(
                    "document.querySelector('[name=\"action/value\"]')?.value === '{{event.args}}'");
            user.fill("WAMP topic", "com.orders").checkAccessibility().submit("Save");
            user.sees("com.orders in realm1");
            user.sees("Running").click("Pause orders").sees("→ erp Paused");

            browser.evaluate("location.hash = '#/playground?realm=realm1&uri=com.orders'");
            user.click("Join realm1").choose("Publish").click("Publish").sees("published com.");
            user.visit("Bridges").sees("Paused 1 ").click("orders").click("Resume");
            user.sees("HTTP status 500").click("Skip").submit("Skip").sees("Skipped 1 record");
            user.await("driver.find('button', 'Replay all')").checkAccessibility();

            status.set(204);
            user.click("Replay all").sees("Delivered 1 of").sees("No dead letters");
        } finally {
            webhook.stop(0);
        }
    }

    @Test
    void estimatesQuantilesFromTheIncreaseOfHistogramBuckets() {
        JsonNode quantiles =
                browser.evaluate(
                        """
                        import('./core/metrics.js').then(({ Scrape }) => {
                          const scrape = (...counts) => new Scrape(['2.0', '10.0', '+Inf']
                            .map((le, i) => `h_bucket{realm="a}",le="${le}"} ${counts[i]}`).join('\\n'));
                          const [before, after] = [scrape(50, 50, 50), scrape(54, 58, 60)];
                          return [0.2, 0.6, 0.99].map((q) => after.quantile(before, 'h', q))
                            .concat(after.quantile(after, 'h', 0.5));
                        })
                        """);

        assertThat(quantiles).hasToString("[1,6,10,null]");
    }

    @Test
    void changesLogLevel() {
        user.visit("Log levels").click("Set level").fill("Logger", "com.example");
        user.submit("Save").sees("com.example DEBUG");
    }

    @Test
    void loadsAndRollsBackApi() {
        user.visit("APIs").click("Load API").submit("Save").sees("Active realm1 1 ");
        user.click("Edit com.example.hello").submit("Save").sees("Active realm1 2 ");
        user.click("Show the revisions of com.example.hello").click("Roll back to revision 1");
        user.submit("Roll back").sees("Active realm1 3 ").checkAccessibility();
        user.click("Show the routes of com.example.hello").click("Test GET /hello/sessions");
        user.fill("Path", "hello").click("Send").sees("Path is");
        user.fill("Path", "/hello/sessions").click("Send").sees("Status 200").checkAccessibility();
    }

    @Test
    @Tag("extended")
    void showsNodeThatJoinsAndDies() throws IOException {
        user.visit("Cluster").sees("This node runs alone");

        try (RunningRouter second = startNode("second", "127.0.0.1:" + router.port("cluster"))) {
            user.sees("second Connected 127.0.0.1:");
            Files.writeString(folder.resolve("second/deploy/other.jar"), "not a jar");
            user.visit("Overview").sees("other.jar (bundle failed)").sees("Node first, since");
            user.visit("Cluster");
            second.kill();
            user.await("driver.find('button', 'Forget second')").checkAccessibility();
        }

        user.visit("Overview").sees("second (node unreachable)");
    }
}
