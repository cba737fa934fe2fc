package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.distribution.FaultCell.Fault;
import io.patchbay.itests.distribution.FaultCell.Message;
import io.patchbay.itests.distribution.FaultCell.Outcome;
import io.patchbay.itests.distribution.FaultCell.Scope;
import io.patchbay.json.Json;

import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Sends the messages of one {@link FaultCell}, and compares their fate with the router's status.
 */
final class FaultCheck {
    private static final int MESSAGES_PER_KEY = 4;

    private final FaultCell cell;
    private final FaultRoute route;
    private final FaultFixture fixture;
    private final String path;
    private final List<Message> acknowledged = new ArrayList<>();

    /** The number of times that each message may have been delivered so far. */
    private final Map<Message, Integer> allowedDeliveries = new HashMap<>();

    /** The messages that an outbound mapping has delivered and removed from its queue. */
    private final Set<Message> finished = new HashSet<>();

    private long nextNumber;
    private int revision;
    private int interruptions;
    private Map<String, Object> status = Map.of();

    FaultCheck(FaultCell cell, FaultRoute route, FaultFixture fixture) {
        this.cell = cell;
        this.route = route;
        this.fixture = fixture;
        this.path = "/bridges/" + cell.name();
    }

    String name() {
        return cell.name();
    }

    FaultRoute route() {
        return route;
    }

    void expectRevision(int newRevision) {
        revision = newRevision;
    }

    void beginFault() throws Exception {
        route.setFaulty(true);
    }

    void endFault() throws Exception {
        route.setFaulty(false);
    }

    void verifyHealthy() throws Exception {
        await(() -> assertState("running"));
        await(route::assertSubscribed);
        sendBatch();
        await(this::assertAllDelivered);
        verifyRepeats();
    }

    /** Sends messages with all topics and keys, and waits for those of the healthy keys. */
    void sendBatch() throws Exception {
        for (int index = 0; index < MESSAGES_PER_KEY; index++) {
            for (String topic : FaultCell.TOPICS) {
                for (String key : FaultCell.KEYS) {
                    send(topic, key, route.isFaulty() && cell.affects(topic, key, index));
                }
            }
        }
        await(this::assertHealthyKeysDelivered);
    }

    /** Waits until the edit is in effect. With a total fault, that shows only after the repair. */
    void awaitEdit() throws Exception {
        if (cell.scope() != Scope.EVERYTHING) {
            awaitWithTraffic(this::assertRevision);
        }
    }

    void verifyFaulty() throws Exception {
        countInterruption();
        awaitWithTraffic(this::assertOutcome);
        assertThat(acknowledged)
                .as("the fault has an effect")
                .noneMatch(message -> message.affected() && route.deliveries(message) > 0);
        verifyRepeats();
    }

    void verifyRepaired() throws Exception {
        countInterruption();
        await(
                () -> {
                    List<Message> dead = deadLetters();
                    assertOnlyExpectedDeadLetters(dead);
                    if (!dead.isEmpty()) {
                        fixture.request("POST", path + "/dead_letters");
                    }
                    assertAllDelivered();
                });
        sendBatch();
        await(this::assertAllDelivered);
        assertRevision();
        verifyRepeats();
    }

    private void sendOne() throws Exception {
        send(FaultCell.GOOD_TOPIC, FaultCell.KEYS.getLast(), cell.scope() == Scope.EVERYTHING);
    }

    private void send(String topic, String key, boolean affected) throws Exception {
        var message = new Message(nextNumber++, topic, key, affected);
        if (route.canSend(message)) {
            route.send(message);
            acknowledged.add(message);
            allowedDeliveries.put(message, 1);
        }
    }

    private void assertHealthyKeysDelivered() throws Exception {
        assertThat(undelivered())
                .filteredOn(message -> !message.affected() && !message.hasBadKey())
                .as("undelivered messages of healthy keys")
                .isEmpty();
    }

    private void assertAllDelivered() throws Exception {
        assertThat(undelivered()).as("undelivered messages").isEmpty();
        assertState("running");
        assertCounters(0, 0);
        assertThat(count("lag")).as("lag").isZero();
    }

    private void assertRevision() {
        assertThat(route.deliveredRevision()).as("revision in use").isEqualTo(revision);
    }

    private void assertOutcome() throws Exception {
        List<Message> dead = deadLetters();
        List<Message> waiting = undelivered();
        waiting.removeAll(dead);
        assertOnlyExpectedDeadLetters(dead);
        if (cell.outcome() == Outcome.SKIP && !waiting.isEmpty()) {
            fixture.request("POST", path + "/skip");
        }
        if (cell.outcome() == Outcome.DEAD || cell.outcome() == Outcome.SKIP) {
            assertThat(waiting).as("neither delivered nor dead letters").isEmpty();
            // An edit or a restart begins a new count of dead letters.
            assertState(
                    "degraded",
                    cell.scope() == Scope.EVERYTHING && interruptions == 1
                            ? "degraded"
                            : "running");
        } else {
            assertState(cell.outcome() == Outcome.BLOCK ? "failing" : "degraded");
        }
        assertCounters(waiting.size(), dead.size());
    }

    private void assertOnlyExpectedDeadLetters(List<Message> dead) {
        assertThat(dead)
                .filteredOn(message -> !message.affected())
                // A skip takes whatever is being retried. After the restart, that can be the repeat
                // of a
                // delivered message that has arrived before its callee.
                .filteredOn(
                        message -> cell.outcome() != Outcome.SKIP || route.deliveries(message) == 0)
                .as("healthy messages among the dead letters")
                .isEmpty();
        if (cell.outcome() == Outcome.WAIT || cell.outcome() == Outcome.BLOCK) {
            assertThat(dead).as("dead letters").isEmpty();
        }
    }

    private void assertState(String... expected) throws Exception {
        readStatus();
        String state = (String) status.get("state");
        assertThat(state).as("state").isIn(List.of(expected));
        String error = (String) status.get("error");
        Map<String, String> problems = fixture.problems(route.linkName(), name());
        switch (state) {
            case "running" -> {
                assertThat(error).as("error").isNullOrEmpty();
                assertThat(problems).as("problems").isEmpty();
            }
            case "degraded" -> {
                assertThat(problems).as("problems").containsOnlyKeys("bridge_mapping_degraded");
                if (cell.scope() != Scope.EVERYTHING) {
                    assertThat(error)
                            .as("error")
                            .contains(FaultCell.BAD_TOPIC)
                            .doesNotContain(FaultCell.GOOD_TOPIC);
                    assertThat(problems.get("bridge_mapping_degraded"))
                            .contains(FaultCell.BAD_TOPIC);
                }
            }
            default -> {
                assertThat(error).as("error").isNotBlank();
                assertThat(problems.keySet())
                        .as("problems")
                        .isNotEmpty()
                        .isSubsetOf("bridge_mapping_blocked", "bridge_link_down");
            }
        }
    }

    /** Where the router cannot see a broker's backlog, only the repair shows that it was kept. */
    private void assertCounters(int waiting, int dead) {
        assertThat(count("dead_letters")).as("dead_letters").isEqualTo(dead);
        assertThat(Caller.dict(status.get("dropped")).values()).as("dropped").isSubsetOf(0);
        if (cell.isOutbound()) {
            assertThat(count("queued")).as("queued").isEqualTo(waiting);
        } else if (route.reportsLag()) {
            assertThat(count("lag")).as("lag").isGreaterThanOrEqualTo(waiting);
        }
    }

    /** Allows one more delivery of what may be in flight, or within an inbound mapping's window. */
    private void countInterruption() {
        interruptions++;
        allowedDeliveries.replaceAll(
                (message, count) -> finished.contains(message) ? count : count + 1);
    }

    private void verifyRepeats() {
        for (Message message : acknowledged) {
            int deliveries = route.deliveries(message);
            // On a busy machine, a healthy message can exceed a short timeout as well.
            if (cell.fault() != Fault.SLOW || finished.contains(message)) {
                assertThat(deliveries)
                        .as("deliveries of %s", message)
                        .isLessThanOrEqualTo(allowedDeliveries.get(message));
            }
            if (cell.isOutbound() && deliveries > 0) {
                finished.add(message);
                allowedDeliveries.put(message, deliveries);
            }
        }
    }

    private List<Message> undelivered() throws Exception {
        route.poll();
        var messages = new ArrayList<>(acknowledged);
        messages.removeIf(message -> route.deliveries(message) > 0);
        return messages;
    }

    private List<Message> deadLetters() throws Exception {
        var messages = new ArrayList<Message>();
        for (Map<String, Object> letter : fixture.list(path + "/dead_letters?limit=1000")) {
            Map<String, Object> content = Caller.dict(letter.get("content"));
            Object value =
                    cell.isOutbound()
                            ? Caller.list(content.get("args")).getFirst()
                            : Json.read(
                                    Base64.getDecoder().decode((String) content.get("payload")));
            long number = FaultRoute.numberOf(value);
            acknowledged.stream().filter(sent -> sent.number() == number).forEach(messages::add);
        }
        return messages;
    }

    private void readStatus() throws Exception {
        status = Caller.dict(fixture.request("GET", path + "/status"));
    }

    private long count(String field) {
        return ((Number) status.getOrDefault(field, 0)).longValue();
    }

    /** Keeps healthy messages flowing, because a mapping without any success is failing. */
    private void awaitWithTraffic(ThrowingRunnable assertion) throws Exception {
        sendOne();
        await(
                () -> {
                    assertHealthyKeysDelivered();
                    try {
                        assertion.run();
                    } catch (AssertionError notYet) {
                        if (cell.scope() != Scope.EVERYTHING) {
                            sendOne();
                        }
                        throw notYet;
                    }
                });
    }

    /** Polls rarely, because all cells do so at once. */
    private void await(ThrowingRunnable assertion) throws Exception {
        try {
            eventually()
                    .atMost(Duration.ofMinutes(2))
                    .pollDelay(Duration.ofMillis(200))
                    .pollInterval(Duration.ofMillis(1500))
                    .pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .untilAsserted(assertion);
        } catch (ConditionTimeoutException e) {
            readStatus();
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new AssertionError(cause.getMessage() + "\nstatus: " + status, e);
        }
    }
}
