package io.patchbay.mcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.contract.Contract.Kind;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;

class McpEndpointTest extends McpFixture {
    @ParameterizedTest
    @ValueSource(strings = {"GET", "POST", "DELETE"})
    void sessionIdIsNoCredential(String method) {
        Client ann = connect("ann");
        String ping = "{'jsonrpc':'2.0','id':1,'method':'ping'}";

        ann.useToken(token("bob", 1));
        assertThat(ann.send(method, ping).status()).isEqualTo(404);
        ann.headers.remove("authorization");
        Exchange anonymous = ann.send(method, ping);

        assertThat(anonymous.status()).isEqualTo(401);
        assertThat(anonymous.hasReadBody).isFalse();
        assertThat(anonymous.header("www-authenticate"))
                .isEqualTo(
                        "Bearer resource_metadata=\"https://shop.test/.well-known/oauth-protected-resource/mcp\"");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'iss':'id','aud':'https://shop.test/mcp'} | 200",
                "{'iss':'id','aud':['other','shop']} | 200",
                "{'iss':'id','aud':'https://shop.test/other'} | 401",
                "{'iss':'id','aud':[null]} | 401",
                "{'iss':'id'} | 401",
                "{'aud':'shop'} | 401",
                "[] | 401"
            })
    void checksAudience(String claims, int status) {
        assertThat(new Client(token("ann", claims)).send("POST", INITIALIZE).status())
                .isEqualTo(status);
        assertThat(realm.failedLogins)
                .hasSize(status == 401 ? 1 : 0)
                .allMatch(reason -> reason.contains("the claim"));
    }

    @ParameterizedTest
    @CsvSource({
        "origin, https://evil.test, 403",
        "origin, null, 403",
        "origin, http://localhost:6274, 200",
        "authorization, Basic YTpi, 401",
        "authorization, Bearer a.%.c, 401",
        "content-type, text/plain, 415",
        "mcp-protocol-version, 2025-06-18, 200",
        "mcp-protocol-version, 1999-01-01, 400",
        "mcp-session-id, unknown, 404"
    })
    void checksHeaders(String name, String value, int status) {
        Client ann = connect("ann");
        ann.headers.put(name, value);

        assertThat(ann.ping()).isEqualTo(status);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{",
                "null",
                "7",
                "{}",
                "[" + INITIALIZE + "]",
                INITIALIZE + "{}",
                "{'jsonrpc':'1.0','id':1,'method':'ping'}",
                "{'jsonrpc':'2.0','id':null,'method':'ping'}",
                "{'jsonrpc':'2.0','id':{},'method':'ping'}",
                "{'jsonrpc':'2.0','id':1,'method':null}",
                "{'jsonrpc':'2.0','method':null}",
                "{'jsonrpc':'2.0','id':1,'id':2,'method':'ping'}"
            })
    void rejectsMalformedMessage(String body) {
        assertThat(connect("ann").send("POST", body).status()).isEqualTo(400);
    }

    @Test
    void limitsDepthAndNumberOfValues() {
        Client ann = connect("ann");

        assertThat(ann.request("ping", "[".repeat(100) + "]".repeat(100)).status()).isEqualTo(400);
        assertThat(ann.request("ping", "[" + "0,".repeat(100_000) + "0]").status()).isEqualTo(400);
    }

    @Test
    void answersUnknownMethodWithError() {
        JsonNode response = connect("ann").request("prompts/list", "{}").message();

        assertThat(response.at("/error/code").asInt()).isEqualTo(-32601);
    }

    @Test
    void revocationEndsStreamAndRejectsRequests() {
        Client ann = connect("ann");
        Exchange stream = ann.listen();
        assertThat(stream.hasEnded()).isFalse();

        realm.revoke(token("ann", 1));

        assertThat(stream.hasEnded()).isTrue();
        assertThat(ann.request("ping", "{}").header("www-authenticate")).contains("invalid_token");
        ann.useToken(token("ann", 2));
        assertThat(ann.ping()).isEqualTo(200);
    }

    @Test
    void newTokenEndsStreamButNotCallOfOldOne() {
        catalog.add(Kind.PROCEDURE, "add");
        Client ann = connect("ann");
        Exchange stream = ann.listen();
        Exchange call = ann.request("tools/call", "{'name':'add'}");

        ann.useToken(token("ann", 2));
        ann.ping();

        assertThat(stream.hasEnded()).isTrue();
        assertThat(realm.openSessions()).hasSize(2);
        realm.calls.getFirst().complete(Payload.EMPTY);
        assertThat(call.message().has("result")).isTrue();
        assertThat(realm.openSessions()).containsExactly(realm.sessions.getLast());
    }

    @ParameterizedTest
    @CsvSource({
        "bondy.error.quota_exceeded, 429",
        "wamp.error.unavailable, 503",
        "wamp.error.not_authorized, 401"
    })
    void failedJoinLeavesNoSession(String error, int status) {
        realm.joinError = Uri.of(error);

        assertThat(new Client(token("ann", 1)).send("POST", INITIALIZE).status()).isEqualTo(status);
        assertThat(metrics.sessions.sum()).isZero();
    }

    @Test
    void deletionFailsRunningCalls() {
        catalog.add(Kind.PROCEDURE, "add");
        Client ann = connect("ann");
        Exchange call = ann.request("tools/call", "{'name':'add'}");

        assertThat(ann.send("DELETE", "").status()).isEqualTo(204);

        assertThat(call.message().at("/error/message").asText()).isEqualTo("the session has ended");
        assertThat(realm.calls.getFirst().result()).isCancelled();
        assertThat(realm.openSessions()).isEmpty();
        assertThat(ann.ping()).isEqualTo(404);
        assertThat(loop.pendingTimers()).isZero();
    }

    @Test
    void idleSessionLeavesRealmAndLaterExpires() {
        Client idle = connect("ann");
        Client listening = connect("bob");
        listening.listen();

        loop.advance(Duration.ofMinutes(1));
        assertThat(realm.openSessions())
                .map(open -> open.identity().authid())
                .containsExactly("bob");
        assertThat(idle.ping()).isEqualTo(200);
        loop.advance(Duration.ofMinutes(31));

        assertThat(idle.ping()).isEqualTo(404);
        assertThat(listening.ping()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"user.sessions.max, 429", "sessions.max, 503"})
    void newSessionReplacesOnlyIdleOne(String limit, int status) {
        endpoint = newEndpoint(Map.of(limit, "2"));
        Client listening = connect("ann");
        listening.listen();
        Client idle = connect("ann");

        connect("ann").listen();

        assertThat(idle.ping()).isEqualTo(404);
        assertThat(listening.ping()).isEqualTo(200);
        assertThat(idle.send("POST", INITIALIZE).status()).isEqualTo(status);
    }

    @Test
    void rejectsRequestWithoutMemory() {
        Client ann = connect("ann");
        realm.hasMemory = false;

        assertThat(ann.ping()).isEqualTo(503);
    }

    @Test
    void otherNodeServesSessionOfSameUserWithoutSubscriptions() {
        catalog.add(Kind.PROCEDURE, "add");
        catalog.add(Kind.TOPIC, "news");
        Client ann = connect("ann");

        endpoint = newEndpoint(Map.of());

        Exchange call = ann.request("tools/call", "{'name':'add'}");
        realm.calls.getFirst().complete(Payload.EMPTY);
        assertThat(call.message().has("result")).isTrue();
        assertThat(ann.request("resources/subscribe", "{'uri':'wamp:shop:news'}").status())
                .isEqualTo(404);
        assertThat(ann.listen().status()).isEqualTo(404);
        assertThat(ann.send("DELETE", "").status()).isEqualTo(405);
        ann.useToken(token("bob", 1));
        assertThat(ann.ping()).isEqualTo(404);
    }

    @Test
    void closingEndsStreamsAndSessions() {
        Client ann = connect("ann");
        Exchange stream = ann.listen();

        endpoint.close();

        assertThat(stream.hasEnded()).isTrue();
        assertThat(realm.openSessions()).isEmpty();
        assertThat(ann.send("POST", INITIALIZE).status()).isEqualTo(503);
    }

    @ParameterizedTest
    @CsvSource({
        "url, /mcp",
        "url, https://shop.test",
        "url, https://shop.test/mcp/",
        "url, https://shop.test/*",
        "authorization.servers, id.test",
        "scopes, a\"b",
        "args.key, a/b"
    })
    void rejectsInvalidSetting(String key, String value) {
        assertThatThrownBy(() -> settings(Map.of(key, value)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(key);
    }

    @Test
    void limitsTheSubscriptionsThatSessionsKeepWithoutALogin() {
        String prefix = "x".repeat(1000);
        for (int i = 0; i < 100; i++) {
            catalog.add(Kind.TOPIC, prefix + i);
        }
        var clients = new ArrayList<Client>();
        for (int user = 0; user < 10; user++) {
            Client client = connect("user" + user);
            for (int i = 0; i < 100; i++) {
                client.result("resources/subscribe", "{'uri':'wamp:shop:" + prefix + i + "'}");
            }
            realm.revoke(token("user" + user, 1));
            client.useToken(token("user" + user, 2));
            clients.add(client);
        }
        loop.runUntilIdle();

        assertThat(clients.getLast().ping()).isEqualTo(404);
        assertThat(clients.getFirst().ping()).isEqualTo(200);
        assertThat(clients.getFirst().ping()).isEqualTo(200);
    }

    @Test
    void chargesTheHeadersOfARequestThatOutlivesItsConnection() {
        catalog.add(Kind.PROCEDURE, "add");
        Client ann = connect("ann");
        ann.headers.put("x-padding", "x".repeat(30_000));

        ann.request("tools/call", "{'name':'add'}").disconnect();

        assertThat(realm.sessions.getLast().reservedBytes).isGreaterThan(30_000);
    }
}
