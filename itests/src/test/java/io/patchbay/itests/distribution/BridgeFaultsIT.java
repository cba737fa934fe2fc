package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.patchbay.itests.brokers.MqttBroker;
import io.patchbay.itests.client.Caller;
import io.patchbay.itests.distribution.FaultCell.Fault;
import io.patchbay.itests.distribution.FaultCell.Outcome;
import io.patchbay.itests.distribution.FaultCell.Scope;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/**
 * Runs a table of faults against every shipped connector and direction, with real brokers. Each
 * cell is a mapping. All cells share one router and go through the phases together: the fault
 * begins, the mappings are edited, the router restarts, and the fault ends. {@link FaultCheck} has
 * the assertions. {@code -Dfaults.cells=REGEX} selects cells by name.
 */
class BridgeFaultsIT {
    /**
     * The {@link Outcome} for each {@link Fault} and {@link Scope}, or the reason why there is no
     * such cell. An inbound mapping can fail at either end: at its callee or at its broker.
     */
    private static final String TABLE =
            """
            route            fault     RECORD  KEY    TOPIC  EVERYTHING
            http-out         REJECTED  DEAD    DEAD   DEAD   DEAD
            http-out         REFUSED   DEAD    DEAD   DEAD   BLOCK
            http-out         ERROR     SKIP    DEAD   WAIT   DEAD
            http-out         ABSENT    WAIT    WAIT   WAIT   BLOCK
            http-out         SLOW      WAIT    WAIT   WAIT   BLOCK
            kafka-out        REJECTED  DEAD    DEAD   DEAD   DEAD
            kafka-out        REFUSED   (a)     (a)    DEAD   BLOCK
            kafka-out        ERROR     (b)     (b)    (b)    (b)
            kafka-out        ABSENT    (c)     WAIT   DEAD   BLOCK
            kafka-out        SLOW      (d)     (d)    (d)    BLOCK
            kafka-in-callee  REJECTED  DEAD    DEAD   DEAD   DEAD
            kafka-in-callee  REFUSED   DEAD    DEAD   DEAD   BLOCK
            kafka-in-callee  ERROR     SKIP    DEAD   WAIT   DEAD
            kafka-in-callee  ABSENT    WAIT    WAIT   WAIT   BLOCK
            kafka-in-callee  SLOW      WAIT    WAIT   WAIT   BLOCK
            kafka-in-broker  REJECTED  (e)     (e)    (e)    (e)
            kafka-in-broker  REFUSED   (a)     (a)    WAIT   BLOCK
            kafka-in-broker  ERROR     (b)     (b)    (b)    (b)
            kafka-in-broker  ABSENT    (c)     WAIT   WAIT   BLOCK
            kafka-in-broker  SLOW      (d)     (d)    (d)    BLOCK
            mqtt-out         REJECTED  DEAD    DEAD   DEAD   DEAD
            mqtt-out         REFUSED   (a)     DEAD   DEAD   BLOCK
            mqtt-out         ERROR     (b)     (b)    (b)    (b)
            mqtt-out         ABSENT    (f)     (f)    (f)    BLOCK
            mqtt-out         SLOW      (d)     (d)    (d)    BLOCK
            mqtt-in-callee   REJECTED  DEAD    DEAD   DEAD   DEAD
            mqtt-in-callee   REFUSED   DEAD    DEAD   DEAD   BLOCK
            mqtt-in-callee   ERROR     SKIP    DEAD   WAIT   DEAD
            mqtt-in-callee   ABSENT    WAIT    WAIT   SPILL  BLOCK
            mqtt-in-callee   SLOW      WAIT    WAIT   WAIT   BLOCK
            mqtt-in-broker   REJECTED  (e)     (e)    (e)    (e)
            mqtt-in-broker   REFUSED   (a)     (g)    WAIT   BLOCK
            mqtt-in-broker   ERROR     (b)     (b)    (b)    (b)
            mqtt-in-broker   ABSENT    (f)     (f)    (f)    BLOCK
            mqtt-in-broker   SLOW      (d)     (d)    (d)    BLOCK
            """;

    private static final Map<String, String> REASONS =
            Map.of(
                    "(a)", "Permissions apply to whole topics.",
                    "(b)", "The broker cannot be made to answer with an unspecific error.",
                    "(c)", "The smallest unit that can be offline is a partition.",
                    "(d)", "A broker answers in order, so a delay affects the whole connection.",
                    "(e)", "A consumer sends no content that the broker could reject.",
                    "(f)", "MQTT has no partitions, and every topic exists.",
                    "(g)", "A subscriber is not told if part of a topic filter is forbidden.");

    private final List<FaultCheck> checks = new ArrayList<>();
    private final Map<FaultCheck, Throwable> failures = new ConcurrentHashMap<>();

    @TestFactory
    Stream<DynamicTest> handlesFaultThroughEditAndRestart(@TempDir Path folder) throws Exception {
        assumeTrue(MqttBroker.checkMosquitto(), "Mosquitto is not installed");
        try (var fixture = new FaultFixture()) {
            fixture.start(folder);
            assertTableCoversConnectors(fixture);
            for (FaultCell cell : cells()) {
                checks.add(new FaultCheck(cell, fixture.closeLater(route(cell, fixture)), fixture));
            }
            runPhases(fixture);
        }
        return checks.stream().map(check -> dynamicTest(check.name(), () -> report(check)));
    }

    private void runPhases(FaultFixture fixture) throws Exception {
        inEachCell("during setup", check -> check.route().prepare());
        configure(fixture, 1);
        inEachCell("before the fault", FaultCheck::verifyHealthy);

        inEachCell("at the start of the fault", FaultCheck::beginFault);
        fixture.stopSecondKafkaBroker();
        inEachCell("during the fault", FaultCheck::sendBatch, FaultCheck::verifyFaulty);

        inEachCell("before the edit", FaultCheck::sendBatch);
        configure(fixture, 2);
        inEachCell("during the edit", FaultCheck::awaitEdit);
        inEachCell("after the edit", FaultCheck::verifyFaulty);

        inEachCell("before the restart", FaultCheck::sendBatch);
        fixture.restartRouter();
        inEachCell("after the restart", check -> check.route().connect(), FaultCheck::verifyFaulty);

        fixture.kafka().startSecondBroker();
        inEachCell("at the end of the fault", FaultCheck::endFault);
        configure(fixture, 2);
        inEachCell("after the fault", FaultCheck::verifyRepaired);
    }

    private void configure(FaultFixture fixture, int revision) throws IOException {
        fixture.configure(
                checks.stream().map(check -> check.route().link()).distinct().toList(),
                checks.stream().map(check -> check.route().mapping(revision)).toList());
        Object meta = Map.of("revision", revision);
        eventually()
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(
                        () ->
                                assertThat(fixture.list("/bridges"))
                                        .extracting(mapping -> mapping.get("meta"))
                                        .hasSameSizeAs(checks)
                                        .containsOnly(meta));
        checks.forEach(check -> check.expectRevision(revision));
    }

    /** Runs the steps in all cells concurrently. A cell that has failed takes no further part. */
    @SafeVarargs
    private void inEachCell(String phase, ThrowingConsumer<FaultCheck>... steps) {
        try (var threads = Executors.newCachedThreadPool()) {
            for (FaultCheck check : checks) {
                if (failures.containsKey(check)) {
                    continue;
                }
                threads.execute(
                        () -> {
                            try {
                                for (ThrowingConsumer<FaultCheck> step : steps) {
                                    step.accept(check);
                                }
                            } catch (Throwable e) {
                                failures.put(
                                        check,
                                        new AssertionError(
                                                check.name() + " " + phase + ": " + e.getMessage(),
                                                e));
                            }
                        });
            }
        }
    }

    private void report(FaultCheck check) throws Throwable {
        if (failures.containsKey(check)) {
            throw failures.get(check);
        }
    }

    private static FaultRoute route(FaultCell cell, FaultFixture fixture) throws IOException {
        return switch (cell.connector()) {
            case "http" -> new WebhookFaultRoute(cell, fixture);
            case "kafka" -> new KafkaFaultRoute(cell, fixture);
            case "mqtt" -> new MqttFaultRoute(cell, fixture);
            default -> throw new IllegalArgumentException(cell.connector());
        };
    }

    private static List<String[]> rows() {
        return TABLE.lines().skip(1).map(line -> line.split(" +")).toList();
    }

    private static List<FaultCell> cells() {
        var cells = new ArrayList<FaultCell>();
        for (String[] row : rows()) {
            for (Scope scope : Scope.values()) {
                String entry = row[2 + scope.ordinal()];
                if (!REASONS.containsKey(entry)) {
                    cells.add(
                            new FaultCell(
                                    row[0], Fault.valueOf(row[1]), scope, Outcome.valueOf(entry)));
                }
            }
        }
        cells.removeIf(cell -> !cell.name().matches(System.getProperty("faults.cells", ".*")));
        return cells;
    }

    private static void assertTableCoversConnectors(FaultFixture fixture) throws Exception {
        var required = new ArrayList<String>();
        for (Map<String, Object> connector : fixture.list("/bridge_connectors")) {
            boolean consumes = !Caller.list(connector.get("inbound")).isEmpty();
            for (String end :
                    consumes ? List.of("out", "in-callee", "in-broker") : List.of("out")) {
                for (Fault fault : Fault.values()) {
                    required.add(connector.get("name") + "-" + end + " " + fault);
                }
            }
        }
        assertThat(rows().stream().map(row -> row[0] + " " + row[1]))
                .as("rows for the shipped connectors")
                .containsExactlyInAnyOrderElementsOf(required);
    }
}
