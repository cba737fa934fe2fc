package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.cfg.PackageVersion;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.PluginJar;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Generates one plug-in of each kind outside the source tree, builds them with Maven against the
 * distribution's SDK, and deploys them with the configuration from their READMEs.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SdkIT {
    private static final Path HOME = Path.of(System.getProperty("patchbay.distribution"));
    private static final Map<String, String> NAMES =
            Map.of(
                    "connector",
                    "file-spool",
                    "outbound",
                    "file-out",
                    "inbound",
                    "file-in",
                    "auth",
                    "api-key",
                    "serializer",
                    "tlv",
                    "interceptor",
                    "chat-rules",
                    "service",
                    "greeter");

    /** Only saves Maven startups: the projects do not refer to it. */
    private static final String AGGREGATOR =
            """
            <project>
              <modelVersion>4.0.0</modelVersion>
              <groupId>com.example</groupId><artifactId>all</artifactId><version>1</version>
              <packaging>pom</packaging>
              <modules>
                <module>file-spool</module><module>api-key</module><module>tlv</module>
                <module>chat-rules</module><module>greeter</module>
                <module>file-out</module><module>file-in</module>
              </modules>
            </project>
            """;

    private static final String INTERCEPTOR = "com.example.interceptor.chatrules";
    private static final String CHAT = "com.example.chat.lobby";

    /** Passes the events of another topic through the connector to the intercepted one. */
    private static final String CHAT_MAPPINGS =
            """
            "mappings": [
              {"name": "raw", "link": "writer", "match": {"realm": "realm1", "topic": "com.example.raw"},
               "action": {"topic": "chat", "value": "{{event.args |> head}}", "options": {"encoding": "json"}}},
              {"name": "chat", "link": "reader", "from": {"topic": "chat", "encoding": "json"},
               "action": {"type": "wamp_publish", "realm": "realm1", "topic": "com.example.chat.lobby"}},
            """;

    private static final String CHAT_API =
            """
            {"id": "chat", "realm_uri": "realm1", "versions": {"1": {"base_path": "/chat", "paths": {
              "/say": {"post": {"action": {"type": "wamp_publish", "topic": "com.example.chat.lobby",
                                           "args": ["{{request.body.text}}"]}}}}}}}
            """;

    @TempDir private static Path folder;
    private static RouterProcess router;
    private static String buildLog;

    @BeforeAll
    static void buildPluginsAndStartRouter() throws Exception {
        router = RouterProcess.in(folder);
        for (var plugin : NAMES.entrySet()) {
            ProcessBuilder generator = router.script("plugin");
            generator.command().addAll(List.of("new", plugin.getKey(), plugin.getValue()));
            run(generator);
        }
        Files.writeString(folder.resolve("pom.xml"), AGGREGATOR);
        addLibraryToConnector();
        buildLog = run(maven("package"));

        String spool = Files.createDirectory(folder.resolve("spool")).toString();
        Files.writeString(
                router.etc("bridges.json"),
                readmeJson("connector")
                        .replace("/var/tmp/spool", spool)
                        .replace("\"mappings\": [", CHAT_MAPPINGS));
        Files.writeString(router.etc("apis.json"), CHAT_API);
        String realms =
                Files.readString(router.etc("realms.json"))
                        .replace(
                                "\"grants\"",
                                "\"history\": [{\"uri\": \"" + CHAT + "\"}], \"grants\"");
        Files.writeString(
                router.etc("realms.json"), "[" + readmeJson("auth") + "," + realms.substring(1));
        router.withPlugin(jar("service")).start();
    }

    /** Makes the connector's component need a library and that library's own dependencies. */
    private static void addLibraryToConnector() throws IOException {
        Path pom = folder.resolve("file-spool/pom.xml");
        String dependency =
                "<dependency><groupId>com.fasterxml.jackson.core</groupId>"
                        + "<artifactId>jackson-databind</artifactId><version>"
                        + PackageVersion.VERSION
                        + "</version></dependency>";
        Files.writeString(
                pom, Files.readString(pom).replaceFirst("<dependencies>", "$0" + dependency));
        Path source =
                pom.resolveSibling(
                        "src/main/java/com/example/connector/filespool/FileSpoolConnector.java");
        String use = "static { new com.fasterxml.jackson.databind.ObjectMapper().valueToTree(1); }";
        Files.writeString(source, Files.readString(source).replaceFirst("@Override", use + "$0"));
    }

    @AfterAll
    static void stopRouter() {
        router.close();
    }

    private static ProcessBuilder maven(String... arguments) {
        var maven =
                new ProcessBuilder(
                        System.getProperty("sdk.maven.home") + "/bin/mvn",
                        "-B",
                        "-Dmaven.repo.local=" + System.getProperty("sdk.maven.repository"));
        maven.command().addAll(List.of(arguments));
        String settings = System.getProperty("sdk.maven.settings", "");
        if (Files.isRegularFile(Path.of(settings))) {
            maven.command().addAll(List.of("--settings", settings));
        }
        maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
        maven.environment().put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        maven.environment().put("PATCHBAY_HOME", HOME.toString());
        maven.environment().remove("MAVEN_BASEDIR");
        return maven;
    }

    /** Runs a command in the test's directory, asserts that it succeeds and returns its output. */
    private static String run(ProcessBuilder command) throws Exception {
        Path log = folder.resolve("command.log");
        command.directory(folder.toFile()).redirectErrorStream(true).redirectOutput(log.toFile());
        Process process = command.start();
        if (!process.waitFor(10, TimeUnit.MINUTES)) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        assertThat(process.waitFor()).as("exit code after:%n%s", Files.readString(log)).isZero();
        return Files.readString(log);
    }

    private static String readmeJson(String kind) throws IOException {
        return codeBlock(folder.resolve(NAMES.get(kind)).resolve("README.md"), "json");
    }

    private static String codeBlock(Path page, String language) throws IOException {
        var block =
                Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                        .matcher(Files.readString(page));
        assertThat(block.find()).as("%s block in %s", language, page).isTrue();
        return block.group(1);
    }

    private static Path jar(String kind) {
        String name = NAMES.get(kind);
        String file = "com.example." + kind + "." + name.replace("-", "") + "-1.0.0.jar";
        return folder.resolve(name).resolve("target").resolve(file);
    }

    /** Copies a plug-in's jar to {@code deploy/} and returns the original. */
    private static Path deploy(String kind) {
        router.withPlugin(jar(kind));
        return jar(kind);
    }

    private static Client join() throws IOException {
        return Client.overRawSocket(router.port("rawsocket-default"), Format.JSON);
    }

    @Test
    void projectsPassContractTestsWithoutWarnings() {
        for (String test :
                List.of(
                        "FileSpoolConnector",
                        "FileOutConnector",
                        "FileInConnector",
                        "ApiKeyAuth",
                        "TlvSerializer",
                        "ChatRulesInterceptor",
                        "GreeterService")) {
            assertThat(buildLog).containsPattern("Tests run: [1-9].* in .*\\." + test + "Test");
        }
        // Maven's own JVM may print warnings without the brackets.
        assertThat(buildLog).doesNotContain("[WARNING]");
    }

    /** Extended, because each project starts a router. The default run only compiles the tests. */
    @Test
    @Tag("extended")
    void projectsTestTheirJarsInRouter() throws Exception {
        String log = run(maven("verify", "-Dtest=None", "-Dsurefire.failIfNoSpecifiedTests=false"));

        assertThat(log.lines().filter(line -> line.matches(".*Tests run: [1-9].* in .*IT")))
                .hasSize(NAMES.size());
    }

    @Test
    @Tag("extended")
    void applicationProjectOfGuideStartsRouter() throws Exception {
        Path guide = Path.of("../distribution/docs/guides/testing.md");
        Path project = folder.resolve("shop");
        Path sources = Files.createDirectories(project.resolve("src/test/java"));
        Path resources = Files.createDirectories(project.resolve("src/test/resources"));
        String version =
                HOME.resolve("sdk/repository/io/patchbay/io.patchbay.testkit").toFile().list()[0];
        Files.writeString(
                project.resolve("pom.xml"),
                codeBlock(guide, "xml").replace("SDK_VERSION", version));
        Files.writeString(sources.resolve("ShopTest.java"), codeBlock(guide, "java"));
        Files.writeString(resources.resolve("realms.json"), "[" + readmeJson("auth") + "]");

        assertThat(run(maven("--file", "shop", "test")))
                .containsPattern("Tests run: 1.* in ShopTest");
    }

    @Test
    void embedsLibraryWithItsDependencies() throws IOException {
        try (var jar = new JarFile(jar("connector").toFile())) {
            assertThat(jar.getManifest().getMainAttributes().getValue("Bundle-ClassPath"))
                    .contains("jackson-databind", "jackson-core", "jackson-annotations")
                    .doesNotContain("patchbay", "slf4j", "junit");
        }
    }

    @Test
    void shipsSourcesAndJavadoc() throws IOException {
        assertThat(HOME.resolve("sdk/javadoc/io/patchbay/api/bridge/Sink.html")).exists();
        try (Stream<Path> files = Files.walk(HOME.resolve("sdk/repository"))) {
            assertThat(files.map(Path::toString))
                    .anyMatch(file -> file.matches(".*/io.patchbay.api-[^/]*-sources.jar"))
                    .anyMatch(file -> file.matches(".*/io.patchbay.api-[^/]*-javadoc.jar"));
        }
    }

    @Test
    void connectorDeployedUnderTrafficDeliversEveryAcknowledgedEvent() throws Exception {
        var stopped = new AtomicBoolean();
        var received = new ArrayList<String>();
        try (Client subscriber = join();
                var publisher = new NumberPublisher(router)) {
            subscriber.subscribe("com.example.spooled");
            var traffic =
                    new FutureTask<>(
                            () -> {
                                for (int number = 0; !stopped.get(); number++) {
                                    publisher.publish(number, 1);
                                }
                                return publisher.acknowledged();
                            });
            Thread.ofPlatform().start(traffic);
            try {
                eventually().until(() -> !publisher.acknowledged().isEmpty());
                deploy("connector");
                eventually().until(subscriber.connection()::ready);
            } finally {
                stopped.set(true);
            }

            List<String> acknowledged = traffic.get();
            while (!received.contains(acknowledged.getLast())) {
                var arguments = (List<?>) subscriber.expect(Wamp.EVENT).get(4);
                received.add(arguments.getFirst().toString());
            }
            assertThat(received.stream().distinct()).containsExactlyElementsOf(acknowledged);
        }
    }

    @Test
    void authMethodAcceptsOnlyConfiguredKeyOfExistingUser() throws Exception {
        deploy("auth");
        eventually().until(() -> login("joe", "").size() == 2);
        assertThat(login("joe", "")).containsExactly(Wamp.CHALLENGE, Wamp.ABORT);

        byte[] digest = MessageDigest.getInstance("SHA-256").digest("secret".getBytes(UTF_8));
        Files.writeString(
                router.etc("com.example.auth.apikey.cfg"),
                "key.joe@com.example.shop = %s\nkey.deleted@com.example.shop = %<s\n"
                        .formatted(HexFormat.of().formatHex(digest)));

        eventually().until(() -> login("joe", "secret").contains(Wamp.WELCOME));
        assertThat(login("joe", "wrong")).containsExactly(Wamp.CHALLENGE, Wamp.ABORT);
        assertThat(login("deleted", "secret")).containsExactly(Wamp.CHALLENGE, Wamp.ABORT);
    }

    /** Attempts a login and returns the types of the router's messages. */
    private static List<Object> login(String user, String key) throws IOException {
        int port = router.port("rawsocket-default");
        try (Client client =
                Client.wrap(RawSocketClientConnection.connect(port, Format.JSON), Format.JSON)) {
            Map<String, Object> roles = Map.of("caller", Map.of());
            client.send(
                    Wamp.HELLO,
                    "com.example.shop",
                    Map.of(
                            "roles",
                            roles,
                            "authid",
                            user,
                            "authmethods",
                            List.of("api-key"),
                            "x_close_reason",
                            true));
            Object first = client.receive().getFirst();
            if (!first.equals(Wamp.CHALLENGE)) {
                return List.of(first);
            }
            client.send(Wamp.AUTHENTICATE, key, Map.of());
            return List.of(first, client.receive().getFirst());
        }
    }

    /** Runs after the connector has been deployed. Each way sends a number and then a text. */
    @Test
    @Order(Order.DEFAULT + 1)
    void interceptorAppliesToClientsGatewayBridgeAndHistory() throws Exception {
        deploy("interceptor");
        router.awaitLog("Installed bundle " + INTERCEPTOR);
        var events = new ArrayList<Object>();
        try (Client subscriber = join();
                Client publisher = join();
                var http = HttpClient.newHttpClient()) {
            long subscription = subscriber.subscribe(CHAT);
            assertThat(publish(publisher, CHAT, 1)).contains("wamp.error.invalid_argument");
            publish(publisher, CHAT, "wamp");
            events.add(signedText(subscriber.expect(Wamp.EVENT)));

            assertThat(post(http, "1")).isEqualTo(400);
            post(http, "\"rest\"");
            events.add(signedText(subscriber.expect(Wamp.EVENT)));

            publish(publisher, "com.example.raw", 1);
            publish(publisher, "com.example.raw", "bridge");
            events.add(signedText(subscriber.expect(Wamp.EVENT)));

            assertThat(events).containsExactly("wamp", "rest", "bridge");
            publisher.request(
                    Wamp.CALL, Map.of(), "wamp.subscription.get_events", List.of(subscription));
            assertThat((List<?>) publisher.expect(Wamp.RESULT).get(3))
                    .hasSize(3)
                    .allSatisfy(event -> assertThat(event.toString()).contains("sender"));
        }
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void interceptorFailsClosedAndSparesOtherUris() throws Exception {
        Path deployed = router.deployed(INTERCEPTOR + "-1.0.0");
        Path settings = router.etc("io.patchbay.deployer.cfg");
        try (Client client = join()) {
            Files.write(router.deployed(INTERCEPTOR + "-2"), PluginJar.withVersion(deployed, "2"));
            eventually()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(1))
                    .until(
                            () -> {
                                assertThat(publish(client, CHAT, 1)).startsWith(Wamp.ERROR);
                                assertThat(publish(client, "com.example.other", 1))
                                        .startsWith(Wamp.PUBLISHED);
                                return router.log().contains("Updated bundle " + INTERCEPTOR);
                            });
            assertThat(publish(client, CHAT, "text")).startsWith(Wamp.PUBLISHED);

            Files.writeString(settings, "interceptors.required = acme.absent");
            eventually()
                    .until(() -> router.problems("interceptor_missing").containsKey("acme.absent"));
            assertThat(publish(client, "com.example.other", 1)).contains("wamp.error.unavailable");
            assertThat(router.get("/ready").body()).contains("interceptors.required");

            Files.writeString(settings, "");
            router.undeploy(INTERCEPTOR + "-1.0.0");
            router.undeploy(INTERCEPTOR + "-2");
            eventually().until(() -> publish(client, CHAT, 1).getFirst().equals(Wamp.PUBLISHED));
        }
    }

    private static List<Object> publish(Client client, String topic, Object argument)
            throws IOException {
        client.request(Wamp.PUBLISH, Map.of("acknowledge", true), topic, List.of(argument));
        return client.receive();
    }

    private static int post(HttpClient http, String json) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + router.port("http-public") + "/chat/say");
        HttpRequest request =
                HttpRequest.newBuilder(uri)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString("{\"text\": " + json + "}"))
                        .build();
        return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    private static Object signedText(List<Object> event) {
        assertThat(event.get(5).toString()).contains("sender");
        return ((List<?>) event.get(4)).getFirst();
    }

    @Test
    void serviceAnswersCalls() throws Exception {
        String procedure = "com.example.service.greeter.greet";
        try (Client caller = join()) {
            eventually()
                    .untilAsserted(
                            () -> {
                                caller.request(Wamp.CALL, Map.of(), procedure, List.of("Joe"));
                                assertThat(caller.receive()).contains(List.of("Hello, Joe"));
                            });
        }
    }

    @Test
    void serializerClientCallsJsonClient() throws Exception {
        try (var loader = new URLClassLoader(new URL[] {deploy("serializer").toUri().toURL()})) {
            Class<?> type = loader.loadClass("com.example.serializer.tlv.TlvSerializer");
            var serializer = (Serializer) type.getConstructor().newInstance();
            try (CodecClient caller =
                            eventually()
                                    .ignoreExceptions()
                                    .until(
                                            () -> CodecClient.overWebSocket(router, serializer),
                                            client -> true);
                    Client callee = join()) {
                callee.register("com.example.echo");
                caller.hello("realm1", Dict.EMPTY);
                caller.expect(Message.Welcome.class);

                caller.call("com.example.echo", Payload.of("é", 1L));
                List<Object> invocation = callee.expect(Wamp.INVOCATION);
                callee.send(Wamp.YIELD, invocation.get(1), Map.of(), invocation.get(4));

                assertThat(caller.expect(Message.Result.class).payload().args())
                        .containsExactly("é", 1L);
            }
        }
    }
}
