package io.patchbay.itests.distribution;

import static io.patchbay.itests.client.Caller.dict;
import static io.patchbay.itests.client.Caller.list;
import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assertions.assertAll;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.patchbay.itests.client.Caller;
import io.patchbay.store.backup.BackupFile;
import io.patchbay.store.file.CorruptStoreException;
import io.patchbay.store.file.Database;
import io.patchbay.store.file.StoreDirectory;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Enumerates the kinds of file that a killed router leaves in {@code data/}, and deletes, truncates
 * and corrupts each. Every kind of a log or mapping has a topic of its own, with a history rule and
 * a mapping, so that one start tests them all.
 */
class DataFilesIT {
    private static final String REALM = "shop";
    private static final String GAP = "wamp.error.history_gap";
    private static final int EVENTS = 6;

    /** The first events become dead letters, and the others stay queued. */
    private static final int DEAD_LETTERS = 3;

    private static final String LOG = "eventlog/[^/]+/";
    private static final String MAPPING = "bridge/[^_/][^/]*/";

    private enum Outcome {
        /** Nothing is lost. */
        HARMLESS,
        /** A reader gets all events or a gap. */
        AT_MOST_GAP,
        /** The node raises a problem, and a reader gets a gap. */
        HISTORY_REPORTED,
        /** The node raises a problem, and the mapping keeps running. */
        QUEUE_REPORTED,
        /** The node raises a problem, and the mapping keeps running. */
        DEAD_LETTERS_REPORTED,
        /** The store is not served. */
        STORE_REFUSED,
        /** The backup cannot be restored. */
        BACKUP_REFUSED
    }

    /**
     * @param pattern matches the path relative to {@code data/}
     * @param isRequired whether the router of this test must have such a file
     */
    private record Kind(String pattern, Outcome outcome, boolean isRequired) {
        boolean matches(Path file) {
            return data.relativize(file).toString().matches(pattern);
        }

        boolean hasTopic() {
            return pattern.startsWith(LOG) || pattern.startsWith(MAPPING);
        }

        String topic() {
            return "topic%02d".formatted(KINDS.indexOf(this));
        }
    }

    private static final List<Kind> KINDS =
            List.of(
                    required("store/store\\.db", Outcome.STORE_REFUSED),
                    required("store/store\\.db-wal", Outcome.STORE_REFUSED),
                    required("store/committed", Outcome.HARMLESS),
                    required("store\\.committed", Outcome.HARMLESS),
                    required("store/store\\.lock", Outcome.HARMLESS),
                    optional("store/store-\\d+\\.db(-wal)?", Outcome.HARMLESS),
                    required("backup/.*\\.bak", Outcome.BACKUP_REFUSED),
                    required("patchbay\\.pid|ready|endpoints", Outcome.HARMLESS),
                    required("admin-token|admin-password", Outcome.HARMLESS),
                    required("cache/.*|tmp/.*|start-.*\\.jsa", Outcome.HARMLESS),
                    required("bundles/\\w+\\.jar", Outcome.HARMLESS),
                    required("bundles/state\\.json", Outcome.HARMLESS),
                    optional(".*\\.part", Outcome.HARMLESS),
                    optional("cluster/nodes", Outcome.HARMLESS),
                    optional("catalog/(bridge|history)", Outcome.HARMLESS),
                    required(LOG + "[^/]+/\\w+\\.log", Outcome.HISTORY_REPORTED),
                    required(LOG + "[^/]+[./]committed", Outcome.AT_MOST_GAP),
                    required(LOG + "[^/]+/(sealed|writing)-.*", Outcome.AT_MOST_GAP),
                    optional(LOG + "[^/]+/\\w+\\.index", Outcome.HARMLESS),
                    optional(LOG + "\\w+\\.evicted", Outcome.HARMLESS),
                    optional(LOG + "handed-over", Outcome.AT_MOST_GAP),
                    required("bridge/_lock", Outcome.HARMLESS),
                    required("bridge/specifications\\.json", Outcome.HARMLESS),
                    optional("bridge/_sources\\.json", Outcome.HARMLESS),
                    optional("bridge/[^/]+/[^/]+\\.deleted(/.*)?", Outcome.HARMLESS),
                    optional("bridge/_replicas/.*", Outcome.HARMLESS),
                    required(MAPPING + "queue/\\w+\\.log", Outcome.QUEUE_REPORTED),
                    required(MAPPING + "queue[./]committed", Outcome.HARMLESS),
                    required(MAPPING + "queue[./](settled|state)", Outcome.HARMLESS),
                    required(MAPPING + "dead-letters/\\w+\\.log", Outcome.DEAD_LETTERS_REPORTED),
                    required(MAPPING + "dead-letters[./]committed", Outcome.HARMLESS),
                    optional(MAPPING + "dead-letters[./](settled|state)", Outcome.HARMLESS),
                    optional(MAPPING + "([^/]+[./])?follower", Outcome.HARMLESS));

    private static final List<Kind> WITH_TOPIC = KINDS.stream().filter(Kind::hasTopic).toList();

    enum Fault {
        DELETE,
        TRUNCATE,
        CORRUPT;

        void applyTo(Path file) throws IOException {
            byte[] bytes = Files.readAllBytes(file);
            Files.delete(file);
            if (this == TRUNCATE) {
                Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
            } else if (this == CORRUPT) {
                byte[] corrupt = bytes.length == 0 ? new byte[1] : bytes;
                corrupt[corrupt.length / 2] ^= 1;
                Files.write(file, corrupt);
            }
        }
    }

    @TempDir private static Path folder;
    private static RouterProcess router;
    private static WebhookServer server;
    private static Path data;
    private static List<Path> files;

    /** The position before the first event, by topic. */
    private static final Map<String, Object> POSITIONS = new HashMap<>();

    private static Kind required(String pattern, Outcome outcome) {
        return new Kind(pattern, outcome, true);
    }

    private static Kind optional(String pattern, Outcome outcome) {
        return new Kind(pattern, outcome, false);
    }

    @BeforeAll
    static void useAndKillRouter() throws Exception {
        server = new WebhookServer();
        router = RouterProcess.in(folder.resolve("router"));
        configure();
        router.withDeployed("io.patchbay.bridge.webhook", "webhook").start();
        data = router.base().resolve("data");
        router.run("backup", "create");
        try (Caller admin = admin();
                Caller client = client()) {
            server.respondWith(400);
            for (Kind kind : WITH_TOPIC) {
                POSITIONS.put(
                        kind.topic(),
                        dict(client.result("wamp.history.read", kind.topic())).get("position"));
                publish(client, kind, 0, DEAD_LETTERS);
            }
            for (Kind kind : WITH_TOPIC) {
                eventually().until(() -> deadLetters(admin, kind).size() == DEAD_LETTERS);
            }
            server.respondWith(503);
            for (Kind kind : WITH_TOPIC) {
                publish(client, kind, DEAD_LETTERS, EVENTS);
            }
            admin.result("bondy.user.disable", REALM, "ann");
        }
        router.kill();
        server.respondWith(204);
        files = walk(data).stream().filter(Files::isRegularFile).toList();
        copy(data, folder.resolve("intact"));
    }

    private static void configure() {
        String realms =
                """
                [{"uri": "com.leapsight.bondy", "authmethods": ["trust"],
                  "users": [{"username": "operator"}],
                  "sources": [{"usernames": "all", "authmethod": "trust", "cidr": "127.0.0.0/8"}],
                  "grants": [{"roles": "all", "uri": "", "match": "prefix",
                              "permissions": ["wamp.call"]}]},
                 {"uri": "shop", "authmethods": ["trust"], "history": %s,
                  "users": [{"username": "ann"}, {"username": "bob"}],
                  "sources": [{"usernames": "all", "authmethod": "trust", "cidr": "127.0.0.0/8"}],
                  "grants": [{"roles": "all", "uri": "", "match": "prefix",
                              "permissions": ["wamp.call", "wamp.publish", "wamp.subscribe"]}]}]
                """
                        .formatted(perTopic("{\"uri\": \"TOPIC\", \"is_durable\": true}"));
        String mapping =
                """
                {"name": "TOPIC", "link": "hook", "match": {"realm": "shop", "topic": "TOPIC"},
                 "action": {"value": "{{event.args |> head}}", "options": {"encoding": "string"}}}
                """;
        String bridges =
                """
                {"id": "com.example.bridges",
                 "links": [{"name": "hook", "connector": "http", "url": "%s"}],
                 "mappings": %s}
                """
                        .formatted(server.url(), perTopic(mapping));
        router.withConfig("realms.json", realms).withConfig("bridges.json", bridges);
    }

    private static List<String> perTopic(String json) {
        return WITH_TOPIC.stream().map(kind -> json.replace("TOPIC", kind.topic())).toList();
    }

    @AfterEach
    void restoreFiles() throws IOException {
        if (router.isRunning()) {
            router.kill();
        }
        server.hooks().clear();
        for (Path file : walk(data).reversed()) {
            Files.delete(file);
        }
        copy(folder.resolve("intact"), data);
    }

    @AfterAll
    static void stop() {
        server.close();
        router.close();
    }

    @Test
    void knowsEveryKindOfFile() {
        assertThat(files)
                .filteredOn(file -> KINDS.stream().noneMatch(kind -> kind.matches(file)))
                .as("files of an unknown kind")
                .isEmpty();
        assertThat(KINDS)
                .filteredOn(Kind::isRequired)
                .allSatisfy(kind -> assertThat(filesOf(kind)).as("%s", kind).isNotEmpty());
    }

    /** Opens the store without a router, because each of its files needs a start of its own. */
    @ParameterizedTest
    @EnumSource
    void storeIsCompleteOrRefused(Fault fault) throws IOException {
        Optional<Map<String, String>> intact = readStore();
        assertThat(intact).isPresent();
        for (Kind kind : KINDS) {
            for (Path file : kind.pattern().startsWith("store") ? filesOf(kind) : List.<Path>of()) {
                restoreFiles();
                fault.applyTo(file);
                Optional<Map<String, String>> records = readStore();
                // The damage may be in a page of which the log has a newer version.
                if (kind.outcome() != Outcome.STORE_REFUSED || records.isPresent()) {
                    assertThat(records).as("%s", kind).isEqualTo(intact);
                }
            }
        }
    }

    private static Optional<Map<String, String>> readStore() throws IOException {
        var records = new HashMap<String, String>();
        try (var directory = StoreDirectory.acquire(data.resolve("store"));
                Database database = directory.open()) {
            database.load(
                    record -> records.put(record.name(), new String(record.content(), ISO_8859_1)));
            directory.verifyCommits(database);
            return Optional.of(records);
        } catch (CorruptStoreException e) {
            return Optional.empty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void routerLosesNothingOrReportsIt(Fault fault) throws Exception {
        var damaged = new ArrayList<Path>();
        for (Kind kind : KINDS) {
            if (kind.outcome() == Outcome.BACKUP_REFUSED) {
                Path backup = filesOf(kind).getFirst();
                fault.applyTo(backup);
                assertThatIOException()
                        .isThrownBy(() -> BackupFile.read(backup, Optional.empty(), record -> {}));
            } else if (!kind.pattern().startsWith("store")) {
                damaged.addAll(filesOf(kind));
            }
        }
        for (Path file : damaged) {
            fault.applyTo(file);
        }

        router.start();

        assertThat(router.run("realm", "list")).contains(REALM);
        try (Caller admin = admin();
                Caller client = client();
                Caller reader = client()) {
            assertThat(dict(admin.result("bondy.user.get", REALM, "ann")))
                    .containsEntry("enabled", false);
            var checks = new ArrayList<Executable>();
            for (Kind kind : WITH_TOPIC) {
                publish(client, kind, EVENTS, EVENTS + 1);
                checks.add(() -> checkHistory(reader, kind));
                checks.add(() -> checkMapping(admin, kind));
            }
            assertAll(checks);
        }
        eventually().untilAsserted(DataFilesIT::checkProblems);
    }

    private static void checkHistory(Caller client, Kind kind) throws IOException {
        var events = new ArrayList<Object>();
        Map<String, Object> page = Map.of("position", POSITIONS.get(kind.topic()), "more", true);
        while (page.get("more").equals(true)) {
            Caller.Response response =
                    client.call(
                            "wamp.history.read",
                            List.of(kind.topic()),
                            Map.of("after", page.get("position"), "wait", 0));
            if (response.error() != null) {
                assertThat(response.error()).as("%s", kind).isEqualTo(GAP);
                assertThat(kind.outcome())
                        .as("a gap after %s", kind)
                        .isIn(Outcome.AT_MOST_GAP, Outcome.HISTORY_REPORTED);
                return;
            }
            page = dict(response.args().getFirst());
            list(page.get("events")).forEach(event -> events.addAll(list(dict(event).get("args"))));
        }
        assertThat(events).as("the history after %s", kind).isEqualTo(events(kind, 0, EVENTS + 1));
    }

    private static void checkMapping(Caller admin, Kind kind) throws IOException {
        int first = kind.outcome() == Outcome.QUEUE_REPORTED ? EVENTS : DEAD_LETTERS;
        eventually()
                .alias("the deliveries after " + kind)
                .until(() -> server.bodies().containsAll(events(kind, first, EVENTS + 1)));
        List<Object> letters = deadLetters(admin, kind);
        if (kind.outcome() != Outcome.DEAD_LETTERS_REPORTED) {
            assertThat(letters).as("the dead letters after %s", kind).hasSize(DEAD_LETTERS);
        }
    }

    private static void checkProblems() throws Exception {
        Map<String, String> problems = router.problems("data_damaged");
        Map<Outcome, String> owners =
                Map.of(
                        Outcome.HISTORY_REPORTED,
                        "history",
                        Outcome.QUEUE_REPORTED,
                        "queue",
                        Outcome.DEAD_LETTERS_REPORTED,
                        "dead_letters");
        for (Kind kind : WITH_TOPIC) {
            String owner = owners.get(kind.outcome());
            if (owner != null) {
                assertThat(problems.keySet())
                        .as("the problems after %s", kind)
                        .anyMatch(
                                subject ->
                                        subject.startsWith(owner)
                                                && subject.contains(kind.topic()));
            }
        }
    }

    /** Returns the files of a kind; for a log or mapping, only those of the kind's topic. */
    private static List<Path> filesOf(Kind kind) throws IOException {
        var found = new ArrayList<Path>();
        for (Path file : files) {
            if (kind.matches(file) && (!kind.hasTopic() || belongsTo(file, kind.topic()))) {
                found.add(file);
            }
        }
        return found;
    }

    /** Looks for the topic in the segments, because the directories are named by ID. */
    private static boolean belongsTo(Path file, String topic) throws IOException {
        for (Path other : walk(data.resolve(data.relativize(file).subpath(0, 2)))) {
            if (other.toString().endsWith(".log")
                    && Files.readString(other, ISO_8859_1).contains(topic)) {
                return true;
            }
        }
        return false;
    }

    private static List<String> events(Kind kind, int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> kind.topic() + "-" + i).toList();
    }

    private static void publish(Caller client, Kind kind, int from, int to) throws IOException {
        for (String event : events(kind, from, to)) {
            client.publish(kind.topic(), event);
        }
    }

    private static List<Object> deadLetters(Caller admin, Kind kind) throws IOException {
        return list(admin.result("bondy.bridge.dead_letter.list", kind.topic()));
    }

    private static Caller admin() throws IOException {
        Caller admin =
                Caller.join(router.port("rawsocket-default"), ManagedRouter.MASTER, "operator");
        eventually().until(() -> admin.call("bondy.bridge.list").error() == null);
        return admin;
    }

    private static Caller client() throws IOException {
        return Caller.join(router.port("rawsocket-default"), REALM, "bob");
    }

    private static List<Path> walk(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.toList();
        }
    }

    private static void copy(Path source, Path target) throws IOException {
        for (Path file : walk(source)) {
            Files.copy(file, target.resolve(source.relativize(file)));
        }
    }
}
