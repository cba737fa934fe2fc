package io.patchbay.management.wamp;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementOperation;
import io.patchbay.api.management.ManagementOperation.Subject;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.NodeResults;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.ClusterChannel;
import io.patchbay.spi.cluster.ClusterProtocol;
import io.patchbay.spi.cluster.Node;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Runs an authorized management call on the nodes that have its subject. Thread-safe. */
public final class NodeCalls implements ClusterProtocol {

    /** The name of this node in a router without the cluster feature. */
    private static final String STANDALONE = "local";

    /** A node that hangs must not hide the state of the others for long. */
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

    /** Shorter than the timeout of the admin API, so that the error names the node. */
    private static final Duration TIMEOUT = Duration.ofSeconds(55);

    private static final int MAX_CALLS_PER_REALM = 64;

    private final Supplier<Optional<Cluster>> cluster;
    private final ManagementDispatcher.Worker worker;
    private final Server server;
    private final Map<String, CallChannel> channels = new ConcurrentHashMap<>();
    private final Map<Uri, Integer> running = new ConcurrentHashMap<>();

    /** Runs the call of another node on this one. */
    @FunctionalInterface
    interface Server {
        CompletionStage<Payload> serve(String procedure, ManagementCall call);
    }

    NodeCalls(
            Supplier<Optional<Cluster>> cluster,
            ManagementDispatcher.Worker worker,
            Server server) {
        this.worker = worker;
        this.cluster = cluster;
        this.server = server;
    }

    @Override
    public String name() {
        return "management";
    }

    @Override
    public ConnectionHandler open(ClusterChannel connection, Node node, int index) {
        String name = node.name();
        var channel =
                new CallChannel(
                        connection,
                        name,
                        request -> serve(name, request),
                        closed -> channels.remove(name, closed));
        channels.put(name, channel);
        return channel;
    }

    static Map<String, Object> toRequest(String procedure, ManagementCall call) {
        return Map.of(
                "procedure", procedure,
                "caller", ForwardedCaller.describe(call.caller(), Uri.of(procedure)),
                "realm", call.realm().toString(),
                "arguments", call.arguments(),
                "keywords", call.keywords());
    }

    private CompletionStage<Payload> serve(String via, Dict request) {
        String procedure = request.string("procedure", "");
        return server.serve(
                procedure,
                new ManagementCall(
                        ForwardedCaller.read(via, request.dict("caller"), Uri.of(procedure)),
                        Uri.of(request.string("realm", "")),
                        request.dict("arguments").asMap(),
                        request.dict("keywords").asMap()));
    }

    /**
     * Runs a call. Must be called on the management API thread.
     *
     * @param local runs the handler on this node, and fails only with a {@link WampException}
     * @param onPartial runs if some nodes have succeeded and others have not
     * @throws WampException if the selection of nodes is invalid
     */
    CompletionStage<Payload> run(
            ManagementProcedure procedure,
            ManagementCall call,
            ManagementProcedure.Handler local,
            Runnable onPartial) {
        ManagementOperation operation = procedure.operation();
        if (!operation.subject().belongsToNode()) {
            if (operation.subject() == Subject.REPLICATED
                    && call.keywords().containsKey(ManagementOperation.NODE)) {
                throw invalidNode("this operation is the same on all nodes");
            }
            return local.handle(call);
        }
        String self = cluster.get().map(it -> it.self().name()).orElse(STANDALONE);
        boolean isOfOneNode = operation.subject() == Subject.NODE;
        String selected =
                call.stringKwarg(
                        ManagementOperation.NODE,
                        isOfOneNode ? self : ManagementOperation.ALL_NODES);
        if (isOfOneNode && selected.equals(self)) {
            return local.handle(call);
        }
        SortedSet<String> nodes = select(selected, self);
        var exchange = new Exchange(procedure, call, self, local);
        if (isOfOneNode && !selected.equals(ManagementOperation.ALL_NODES)) {
            return exchange.run(() -> exchange.callOn(selected, call, TIMEOUT));
        }
        if (isOfOneNode && !operation.isReadOnly()) {
            throw invalidNode("this operation changes one node at a time");
        }
        return exchange.run(() -> exchange.gather(nodes, onPartial));
    }

    private SortedSet<String> select(String selected, String self) {
        var members = new TreeSet<>(Set.of(self));
        cluster.get()
                .ifPresent(
                        view -> {
                            // Read twice, so that a node which changes its state meanwhile is not
                            // missed.
                            members.addAll(view.unreachableNodeNames());
                            view.reachableNodes().forEach(node -> members.add(node.name()));
                            members.addAll(view.unreachableNodeNames());
                        });
        if (selected.equals(ManagementOperation.ALL_NODES)) {
            return members;
        }
        if (!members.contains(selected)) {
            throw invalidNode("expected one of " + members);
        }
        return new TreeSet<>(Set.of(selected));
    }

    private static WampException invalidNode(String reason) {
        return ManagementError.exception(
                ManagementError.INVALID_VALUE,
                "keyword argument 'node' is invalid: " + reason,
                ManagementOperation.NODE);
    }

    /** One call that involves other nodes. */
    private final class Exchange {
        private final ManagementProcedure procedure;
        private final ManagementCall call;
        private final String self;
        private final ManagementProcedure.Handler local;
        private final CompletableFuture<Boolean> done = new CompletableFuture<>();

        Exchange(
                ManagementProcedure procedure,
                ManagementCall call,
                String self,
                ManagementProcedure.Handler local) {
            this.procedure = procedure;
            this.call = call;
            this.self = self;
            this.local = local;
        }

        CompletionStage<Payload> run(Supplier<CompletionStage<Payload>> work) {
            Uri realm = call.caller().realm();
            return CompletableFuture.completedStage(running.merge(realm, 1, Integer::sum))
                    .thenCompose(
                            count -> {
                                if (count > MAX_CALLS_PER_REALM) {
                                    throw ManagementError.exception(
                                            ManagementError.TOO_MANY_REQUESTS,
                                            "too many management calls are waiting for nodes");
                                }
                                return work.get();
                            })
                    .whenComplete(
                            (result, failure) -> {
                                running.computeIfPresent(
                                        realm, (key, count) -> count == 1 ? null : count - 1);
                                done.complete(true);
                            });
        }

        CompletableFuture<Payload> callOn(String node, ManagementCall part, Duration timeout) {
            return (node.equals(self) ? local.handle(part) : forward(node, part))
                    .toCompletableFuture()
                    .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .exceptionally(
                            failure -> {
                                throw WampException.unwrap(failure) instanceof WampException error
                                        ? error
                                        : ManagementError.exception(
                                                WampError.UNAVAILABLE,
                                                "node %s did not answer within %d s; the outcome is unknown"
                                                        .formatted(node, timeout.toSeconds()));
                            });
        }

        private CompletionStage<Payload> forward(String node, ManagementCall part) {
            CallChannel channel = channels.get(node);
            if (channel == null) {
                return CompletableFuture.failedStage(
                        ManagementError.exception(
                                WampError.UNAVAILABLE, "node " + node + " is unreachable"));
            }
            return channel.call(
                    call.caller().realm(), toRequest(procedure.operation().uri(), part), done);
        }

        CompletionStage<Payload> gather(SortedSet<String> nodes, Runnable onPartial) {
            Duration timeout =
                    procedure.operation().isReadOnly() && nodes.size() > 1
                            ? QUERY_TIMEOUT
                            : TIMEOUT;
            var answers = new TreeMap<String, CompletableFuture<Payload>>();
            procedure
                    .aggregator()
                    .split(call, nodes)
                    .forEach((node, part) -> answers.put(node, callOn(node, part, timeout)));
            if (answers.size() > 1) {
                answers.computeIfPresent(self, (node, answer) -> answer.thenApply(this::hold));
            }
            CompletableFuture<Void> enough =
                    CompletableFuture.allOf(answers.values().toArray(CompletableFuture<?>[]::new));
            if (!procedure.aggregator().needsAllNodes()) {
                for (CompletionStage<Payload> answer : answers.values()) {
                    answer.thenRun(() -> enough.complete(null));
                }
            }
            Supplier<Payload> merge = () -> merge(collect(answers), onPartial);
            if (enough.isDone()) {
                return CompletableFuture.completedStage(merge.get());
            }
            return enough.handle((all, failure) -> merge).thenCompose(this::runOffLoop);
        }

        /**
         * Merges the results of a query, which can be large, in the turn of its realm. That queue
         * may drop work, which must not turn a change that has taken effect into an error.
         */
        private CompletionStage<Payload> runOffLoop(Supplier<Payload> merge) {
            if (!procedure.operation().isReadOnly()) {
                return CompletableFuture.supplyAsync(merge, Thread::startVirtualThread);
            }
            var merged = new CompletableFuture<Payload>();
            worker.submit(
                            call.caller().realm(),
                            NodeCalls.this,
                            0,
                            () -> merged.complete(merge.get()))
                    .exceptionally(
                            failure -> {
                                merged.completeExceptionally(failure);
                                return null;
                            });
            return merged;
        }

        /**
         * Charges this node's result while it waits for the others, whose channels charge theirs.
         */
        private Payload hold(Payload result) {
            DecodeBudget budget =
                    NodeMemory.SHARED
                            .realm(call.caller().realm())
                            .openDecodeBudget("a management result", Long.MAX_VALUE);
            try {
                budget.charge(DecodeBudget.sizeOf(result.values().args()));
                return result;
            } catch (DecodeLimitException e) {
                throw WampException.of(e);
            } finally {
                done.thenRun(budget::close);
            }
        }

        private NodeResults collect(Map<String, CompletableFuture<Payload>> answers) {
            var values = new TreeMap<String, Object>();
            var failures = new TreeMap<String, WampException>();
            answers.forEach(
                    (node, answer) -> {
                        if (answer.isCompletedExceptionally()) {
                            failures.put(node, (WampException) answer.exceptionNow());
                        } else if (answer.state() == Future.State.SUCCESS) {
                            List<Object> args = answer.resultNow().values().args();
                            values.put(node, args.isEmpty() ? Map.of() : args.getFirst());
                        }
                    });
            return new NodeResults(self, values, failures);
        }

        private Payload merge(NodeResults results, Runnable onPartial) {
            boolean isComplete =
                    results.failures().isEmpty()
                            || (!procedure.aggregator().needsAllNodes()
                                    && !results.values().isEmpty());
            if (!isComplete) {
                if (results.values().isEmpty()) {
                    throw commonError(results);
                }
                onPartial.run();
            }
            Object merged = procedure.aggregator().merge(call, results);
            return Payload.of(
                    procedure.operation().result() == null ? List.of() : List.of(merged),
                    isComplete ? Map.of() : Map.of(NodeResults.UNANSWERED, results.unanswered()));
        }

        /** Prefers the error of this node, and names the nodes if they disagree. */
        private WampException commonError(NodeResults results) {
            Collection<WampException> errors = results.failures().values();
            WampException error = results.failures().getOrDefault(self, errors.iterator().next());
            return errors.stream().allMatch(other -> other.text().equals(error.text()))
                    ? error
                    : ManagementError.exception(error.error(), results.describeFailures());
        }
    }
}
