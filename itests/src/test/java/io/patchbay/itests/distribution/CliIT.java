package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.testsupport.TestPeer;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Tests the command line against the router of {@code patchbay demo}. Tests that change security
 * records use their own realms.
 */
class CliIT {
    /** The first test vector of RFC 8032. */
    private static final String PRIVATE_KEY =
            "9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60";

    private static final String PUBLIC_KEY =
            "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a";

    @TempDir private static Path folder;
    private static Cli.Execution demo;
    private static Cli cli;

    @BeforeAll
    static void startDemo() {
        demo = Cli.of(folder).withEnv("PATCHBAY_START_TIMEOUT_S", "180").start("demo");
        eventually()
                .atMost(Duration.ofMinutes(3))
                .until(() -> demo.out().contains("Press Ctrl-C") || !demo.err().isEmpty());
        assertThat(demo.err()).isEmpty();
        cli = Cli.of(Path.of(printed("PATCHBAY_BASE='([^']+)'")));
    }

    @AfterAll
    static void stopsDemoAndDeletesItsFiles() {
        demo.close();
        assertThat(cli.base()).doesNotExist();
    }

    private static String printed(String regex) {
        return Pattern.compile(regex)
                .matcher(demo.out())
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    private static void createOpenRealm(String realm) {
        cli.run("realm create " + realm);
        cli.run("source add anonymous --method anonymous --cidr 127.0.0.0/8 -r " + realm);
        cli.run("grant add anonymous call,register,publish,subscribe * -r " + realm);
    }

    @Test
    void demoServesProceduresRestApiConsoleAndDeadLetters() throws Exception {
        assertThat(cli.run("call com.example.add 2 -5")).isEqualTo("-3\n");
        assertThat(cli.expect(1, "call com.example.order soup --json").out())
                .contains("\"error\":\"com.example.error.unknown_item\"");
        cli.expect(4, "call com.example.refund");
        try (var http = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(URI.create(printed("curl (\\S+)"))).build();
            assertThat(http.send(request, BodyHandlers.ofString()).body()).contains("coffee");
            var console =
                    HttpRequest.newBuilder(URI.create(printed("console +(http\\S+)"))).build();
            assertThat(http.send(console, BodyHandlers.discarding()).statusCode()).isEqualTo(200);
        }
        eventually().until(() -> cli.run("bridge dead-letter list orders").contains("422"));
        assertThat(cli.run("session list")).contains("alice", "shop");
        assertThat(cli.run("contract list")).contains("com.example.order");
        assertThat(cli.run("bundle list")).containsPattern("avro\t\\S+\tactive\tdeploy/");
        eventually().until(() -> cli.run("history subscriptions").contains("receipts"));
    }

    @Test
    void createsRealmAndUserAndExplainsDeniedCall() {
        assertThat(cli.run("realm create shop")).contains("user add NAME --realm shop");
        cli.withInput("open sesame\n").run("user add alice -r shop --password-file -");
        Cli alice = cli.withEnv("PATCHBAY_PASSWORD", "open sesame");
        assertThat(alice.expect(4, "call shop.echo -r shop -u alice").err())
                .contains("patchbay source list --realm shop");
        cli.run("source add all --method wampcra --cidr 127.0.0.0/8 -r shop");
        cli.run("grant add alice call,register shop. -r shop");
        cli.run("grant add alice call shop.refund --deny -r shop");

        try (var callee =
                alice.start("register shop.echo -r shop -u alice").awaitText("Registered")) {
            assertThat(alice.run("call shop.echo 1 two -k 'three=[3]' -r shop -u alice"))
                    .isEqualTo("{\"args\":[1,\"two\"],\"kwargs\":{\"three\":[3]}}\n");
            assertThat(callee.out()).startsWith("shop.echo\t");
        }
        String hint = alice.expect(4, "call shop.refund -r shop -u alice").err();
        String check = hint.substring(hint.indexOf("grant check")).strip();
        assertThat(cli.expect(4, check).out())
                .startsWith("Denied: ")
                .contains("deny\twamp.call\texact\tshop.refund");

        assertThat(cli.expect(5, "grant revoke alice call shop.refnud --deny -r shop").err())
                .contains("the nearest denies wamp.call to user/alice on 'shop.refund' (exact)");
        cli.expect(5, "user remove-group alice admins -r shop");
        cli.run("grant revoke alice call shop.refund --deny -r shop");
        assertThat(cli.run(check)).startsWith("Allowed: ");
        alice.expect(5, "call shop.refund -r shop -u alice");
        cli.withEnv("PATCHBAY_PASSWORD", "a wrong one")
                .expect(4, "call shop.echo -r shop -u alice");
        cli.expect(1, "realm delete shop");
        cli.run("realm delete shop --force");
        cli.expect(5, "realm get shop");
    }

    @Test
    void logsInWithKeyAndWithChangedPassword() {
        cli.run("realm create keys --auth-method cryptosign,password");
        cli.run("group add robots -r keys");
        cli.run("user add r/2 -r keys -g robots --public-key " + PUBLIC_KEY);
        cli.run("source add r/2 --method cryptosign --cidr 127.0.0.0/8 -r keys");
        cli.run("source add r/2 --method password --cidr 127.0.0.0/8 -r keys");
        cli.withInput("123456").run("user password r/2 -r keys --password-file -");

        assertThat(cli.withInput(PRIVATE_KEY).run("call bondy.ping -r keys -u r/2 --key-file -"))
                .isEqualTo("pong\n");
        cli.withInput("123456").run("call bondy.ping -r keys -u r/2 --password-file -");
        assertThat(cli.run("user list -r keys")).isEqualTo("r/2\ttrue\ttrue\ttrue\trobots\n");

        cli.run("source delete r/2 --cidr 127.0.0.0/8 -r keys");
        assertThat(cli.run("source list -r keys")).isEmpty();
    }

    @Test
    void listsMoreUsersThanFitOnePage() {
        String users =
                IntStream.range(0, 1001)
                        .mapToObj("{\"username\": \"user%04d\"}"::formatted)
                        .collect(Collectors.joining(","));
        cli.withInput("{\"uri\": \"crowd\", \"users\": [" + users + "]}")
                .run("realm create --file -");

        assertThat(cli.run("user list -r crowd").lines()).hasSize(1001).doesNotHaveDuplicates();
        assertThat(cli.run("user list -r crowd --limit 2").lines()).hasSize(2);
    }

    @Test
    void publishesOverRawSocketAndEscapesControlCharacters() {
        createOpenRealm("news");
        try (var subscriber =
                cli.start("subscribe news. -m prefix -n 2 -r news").awaitText("Subscribed")) {
            cli.run(
                    "publish news.today \"a\\u001b[2J\\nb\" -n 3 -r news --url "
                            + printed("(rs://\\S+)"));

            assertThat(subscriber.awaitExit(0).out())
                    .isEqualTo("news.today\ta\\u001b[2J\\u000ab\n".repeat(2));
        }
    }

    @Test
    void resumesFromPositionAndReportsGap() {
        createOpenRealm("ticks");
        cli.expect(5, "subscribe tick --from earliest -r ticks");
        cli.run("realm update ticks --set 'history=[{\"uri\":\"tick\",\"events_max\":3}]'");
        eventually()
                .until(() -> cli.run("history list -r ticks").startsWith("tick\texact\t0\t3\t"));
        Stream.of("a", "b", "c").forEach(text -> cli.run("publish tick " + text + " -r ticks"));

        var first = cli.expect(0, "subscribe tick --from earliest -n 1 -r ticks");
        assertThat(first.out()).isEqualTo("tick\ta\n");
        String resume = "subscribe tick -n 3 -r ticks " + firstFromOption(first.err());
        try (var second = cli.start(resume).awaitText("Subscribed")) {
            cli.run("publish tick d -r ticks");
            assertThat(second.awaitExit(0).out()).isEqualTo("tick\tb\ntick\tc\ntick\td\n");
        }

        cli.run("publish tick e -r ticks");
        String gap = cli.expect(1, resume).err();
        assertThat(gap).contains("wamp.error.history_gap");
        assertThat(cli.run("subscribe tick -n 1 --json -r ticks " + firstFromOption(gap)))
                .contains("\"args\":[\"c\"]", "\"position\":");
    }

    private static String firstFromOption(String text) {
        return text.substring(text.indexOf("--from")).lines().findFirst().orElseThrow();
    }

    @Test
    void showsAndClearsOneRoom() {
        createOpenRealm("rooms");
        cli.run("realm update rooms --set 'history=[{\"uri\":\"room.\",\"events_max\":3}]'");
        cli.run("publish room.a evicted -r rooms");
        cli.run("publish room.a secret -o retain=true -r rooms");
        cli.run("publish room.b first -r rooms");
        cli.run("publish room.b second -r rooms");
        assertThat(cli.run("room show room.a -r rooms"))
                .contains("secret", "may have been evicted");
        assertThat(cli.run("history list -r rooms")).containsPattern("\t\\d{4}-.*Z\t");

        cli.run("room clear room.a -r rooms");

        assertThat(cli.run("room show room.a -r rooms")).doesNotContain("secret", "evicted");
        assertThat(cli.run("room show room.b -r rooms")).contains("first", "second");
        assertThat(cli.expect(5, "room clear rom.a -r rooms").err()).contains("no history rule");
        cli.run("publish room.b kept -o retain=true -r rooms");
        assertThat(cli.run("subscribe room. -m prefix -o get_retained=true -n 1 -r rooms"))
                .contains("kept");
    }

    @Test
    void resumesByNameAndListsLag() {
        createOpenRealm("jobs");
        cli.run("realm update jobs --set 'history=[{\"uri\":\"job.\",\"match\":\"prefix\"}]'");
        cli.withInput("open sesame\n").run("user add ann -r jobs --password-file -");
        cli.run("source add all --method wampcra --cidr 127.0.0.0/8 -r jobs");
        cli.run("grant add ann call,subscribe * -r jobs");
        Stream.of("a", "b", "c").forEach(name -> cli.run("publish job." + name + " 1 -r jobs"));
        Cli ann = cli.withEnv("PATCHBAY_PASSWORD", "open sesame");
        String next = "subscribe job. -m prefix --durable worker -n 1 -u ann -r jobs";

        assertThat(ann.run(next + " --from earliest")).isEqualTo("job.a\t1\n");
        assertThat(ann.run(next)).isEqualTo("job.b\t1\n");

        String listed = cli.run("history subscriptions -r jobs");
        assertThat(listed).contains("\tworker\tann\tjob.\tprefix\t1\t");
        cli.run("history unsubscribe " + listed.split("\t")[0] + " -r jobs");
        assertThat(ann.expect(1, next).err()).contains("wamp.error.history_gap");

        cli.run("history purge job. -r jobs");
        assertThat(cli.run("history list -r jobs")).startsWith("job.\tprefix\t0\t");
        cli.run("publish job.d 1 -r jobs");
        cli.run("realm update jobs --set 'history=[]'");
        String detached =
                eventually()
                        .until(() -> cli.run("detached list"), it -> it.contains("\tjobs\t"))
                        .lines()
                        .filter(line -> line.contains("\tjobs\t"))
                        .findAny()
                        .orElseThrow();
        cli.run("detached purge " + detached.split("\t")[0]);
        assertThat(cli.run("detached list")).doesNotContain("\tjobs\t");
    }

    @Test
    void answersWithCommandOrFixedReply() {
        createOpenRealm("tools");
        try (var command =
                        cli.start("register tools.grep --command 'grep tea' -n 2 -r tools")
                                .awaitText("Registered");
                var fixed =
                        cli.start("register tools.answer --reply 42 -n 1 -r tools")
                                .awaitText("Registered")) {
            assertThat(cli.run("call tools.grep '$(tea)' -r tools"))
                    .isEqualTo("{\"args\":[\"$(tea)\"],\"kwargs\":{}}\n");
            assertThat(cli.expect(1, "call tools.grep cake -r tools").err())
                    .contains("exited with code 1");
            assertThat(cli.run("call tools.answer -r tools")).isEqualTo("42\n");
            command.awaitExit(0);
            fixed.awaitExit(0);
        }
    }

    @Test
    void listsAndKillsSession() {
        createOpenRealm("lobby");
        try (var subscriber = cli.start("subscribe lobby.chat -r lobby").awaitText("Subscribed")) {
            assertThat(cli.run("session subscriptions -r lobby")).contains("exact\t1\tlobby.chat");
            String session = cli.run("session list -r lobby --search patchbay-cli").split("\t")[0];

            cli.run("session kill " + session + " -r lobby --message maintenance");

            assertThat(subscriber.awaitExit(3).err()).contains("maintenance");
        }
    }

    @Test
    void addsBridgeAndReplaysDeadLetter() throws Exception {
        createOpenRealm("billing");
        try (var webhook = new WebhookServer()) {
            webhook.respondWith(400);
            cli.expect(5, "bridge add invoices --link books --topic billing. -r billing");
            cli.run(
                    "bridge link add books --connector http --set secret=whsec_hiddenhiddenhiddenhiddenhiddenhi --set url="
                            + webhook.url());
            cli.run(
                    "bridge add invoices --link books --topic billing. -m prefix --to in -r billing");
            cli.run("bridge update invoices --set action.value={{event.args}}");
            assertThat(cli.run("bridge link update books --set timeout=30s --json"))
                    .contains("30s")
                    .doesNotContain("hidden");
            cli.run("publish billing.sent 7 -r billing");
            eventually().until(() -> cli.run("bridge dead-letter list invoices").contains("400"));
            assertThat(cli.run("bridge list")).containsPattern("(?m)^invoices\tbooks\t");

            webhook.respondWith(204);
            assertThat(cli.run("bridge dead-letter replay invoices")).contains("replayed: 1");

            eventually().until(() -> webhook.bodies().equals(List.of("[7]")));
            cli.run("bridge delete invoices");
            cli.run("bridge link delete books");
        }
    }

    @Test
    void testsLinkBeforeAndAfterItIsStored() throws Exception {
        try (TestPeer peer = TestPeer.http()) {
            String link = "trial --connector http --set url=" + peer.url();
            assertThat(cli.run("bridge link test " + link))
                    .contains("Link trial can connect: the server answered");
            cli.expect(5, "bridge link test trial");
            cli.run("bridge link add " + link);

            peer.respond(request -> TestPeer.response(401, ""));
            assertThat(cli.expect(1, "bridge link test trial").err())
                    .contains("failed: the server answered a HEAD request with HTTP status 401");
            cli.run("bridge link delete trial");
        }
    }

    @Test
    void installsFeature() {
        assertThat(
                        cli.expect(
                                        0,
                                        "bridge link add broker --connector mqtt --set endpoint=localhost:1")
                                .err())
                .contains("patchbay feature install mqtt");
        cli.run("bridge link delete broker");

        assertThat(cli.run("feature install mqtt")).contains("installed: mqtt");

        assertThat(cli.run("bundle list --all"))
                .containsPattern("io.patchbay.bridge.mqtt\t\\S+\tactive");
        assertThat(cli.withInput("not a jar").expect(4, "bundle install -").err())
                .contains("api.enabled");
    }

    @Test
    void loadsAndRollsBackApi() {
        String api =
                "{\"id\": \"clock\", \"name\": \"%s\", \"realm_uri\": \"realm1\", \"versions\": {\"1\": {\"base_path\": \"/clock\", \"paths\": {\"/now\": {\"get\": {\"action\": {\"type\": \"static\"}}}}}}}";
        cli.withInput(api.formatted("first")).run("api load -");
        assertThat(cli.withInput(api.formatted("second")).run("api load -")).contains("revision 2");

        cli.run("api rollback clock 1");

        assertThat(cli.run("api get clock")).contains("first");
        assertThat(cli.run("api history clock").lines()).hasSize(3);
        assertThat(cli.run("api list")).containsPattern("clock\trealm1\t.*\t3\t");
        assertThat(cli.expect(5, "api delete clok --yes").err()).contains("API 'clok' not found");
        assertThat(cli.run("api delete clock --yes")).contains("Deleted API clock");
    }

    @Test
    void printsWarningsAboutOpenApiDocumentInYaml() {
        String document =
                """
                openapi: 3.0.3
                info: {title: Pets, version: '1'}
                servers: [{url: /pets}]
                x-wamp-api: {id: pets, realm_uri: realm1}
                paths:
                  /all: {get: {x-wamp-procedure: com.example.pets}, put: {}}
                """;

        Cli.Execution validation = cli.withInput(document).expect(0, "api validate -");

        assertThat(validation.out()).contains("API pets is valid");
        assertThat(validation.err()).contains("Warning: /paths/~1all/put: not served");
    }

    @Test
    void changesLogLevel() {
        cli.run("log set com.example DEBUG");
        assertThat(cli.run("log list")).contains("com.example\tDEBUG");

        cli.run("log reset com.example");
        assertThat(cli.run("log list")).doesNotContain("com.example");
    }

    @Test
    void waitsForBackup() {
        assertThat(Path.of(cli.run("backup create").strip())).isNotEmptyFile();
    }

    @Test
    void contextReachesRouterOnlyWithCredentials(@TempDir Path laptop) throws Exception {
        Cli remote = Cli.of(laptop);
        String admin = printed("admin +(http\\S+)");
        Path password =
                Files.writeString(laptop.resolve("password"), printed("the password (\\S+)"));
        remote.expect(3, "realm list");

        remote.run(
                "context add prod --select --admin-url "
                        + admin
                        + " --admin-user admin --admin-password-file '"
                        + password
                        + "'");

        assertThat(remote.run("realm list")).contains("realm1");
        assertThat(laptop.resolve("patchbay/contexts.json"))
                .content()
                .doesNotContain(Files.readString(password));
        // An explicit URL gets neither the context's password nor the local token.
        remote.expect(4, "realm list --admin-url " + admin);
        cli.expect(4, "realm create intruder --admin-url " + admin);
        assertThat(remote.expect(2, "call com.example.add").err())
                .contains("context prod has no --url");
        remote.run("context delete prod");
        remote.expect(3, "realm list");
    }

    @Test
    void localTokenIsPrivateVerifiedAndAudited() throws Exception {
        Path token = cli.base().resolve("data/admin-token");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(token)))
                .isEqualTo("rw-------");
        cli.withInput(Files.readString(token).substring(1))
                .expect(4, "realm list --admin-token-file -");

        cli.run("realm create audited");

        assertThat(Files.readAllLines(cli.base().resolve("log/audit.log")))
                .anySatisfy(
                        line ->
                                assertThat(line)
                                        .contains("audited", "\"authmethod\":\"local-token\""));
    }

    @Test
    void scriptRunsCommandAndDoctorSeesRouter() throws Exception {
        var script =
                new ProcessBuilder(
                        System.getProperty("patchbay.distribution") + "/bin/patchbay",
                        "call",
                        "com.example.add",
                        "20",
                        "22");
        script.environment().putAll(cli.variables());
        script.environment().put("PATCHBAY_BASE", cli.base().toString());
        Process process = script.redirectErrorStream(true).start();

        assertThat(new String(process.getInputStream().readAllBytes(), UTF_8)).isEqualTo("42\n");
        assertThat(process.waitFor()).isZero();
        assertThat(cli.run("status")).contains("websocket", "ws://127.0.0.1:");
        cli.start("doctor").awaitText("running as process").close();
    }

    @Test
    void callsTheMasterRealmByOneNameAndNamesNoOtherProduct() throws Exception {
        Cli stranger = cli.withEnv("PATCHBAY_PASSWORD", "guess");
        String refusal = stranger.expect(4, "call a.b -r master -u stranger").err();
        Path log = cli.base().resolve("log/patchbay.log");
        eventually().until(() -> Files.readString(log).contains("stranger"));
        assertThat(Files.readAllLines(log))
                .anyMatch(line -> line.contains("stranger") && line.contains("master"));
        var texts = new ArrayList<>(List.of(Files.readString(log), demo.out(), refusal));
        for (String command : List.of("--help", "status", "realm list", "user list -r master")) {
            texts.add(cli.run(command));
        }
        Path web = Path.of("../bundles/management/io.patchbay.console/src/main/resources/web");
        try (Stream<Path> files = Files.walk(web)) {
            for (Path file : files.filter(it -> it.toString().matches(".*\\.(js|html)")).toList()) {
                texts.add(Files.readString(file).replaceAll("const MASTER_REALM = .*", ""));
            }
        }

        // The URIs of the compatible API, such as bondy.trace.start, are no product name.
        assertThat(texts.stream().flatMap(String::lines))
                .noneMatch(Pattern.compile("(?i)leapsight|bondy(?!\\.[a-z])").asPredicate());
    }
}
