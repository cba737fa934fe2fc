package io.patchbay.bench.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.patchbay.bench.net.Target;
import io.patchbay.bench.wire.MessageCursor;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

@Command(
        name = "subscriptions",
        description =
                "Subscribes to distinct topics on each node until it refuses, and then checks that"
                        + " events from every node reach a sample of them.")
final class SubscriptionsCommand implements Callable<Integer> {
    private static final int SUBSCRIPTIONS_PER_SESSION = 2000;
    private static final int SAMPLES_PER_NODE = 200;
    private static final int SAMPLE = 0;
    private static final long PROBE_INTERVAL_NANOS = 200_000_000;

    @Mixin private LoadOptions options = new LoadOptions();

    @Option(names = "--node", description = "URL of a further cluster node; repeatable")
    private List<String> otherNodes = new ArrayList<>();

    @Option(
            names = "--per-node",
            defaultValue = "10000000",
            description = "maximum number of subscriptions per node; default: ${DEFAULT-VALUE}")
    private int perNode;

    @Option(
            names = "--heap",
            description = "run a full GC in each node's JVM and report the largest live heap")
    private boolean heap;

    @Override
    public Integer call() {
        return options.run("subscriptions", this::run);
    }

    private void run(LoadRun run) {
        var nodes = new ArrayList<Node>();
        nodes.add(new Node(run, run.target(), 1));
        otherNodes.forEach(url -> nodes.add(new Node(run, options.target(url), nodes.size() + 1)));
        RouterProcess.Usage before = run.router().usage();
        long begin = System.nanoTime();

        nodes.forEach(Node::openSubscriber);
        run.await("subscribing", () -> nodes.stream().allMatch(Node::isDone));
        for (Node receiver : nodes) {
            nodes.forEach(sender -> awaitRoutes(run, sender, receiver));
        }

        long total = nodes.stream().mapToLong(node -> node.subscribed).sum();
        String counts =
                nodes.stream()
                        .map(node -> Integer.toString(node.subscribed))
                        .collect(Collectors.joining(" "));
        long cpuNanos = run.router().usage().since(before).cpuNanos();
        run.report()
                .put("nodes", nodes.size())
                .put("subscriptions", total)
                .put("per_node", counts)
                .put("subscribe_s", (System.nanoTime() - begin) / 1e9)
                .put("router_cpu_us_per_op", cpuNanos / 1e3 / (double) total);
        publishSamples(run, nodes);
        reportLiveHeap(run);
        run.errors().report(run.report());
    }

    private void reportLiveHeap(LoadRun run) {
        if (heap) {
            long bytes = run.router().jvmPids().map(LiveHeap::bytes).max().orElse(0);
            run.report().put("max_live_heap_mb", bytes / 1e6);
        }
    }

    /** Routes arrive in order, so it suffices that an event reaches the newest subscription. */
    private void awaitRoutes(LoadRun run, Node sender, Node receiver) {
        long deadline = System.nanoTime() + options.connectNanos();
        while (!receiver.probes.get(sender.number)) {
            if (System.nanoTime() - deadline > 0) {
                throw new LoadRunException("the routes did not reach node " + sender.number);
            }
            sender.publish(receiver.topic(receiver.subscribed - 1), sender.number);
            run.loop().runUntil(() -> receiver.probes.get(sender.number), PROBE_INTERVAL_NANOS);
        }
    }

    private void publishSamples(LoadRun run, List<Node> nodes) {
        long sent = 0;
        for (Node receiver : nodes) {
            int step = Math.ceilDiv(receiver.subscribed, SAMPLES_PER_NODE);
            for (int i = 0; i < receiver.subscribed; i += step) {
                String topic = receiver.topic(i);
                nodes.forEach(sender -> sender.publish(topic, SAMPLE));
                sent += nodes.size();
            }
        }
        long expected = sent;
        run.loop().runUntil(() -> samples(nodes) >= expected, options.connectNanos());
        run.report().put("events", expected).put("lost", expected - samples(nodes));
    }

    private static long samples(List<Node> nodes) {
        return nodes.stream().mapToLong(node -> node.samples).sum();
    }

    /** Fills one node, with one session after another. */
    private final class Node implements LoadSession.Listener {
        private final LoadRun run;
        private final Target target;
        private final int number;

        /** Joins first, because a full node refuses sessions. */
        private final LoadSession publisher;

        /** The numbers of the nodes whose probes have arrived. */
        private final BitSet probes = new BitSet();

        private @Nullable LoadSession joining;
        private int requested;
        private int answered;
        private int subscribed;
        private boolean isFull;
        private int samples;

        Node(LoadRun run, Target target, int number) {
            this.run = run;
            this.target = target;
            this.number = number;
            this.publisher = SessionGroup.open(run, target, options.format(), 1).getFirst();
        }

        String topic(int device) {
            return "com.bench.node" + number + ".device" + device + ".state";
        }

        /** Publishes {@link #SAMPLE}, or a probe with the number of this node. */
        void publish(String topic, int marker) {
            byte[] text = SequenceMarker.text(0).getBytes(US_ASCII);
            new SequenceMarker(text).write(marker);
            List<String> args = List.of(new String(text, US_ASCII));
            publisher.send(MessageType.PUBLISH, publisher.nextId(), Map.of(), topic, args);
        }

        boolean isDone() {
            return answered == requested && (isFull || requested == perNode);
        }

        void openSubscriber() {
            try {
                joining =
                        LoadSession.open(
                                run.loop(),
                                target,
                                null,
                                number,
                                options.format(),
                                options.realm(),
                                options.credentials(),
                                this);
            } catch (IOException e) {
                throw new LoadRunException("failed to connect: " + e.getMessage());
            }
        }

        @Override
        public void onJoined(LoadSession session) {
            joining = null;
            session.setReceiver((type, body) -> onMessage(type, body));
            int end = Math.min(perNode, requested + SUBSCRIPTIONS_PER_SESSION);
            while (requested < end) {
                session.send(MessageType.SUBSCRIBE, session.nextId(), Map.of(), topic(requested++));
            }
        }

        @Override
        public void onFailure(String reason) {
            if (joining != null && subscribed > 0) {
                joining = null;
                isFull = true;
            } else {
                run.errors().add(reason);
            }
        }

        private void onMessage(int type, MessageCursor body) {
            if (type == MessageType.EVENT) {
                onEvent((int) SequenceMarker.read(body));
                return;
            }
            // What succeeds after a refusal is not counted, so that the topics are consecutive.
            isFull |= type == MessageType.ERROR;
            if (!isFull) {
                subscribed++;
            }
            if (++answered == requested && !isDone()) {
                openSubscriber();
            }
        }

        private void onEvent(int marker) {
            if (marker == SAMPLE) {
                samples++;
            } else {
                probes.set(marker);
            }
        }
    }
}
