package io.patchbay.eventlog;

import io.patchbay.spi.cluster.DataHolder;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.history.EventReader;
import io.patchbay.spi.history.LogId;
import io.patchbay.spi.history.LoggedEvent;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.spi.realm.RealmQuotas;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.testsupport.InMemoryChannel;
import io.patchbay.testsupport.MemoryStore;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Nodes with real files and one log, whose event loops, channels and clock a test controls. */
final class SimulatedCluster implements AutoCloseable {
    static final Uri TOPIC = Uri.of("com.example.orders");
    static final LogId LOG = new LogId(Uri.of("shop"), 0, MatchPolicy.EXACT, TOPIC);

    /** Accepts the events of a pattern, and counts all that it is offered. */
    static final class TopicReader implements EventReader {
        final MatchPolicy match;
        final Uri pattern;
        int examined;

        TopicReader(MatchPolicy match, Uri pattern) {
            this.match = match;
            this.pattern = pattern;
        }

        @Override
        public boolean accepts(LoggedEvent event) {
            examined++;
            return match.matches(pattern, event.topic());
        }

        @Override
        public boolean tryReserve(long bytes) {
            return true;
        }
    }

    /** Returns a rule that covers {@link #TOPIC} and its siblings. */
    static HistoryRule prefixRule(int maxEvents, long maxBytes) {
        return new HistoryRule(
                MatchPolicy.PREFIX,
                Uri.of("com.example."),
                maxEvents,
                maxBytes,
                Duration.ZERO,
                false);
    }

    final List<SimulatedNode> nodes = new ArrayList<>();
    final MemoryStore store = new MemoryStore();
    final Set<String> removedNodes = new HashSet<>();
    HistoryRule rule;
    final LogId log;
    private final Map<Set<SimulatedNode>, InMemoryChannel> channels = new HashMap<>();
    private final Path root;
    private int directories;

    /** Lets each reading of the clock be a microsecond later than the one before. */
    private long clockReadings;

    SimulatedCluster(Path root, int size, int maxEvents, boolean isDurable) {
        this(
                root,
                size,
                new HistoryRule(
                        MatchPolicy.EXACT, TOPIC, maxEvents, 1 << 20, Duration.ZERO, isDurable));
    }

    SimulatedCluster(Path root, int size, HistoryRule rule) {
        this.root = root;
        this.rule = rule;
        this.log = new LogId(LOG.realm(), 0, rule.match(), rule.uri());
        ManualLoop.group(size)
                .forEach(loop -> nodes.add(new SimulatedNode("n" + nodes.size(), loop)));
        heal();
    }

    /** Starts and links all nodes, and runs them until they are idle. */
    void heal() {
        nodes.stream().filter(node -> !node.isUp()).forEach(SimulatedNode::start);
        nodes.forEach(SimulatedNode::linkAll);
        channels.values()
                .forEach(
                        channel ->
                                List.of(channel, channel.other())
                                        .forEach(InMemoryChannel::unfreeze));
        settle();
    }

    void settle() {
        nodes.getFirst().loop.runUntilIdle();
    }

    void advance(Duration time) {
        nodes.getFirst().loop.advance(time);
    }

    @Override
    public void close() {
        nodes.stream().filter(SimulatedNode::isUp).forEach(node -> node.service.close());
        settle();
    }

    final class SimulatedNode implements Membership {
        String name;
        final ManualLoop loop;
        EventLogService service;
        Path directory = newDirectory();
        Duration clockOffset = Duration.ZERO;
        boolean isMembershipBroken;

        /** Injects failures into the operations that begin a stream or append to it. */
        Runnable onClockRead = () -> {};

        /** From the next start on, a new stream gets its directory, but no file in it. */
        boolean isDiskFull;

        private int systemBoots;

        SimulatedNode(String name, ManualLoop loop) {
            this.name = name;
            this.loop = loop;
        }

        Path newDirectory() {
            return root.resolve("disk" + directories++);
        }

        boolean isUp() {
            return service != null;
        }

        void start() {
            startWithoutLogs();
            loadLogs();
        }

        void startWithoutLogs() {
            var settings =
                    new EventLogSettings(directory, Duration.ofSeconds(5), Duration.ofDays(7));
            InstantSource clock =
                    () -> {
                        onClockRead.run();
                        return Instant.ofEpochSecond(
                                        1_700_000_000, loop.nanoTime() + 1000 * clockReadings++)
                                .plus(clockOffset);
                    };
            String bootId = isDiskFull ? "invalid/file" : "boot" + systemBoots;
            service =
                    new EventLogService(
                            () -> settings,
                            store,
                            this,
                            loop,
                            clock,
                            bootId,
                            directory.resolve("catalog"));
            service.start();
        }

        void loadLogs() {
            service.open(log, rule);
            service.retainOnly(Set.of(log));
        }

        void linkAll() {
            nodes.forEach(this::link);
        }

        void link(SimulatedNode other) {
            if (other != this && isUp() && other.isUp()) {
                channels.computeIfAbsent(
                        Set.of(this, other),
                        pair ->
                                InMemoryChannel.open(
                                        loop,
                                        service,
                                        new Node(name, 1),
                                        other.loop,
                                        other.service,
                                        new Node(other.name, 1),
                                        0));
            }
        }

        void unlink(SimulatedNode other) {
            InMemoryChannel channel = other == this ? null : channels.remove(Set.of(this, other));
            if (channel != null) {
                channel.disconnect();
            }
        }

        /** Stops delivery in both directions, without either node noticing. */
        void stall(SimulatedNode other) {
            InMemoryChannel channel = other == this ? null : channels.get(Set.of(this, other));
            if (channel != null) {
                channel.freeze();
                channel.other().freeze();
            }
        }

        /** Receives one message on a channel of its own, in the name of an unlinked node. */
        void receive(ReplicationMessage message, SimulatedNode sender) {
            var ignoresInput =
                    new Peer.Listener() {
                        @Override
                        public void onMessage(Peer peer, ReplicationMessage received) {}

                        @Override
                        public void onClosed(Peer peer) {}
                    };
            InMemoryChannel channel =
                    InMemoryChannel.open(
                            sender.loop,
                            end -> new Peer(end, name, ignoresInput),
                            loop,
                            end -> service.open(end, new Node(sender.name, 1), 0));
            channel.sendLater(message.encode());
            settle();
            channel.disconnect();
            settle();
        }

        void stop() {
            service.handOver();
            settle();
            kill();
        }

        /** Ends the process. Only what is in its files at this moment survives. */
        void kill() {
            nodes.forEach(this::unlink);
            EventLogService killed = service;
            service = null;
            directory = copyOfDisk();
            killed.close();
        }

        Path copyOfDisk() {
            Path copy = newDirectory();
            try (Stream<Path> files =
                    Files.exists(directory) ? Files.walk(directory) : Stream.of()) {
                for (Path file : files.toList()) {
                    Files.copy(file, copy.resolve(directory.relativize(file)));
                }
                return copy;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Crashes the machine, which loses the second half of all unsynced files. */
        void losePower() throws IOException {
            kill();
            systemBoots++;
            for (Path segment : rule.isDurable() ? List.<Path>of() : segments()) {
                try (var file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
                    file.truncate(file.size() / 2);
                }
            }
        }

        /** Returns the segments that are not empty. */
        List<Path> segments() throws IOException {
            try (Stream<Path> files =
                    Files.exists(directory) ? Files.walk(directory) : Stream.of()) {
                return files.filter(
                                file ->
                                        file.toString().endsWith(".log")
                                                && file.toFile().length() > 0)
                        .sorted()
                        .toList();
            }
        }

        /** Returns the directories of the streams. */
        List<Path> streams() throws IOException {
            return LogDirectory.list(logDirectory()).stream().filter(Files::isDirectory).toList();
        }

        Path logDirectory() {
            return new LogDirectory(directory).of(Keys.hex(Keys.ofLog(log)));
        }

        long heldEvents() {
            CompletableFuture<List<LogStatus>> logs = service.statusOf(log.realm());
            settle();
            return logs.resultNow().stream().mapToLong(LogStatus::events).sum();
        }

        void loseDisk() {
            kill();
            directory = newDirectory();
        }

        CompletableFuture<Void> publish(long publication, byte[] body) {
            return publish(TOPIC, publication, body);
        }

        CompletableFuture<Void> publish(Uri topic, long publication, byte[] body) {
            return whileAlive(service.append(List.of(log), publication, topic, body));
        }

        CompletableFuture<EventPage> read(String position, int limit, SubscriptionName name) {
            var request =
                    new ReadRequest(
                            List.of(log),
                            MatchPolicy.EXACT,
                            TOPIC,
                            position,
                            null,
                            limit,
                            Duration.ZERO,
                            name,
                            RealmQuotas.NONE);
            return whileAlive(service.read(request, new TopicReader(MatchPolicy.EXACT, TOPIC)));
        }

        CompletableFuture<EventPage> read(String position, TopicReader reader, Duration wait) {
            return service.read(request(position, reader, wait), reader);
        }

        CompletableFuture<EventPage> readBefore(String position, int count, TopicReader reader) {
            ReadRequest read = request(ReadRequest.LATEST, reader, Duration.ZERO);
            return service.read(new BackwardRequest(read, Position.parse(position), count), reader);
        }

        private ReadRequest request(String position, TopicReader reader, Duration wait) {
            return new ReadRequest(
                    List.of(log),
                    reader.match,
                    reader.pattern,
                    position,
                    null,
                    1000,
                    wait,
                    null,
                    RealmQuotas.NONE);
        }

        /** Polls a check of this node, and runs only this node until it has answered. */
        List<String> uncopied(DataHolder.CopyCheck check) {
            CompletableFuture<List<String>> answer = check.poll(reachable()).toCompletableFuture();
            while (!answer.isDone()) {
                loop.step();
            }
            return answer.resultNow();
        }

        boolean isReady() {
            return service.unmetCondition().isEmpty();
        }

        /** A killed service still runs its queued tasks, but a killed process would not answer. */
        private <T> CompletableFuture<T> whileAlive(CompletableFuture<T> answer) {
            EventLogService asked = service;
            return answer.handle((value, failure) -> service == asked)
                    .thenCompose(
                            isAlive ->
                                    isAlive
                                            ? answer
                                            : CompletableFuture.failedFuture(
                                                    Errors.unavailable("killed")));
        }

        @Override
        public String self() {
            return name;
        }

        @Override
        public Set<String> removed() {
            return removedNodes;
        }

        @Override
        public Set<String> members() {
            if (isMembershipBroken) {
                throw new IllegalStateException("expected by the test");
            }
            return nodes.stream()
                    .filter(node -> node != this && !removedNodes.contains(node.name))
                    .map(node -> node.name)
                    .collect(Collectors.toSet());
        }

        @Override
        public Set<String> reachable() {
            return nodes.stream()
                    .filter(node -> node != this && channels.containsKey(Set.of(this, node)))
                    .map(node -> node.name)
                    .collect(Collectors.toSet());
        }
    }
}
