package io.patchbay.cli.instance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class RouterHealthTest {
    private static Map<String, String> problem(String severity, String subject, String message) {
        return Map.of(
                "kind",
                "kind",
                "severity",
                severity,
                "subject",
                subject,
                "message",
                message,
                "fix",
                "fix");
    }

    @Test
    void staysReadyWithProblemsAndNamesEachSubjectOnce() {
        var problems =
                List.of(
                        problem("error", "a.cfg", "a.cfg: bad key"),
                        problem("warning", "n2", "no reply"));

        RouterHealth health = RouterHealth.of(problems, null);

        assertThat(health.isReady()).isTrue();
        assertThat(health.findings())
                .containsExactly(
                        Finding.error("kind", "a.cfg: bad key", "fix"),
                        Finding.warning("kind", "n2: no reply", "fix"));
    }

    @Test
    void namesSubjectThatOccursInTheMessageByChance() {
        var problems =
                List.of(
                        problem("error", "c", "connection refused"),
                        problem("error", "in", "lost in transit"),
                        problem("error", "a.cfg", "/etc/a.cfg: bad key"));

        assertThat(RouterHealth.of(problems, null).findings())
                .extracting(Finding::message)
                .containsExactly(
                        "c: connection refused", "in: lost in transit", "/etc/a.cfg: bad key");
    }

    @Test
    void coversOfflineErrorsOfFilesThatTheRouterRejects() {
        var rejected = Map.of("kind", "config_rejected", "subject", "a.cfg", "message", "bad key");

        RouterHealth health = RouterHealth.of(List.of(rejected), null);

        assertThat(health.covers(Finding.error("configuration", "etc/a.cfg: bad key", "")))
                .isTrue();
        assertThat(health.covers(Finding.error("configuration", "etc/b.cfg: bad key", "")))
                .isFalse();
    }

    @Test
    void addsOnlyReadinessConditionsThatNoProblemExplains() {
        var problems = List.of(problem("fatal", "store", "the store is full"));
        var readiness = Map.of("waitingFor", List.of("the store is full", "waiting for nodes"));

        RouterHealth health = RouterHealth.of(problems, readiness);

        assertThat(health.isReady()).isFalse();
        assertThat(health.findings())
                .extracting(Finding::message)
                .containsExactly("store: the store is full", "waiting for nodes");
    }

    @Test
    void reportsOnlyThatTheNodeWasDecommissioned() {
        String reason = "the cluster: this node was decommissioned; to add it again, ...";
        var problem = Map.of("kind", "data_incomplete", "message", "the store is catching up");
        var readiness = Map.of("waitingFor", List.of("this node was expelled", reason));

        RouterHealth health = RouterHealth.of(List.of(problem), readiness);

        assertThat(health.isReady()).isFalse();
        assertThat(health.findings()).extracting(Finding::message).containsExactly(reason);
    }
}
