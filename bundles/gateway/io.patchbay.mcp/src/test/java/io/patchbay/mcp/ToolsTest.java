package io.patchbay.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.patchbay.api.contract.Contract.Kind;
import io.patchbay.api.session.WampException;
import io.patchbay.mcp.FakeRealm.FakeCall;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

class ToolsTest extends McpFixture {
    private static final String ADD = "{'name':'add'}";
    private static final String ADD_WITH_PROGRESS = "{'name':'add','_meta':{'progressToken':'p'}}";

    private Client ann;

    @BeforeEach
    void connect() {
        catalog.add(Kind.PROCEDURE, "add", "secret.reset");
        ann = connect("ann");
    }

    private FakeCall call() {
        return realm.calls.getLast();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void listsOnlyExactProceduresThatAreOfferedAndAllowed(boolean hasDynamicAuthorizer) {
        realm.hasDynamicAuthorizer = hasDynamicAuthorizer;
        catalog.add(Kind.PROCEDURE, "any.", MatchPolicy.PREFIX, "{}");
        catalog.add(Kind.PROCEDURE, "hidden", MatchPolicy.EXACT, "{'x-mcp':false}");
        catalog.add(Kind.PROCEDURE, "misspelled", MatchPolicy.EXACT, "{'x-mcp':{'nmae':'a'}}");
        catalog.add(Kind.PROCEDURE, "duplicate", MatchPolicy.EXACT, "{'x-mcp':{'name':'add'}}");
        catalog.add(
                Kind.PROCEDURE,
                "a.b",
                MatchPolicy.EXACT,
                "{'x-mcp':{'name':'a_b','annotations':{'readOnlyHint':true}}}");

        JsonNode tools = ann.result("tools/list", "{}").get("tools");

        assertThat(tools.findValuesAsText("name")).containsExactly("add", "a_b");
        assertThat(tools.at("/1/annotations/readOnlyHint").asBoolean()).isTrue();
    }

    @Test
    void listsInPages() {
        catalog.add(
                Kind.PROCEDURE,
                IntStream.range(0, 500).mapToObj(i -> "p" + i).toArray(String[]::new));

        JsonNode first = ann.result("tools/list", "{}");
        JsonNode second = ann.result("tools/list", "{'cursor':" + first.get("nextCursor") + "}");

        assertThat(first.get("tools")).hasSize(500);
        assertThat(second.findValuesAsText("name")).containsExactly("p499");
        assertThat(second.has("nextCursor")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "7"})
    void forbiddenToolLooksLikeUnknownOne(String arguments) {
        String params = "{'name':'%s','arguments':" + arguments + "}";

        assertThat(
                        ann.request("tools/call", params.formatted("secret.reset"))
                                .message()
                                .required("error"))
                .isEqualTo(
                        ann.request("tools/call", params.formatted("unknown"))
                                .message()
                                .get("error"));
    }

    @Test
    void rateQuotaDoesNotRevealForbiddenTool() {
        realm.remainingRequests = 0;

        assertThat(ann.result("tools/call", "{'name':'secret.reset'}"))
                .isEqualTo(ann.result("tools/call", "{'name':'unknown'}"));
    }

    @Test
    void ignoresLateMessagesOfCanceledCallWhoseIdIsReused() {
        Exchange canceled = ann.request("tools/call", ADD_WITH_PROGRESS);
        FakeCall first = call();
        ann.cancel(ann.lastId--);
        Exchange second = ann.request("tools/call", ADD);

        first.progress().onProgress(Dict.EMPTY, Payload.of("late"));
        call().complete(Payload.of("second"));
        ann.cancel(ann.lastId);

        assertThat(canceled.events()).isEmpty();
        assertThat(second.message().required("result").toString()).contains("second");
    }

    @Test
    void convertsArgumentsAndResult() {
        Exchange exchange =
                ann.request(
                        "tools/call",
                        "{'name':'add','arguments':{'@args':[1,null],'by':{'n':2}},'_meta':{'traceparent':'t'}}");
        call().complete(Payload.of(List.of(new byte[] {1}), Map.of("sum", 3L)));

        assertThat(call().payload().args()).containsExactly(1L, null);
        assertThat(call().payload().kwargs()).isEqualTo(Map.of("by", Map.of("n", 2L)));
        assertThat(call().options().asMap())
                .isEqualTo(Map.of("timeout", 60_000L, "_traceparent", "t"));
        JsonNode result = exchange.message().get("result");
        assertThat(result.get("structuredContent"))
                .isEqualTo(json("{'sum':3,'@args':['AQ==']}"))
                .isEqualTo(parse(result.at("/content/0/text").asText()));
    }

    @ParameterizedTest
    @CsvSource({
        "com.example.full, false",
        "wamp.error.not_authorized, false",
        "bondy.error.quota_exceeded, true"
    })
    void reportsErrorAsResult(String error, boolean isRetryable) {
        Exchange exchange = ann.request("tools/call", ADD);
        call().result().completeExceptionally(new WampException(Uri.of(error), Payload.of("why")));

        JsonNode result = exchange.message().get("result");
        assertThat(result.get("isError").asBoolean()).isTrue();
        assertThat(result.at("/content/0/text").asText()).isEqualTo(error + ": why");
        assertThat(result.get("_meta").get("io.patchbay/retryable").asBoolean())
                .isEqualTo(isRetryable);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'type':'text','text':'a'} | false",
                "{'resource':{'uri':'a:b','text':'a'},'type':'resource'} | false",
                "{'type':'image','data':''} | true",
                "{'type':'film'} | true",
                "{} | true"
            })
    void passesOnlyValidContentBlocks(String block, boolean isError) {
        catalog.add(Kind.PROCEDURE, "draw", MatchPolicy.EXACT, "{'x-mcp':{'content':true}}");
        Exchange exchange = ann.request("tools/call", "{'name':'draw'}");
        call().complete(Payload.of(List.of(map(block)), Map.of()));

        assertThat(exchange.message().required("result").path("isError").asBoolean())
                .isEqualTo(isError);
    }

    @Test
    void forwardsIncreasingProgress() {
        Exchange exchange = ann.request("tools/call", ADD_WITH_PROGRESS);
        call().progress()
                .onProgress(
                        Dict.EMPTY,
                        Payload.of(List.of(), map("{'progress':5,'total':9,'message':'a'}")));
        call().progress().onProgress(Dict.EMPTY, Payload.of("b"));
        call().complete(Payload.EMPTY);

        List<JsonNode> events = exchange.events();
        assertThat(events.get(0).get("params"))
                .isEqualTo(json("{'progressToken':'p','progress':5.0,'total':9.0,'message':'a'}"));
        assertThat(events.get(1).get("params"))
                .isEqualTo(json("{'progressToken':'p','progress':6.0,'message':'b'}"));
        assertThat(events.get(2).has("result")).isTrue();
        assertThat(exchange.hasEnded()).isTrue();
    }

    @Test
    void dropsProgressButNotResultForSlowClient() {
        Exchange exchange = ann.request("tools/call", ADD_WITH_PROGRESS);
        for (int i = 0; i < 100; i++) {
            call().progress().onProgress(Dict.EMPTY, Payload.of("x".repeat(4000)));
        }
        call().complete(Payload.EMPTY);

        assertThat(exchange.events()).hasSize(5).last().matches(event -> event.has("result"));
        assertThat(metrics.dropped.sum()).isEqualTo(96);
    }

    @Test
    void cancelsOnlyNamedCallOfOwnSession() {
        Exchange exchange = ann.request("tools/call", ADD);

        connect("ann").cancel(ann.lastId);
        ann.cancel("'" + ann.lastId + "'");
        assertThat(call().result()).isNotDone();
        ann.cancel(ann.lastId);

        assertThat(call().result()).isCancelled();
        assertThat(exchange.events()).isEmpty();
        assertThat(exchange.hasEnded()).isTrue();
    }

    @Test
    void callOutlivesConnectionAndStaysCharged() {
        ann.request("tools/call", ADD).disconnect();

        assertThat(call().result()).isNotDone();
        assertThat(realm.sessions.getFirst().reservedBytes).isPositive();
        call().complete(Payload.EMPTY);
        assertThat(realm.sessions.getFirst().reservedBytes).isZero();
    }

    @Test
    void limitsConcurrentRequests() {
        for (int i = 0; i < 32; i++) {
            ann.request("tools/call", ADD);
        }

        assertThat(ann.ping()).isEqualTo(429);
        ann.cancel(1);
        assertThat(ann.ping()).isEqualTo(200);
    }

    @Test
    void refusesContentThatEscapingInflates() {
        catalog.add(Kind.PROCEDURE, "draw", MatchPolicy.EXACT, "{'x-mcp':{'content':true}}");
        Exchange response = ann.request("tools/call", "{'name':'draw'}");

        call().complete(Payload.of(Map.of("type", "text", "text", "\1".repeat(3_000_000))));

        assertThat(response.message().toString()).hasSizeLessThan(1000).contains("too large");
    }

    @Test
    void refusesResultThatEscapingInflates() {
        Exchange response = ann.request("tools/call", ADD);

        call().complete(Payload.of("\1".repeat(700_000)));

        assertThat(response.message().toString())
                .hasSizeLessThan(1000)
                .contains("payload_size_exceeded");
    }

    @Test
    void announcesChangedCatalog() {
        Exchange stream = ann.listen();

        catalog.add(Kind.PROCEDURE, "remove");

        assertThat(stream.events())
                .map(event -> event.get("method").asText())
                .containsExactly(
                        "notifications/tools/list_changed", "notifications/resources/list_changed");
    }

    @Test
    void rejectsNumberBeyondRangeOfDouble() {
        Exchange response = ann.request("tools/call", "{'name':'add','arguments':{'a':[1e999]}}");

        assertThat(response.message().at("/error/code").asInt()).isEqualTo(-32602);
        assertThat(realm.calls).isEmpty();
    }

    @Test
    void reportsResultWithoutMemoryAsUnavailable() {
        Exchange response = ann.request("tools/call", ADD);
        realm.hasDecodeMemory = false;

        call().complete(Payload.of("x".repeat(100_000)));

        assertThat(response.message().toString()).contains("wamp.error.unavailable");
    }
}
