package io.patchbay.core.realm;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.session.Identity;
import io.patchbay.core.RouterKit;
import io.patchbay.core.ScriptedAuth;
import io.patchbay.core.session.RouterSession;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Tests that other clients see the current roles of a user whose session stays open. */
class RoleChangeTest {
    private static final String URI = "com.example.orders";
    private static final String REALMS =
            """
            [{"uri": "realm1", "authmethods": ["anonymous", "ticket"],
              "caller_disclosure": "always", "publisher_disclosure": "always",
              "groups": [{"name": "acme", "meta": {"plan": "gold"}}, {"name": "globex"}],
              "users": [{"username": "ann", "groups": %s}],
              "sources": [
                {"usernames": "all", "authmethod": "ticket", "cidr": "127.0.0.0/8"},
                {"usernames": ["anonymous"], "authmethod": "anonymous", "cidr": "127.0.0.0/8"}],
              "grants": [{"roles": ["anonymous", "ann"], "uri": "", "match": "prefix",
                "permissions": ["wamp.publish", "wamp.subscribe", "wamp.register", "wamp.call"]}]}]
            """;

    private final List<ManualLoop> loops = ManualLoop.group(2);
    private final RouterKit home = new RouterKit(loops.subList(0, 1), "n1");
    private final RouterKit other = new RouterKit(loops.subList(1, 2), "n2");

    @BeforeEach
    void link() {
        setGroups("acme");
        home.link(other);
    }

    @AfterEach
    void closeAndCheckForLeaks() {
        home.unlink();
        other.close();
        home.close();
    }

    private void setGroups(String... groups) {
        var quoted = List.of(groups).stream().map(name -> '"' + name + '"').toList();
        home.realms(REALMS.formatted(quoted));
        other.realms(REALMS.formatted(quoted));
    }

    /** Joins as ann, who requests the given role, or all of hers if it is empty. */
    private TestClient joinAnn(String authrole) {
        CompletionStage<AuthOutcome> accepted =
                CompletableFuture.completedStage(
                        new AuthOutcome.Accepted(Identity.ofUser("ann", "ticket")));
        home.addAuthMethod("ticket", new ScriptedAuth(() -> accepted, signature -> accepted));
        TestClient client = home.connect();
        Dict details = TestClient.ALL_ROLES.with("authmethods", List.of("ticket"));
        client.join(RouterKit.REALM, details.with("authrole", authrole));
        return client;
    }

    @ParameterizedTest
    @CsvSource({
        "false, '', globex",
        "true, '', globex",
        "false, acme, default",
        "true, acme, default"
    })
    void disclosesCurrentRoleAndKeepsPendingCall(boolean isRemote, String requested, String role) {
        TestClient receiver = (isRemote ? other : home).join();
        receiver.register(URI);
        receiver.subscribe(URI);
        TestClient ann = joinAnn(requested);
        long pending = ann.call(URI);
        Message.Invocation first = receiver.next(Message.Invocation.class);
        assertThat(first.details().string("caller_authrole")).isEqualTo("acme");

        setGroups("globex");

        ann.call(URI);
        assertThat(receiver.next(Message.Invocation.class).details().string("caller_authrole"))
                .isEqualTo(role);
        ann.publish(URI);
        assertThat(receiver.next(Message.Event.class).details().string("publisher_authrole"))
                .isEqualTo(role);
        receiver.yield(first.request());
        assertThat(ann.next(Message.Result.class).request()).isEqualTo(pending);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "acme"})
    void withholdsEventsForLostRole(String requested) {
        TestClient ann = joinAnn(requested);
        ann.subscribe(URI);
        TestClient publisher = other.join();
        Dict onlyAcme = Dict.of("eligible_authrole", List.of("acme"));
        publisher.publish(URI, onlyAcme, Payload.EMPTY);
        ann.next(Message.Event.class);

        setGroups("globex");
        publisher.publish(URI, onlyAcme, Payload.EMPTY);

        assertThat(ann.received()).isEmpty();
    }

    @Test
    void replacesAndChargesMetaOfGroups() {
        setGroups("globex");
        RouterSession ann = home.realm().session(joinAnn("").session());
        long bytes = ann.memory().account().bytes();

        setGroups("acme");
        ann.permissions();
        assertThat(ann.identity().authextra().dict("meta").string("plan")).isEqualTo("gold");
        assertThat(ann.memory().account().bytes()).isGreaterThan(bytes);

        setGroups("globex");
        ann.permissions();
        assertThat(ann.identity().authextra().has("meta")).isFalse();
        assertThat(ann.memory().account().bytes()).isEqualTo(bytes);
    }

    @Test
    void backupPublishesTestamentWithCurrentRoleAndKeepsNoMemory() {
        setGroups("globex");
        TestClient subscriber = other.join();
        subscriber.subscribe(URI);
        TestClient ann = joinAnn("");
        ann.call("wamp.session.add_testament", URI, List.of());
        ann.next(Message.Result.class);

        setGroups("acme");
        home.unlink();
        other.advance(Duration.ofMinutes(5));

        assertThat(subscriber.next(Message.Event.class).details().string("publisher_authrole"))
                .isEqualTo("acme");
        subscriber.disconnect();
        other.settle();
        assertThat(other.realm().policy().memory().used()).isZero();
    }

    @Test
    void addsNewGroupOnlyToSessionThatHasNotChosenItsRole() {
        TestClient unrestricted = joinAnn("");
        TestClient restricted = joinAnn("acme");
        unrestricted.subscribe(URI);
        restricted.subscribe(URI);

        setGroups("acme", "globex");
        other.join().publish(URI, Dict.of("eligible_authrole", List.of("globex")), Payload.EMPTY);

        assertThat(unrestricted.received(Message.Event.class)).hasSize(1);
        assertThat(restricted.received()).isEmpty();
    }
}
