package io.patchbay.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.patchbay.itests.brokers.MqttBroker;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Follows {@code docs/getting-started/tutorial.md} with Mosquitto, Kafka and Chromium. The commands
 * and files differ from the page only in their ports and directory, and {@code npm install} links
 * the locked modules of this project instead of resolving them again.
 */
@Tag("extended")
class TutorialIT {
    private static final Path DOCS = Path.of("../../distribution/docs").toAbsolutePath();
    private static final Path PAGE = DOCS.resolve("getting-started/tutorial.md");
    private static final Path FILES = DOCS.resolve("examples/tutorial");
    private static final Path HOME = Path.of(System.getProperty("patchbay.distribution"));

    private static final Pattern LISTING =
            Pattern.compile("```js(?:on)?\n(.*?)```", Pattern.DOTALL);
    private static final Pattern PORT = Pattern.compile("\\b(11883|18[01]8\\d|1909[23])\\b");
    private static final Map<String, Integer> LISTENERS =
            Map.of("PUBLIC", 18080, "ADMIN", 18081, "RAWSOCKET", 18082, "CLUSTER", 18086);

    @TempDir private Path folder;
    private int portOffset;

    @Test
    void listingsMatchExampleFiles() throws IOException {
        var contents = new ArrayList<String>();
        for (Path file : files(FILES)) {
            contents.add(withoutIndentation(Files.readString(file)));
        }

        assertThat(LISTING.matcher(Files.readString(PAGE)).results())
                .isNotEmpty()
                .allSatisfy(
                        listing ->
                                assertThat(String.join("", contents))
                                        .contains(withoutIndentation(listing.group(1))));
    }

    @Test
    void exampleUsesTestedLibraryVersions() throws IOException {
        assertThat(dependencies(Path.of("")).properties())
                .containsAll(dependencies(FILES).properties());
    }

    @Test
    void commandsProduceDocumentedResults() throws Exception {
        assumeTrue(MqttBroker.checkMosquitto(), "Mosquitto is not installed");
        Runtimes.node();
        try (Browser browser = Browser.start(folder);
                PageShell shell = startShell()) {
            shell.run("cp -r docs/examples/tutorial");
            for (Path file : files(base())) {
                if (!file.startsWith(base().resolve("etc"))) {
                    Files.writeString(file, withFreePorts(Files.readString(file)));
                }
            }
            assertThat(shell.run("realm add")).doesNotContain("A client needs a user");

            shell.run("mosquitto");
            shell.run("bridge add sensors");
            shell.run("patchbay subscribe");

            shell.run("node service.js");
            shell.poll("patchbay call");

            shell.run("staticfiles");
            logIn(browser, "http://127.0.0.1:18080/greenhouse/");
            awaitRow(browser, "sensors.north");
            shell.run("sensor.sh south");
            awaitRow(browser, "sensors.south");

            shell.run("api load");
            shell.poll("oauth/token");

            shell.run("archive.json");
            shell.poll(
                    "bridge list",
                    list -> assertThat(list).containsPattern("archive\tkafka\t\\w+\t0\t[1-9]"));
            shell.run("kafka.Kafka");
            shell.run("--from-beginning");

            shell.run("--name n2");
            shell.poll("cluster status", list -> assertThat(list).contains("n1\tself", "n2\tup"));
            shell.poll("Bearer");
            shell.run("node service.js");

            shell.run("patchbay stop");
            try (Browser second = Browser.start(folder.resolve("second"))) {
                logIn(second, "http://127.0.0.1:18180/greenhouse/");
                awaitRow(second, "sensors.north");
            }
            shell.run("ConsoleConsumer");

            shell.run("sensors/west");
            assertThat(browser.evaluate("document.body.innerText").asText())
                    .contains("Not connected")
                    .doesNotContain("sensors.west");
            shell.run("patchbay start");
            browser.await("rows.get('sensors.west')?.count.textContent === '3'");

            shell.run("kill");
            assertThat(shell.isFinished()).isTrue();
        }
    }

    /** Kills the routers that a failure has left running; they are not jobs of the shell. */
    @AfterEach
    void killRouters() throws IOException {
        PageShell.killRouter(base());
        PageShell.killRouter(base().resolve("nodes/n2"));
    }

    private void logIn(Browser browser, String documentedUrl) throws IOException {
        assertThat(PAGE).content().contains("<" + documentedUrl + ">");
        String url = withFreePorts(documentedUrl);
        PageShell.eventually().until(() -> status(url) == 200);
        browser.open(url);
        browser.await("location.href === '" + url + "' && document.forms[0].onsubmit");
        browser.evaluate(
                """
                document.forms[0].user.value = 'alice';
                document.forms[0].password.value = 'alice-secret';
                document.querySelector('button').click();
                """);
    }

    private static int status(String url) throws IOException {
        var connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    /** Waits for a row with the reading from the event and the range from the service. */
    private static void awaitRow(Browser browser, String sensor) {
        browser.await("/" + sensor + "(\\s+2\\d\\.5){3}/.test(document.body.innerText)");
    }

    private PageShell startShell() throws IOException {
        portOffset = findPortOffset();
        var builder = new ProcessBuilder().directory(HOME.toFile());
        Map<String, String> variables = builder.environment();
        LISTENERS.forEach(
                (listener, port) -> {
                    variables.put("PATCHBAY_" + listener + "_HOST", "127.0.0.1");
                    variables.put("PATCHBAY_" + listener + "_PORT", "" + (port + portOffset));
                });
        variables.put("PATCHBAY_CONTEXT", "local");
        variables.put("PATCHBAY_START_TIMEOUT_S", "180");
        variables.put("JAVA_HOME", System.getProperty("java.home"));
        variables.put("PATH", System.getProperty("java.home") + "/bin:" + variables.get("PATH"));
        variables.put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        variables.remove("MAVEN_BASEDIR");
        String page =
                withFreePorts(Files.readString(PAGE)).replace("~/greenhouse", "'" + base() + "'");
        String setup = PageShell.LINK_NODE_MODULES + "mvn() { " + mavenCommand() + " \"$@\"; }";
        return new PageShell(page, builder, folder, setup);
    }

    /** Returns the Maven command with the installation, repository and settings of this build. */
    private static String mavenCommand() {
        String command =
                "'%s/bin/mvn' '-Dmaven.repo.local=%s'"
                        .formatted(
                                System.getProperty("tutorial.maven.home"),
                                System.getProperty("tutorial.maven.repository"));
        String settings = System.getProperty("tutorial.maven.settings", "");
        return Files.isRegularFile(Path.of(settings))
                ? command + " --settings '" + settings + "'"
                : command;
    }

    private Path base() {
        return folder.resolve("greenhouse");
    }

    private String withFreePorts(String text) {
        return PORT.matcher(text)
                .replaceAll(port -> Integer.toString(Integer.parseInt(port.group()) + portOffset));
    }

    /** Returns an offset that moves all ports of the tutorial to free, non-ephemeral ones. */
    private static int findPortOffset() {
        IntStream routers =
                LISTENERS.values().stream().flatMapToInt(port -> IntStream.of(port, port + 100));
        int[] ports = IntStream.concat(routers, IntStream.of(11883, 19092, 19093)).toArray();
        return ThreadLocalRandom.current()
                .ints(100, 9000, 13000)
                .filter(offset -> IntStream.of(ports).allMatch(port -> isFree(port + offset)))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isFree(int port) {
        try (var probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return probe.isBound();
        } catch (IOException inUse) {
            return false;
        }
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    private static String withoutIndentation(String text) {
        return text.replaceAll("(?m)^ +", "");
    }

    private static JsonNode dependencies(Path project) throws IOException {
        return new ObjectMapper()
                .readTree(project.resolve("package.json").toFile())
                .required("dependencies");
    }
}
