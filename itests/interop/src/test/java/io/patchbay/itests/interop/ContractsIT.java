package io.patchbay.itests.interop;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import org.assertj.core.api.AbstractStringAssert;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Uses the example of the guide "Contracts" with unchanged clients, parsers and generators. */
@ExtendWith(InteropFixture.Extension.class)
class ContractsIT {
    private static final Path EXAMPLES = Path.of("../../distribution/docs/examples/contracts");
    private static final Path RESOURCES = Path.of("src/test/resources");

    /** Below {@code node_modules}' directory, where the compiler looks for packages. */
    private static final Path FOLDER = Path.of("target/contracts");

    private static RunningRouter router;

    private record Outcome(int exitCode, String output) {
        String outputOfSuccess() {
            assertThat(exitCode).as(output).isZero();
            return output;
        }
    }

    @BeforeAll
    static void load(InteropFixture fixture) throws Exception {
        router = fixture.router();
        Files.createDirectories(FOLDER);
        // The API comes first, so that its OpenAPI document has to follow the catalog.
        patchbay("api", "load", RESOURCES.resolve("todo-api.json"));
        assertThat(patchbay("contract", "load", EXAMPLES.resolve("todo.json")))
                .contains("com.example.todo; its default validation is enforce");
        patchbay("contract", "load", RESOURCES.resolve("unusual-contracts.json"));
    }

    private static String patchbay(String group, String command, Path file) throws Exception {
        ProcessBuilder builder = router.script(group);
        builder.command().addAll(List.of(command, file.toAbsolutePath().toString()));
        return run(builder).outputOfSuccess();
    }

    private static String export(String format, String realm) throws Exception {
        ProcessBuilder builder = router.script("contract");
        builder.command().addAll(List.of(format, "--realm", realm));
        Path file = FOLDER.resolve(realm + "." + format + ".json");
        return Files.writeString(file, run(builder).outputOfSuccess()).toString();
    }

    private static Outcome node(String... arguments) throws Exception {
        var builder = new ProcessBuilder(Runtimes.node()).redirectErrorStream(true);
        builder.command().addAll(List.of(arguments));
        return run(builder);
    }

    private static Outcome run(ProcessBuilder builder) throws IOException, InterruptedException {
        Path output = Files.createTempFile(FOLDER, "output", ".txt");
        Process process = builder.redirectOutput(output.toFile()).start();
        try {
            assertThat(process.waitFor(180, TimeUnit.SECONDS))
                    .as("%s exits", builder.command())
                    .isTrue();
            return new Outcome(process.exitValue(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void validatesCallsResultsAndEventsOfUnchangedClients(InteropFixture fixture) {
        var python = new ClientVariant(Library.AUTOBAHN_PYTHON, Transport.WEBSOCKET, "json");
        try (Client service = fixture.join(python);
                Client user = fixture.join(python)) {
            service.registerEcho("todo.add");
            user.subscribe("todo.user.ann.changed");
            Payload milk = Payload.EMPTY.with("title", "milk");
            Payload item = milk.with("id", 1).with("done", false);

            assertRejected(() -> user.call("todo.add", Payload.EMPTY.with("title", 7)))
                    .isEqualTo("wamp.error.invalid_argument /kwargs/title");
            // The echo is not an item.
            assertRejected(() -> user.call("todo.add", milk))
                    .isEqualTo("bondy.error.invalid_result /args");
            assertRejected(() -> service.publish("todo.user.ann.changed", milk))
                    .isEqualTo("wamp.error.invalid_argument /kwargs/done");
            service.publish("todo.user.ann.changed", item);

            assertThat(user.event().payload()).isEqualTo(item);
            assertThat(user.call("wamp.reflection.procedure.list", Payload.EMPTY))
                    .isEqualTo(Payload.of(List.of("todo.add")));
        }
    }

    private static AbstractStringAssert<?> assertRejected(Runnable request) {
        ClientException error = catchThrowableOfType(ClientException.class, request::run);
        return assertThat(error.uri() + " " + error.payload().kwargs().get("field"));
    }

    @Test
    void typesAndValidatesRestApi() throws Exception {
        URI base = URI.create("http://127.0.0.1:" + router.port("http-public") + "/todo/");
        HttpRequest document = HttpRequest.newBuilder(base.resolve("openapi.json")).build();
        HttpRequest invalid =
                HttpRequest.newBuilder(base.resolve("items"))
                        .header("content-type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString("{}"))
                        .build();
        HttpRequest list =
                HttpRequest.newBuilder(invalid, (name, value) -> true)
                        .POST(HttpRequest.BodyPublishers.ofString("[1]"))
                        .build();
        var text = HttpResponse.BodyHandlers.ofString();

        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpResponse<String> response = http.send(invalid, text);

            assertThat(response.statusCode()).isEqualTo(400);
            assertThat(response.body()).contains("/kwargs/title is missing");
            assertThat(http.send(list, text).body()).contains("\"kwargs must be an object\"");
            await().untilAsserted(
                            () ->
                                    assertThat(http.send(document, text).body())
                                            .contains("Adds an item", "minLength", "$defs/Item"));
        }
    }

    @Test
    void asyncApiParserAcceptsExport() throws Exception {
        Outcome parsed =
                node(
                        "src/test/js/asyncapi.mjs",
                        export("asyncapi", "realm1"),
                        export("asyncapi", RunningRouter.RESTRICTED_REALM));

        assertThat(parsed.outputOfSuccess())
                .contains(
                        "send todo.add",
                        "receive todo.user.{component1}.changed",
                        "receive com.example.log.{suffix}");
    }

    @Test
    void exampleCompilesWithGeneratedTypesUnlessArgumentIsWrong() throws Exception {
        generateTypes("realm1", "contracts.d.ts");
        generateTypes(RunningRouter.RESTRICTED_REALM, "unusual.d.ts");
        String example = Files.readString(EXAMPLES.resolve("client.ts"));

        compile(example).outputOfSuccess();
        String surplus = "const none: Procedures['todo.add']['result_kwargs'] = { done: true };";
        Outcome wrong = compile(example.replace("title: 'Buy milk'", "title: 7") + surplus);

        assertThat(wrong.exitCode()).isNotZero();
        assertThat(wrong.output())
                .contains(
                        "'number' is not assignable to type 'string'",
                        "is not assignable to type 'never'");
    }

    private static void generateTypes(String realm, String file) throws Exception {
        node("node_modules/.bin/json2ts", export("schema", realm), FOLDER.resolve(file).toString())
                .outputOfSuccess();
    }

    private static Outcome compile(String source) throws Exception {
        Path file = Files.writeString(FOLDER.resolve("client.ts"), source);
        return node(
                "node_modules/.bin/tsc",
                "--noEmit",
                "--strict",
                "--module",
                "nodenext",
                file.toString(),
                FOLDER.resolve("unusual.d.ts").toString());
    }
}
