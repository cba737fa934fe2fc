package io.patchbay.management.wamp;

import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.NodeAggregator;
import io.patchbay.api.management.NodeResults;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.Session;
import io.patchbay.api.session.WampException;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.support.concurrent.DedicatedEventLoop;
import io.patchbay.support.disk.CopyLifecycle;
import io.patchbay.support.disk.DataCatalog;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.testsupport.InMemoryChannel;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Calls n1, which is connected to n2. The member n3 is unreachable. */
class NodeCallsTest {
    private static final int LARGE_BYTES = 1 << 20;

    private final DedicatedEventLoop loop = new DedicatedEventLoop("test");
    private final Session caller =
            new StubCaller(RealmDirectory.MASTER, Identity.ofUser("joe", "test"), "denied");
    private final ManagementDispatcher first = node("n1");
    private final InMemoryChannel channel =
            InMemoryChannel.open(
                    loop,
                    first.protocol(),
                    new Node("n1", 1),
                    loop,
                    node("n2").protocol(),
                    new Node("n2", 1),
                    0);

    @AfterEach
    void stop() {
        channel.disconnect();
        loop.stopAndAwait();
    }

    private static <T> T stub(Class<T> type, Map<String, Object> results) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (proxy, method, arguments) -> results.get(method.getName())));
    }

    private static List<ManagementProcedure> procedures(String node) {
        return List.of(
                onMaster("who", "Name the caller")
                        .onNode()
                        .readOnly()
                        .returns(Schema.ANY)
                        .answers(call -> call.caller().identity().authid() + "@" + node),
                onMaster("echo", "Echo", Parameter.optional("value", Schema.ANY))
                        .onNode()
                        .returns(Schema.ANY)
                        .answers(call -> call.arguments().get("value")),
                onMaster("deploy", "Deploy").onNode().requires(Action.DEPLOY).answers(call -> ""),
                onMaster("denied", "Deny").onNode().answers(call -> ""),
                onMaster("shared", "Share").replicated().answers(call -> ""),
                onMaster("detached.status", "Use all data", Parameter.required("id", Schema.STRING))
                        .onEveryNode(NodeAggregator.ROWS)
                        .returns(Schema.ANY)
                        .answers(call -> List.of(Map.of("state", "complete"))),
                onMaster("large", "List much")
                        .onEveryNode(NodeAggregator.ROWS)
                        .returns(Schema.ANY)
                        .answers(call -> "x".repeat(LARGE_BYTES)),
                onMaster("find", "Find")
                        .onEveryNode(NodeAggregator.FIRST)
                        .returns(Schema.ANY)
                        .answers(call -> node));
    }

    private ManagementDispatcher node(String name) {
        var registry = new ProcedureRegistry();
        registry.add(() -> procedures(name), Map.of());
        Cluster cluster =
                stub(
                        Cluster.class,
                        Map.of(
                                "self",
                                new Node(name, 1),
                                "reachableNodes",
                                Set.of(new Node("n1", 1), new Node("n2", 1)),
                                "unreachableNodeNames",
                                Set.of("n3")));
        return new ManagementDispatcher(
                stub(LocalSessions.class, Map.of("find", Optional.of(caller))),
                registry,
                (realm, client, bytes, work) -> CompletableFuture.runAsync(work, loop),
                () -> Optional.of(cluster));
    }

    private CompletableFuture<Payload> call(String name, String node, Object... args) {
        return first.dispatch(
                        caller.realm(),
                        Dict.of("procedure", "bondy." + name),
                        Payload.of(List.of(args), Map.of("node", node)))
                .toCompletableFuture();
    }

    private static String error(CompletableFuture<Payload> response) {
        var error =
                (WampException)
                        response.handle((result, failure) -> WampException.unwrap(failure)).join();
        return error.error() + " " + error.text();
    }

    @Test
    void refusesPurgeOfDetachedDataThatAnotherNodeUses(@TempDir Path root) throws IOException {
        Path segment =
                Files.writeString(
                        Files.createDirectory(root.resolve("log")).resolve("0.log"), "event");
        var layout =
                new DataCatalog.Layout() {
                    @Override
                    public List<Path> roots() {
                        return List.of(root);
                    }

                    @Override
                    public Map<DataOwner.Kind, Path> directoriesOf(String id) {
                        return Map.of(DataOwner.Kind.HISTORY, root.resolve(id));
                    }
                };
        var lifecycle = new CopyLifecycle("test", "the data");
        try (var catalog =
                new DataCatalog(
                        lifecycle, root.resolve("catalog"), layout, InstantSource.system())) {
            catalog.sweep(Set.of(), 0);
            ManagementProcedure purge =
                    new DetachedDataProcedures(first.protocol())
                            .procedures().stream()
                                    .filter(it -> it.operation().uri().endsWith(".purge"))
                                    .findAny()
                                    .orElseThrow();
            var call =
                    new ManagementCall(
                            caller, caller.realm(), Map.of("id", "test.log"), Map.of("node", "n1"));

            assertThat(error(purge.handler().handle(call).toCompletableFuture()))
                    .contains("the data is in use on n2");
            assertThat(segment).exists();
        }
    }

    @Test
    void chargesLocalResultWhileAnotherNodeIsSlow() {
        MemoryBudget memory = NodeMemory.SHARED.realm(caller.realm());
        long before = memory.used();
        channel.freeze();

        CompletableFuture<Payload> result = call("large", "*");

        await().until(() -> memory.used() > before + LARGE_BYTES);
        channel.unfreeze();
        result.join();
        await().until(() -> memory.used() < before + LARGE_BYTES);
    }

    @Test
    void gathersRowsAndNamesUnreachableMembers() {
        Payload result = call("who", "*").join();

        assertThat(result.args())
                .containsExactly(
                        List.of(
                                Map.of("node", "n1", "value", "joe@n1"),
                                Map.of("node", "n2", "value", "joe@n2")));
        assertThat(result.kwargs()).containsEntry(NodeResults.UNANSWERED, List.of("n3"));
    }

    @Test
    @Tag("slow")
    void namesNodeThatHangs() {
        channel.other().freeze();

        assertThat(call("find", "*").join()).isEqualTo(Payload.of("n1"));
        assertThat(call("who", "*").join().kwargs())
                .containsEntry(NodeResults.UNANSWERED, List.of("n2", "n3"));
    }

    @Test
    void preservesValuesAndUploadsAboveTheMessageLimit() {
        byte[] jar = new byte[channel.maxMessageBytes() + 1];
        new Random(1).nextBytes(jar);
        Object values = Arrays.asList(1L, 1.0, null, "\0" + "0", Map.of("a", List.of()));

        assertThat((byte[]) call("echo", "n2", jar).join().args().getFirst()).isEqualTo(jar);
        assertThat((byte[]) call("echo", "n2", new byte[0]).join().args().getFirst()).isEmpty();
        assertThat(call("echo", "n2", values).join().args()).containsExactly(values);
    }

    @Test
    void refusesOversizedMessageAndKeepsTheChannel() {
        assertThat(error(call("echo", "n2", new byte[65 << 20]))).contains("payload_size_exceeded");
        assertThat(call("who", "n2").join().args()).containsExactly("joe@n2");
    }

    @ParameterizedTest
    @CsvSource({
        "deploy, n2, not_authorized",
        "denied, n2, not_authorized",
        "who, n3, n3 is unreachable",
        "who, n4, expected one of",
        "echo, *, one node at a time",
        "shared, n2, the same on all nodes"
    })
    void rejects(String name, String node, String error) {
        assertThat(error(call(name, node))).contains(error);
    }

    @Test
    void limitsWaitingCallsAndFailsThemWhenTheNodeDisconnects() {
        channel.other().freeze();
        var waiting = Stream.generate(() -> call("who", "n2")).limit(64).toList();
        assertThat(error(call("who", "n2"))).contains("too_many_requests");

        channel.disconnect();

        assertThat(waiting).allMatch(each -> error(each).contains("n2 disconnected"));
        assertThat(error(call("who", "n2"))).contains("unreachable");
    }
}
