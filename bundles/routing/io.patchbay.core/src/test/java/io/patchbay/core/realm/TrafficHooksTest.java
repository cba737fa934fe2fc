package io.patchbay.core.realm;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.access.Authorizer;
import io.patchbay.api.access.Decision;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.PlainSecretExchange;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.core.RouterKit;
import io.patchbay.core.ScriptedAuth;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.spi.relay.RelayOptions;
import io.patchbay.spi.traffic.SessionCounters.Measure;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.spi.traffic.TrafficMonitor;
import io.patchbay.spi.traffic.TrafficSource.SessionView;
import io.patchbay.support.log.ClientFailure;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Tests what two linked nodes report to the traffic bundle. */
class TrafficHooksTest {
    private static final Uri REALM = Uri.of(RouterKit.REALM);

    private final List<ManualLoop> loops = ManualLoop.group(2);
    private final RouterKit first = new RouterKit(loops.subList(0, 1), "n1");
    private final RouterKit second = new RouterKit(loops.subList(1, 2), "n2");
    private final List<String> steps = new ArrayList<>();
    private final List<TraceStep> raw = new ArrayList<>();
    private final List<String> counted = new ArrayList<>();
    private final List<ClientFailure> failures = new ArrayList<>();
    private final ListenerRegistration listener = ClientFailure.listen(failures::add);
    private boolean isTracing;

    private final class Recorder implements TrafficMonitor {
        private final String node;

        Recorder(String node) {
            this.node = node;
        }

        @Override
        public void onPublished(Uri topic, int bytes) {
            counted.add(node + " " + topic);
        }

        @Override
        public void onCallEnded(Uri procedure, int bytes, long nanos, Uri error) {
            counted.add(node + " " + procedure + " " + error);
        }

        @Override
        public void onRejected(UriKind kind, Uri uri, Uri error) {
            counted.add(node + " " + uri + " " + error);
        }

        @Override
        public boolean isTracing() {
            return isTracing;
        }

        @Override
        public void onStep(TraceStep step) {
            String peer =
                    switch (step.peer()) {
                        case null -> "";
                        case TraceStep.NodePeer other -> " " + other.node();
                        case TraceStep.SessionPeer session -> " session";
                    };
            steps.add(node + " " + step.kind() + peer);
            raw.add(
                    new TraceStep(
                            step.kind(),
                            step.request(),
                            step.peer(),
                            step.detail(),
                            step.payload().detach()));
        }
    }

    @BeforeEach
    void link() {
        first.link(second);
        new RealmTrafficView(first.realm()).setMonitor(new Recorder("n1"));
        new RealmTrafficView(second.realm()).setMonitor(new Recorder("n2"));
    }

    @AfterEach
    void close() {
        listener.close();
        first.close();
        second.close();
    }

    private void startTracing() {
        first.settle();
        isTracing = true;
    }

    @Test
    void tracesCallAcrossNodesAndCountsItOnce() {
        TestClient caller = first.join();
        TestClient callee = second.join();
        callee.register("app.add");
        startTracing();

        caller.call("app.add", 1L);
        callee.yield(callee.next(Message.Invocation.class).request(), 2L);
        caller.next(Message.Result.class);

        assertThat(steps)
                .containsExactly(
                        "n1 RECEIVED",
                        "n1 ALLOWED",
                        "n1 ROUTED n2",
                        "n2 ROUTED session",
                        "n2 ANSWERED session",
                        "n1 ANSWERED n2");
        assertThat(raw).allMatch(step -> step.request().session() == caller.session());
        assertThat(raw.getLast().payload()).isEqualTo(Payload.of(2L));
        assertThat(counted).containsExactly("n1 app.add null");
    }

    @Test
    void tracesEventToItsTapAndToTheSubscriberOnAnotherNode() {
        TestClient publisher = first.join();
        publisher.subscribe("app.news");
        second.join().subscribe("app.news");
        var owner = new Identity("bridge", "bridge", "local", "test", Dict.EMPTY);
        first.realms()
                .taps()
                .openTap(
                        owner,
                        REALM,
                        MatchPolicy.EXACT,
                        Uri.of("app.news"),
                        (publication, details, payload) -> CompletableFuture.allOf());
        startTracing();

        publisher.publish("app.news", "x");
        first.settle();

        assertThat(steps)
                .containsExactlyInAnyOrder(
                        "n1 RECEIVED",
                        "n1 ALLOWED",
                        "n1 FILTERED session", // exclude_me
                        "n1 ROUTED n2",
                        "n1 BRIDGED",
                        "n2 ROUTED session");
        assertThat(raw).allMatch(step -> step.request().session() == publisher.session());
        assertThat(counted).containsExactly("n1 app.news");
    }

    @Test
    void namesTheOptionThatWithholdsAnEvent() {
        TestClient publisher = first.join();
        TestClient subscriber = second.join();
        subscriber.subscribe("app.news");
        publisher.subscribe("app.own");
        Identity identity = second.realm().session(subscriber.session()).identity();
        Map<String, List<?>> lists =
                Map.of(
                        "exclude", List.of(subscriber.session()),
                        "exclude_authid", List.of(identity.authid()),
                        "exclude_authrole", List.of(identity.authrole()),
                        "eligible", List.of(publisher.session()),
                        "eligible_authid", List.of("other"),
                        "eligible_authrole", List.of("other"));
        startTracing();

        lists.forEach(
                (option, list) -> {
                    publisher.publish("app.news", Dict.of(option, list), Payload.EMPTY);
                    assertFilteredBy(option);
                });
        publisher.publish("app.own");
        assertFilteredBy("exclude_me");
    }

    private void assertFilteredBy(String option) {
        first.settle();
        assertThat(raw.getLast().kind()).isEqualTo(TraceStep.Kind.FILTERED);
        assertThat(raw.getLast().detail().get()).contains("the option " + option + " ");
    }

    @Test
    void tracesRequestsThatNothingMatches() {
        TestClient client = first.join();
        startTracing();

        client.publish("app.void");
        client.call("app.missing");
        client.next(Message.Error.class);

        assertThat(raw.get(2).kind()).isEqualTo(TraceStep.Kind.UNMATCHED);
        assertThat(raw.get(2).detail().get()).contains("no subscription");
        assertThat(raw.getLast().detail().get()).contains("no_such_procedure");
        assertThat(counted).contains("n1 app.missing " + WampError.NO_SUCH_PROCEDURE);
    }

    @Test
    void hidesPayloadsThatMayContainCredentials() {
        TestClient client = first.join();
        TestClient authenticator = second.join();
        authenticator.register("app.authenticate");
        var router = first.localSessions().open(REALM, RealmDirectory.AUTH_CALLER).orElseThrow();
        startTracing();

        client.call("bondy.user.add", "secret");
        Dict relayed = Dict.of(RelayOptions.HAS_CREDENTIALS, true);
        client.call("app.authenticate", relayed, Payload.of("secret"));
        authenticator.yield(authenticator.next(Message.Invocation.class).request(), "secret");
        router.call(Uri.of("app.authenticate"), Dict.EMPTY, Payload.of("secret"));
        authenticator.yield(authenticator.next(Message.Invocation.class).request(), "secret");
        first.settle();
        router.close();

        assertThat(steps).contains("n2 ROUTED session", "n1 ANSWERED n2");
        assertThat(raw).allMatch(step -> step.payload().count() == 0);
    }

    @Test
    void hidesCredentialsOfRenewals() {
        var expiry = Authentication.unbound(REALM, Authentication.NO_EXPIRY - 1);
        var accepted =
                new AuthOutcome.Accepted(
                        Identity.ofExternal("joe", List.of("staff"), "ticket", "test")
                                .withAuthentication(expiry));
        var exchange =
                new PlainSecretExchange(
                        ticket ->
                                ticket.equals("secret")
                                        ? CompletableFuture.completedStage(accepted)
                                        : CompletableFuture.failedStage(
                                                new IllegalStateException(ticket)));
        first.addAuthMethod("ticket", request -> exchange);
        TestClient client = first.connect();
        client.send(
                new Message.Hello(
                        REALM,
                        TestClient.ALL_ROLES
                                .with("authmethods", List.of("ticket"))
                                .with("authid", "joe")));
        client.next(Message.Challenge.class);
        client.send(new Message.Authenticate("secret", Dict.EMPTY));
        client.next(Message.Welcome.class);
        startTracing();

        client.call("wamp.session.renew", "secret");
        client.next(Message.Result.class);
        client.call("wamp.session.renew", "malformed secret");
        client.next(Message.Error.class);

        assertThat(steps).contains("n1 RECEIVED", "n1 ANSWERED");
        assertThat(raw)
                .allMatch(step -> step.payload().count() == 0)
                .noneMatch(step -> step.detail().get().contains("secret"));
        assertThat(failures.toString()).contains("renewal refused").doesNotContain("secret");
    }

    @Test
    void countsMessagesAndPendingCallsWithoutTracing() {
        TestClient caller = first.join();
        TestClient callee = first.join();
        callee.register("app.slow");

        caller.call("app.slow");
        callee.next(Message.Invocation.class);

        SessionView view = view(callee);
        assertThat(view.counters().total(Measure.MESSAGES_IN)).isEqualTo(1);
        assertThat(view.counters().total(Measure.MESSAGES_OUT)).isEqualTo(3);
        assertThat(view.pendingInvocations()).isEqualTo(1);
        assertThat(view(caller).pendingCalls()).isEqualTo(1);
        assertThat(steps).isEmpty();
    }

    private SessionView view(TestClient client) {
        return new RealmTrafficView(first.realm()).session(client.session()).orElseThrow();
    }

    @Test
    void reportsEachEndOfASessionOrLoginOnce() {
        first.join().send(new Message.Goodbye(Dict.EMPTY, WampError.CLOSE_REALM));
        first.join().disconnect();
        first.join().send(new Message.Yield(7, Dict.EMPTY, Payload.EMPTY));
        view(first.join());
        first.settle();
        first.realm().killSessions(any -> true, WampError.KILLED, Dict.of("message", "revoked"));
        first.settle();
        first.addAuthMethod("ticket", ScriptedAuth.challenging("user"));
        TestClient hesitant = first.connect();
        Dict details = TestClient.ALL_ROLES.with("authmethods", List.of("ticket"));
        hesitant.send(new Message.Hello(REALM, details.with("authid", "ann")));
        hesitant.next(Message.Challenge.class);
        hesitant.disconnect();
        first.settle();

        assertThat(failures)
                .extracting(failure -> failure.kind() + " " + failure.fields().get("reason"))
                .satisfiesExactly(
                        text -> assertThat(text).startsWith("GOODBYE"),
                        text -> assertThat(text).contains("DISCONNECT", "without GOODBYE"),
                        text -> assertThat(text).contains("DISCONNECT", "unknown invocation 7"),
                        text -> assertThat(text).contains("DISCONNECT", "revoked"),
                        text -> assertThat(text).contains("LOGIN", "closed"));
    }

    @Test
    void explainsDenialOfPlugin() {
        first.authorizer(
                new Authorizer() {
                    @Override
                    public Decision authorize(Session who, Action what, Uri uri, MatchPolicy how) {
                        return Decision.DENY;
                    }

                    @Override
                    public String explain(Session who, Action what, Uri uri, MatchPolicy how) {
                        return "closed on Sundays";
                    }
                });
        TestClient client = first.join();

        client.call("app.open");

        assertThat(client.next(Message.Error.class).payload().toString()).doesNotContain("Sunday");
        assertThat(failures.getFirst().explanation().get())
                .contains("TrafficHooksTest", "denies the request: closed on Sundays");
    }
}
