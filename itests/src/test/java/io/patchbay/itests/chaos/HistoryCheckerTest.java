package io.patchbay.itests.chaos;

import static io.patchbay.itests.chaos.History.Answer.ACCEPTED;
import static io.patchbay.itests.chaos.History.Answer.REFUSED;
import static io.patchbay.itests.chaos.History.Answer.UNAVAILABLE;
import static io.patchbay.itests.chaos.History.NO_VALUE;
import static io.patchbay.itests.chaos.HistoryChecker.Guarantee.CAUSAL_ORDER;
import static io.patchbay.itests.chaos.HistoryChecker.Guarantee.CREDENTIAL_WORKS_EVERYWHERE;
import static io.patchbay.itests.chaos.HistoryChecker.Guarantee.EVENTS_ARRIVE_ONCE_IN_ORDER;
import static io.patchbay.itests.chaos.HistoryChecker.Guarantee.LOSS_IS_REPORTED;
import static io.patchbay.itests.chaos.HistoryChecker.Guarantee.NODES_AGREE;
import static io.patchbay.itests.chaos.HistoryChecker.Guarantee.NODE_SERVES_ONLY_WHEN_CURRENT;
import static io.patchbay.itests.chaos.HistoryChecker.Guarantee.REVOCATION_TAKES_EFFECT;
import static io.patchbay.itests.chaos.HistoryChecker.Guarantee.SUBSCRIBE_THEN_CALL;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.chaos.History.Action;
import io.patchbay.itests.chaos.History.Answer;
import io.patchbay.itests.chaos.History.ClearAttempt;
import io.patchbay.itests.chaos.History.Delivery;
import io.patchbay.itests.chaos.History.Disconnect;
import io.patchbay.itests.chaos.History.Entry;
import io.patchbay.itests.chaos.History.FinalValue;
import io.patchbay.itests.chaos.History.Gap;
import io.patchbay.itests.chaos.History.Lookup;
import io.patchbay.itests.chaos.History.Publication;
import io.patchbay.itests.chaos.History.Rejoin;
import io.patchbay.itests.chaos.History.RetainedUpdate;
import io.patchbay.itests.chaos.History.Revocation;
import io.patchbay.itests.chaos.History.Stop;
import io.patchbay.itests.chaos.History.SubscribeThenCall;
import io.patchbay.itests.chaos.History.Use;
import io.patchbay.itests.chaos.HistoryChecker.Guarantee;
import io.patchbay.itests.chaos.HistoryChecker.Violation;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Pairs each violating history with the nearest ones that are allowed. */
class HistoryCheckerTest {
    private static final long SESSION = 7;
    private static final Revocation REVOKED = new Revocation("u", "revoke", 0, 10, 20, true);
    private static final Revocation ATTEMPTED = new Revocation("u", "revoke", 0, 10, 20, false);

    /** Node 0 has published three events at the times 10, 20 and 30. */
    private static final List<Entry> STREAM =
            List.of(
                    new Publication("s", 1, 0, 10),
                    new Publication("s", 2, 0, 20),
                    new Publication("s", 3, 0, 30));

    private static List<Guarantee> violated(Entry... entries) {
        return HistoryChecker.check(List.of(entries)).stream().map(Violation::guarantee).toList();
    }

    private static List<Guarantee> violatedWithStream(Entry... entries) {
        return violated(Stream.concat(STREAM.stream(), Stream.of(entries)).toArray(Entry[]::new));
    }

    private static Use use(int node, long start, Answer answer) {
        return new Use("u", Action.REFRESH, node, start, start + 2, answer, false);
    }

    private static Use finalUse(int node, Answer answer) {
        return new Use("u", Action.TOKEN_LOGIN, node, 100, 102, answer, true);
    }

    private static RetainedUpdate update(long before, long written, long after) {
        return new RetainedUpdate("t", 0, 10, before, written, after);
    }

    private static Delivery delivery(long number) {
        return new Delivery(SESSION, "s", number, 10 * number + 1);
    }

    @Test
    void findsRevocationWithoutEffect() {
        assertThat(violated(REVOKED, use(0, 21, ACCEPTED)))
                .containsExactly(REVOCATION_TAKES_EFFECT);
        assertThat(violated(REVOKED, finalUse(1, ACCEPTED)))
                .containsExactly(REVOCATION_TAKES_EFFECT);

        assertThat(violated(REVOKED, use(0, 19, ACCEPTED), use(1, 21, ACCEPTED))).isEmpty();
        assertThat(violated(ATTEMPTED, finalUse(0, ACCEPTED))).isEmpty();
    }

    @Test
    void findsRefusalOfValidCredential() {
        assertThat(violated(use(1, 5, REFUSED), REVOKED))
                .containsExactly(CREDENTIAL_WORKS_EVERYWHERE);
        assertThat(violated(finalUse(1, UNAVAILABLE))).containsExactly(CREDENTIAL_WORKS_EVERYWHERE);

        assertThat(violated(use(1, 5, UNAVAILABLE), ATTEMPTED, use(1, 9, REFUSED))).isEmpty();
    }

    @Test
    void findsNodeThatServesWithoutTheRoutesOfTheOthers() {
        var rejoin = new Rejoin(0, 20);
        assertThat(violated(rejoin, new Lookup(0, 10, 30, false)))
                .containsExactly(NODE_SERVES_ONLY_WHEN_CURRENT);

        assertThat(violated(rejoin, new Lookup(0, 10, 30, true), new Lookup(0, 25, 30, false)))
                .isEmpty();
    }

    @Test
    void findsNodeThatServesBeforeItHasCaughtUp() {
        assertThat(violated(REVOKED, new Rejoin(1, 30), use(1, 31, ACCEPTED)))
                .containsExactly(NODE_SERVES_ONLY_WHEN_CURRENT);

        assertThat(violated(new Rejoin(1, 15), REVOKED, use(1, 31, ACCEPTED))).isEmpty();
        assertThat(violated(REVOKED, new Rejoin(2, 30), use(1, 31, ACCEPTED))).isEmpty();
    }

    @Test
    void findsRetainedEventThatOutlivesItsReplacement() {
        assertThat(violated(update(1, 2, 1))).containsExactly(CAUSAL_ORDER);
        assertThat(violated(update(1, 2, 2), update(2, 3, 1))).containsExactly(CAUSAL_ORDER);
        assertThat(violated(update(1, 2, NO_VALUE))).containsExactly(CAUSAL_ORDER);
        assertThat(violated(update(1, 2, 2), new FinalValue("t", 1, 1)))
                .containsExactly(CAUSAL_ORDER);

        assertThat(violated(update(1, 2, 9), new FinalValue("t", 1, 9))).isEmpty();
        assertThat(violated(update(1, 2, 2), new Stop(0, 11), new FinalValue("t", 1, 1))).isEmpty();
    }

    @Test
    void findsClearedEventThatReturns() {
        var attempt = new ClearAttempt("t");
        RetainedUpdate clear = update(1, NO_VALUE, NO_VALUE);

        assertThat(violated(attempt, clear, new FinalValue("t", 1, 1)))
                .containsExactly(CAUSAL_ORDER);
        assertThat(violated(attempt, clear, new FinalValue("t", 1, NO_VALUE))).isEmpty();
    }

    @Test
    void findsNodesThatDisagree() {
        assertThat(violated(new FinalValue("t", 0, 1), new FinalValue("t", 1, NO_VALUE)))
                .containsExactly(NODES_AGREE);
    }

    @Test
    void findsDuplicatedAndReorderedEvents() {
        assertThat(violated(delivery(1), delivery(1))).containsExactly(EVENTS_ARRIVE_ONCE_IN_ORDER);
        assertThat(violated(delivery(2), delivery(1))).containsExactly(EVENTS_ARRIVE_ONCE_IN_ORDER);
    }

    @Test
    void findsUnreportedLoss() {
        assertThat(violatedWithStream(delivery(1), delivery(3))).containsExactly(LOSS_IS_REPORTED);
        assertThat(violatedWithStream(delivery(1), delivery(2))).containsExactly(LOSS_IS_REPORTED);
        for (Gap other :
                List.of(new Gap(SESSION, 0, 15), new Gap(SESSION, 1, 25), new Gap(8, 0, 25))) {
            assertThat(violatedWithStream(delivery(1), other, delivery(3)))
                    .containsExactly(LOSS_IS_REPORTED);
        }

        assertThat(violatedWithStream(delivery(2), delivery(3))).isEmpty();
        assertThat(violatedWithStream(delivery(1), new Gap(SESSION, 0, 25), delivery(3))).isEmpty();
        assertThat(violatedWithStream(delivery(1), new Gap(SESSION, 0, 15), new Stop(0, 40)))
                .isEmpty();
    }

    @Test
    void excusesLossOnlyShortlyBeforeDisconnect() {
        long late = Duration.ofMinutes(1).toNanos();

        assertThat(violatedWithStream(delivery(1), delivery(3), new Disconnect(SESSION, 40)))
                .isEmpty();
        assertThat(violatedWithStream(delivery(1), delivery(3), new Disconnect(SESSION, late)))
                .containsExactly(LOSS_IS_REPORTED);
    }

    @Test
    void findsCallThatOvertakesSubscription() {
        var call = new SubscribeThenCall(SESSION, "s", 5);
        Entry event = STREAM.getFirst();

        assertThat(violated(call, event)).containsExactly(SUBSCRIBE_THEN_CALL);

        assertThat(violated(call)).isEmpty();
        assertThat(violated(call, event, delivery(1))).isEmpty();
        assertThat(violated(call, event, new Gap(SESSION, 0, 11))).isEmpty();
    }
}
