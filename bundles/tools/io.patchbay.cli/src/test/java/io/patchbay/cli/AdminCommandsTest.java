package io.patchbay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.patchbay.cli.command.Environment;
import io.patchbay.cli.command.Terminal;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Tests the requests and exit codes of the admin commands against scripted responses. */
class AdminCommandsTest {
    private record Response(int status, String body) {}

    @TempDir private Path base;
    private final Queue<Response> responses = new ConcurrentLinkedQueue<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final StringWriter output = new StringWriter();
    private HttpServer server;
    private volatile String unanswered;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
        server.createContext("/", this::respond);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void respond(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        requests.add(
                (exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + body)
                        .strip());
        Response response = Objects.requireNonNullElse(responses.poll(), new Response(200, "{}"));
        if (unanswered != null) {
            exchange.getResponseHeaders().add("X-Patchbay-Unanswered", unanswered);
        }
        exchange.sendResponseHeaders(response.status(), 0);
        exchange.getResponseBody().write(response.body().getBytes(UTF_8));
        exchange.close();
    }

    private int execute(String line) {
        var writer = new PrintWriter(output);
        return execute(line, new Terminal(InputStream.nullInputStream(), writer, writer, false));
    }

    private int execute(String line, Terminal terminal) {
        String url = " --admin-url http://127.0.0.1:" + server.getAddress().getPort();
        return Main.execute(
                new Environment(base, base, Map.of("HOME", base.toString()), terminal),
                (line + url).split(" "));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    user get a/b -r shop|GET /realms/shop/users/a%2Fb
                    feature uninstall http --force|DELETE /features/http?force=true
                    realm delete shop --force|DELETE /realms/shop?force=true
                    group update ops -g a,b -s meta.floor=2 -r shop|PUT /realms/shop/groups/ops {"groups":["a","b"],"meta":{"floor":2}}
                    grant add all call,presence,x.y a. --deny -r shop|POST /realms/shop/grants {"uri":"a.","roles":"all","permissions":["wamp.call","patchbay.presence","x.y"],"effect":"deny"}
                    bridge add m --topic a.b -r shop|POST /bridges {"name":"m","match":{"topic":"a.b","realm":"shop"},"action":{}}
                    bridge add m --from a/b -r shop|POST /bridges {"name":"m","from":{"topics":"a/b"},"action":{"realm":"shop","type":"wamp_publish"}}
                    user update a -s password=1234 -s meta.x=1.50 -r shop|PUT /realms/shop/users/a {"password":"1234","meta":{"x":1.5}}
                    realm update shop -s description=[old] -s sso_realm_uri=null|PUT /realms/shop {"description":"[old]","sso_realm_uri":null}
                    bridge link test -s secret=73914e25 -s a=1234.50 -s b=-0 -s c=7|POST /services/test_bridge_link {"secret":"73914e25","a":"1234.50","b":"-0","c":7}
                    bridge dead-letter purge m --id 3 --node n2|DELETE /bridges/m/dead_letters?node=n2&ids=3
                    """)
    void buildsRequest(String line, String request) {
        assertThat(execute(line)).as("%s", output).isZero();
        assertThat(requests).containsExactly(request);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    string|{"up":1.0}|"{\\"up\\":1.0}"
                    string|[x|"[x"
                    string|"x"|"\\"x\\""
                    list|["x"]|["x"]
                    """)
    void convertsValueToTypeThatConnectorDeclares(String type, String typed, String sent) {
        String connectors = "[{'name':'c','link':[{'key':'k','type':'%s'}]}]".formatted(type);
        responses.add(new Response(200, "{\"connector\":\"c\"}"));
        responses.add(new Response(200, connectors.replace('\'', '"')));

        assertThat(execute("bridge link update l --set k=" + typed)).as("%s", output).isZero();
        assertThat(requests.getLast()).endsWith("\"k\":" + sent + "}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    200|{"changed":false,"message":"already disabled"}|5|nothing was changed
                    200|{"changed":true,"message":"in part"}|0|Warning: in part
                    200|<html>|1|is it the admin listener?
                    400|{"message":"invalid"}|1|select another with --realm
                    401|{}|4|authentication failed
                    403|{"message":"not granted"}|4|not granted
                    404|{"code":"bondy.error.not_found","message":"no user"}|5|no user
                    404|{"code":"wamp.error.no_such_procedure"}|1|feature may not be installed
                    501|{"code":"wamp.error.no_such_procedure"}|1|feature may not be installed
                    """)
    void mapsResponseToExitCode(int status, String body, int exitCode, String text) {
        responses.add(new Response(status, body));

        assertThat(execute("user disable joe")).isEqualTo(exitCode);
        assertThat(output.toString()).contains(text);
    }

    @Test
    void fetchesPagesUpToLimit() {
        String page =
                IntStream.range(0, 1000)
                        .mapToObj("{\"username\":\"u%d\"}"::formatted)
                        .collect(Collectors.joining(",", "[", "]"));
        responses.add(new Response(200, page));
        responses.add(new Response(200, "[{\"username\":\"v\"}]"));

        assertThat(execute("user list -r shop --limit 1005")).isZero();

        assertThat(requests)
                .containsExactly(
                        "GET /realms/shop/users?limit=1000",
                        "GET /realms/shop/users?limit=5&after=u999",
                        "GET /realms/shop/users?limit=4&after=v");
        assertThat(output.toString().lines()).hasSize(1001);
    }

    @ParameterizedTest
    @CsvSource({"top", "top --once"})
    void topHasTheSameColumnsLiveAndOnce(String line) {
        String session = "{'authid':'ann','pending_calls':3,'pending_invocations':4}";
        responses.add(new Response(200, "{\"sessions\":[" + session.replace('\'', '"') + "]}"));
        responses.add(new Response(200, "{\"history\":[{}]}"));
        var writer = new PrintWriter(output);
        var keys = new ByteArrayInputStream("q".getBytes(UTF_8));

        assertThat(execute(line, new Terminal(keys, writer, writer, true))).isZero();

        assertThat(output.toString())
                .containsIgnoringWhitespaces("AUTHID SESSION IN/S OUT/S QUEUE DROPPED PENDING")
                .containsIgnoringWhitespaces("ann 3/4");
    }

    @Test
    void topQuitsOnQ() {
        responses.add(new Response(200, "{\"history\":[{}]}"));
        var writer = new PrintWriter(output);
        var keys = new ByteArrayInputStream("xq".getBytes(UTF_8));

        assertThat(execute("top nodes", new Terminal(keys, writer, writer, true))).isZero();

        assertThat(requests).containsExactly("GET /traffic?node=*");
    }

    @ParameterizedTest
    @CsvSource({
        "bridge list",
        "bridge status m",
        "bridge dead-letter list m",
        "bridge link list",
        "relay list",
        "contract list",
        "bundle list",
        "feature list",
        "cluster problems",
        "session list",
        "realm quotas shop",
        "failures"
    })
    void coversAllNodesAndFailsIfOneDoesNotAnswer(String line) {
        assertThat(execute(line + " --node n2")).as("%s", output).isZero();
        unanswered = "n3";

        assertThat(execute(line)).isEqualTo(1);

        assertThat(requests.getFirst()).contains("n2");
        assertThat(requests.getLast()).containsAnyOf("node=*", "\"node\":\"*\"");
        assertThat(output.toString()).contains("no answer from: n3", "patchbay cluster status");
    }

    @ParameterizedTest
    @CsvSource({"bundle list, broken own", "bundle list --all, broken core own"})
    void listsWorkingPlatformBundlesOnlyOnRequest(String line, String names) {
        String bundles =
                """
                [{"name": "core", "state": "active", "location": "platform"},
                 {"name": "broken", "state": "failed", "location": "platform"},
                 {"name": "own", "state": "active", "location": "deploy/own.jar"}]
                """;
        responses.add(new Response(200, bundles));

        assertThat(execute(line)).isZero();

        assertThat(output.toString().lines().map(row -> row.split("\t", 2)[0]))
                .containsExactly(names.split(" "));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    realm list|200|[{"uri":"URI"}]|master
                    realm list --json|200|[{"uri":"URI"}]|"uri": "URI"
                    group list|200|[{"name":"URI"}]|URI
                    group add ops -r URI|200|{"name":"ops"}|to realm master.
                    realm get shop|403|{"message":"not in realm 'URI'"}|not in realm 'master'
                    realm get shop|403|{"message":"cannot call URI.ping"}|cannot call URI.ping
                    realm get shop|403|{"message":"not in URI-prod"}|not in URI-prod
                    realm get shop|403|{"message":"not in old-URI"}|not in old-URI
                    """)
    void namesMasterRealmByItsAliasExceptInData(String line, int status, String body, String text) {
        String uri = "com.leapsight.bondy";
        responses.add(new Response(status, body.replace("URI", uri)));

        execute(line.replace("URI", uri));

        assertThat(output.toString()).contains(text.replace("URI", uri));
    }

    @ParameterizedTest
    @CsvSource({"realm list, true", "realm list --json, false"})
    void explainsMissingAuthenticationMethodsOnlyInTable(String line, boolean isExplained) {
        responses.add(new Response(200, "[{\"uri\":\"shop\"}]"));

        assertThat(execute(line)).isZero();

        assertThat(output.toString().contains("(inherited or default)")).isEqualTo(isExplained);
    }

    @Test
    void advisesCommandsForTheSameNode() {
        responses.add(new Response(200, "{\"uri\":\"shop\"}"));
        responses.add(new Response(400, "{\"message\":\"see 'patchbay detached list' first\"}"));

        assertThat(execute("realm add shop --name n2")).isZero();
        assertThat(execute("realm add shop --name n2")).isEqualTo(1);

        assertThat(output.toString())
                .contains("patchbay user add NAME --realm shop --name n2\n")
                .contains("see 'patchbay detached list --name n2' first");
    }

    @ParameterizedTest
    @CsvSource({"user list, true", "bridge add in --link w --from x, false"})
    void suggestsAnotherRealmOnlyIfTheRequestAddressesOne(String line, boolean hasHint) {
        if (!hasHint) {
            responses.add(new Response(200, "{\"name\":\"w\",\"connector\":\"http\"}"));
        }
        responses.add(new Response(400, "{\"message\":\"refused\"}"));

        assertThat(execute(line)).isEqualTo(1);

        assertThat(output.toString()).contains("refused");
        assertThat(output.toString().contains("--realm")).isEqualTo(hasHint);
    }

    @Test
    void updateEditsCurrentDocument() {
        responses.add(new Response(200, "{\"retry\":{\"min\":\"1s\"}}"));

        assertThat(execute("bridge update m --set retry.limit=5")).isZero();

        assertThat(requests).endsWith("PUT /bridges/m {\"retry\":{\"min\":\"1s\",\"limit\":5}}");
    }

    @Test
    void settingOneQuotaKeepsTheOthers() {
        responses.add(new Response(200, "{\"uri\":\"shop\",\"quotas\":{\"sessions_max\":1}}"));

        assertThat(execute("realm update shop --set quotas.messages_per_s=5 --force")).isZero();

        assertThat(requests)
                .endsWith(
                        "GET /realms/shop",
                        "PUT /realms/shop?force=true {\"quotas\":{\"sessions_max\":1,\"messages_per_s\":5}}");
    }

    @Test
    void failsIfBackupJobFails() {
        responses.add(new Response(200, "{\"filename\":\"a.bak\"}"));
        responses.add(new Response(200, "{\"status\":\"backup_in_progress\"}"));
        responses.add(new Response(200, "{\"status\":\"backup_failed\",\"message\":\"full\"}"));

        assertThat(execute("backup create")).isEqualTo(1);
        assertThat(output.toString()).contains("backup failed: full");
    }
}
