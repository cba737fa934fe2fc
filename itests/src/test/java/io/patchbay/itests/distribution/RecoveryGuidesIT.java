package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Follows each recovery procedure of the guides, with the commands that its section gives. */
class RecoveryGuidesIT {
    private static final String BACKUP_GUIDE = "backup-and-upgrade.md";
    private static final String REALMS =
            """
            [{"uri": "realm1", "authmethods": ["anonymous"], "history": [{"uri": "t", "events_max": 2}],
              "sources": [{"usernames": ["anonymous"], "authmethod": "anonymous", "cidr": "127.0.0.0/8"}],
              "grants": [{"roles": ["anonymous"], "permissions": ["wamp.publish"], "uri": "t"}]}]
            """;

    @TempDir private Path folder;
    private final List<RouterProcess> nodes = new ArrayList<>();

    /** The text of a guide from a heading to the next one. */
    private record Section(String text) {
        static Section of(String guide, String heading) throws IOException {
            String page = Files.readString(Path.of("../distribution/docs/guides", guide));
            Matcher section =
                    Pattern.compile("(?ms)^#+ " + heading + "$(.*?)(^##+ |\\z)").matcher(page);
            assertThat(section.find()).as("%s in %s", heading, guide).isTrue();
            return new Section(section.group(1));
        }

        /** Returns the arguments of the first command that begins with some words. */
        String command(String words) {
            Matcher command = Pattern.compile("patchbay (" + words + "[^`\n]*)").matcher(text);
            assertThat(command.find()).as("'%s' in %s", words, text).isTrue();
            return command.group(1);
        }

        /** Deletes the files that the section names with a pattern such as {@code data/store*}. */
        void remove(RouterProcess node, String pattern) throws IOException {
            assertThat(text).contains("`" + pattern + "`");
            String glob = pattern.equals("data/") ? "*" : pattern.substring("data/".length());
            try (DirectoryStream<Path> matches =
                    Files.newDirectoryStream(node.base().resolve("data"), glob)) {
                for (Path match : matches) {
                    try (Stream<Path> files = Files.walk(match)) {
                        for (Path file : files.toList().reversed()) {
                            Files.delete(file);
                        }
                    }
                }
            }
        }
    }

    @AfterEach
    void stop() {
        nodes.forEach(RouterProcess::close);
    }

    private RouterProcess node(String name) throws IOException {
        RouterProcess node = RouterProcess.in(folder.resolve(name));
        node.withEnv("PATCHBAY_NODE_NAME", name).withConfig("realms.json", REALMS);
        node.withConfig("backup.key", "ab".repeat(32));
        node.withConfig("io.patchbay.store.cfg", "backup.key.file = etc/backup.key\n");
        nodes.add(node);
        return node;
    }

    private static RouterProcess seeded(RouterProcess node, RouterProcess seed) {
        return node.withEnv("PATCHBAY_CLUSTER_SEEDS", "127.0.0.1:" + seed.port("cluster"));
    }

    private static String run(RouterProcess node, String command) {
        return Cli.of(node.base()).run(command);
    }

    /** Runs a command that takes paths relative to the base directory. */
    private static String runOffline(RouterProcess node, String command) throws IOException {
        Process process =
                node.script(command.split(" "))
                        .directory(node.base().toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes());
        int exitCode = process.onExit().join().exitValue();
        assertThat(exitCode == 0)
                .as("%s: %s", command, output)
                .isNotEqualTo(command.contains("check"));
        return output;
    }

    private static void stop(RouterProcess node) throws InterruptedException {
        node.terminate();
        node.exitCode();
    }

    private Path createBackup(RouterProcess node) throws IOException {
        String command = Section.of(BACKUP_GUIDE, "Create a backup").command("backup create");
        Path file = Path.of(run(node, command).strip());
        return Files.copy(file, folder.resolve(file.getFileName()));
    }

    private static void publish(RouterProcess node, int count) {
        for (int i = 0; i < count; i++) {
            run(node, "publish t " + i);
        }
    }

    private static void awaitLog(RouterProcess node, String columns) {
        eventually().until(() -> run(node, "history list"), it -> it.matches(columns + "(?s).*"));
    }

    private static void assertEvents(RouterProcess node, int count) {
        assertThat(run(node, "history list")).startsWith("t\texact\t" + count + "\t");
    }

    @Test
    void repairsRunningClusterWithoutLosingEvents() throws Exception {
        RouterProcess n1 = node("n1").start();
        RouterProcess n2 = seeded(node("n2"), n1).start();
        Path backup = createBackup(n1);
        run(n1, "realm update realm1 --set 'history=[{\"uri\": \"t\", \"events_max\": 77}]'");
        nodes.forEach(node -> awaitLog(node, ".*\t77\t"));
        publish(n2, 5);

        Section rollback = Section.of(BACKUP_GUIDE, "Roll back a running router or cluster");
        run(
                n1,
                rollback.command("backup restore")
                        .replaceAll("\\S+\\.bak", backup.getFileName().toString()));
        eventually().until(() -> !n2.problems("history_limits_kept").isEmpty());
        run(n1, "realm update realm1 --set 'history=[{\"uri\": \"t\", \"events_max\": 3}]'");
        eventually()
                .until(
                        () ->
                                n2.problems("history_limits_kept")
                                        .toString()
                                        .contains("events_max 3,"));
        nodes.forEach(node -> assertEvents(node, 5));

        stop(n2);
        Section.of(BACKUP_GUIDE, "Replace the data of one node").remove(n2, "data/store*");
        assertEvents(n2.start(), 5);

        run(n1, rollback.command("realm update").replace("URI", "realm1"));
        nodes.forEach(node -> awaitLog(node, "t\texact\t3\t"));

        replace("n1", n1, n2);
        assertEvents(n1, 3);

        purgeDetachedLog(n1, n2);

        n2.kill();
        eventually().until(() -> n1.problems("node_unreachable").containsKey("n2"));
        String forget = Section.of("clustering.md", "Remove a dead node").command("cluster forget");
        run(n1, forget.replace("NAME", "n2") + " --force");
        assertThat(Cli.of(n1.base()).expect(1, "cluster decommission n2").err())
                .contains("without handing over its data");
    }

    private static void replace(String name, RouterProcess node, RouterProcess other)
            throws Exception {
        Section section = Section.of("clustering.md", "Replace a node");
        run(other, section.command("cluster safe NAME").replace("NAME", name));
        run(other, section.command("cluster decommission").replace("NAME", name));
        node.exitCode();
        section.remove(node, "data/");
        seeded(node, other).start();
        run(other, section.command("cluster safe --"));
    }

    private static void signal(RouterProcess node, String signal) throws Exception {
        new ProcessBuilder("kill", "-" + signal, Long.toString(node.handle().pid()))
                .start()
                .waitFor();
    }

    @Test
    @Tag("load")
    void replacesNodeUnderLoadWhileItsFollowerLags() throws Exception {
        try (var server = new WebhookServer()) {
            server.respondWith(503);
            RouterProcess n1 = bridgeNode("n1", server).start();
            RouterProcess n2 = seeded(bridgeNode("n2", server), n1).start();
            run(n1, "cluster safe --wait 1m");
            List<String> acknowledged;
            try (var publisher = new NumberPublisher(n1)) {
                signal(n2, "STOP");
                publisher.publishAtRate(5000, 0, 500).join();
                assertThat(Cli.of(n1.base()).expect(1, "cluster safe n1").out())
                        .containsPattern("the queue of n1 for mapping orders: [1-9]\\d+ bytes");
                Thread load = publisher.publishAtRate(50, 500, 100_000);
                signal(n2, "CONT");
                eventually().until(() -> run(n2, "cluster status").contains("n1\tup"));

                replace("n1", n1, n2);
                load.join();
                acknowledged = publisher.acknowledged();
            }

            n2.kill();
            eventually().until(() -> n1.problems("node_unreachable").containsKey("n2"));
            assertThat(Cli.of(n1.base()).expect(1, "cluster safe").out())
                    .contains("the copy of the queue of n2", "n2: not safe");
            run(n1, "cluster forget n2 --force");
            server.respondWith(204);
            eventually().until(() -> new HashSet<>(server.bodies()).containsAll(acknowledged));
        }
    }

    @Test
    void stopReportsWhatHasNoCopy() throws Exception {
        try (var server = new WebhookServer()) {
            server.respondWith(503);
            RouterProcess n1 = bridgeNode("n1", server).start();
            RouterProcess n2 = seeded(bridgeNode("n2", server), n1).start();
            stop(n2);
            assertThat(n2.log()).doesNotContain("incomplete handover");
            try (var publisher = new NumberPublisher(n1)) {
                publisher.publish(0, 1);
            }

            assertThat(runOffline(n1, "stop"))
                    .containsPattern(
                            "incomplete handover: .*the queue of n1 for mapping orders: \\d+ bytes");
            n1.exitCode(); // this JVM notices the exit later than the command
        }
    }

    private RouterProcess bridgeNode(String name, WebhookServer server) throws IOException {
        RouterProcess node = node(name);
        node.withConfig(
                        "realms.json",
                        REALMS.replace("\"uri\": \"t\"}", "\"uri\": \"com.example.orders\"}"))
                .withConfig(
                        "bridges.json",
                        """
                        {"links": [{"name": "web", "connector": "http", "url": "%s"}],
                         "mappings": [{"name": "orders", "link": "web", "retry": {"max": "100ms"},
                           "match": {"realm": "realm1", "topic": "com.example.orders"},
                           "action": {"value": "{{event.args |> head}}", "options": {"encoding": "string"}}}]}
                        """
                                .formatted(server.url()));
        return node;
    }

    private static void purgeDetachedLog(RouterProcess n1, RouterProcess n2) throws Exception {
        Section section = Section.of(BACKUP_GUIDE, "Detached data");
        String id;
        try (Stream<Path> logs = Files.list(n1.base().resolve("data/eventlog"))) {
            id = "history." + logs.findAny().orElseThrow().getFileName();
        }
        String purge = section.command("detached purge").replaceAll("bridge\\.\\S+", id);
        assertThat(Cli.of(n1.base()).expect(1, purge).err()).contains("uses the data");

        run(n1, "realm update realm1 --set 'history=[]'");
        String list = section.command("detached list");
        eventually().until(() -> run(n2, list).lines().filter(it -> it.contains(id)).count() == 2);
        assertThat(Cli.of(n1.base()).expect(1, "cluster decommission n2").err())
                .contains("is detached");
        run(n2, purge);
        eventually().until(() -> run(n1, list).isBlank());
    }

    @Test
    void recoversFromTotalLossOnceMembersHaveAnswered() throws Exception {
        RouterProcess n1 = node("n1").start();
        RouterProcess n2 = seeded(node("n2"), n1).start();
        eventually().until(() -> run(n1, "cluster status").contains("n2\tup"));
        String backup = createBackup(n1).toString();
        runOffline(
                n1,
                Section.of(BACKUP_GUIDE, "Verify a backup")
                        .command("store restore")
                        .replace("/tmp", folder.toString())
                        .replace("BACKUP", backup));
        Section section = Section.of(BACKUP_GUIDE, "Recover from total loss");
        for (RouterProcess node : nodes) {
            node.kill();
            node.exitCode();
            section.remove(node, "data/");
        }

        runOffline(n1, section.command("store restore").replace("BACKUP", backup));
        n1.startExpectingNotReady();
        eventually().until(() -> n1.get("/ready").body().contains("cluster forget n2"));
        assertThat(n1.problems("data_incomplete").get("history"))
                .contains("exact t in realm realm1", "cluster forget n2");
        seeded(n2, n1).start();

        eventually().until(() -> n1.get("/ready").statusCode() == 204);
        assertThat(run(n1, section.command("cluster status"))).contains("n2\tup");
        assertThat(run(n2, section.command("realm list"))).contains("realm1");
        publish(n1, 1);
        awaitLog(n2, "t\texact\t1\t");
    }

    @Test
    void repairsCorruptStoreFromBackupOrWithoutOne() throws Exception {
        RouterProcess node = node("n1").start();
        run(node, "realm create kept");
        String backup = createBackup(node).toString();
        publish(node, 2);
        Section section = Section.of(BACKUP_GUIDE, "Repair a corrupt store");
        String restore =
                section.command("store restore").replace("BACKUP", backup + " etc/backup.key");

        for (String repair : List.of(restore, section.command("store salvage"))) {
            stop(node);
            Path file = node.base().resolve("data/store/store.db");
            Files.write(file, new byte[(int) Files.size(file)]);
            assertThat(runOffline(node, section.command("store check"))).contains("cannot be read");
            runOffline(node, repair);

            assertEvents(node.start(), 2);
            assertThat(run(node, "realm list").contains("kept")).isEqualTo(repair.equals(restore));
        }
    }
}
