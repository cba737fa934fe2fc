package io.patchbay.itests.chaos;

import static io.patchbay.itests.chaos.ChaosCluster.log;
import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.itests.chaos.Ledger.Kind;
import io.patchbay.itests.chaos.Ledger.Tolerance;
import io.patchbay.itests.chaos.Ledger.Write;
import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.distribution.RouterProcess;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

/**
 * Injects one storage fault at a time while the queues hold events, and checks all acknowledged
 * writes after each. Not thread-safe.
 */
final class StorageFaults {
    static final int ADMIN_PORT = 18_081;

    private static final int NO_NODE = -1;
    private static final int WRITES_PER_STEP = 4;

    /** The end of a queue's file that holds only events that have not been sent. */
    private static final int UNSENT_BYTES = 500;

    private enum Target {
        STORE("store/store\\.db(-wal)?"),
        LOG("eventlog/.*\\.log"),
        QUEUE("bridge/" + StorageWorkload.MAPPING + "@[^/]+/queue/.*\\.log"),
        COPY("bridge/_replicas/" + StorageWorkload.MAPPING + "@[^/]+/.*\\.log");

        private final String files;

        Target(String files) {
            this.files = files;
        }
    }

    private enum Damage {
        DELETE,
        TRUNCATE,
        FLIP
    }

    private interface Injection {
        void inject(int node) throws Exception;
    }

    private record Fault(String name, boolean isDefault, Injection injection) {}

    private final ChaosCluster cluster;
    private final VirtualHosts hosts;
    private final Volumes volumes;
    private final StorageWorkload workload;
    private final Ledger ledger;
    private final Random random;
    private final List<Integer> nodes;
    private final List<String> violations = new ArrayList<>();
    private String current = "start";

    /** The writes that all nodes held before the current fault. */
    private final Set<Write> replicated = new HashSet<>();

    /**
     * The writes up to this ID are not checked again, so that a violation names only its own fault.
     */
    private long lastViolatedId;

    private boolean isRepairable = true;
    private boolean isQueueDamageReported;

    StorageFaults(
            ChaosCluster cluster,
            VirtualHosts hosts,
            Volumes volumes,
            StorageWorkload workload,
            Ledger ledger,
            Random random) {
        this.cluster = cluster;
        this.hosts = hosts;
        this.volumes = volumes;
        this.workload = workload;
        this.ledger = ledger;
        this.random = random;
        this.nodes = IntStream.range(0, cluster.addresses().size()).boxed().toList();
    }

    private List<Fault> faults() {
        var faults = new ArrayList<Fault>();
        int turn = random.nextInt(Damage.values().length);
        for (Target target : Target.values()) {
            for (String state : List.of("running", "stopped")) {
                Damage byDefault = Damage.values()[turn++ % Damage.values().length];
                for (Damage damage : Damage.values()) {
                    String name = (target + "-" + damage + "-" + state).toLowerCase(Locale.ROOT);
                    faults.add(
                            new Fault(
                                    name,
                                    damage == byDefault,
                                    node ->
                                            damageOneNode(
                                                    target, damage, state.equals("running"))));
                }
            }
        }
        faults.add(
                new Fault(
                        "crash",
                        false,
                        node -> {
                            kill(node);
                            awaitWrites(node);
                            start(node);
                        }));
        faults.add(new Fault("partition", false, cluster::isolateBeyondResumeTimeout));
        faults.add(new Fault("disk-slow", true, node -> volumes.freeze(node, 8, 1)));
        faults.add(new Fault("disk-hung", true, node -> volumes.freeze(node, 1, 15)));
        faults.add(new Fault("disk-full", true, this::fillDisk));
        faults.add(new Fault("disk-lost", true, this::loseDisk));
        faults.add(new Fault("disks-replaced", true, node -> replaceAllDisks()));
        faults.add(new Fault("edit-rule", true, node -> editRule()));
        faults.add(new Fault("edit-mapping", true, node -> editMapping()));
        faults.add(new Fault("edit-rollout", true, this::rollOutSecret));
        // Last, because its damage remains.
        faults.add(new Fault("all-copies", true, node -> damageAllCopies()));
        return faults;
    }

    /**
     * Injects the faults, and returns the violations.
     *
     * @param selection a regular expression for their names, or empty for the default ones
     */
    List<String> run(String selection, Workers workers) throws Exception {
        List<Fault> selected =
                faults().stream()
                        .filter(
                                fault ->
                                        selection.isEmpty()
                                                ? fault.isDefault
                                                : fault.name.matches(selection))
                        .toList();
        assertThat(selected).as("faults that match %s", selection).isNotEmpty();
        awaitAllNodes("the mapping", this::hasMapping);
        workload.start(cluster.addresses(), workers);
        for (Fault fault : selected) {
            int before = violations.size();
            workload.setDestinationUp(false);
            awaitWrites(NO_NODE);
            replicated.addAll(check(Kind.RETAINED));
            replicated.addAll(check(Kind.RECORD));
            current = fault.name;
            int node = anyOf(nodes);
            log("Injecting %s", current);
            fault.injection.inject(node);
            awaitWrites(NO_NODE);
            workload.setDestinationUp(true);
            var counts = new TreeMap<Kind, Integer>();
            for (Kind kind : Kind.values()) {
                counts.put(kind, check(kind).size());
            }
            awaitRepair();
            log("Checked %s: %s", current, counts);
            if (violations.size() > before) {
                lastViolatedId = ledger.lastId();
            }
        }
        return violations;
    }

    private <T> T anyOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void damageOneNode(Target target, Damage damage, boolean isRunning) throws Exception {
        var holders = new ArrayList<Integer>();
        for (int node : nodes) {
            if (!volumes.files(node, target.files).isEmpty()) {
                holders.add(node);
            }
        }
        assertThat(holders).as("nodes with files of %s", target).isNotEmpty();
        int node = anyOf(holders);
        Path file;
        // An event in progress may be on this disk only. Its loss is reported, but not repairable.
        Closeable pause = workload.pauseWrites();
        try (pause) {
            if (!isRunning) {
                kill(node);
            }
            List<Path> files = volumes.files(node, target.files);
            boolean isQueue = target == Target.QUEUE || target == Target.COPY;
            file =
                    isQueue
                            ? files.stream()
                                    .max(
                                            Comparator.comparingLong(
                                                    each -> each.toFile().lastModified()))
                                    .orElseThrow()
                            : anyOf(files);
            damage(file, damage, isQueue ? UNSENT_BYTES : Long.MAX_VALUE);
        }
        awaitWrites(node);
        if (isRunning) {
            if (target == Target.LOG) {
                check(Kind.HISTORY);
            } else if (target == Target.QUEUE) {
                workload.setDestinationUp(true);
                check(Kind.QUEUE);
            }
            // Open files and caches can hide the damage, which must not add up with that of the
            // next fault.
            kill(node);
        }
        start(node);
        if (target == Target.COPY) {
            // A copy is read only once its queue is gone. Its directory ends with the owner's name.
            awaitWrites(NO_NODE);
            awaitRepair();
            loseDisk(Integer.parseInt(file.toString().replaceAll(".*-n(\\d+)[.]replica/.*", "$1")));
        }
    }

    private void damage(Path path, Damage damage, long lastBytes) throws IOException {
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            long size = file.length();
            long offset = size - 1 - random.nextLong(Math.min(size, lastBytes));
            log("%s at byte %d of %d: %s", damage, offset, size, path);
            switch (damage) {
                case DELETE -> Files.delete(path);
                case TRUNCATE -> file.setLength(offset);
                case FLIP -> {
                    file.seek(offset);
                    int value = file.read();
                    file.seek(offset);
                    file.write(value ^ (1 << random.nextInt(Byte.SIZE)));
                }
            }
        }
    }

    private void fillDisk(int node) throws IOException {
        log("Filling the disk of n%d", node);
        volumes.fill(node);
        // Long enough for the node's files to need new blocks.
        for (int i = 0; i < 4; i++) {
            awaitWrites(node);
        }
        volumes.free(node);
    }

    private void loseDisk(int node) throws IOException {
        kill(node);
        volumes.erase(node);
        start(node);
    }

    private void replaceAllDisks() throws Exception {
        for (int node : nodes) {
            log("Replacing the disk of n%d", node);
            cluster.router(node).terminate();
            cluster.router(node).exitCode();
            volumes.erase(node);
            start(node);
        }
    }

    private void editRule() throws IOException {
        Set<Write> earlier = Set.copyOf(ledger.acknowledged(Kind.HISTORY));
        editAndRevert(
                "realms.json",
                StorageWorkload.HISTORY_PREFIX,
                node ->
                        !"wamp.error.history_unavailable"
                                .equals(workload.readLatest(node).error()));
        ledger.tolerate(
                Tolerance.REPORTED_LOSS,
                write -> write.kind() == Kind.HISTORY && !earlier.contains(write));
    }

    private void editMapping() throws IOException {
        Set<Write> earlier = Set.copyOf(ledger.acknowledged(Kind.QUEUE));
        editAndRevert("bridges.json", StorageWorkload.MAPPING, this::hasMapping);
        ledger.tolerate(
                Tolerance.ANY_LOSS,
                write -> write.kind() == Kind.QUEUE && !earlier.contains(write));
    }

    /** Adds a secret to the mapping on one node at a time. The others cannot load it meanwhile. */
    private void rollOutSecret(int first) throws IOException {
        String file = "bridges.json";
        String original = Files.readString(cluster.router(first).etc(file));
        String edited =
                original.replace(
                        "\"value\":",
                        "\"headers\": {\"authorization\": \"Bearer abc\"}, \"value\":");
        var waiting = new HashSet<>(nodes);
        for (int i = 0; i < nodes.size(); i++) {
            int next = (first + i) % nodes.size();
            cluster.router(next).withConfig(file, edited);
            waiting.remove(next);
            awaitAllNodes(
                    "the edit of n" + next,
                    node -> hasQuarantinedRecord(node) == waiting.contains(node));
            awaitWrites(NO_NODE);
        }
    }

    private boolean hasQuarantinedRecord(int node) throws IOException {
        return get(node, "/problems").contains("record_quarantined");
    }

    private boolean hasMapping(int node) throws IOException {
        return get(node, "/metrics")
                .lines()
                .anyMatch(
                        line ->
                                line.startsWith("patchbay_bridge_queue_events")
                                        && line.contains('"' + StorageWorkload.MAPPING + '"'));
    }

    private void editAndRevert(String file, String name, NodeCondition isDeclared)
            throws IOException {
        String original = Files.readString(cluster.router(0).etc(file));
        nodes.forEach(
                node -> cluster.router(node).withConfig(file, original.replace(name, "typo")));
        awaitAllNodes("the edit", node -> !isDeclared.holds(node));
        awaitWrites(NO_NODE);
        nodes.forEach(node -> cluster.router(node).withConfig(file, original));
        awaitAllNodes("the reverted edit", isDeclared);
    }

    private void damageAllCopies() throws IOException {
        nodes.forEach(this::kill);
        for (int node : nodes) {
            for (Target target : List.of(Target.LOG, Target.QUEUE, Target.COPY)) {
                for (Path file : volumes.files(node, target.files)) {
                    damage(file, Damage.TRUNCATE, Long.MAX_VALUE);
                }
            }
        }
        isRepairable = false;
        ledger.tolerate(Tolerance.REPORTED_LOSS, any -> true);
        // Retained events are kept in memory.
        ledger.tolerate(Tolerance.ANY_LOSS, write -> write.kind() == Kind.RETAINED);
        cluster.startAll();
    }

    private void kill(int node) {
        log("Killing n%d", node);
        cluster.router(node).kill();
        cluster.router(node).handle().onExit().join();
        // These kinds are acknowledged before another node has them.
        Set<Write> safe = Set.copyOf(replicated);
        ledger.tolerate(
                Tolerance.ANY_LOSS,
                write ->
                        write.node() == node
                                && (write.kind() == Kind.RETAINED || write.kind() == Kind.RECORD)
                                && !safe.contains(write));
    }

    private void start(int node) throws IOException {
        RouterProcess router = cluster.router(node);
        // A start overwrites the log, which may explain a violation.
        Files.writeString(
                router.base()
                        .resolve("router-before-%s-%d.log".formatted(current, ledger.lastId())),
                router.log());
        router.start();
        awaitNone(
                "readiness",
                () -> {
                    get(node, "/ready");
                    return List.of();
                });
        log("n%d is ready", node);
    }

    /** Waits until all nodes but one have acknowledged further writes of every kind. */
    private void awaitWrites(int excluded) {
        long last = ledger.lastId();
        awaitNone(
                "acknowledgements",
                () -> {
                    var stalled = new ArrayList<String>();
                    for (Kind kind : Kind.values()) {
                        List<Write> writes = ledger.acknowledged(kind);
                        for (int node : nodes) {
                            long count =
                                    writes.stream()
                                            .filter(
                                                    write ->
                                                            write.node() == node
                                                                    && write.id() > last)
                                            .count();
                            if (node != excluded && count < WRITES_PER_STEP) {
                                stalled.add("%d of %s on n%d".formatted(count, kind, node));
                            }
                        }
                    }
                    return stalled;
                });
    }

    /** Checks the writes that are acknowledged by now, and returns them. */
    private List<Write> check(Kind kind) {
        List<Write> expected =
                ledger.acknowledged(kind).stream()
                        .filter(write -> write.id() > lastViolatedId)
                        .toList();
        awaitNone(
                kind.toString(),
                () -> {
                    if (kind == Kind.QUEUE && !isRepairable) {
                        isQueueDamageReported |=
                                damageReports().stream()
                                        .anyMatch(
                                                report -> report.contains(StorageWorkload.MAPPING));
                    }
                    return workload.check(kind, expected, isQueueDamageReported);
                });
        return expected;
    }

    private void awaitRepair() {
        if (isRepairable) {
            awaitNone("repair", this::damageReports);
        }
    }

    private List<String> damageReports() throws IOException {
        var reports = new ArrayList<String>();
        for (int node : nodes) {
            for (Object problem :
                    Caller.list(Format.JSON.read(get(node, "/problems").getBytes(UTF_8)))) {
                if ("data_damaged".equals(Caller.dict(problem).get("kind"))) {
                    reports.add("n" + node + " " + problem);
                }
            }
        }
        return reports;
    }

    /** Returns a response of the admin listener, or throws if its status is an error. */
    private String get(int node, String path) throws IOException {
        String token = Files.readString(cluster.router(node).base().resolve("data/admin-token"));
        return hosts.get(node, "http://127.0.0.1:" + ADMIN_PORT + path, token.strip());
    }

    private interface NodeCondition {
        boolean holds(int node) throws IOException;
    }

    private void awaitAllNodes(String subject, NodeCondition condition) {
        awaitNone(
                subject,
                () -> {
                    for (int node : nodes) {
                        if (!condition.holds(node)) {
                            return List.of("not applied on n" + node);
                        }
                    }
                    return List.of();
                });
    }

    /** Records a violation unless a check finds nothing before the timeout. */
    private void awaitNone(String subject, Callable<List<String>> check) {
        long deadline = System.nanoTime() + ClusterChaosIT.RECOVERY_TIMEOUT.toNanos();
        List<String> found =
                await().forever()
                        .pollInSameThread()
                        .pollDelay(Duration.ZERO)
                        .pollInterval(Duration.ofMillis(500))
                        .until(
                                () -> attempt(check),
                                result -> result.isEmpty() || System.nanoTime() - deadline > 0);
        if (!found.isEmpty()) {
            violations.add("%s, %s: %s".formatted(current, subject, found));
            log("Violation: %s", violations.getLast());
        }
    }

    private static List<String> attempt(Callable<List<String>> check) throws Exception {
        try {
            return check.call();
        } catch (IOException | AssertionError unavailable) {
            return List.of(unavailable.toString());
        }
    }
}
