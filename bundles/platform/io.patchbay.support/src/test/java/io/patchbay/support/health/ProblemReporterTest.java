package io.patchbay.support.health;

import static io.patchbay.support.health.ProblemKind.BUNDLE_FAILED;
import static io.patchbay.support.health.ProblemKind.CONFIG_REJECTED;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

class ProblemReporterTest {
    private final ProblemReporter reporter = new ProblemReporter();

    @AfterEach
    void close() {
        reporter.close();
    }

    @Test
    void keepsStartTimeWhenMessageChanges() {
        assertThat(reporter.raise(CONFIG_REJECTED, "a.cfg", "first")).isTrue();
        Problem first = reporter.problems().getFirst();

        assertThat(reporter.raise(CONFIG_REJECTED, "a.cfg", "first")).isFalse();
        assertThat(reporter.raise(CONFIG_REJECTED, "a.cfg", "second")).isTrue();

        assertThat(reporter.problems())
                .containsExactly(new Problem(CONFIG_REJECTED, "a.cfg", "second", first.since()));
    }

    @Test
    void listsFailureWhileItLastsAndIsRepeated() {
        var seconds = new AtomicLong();
        try (var failures = new ProblemReporter(() -> seconds.get() * 1_000_000_000)) {
            failures.reportFailure(CONFIG_REJECTED, "a", "first");
            assertThat(failures.problems()).isEmpty();
            assertThat(failures.message(CONFIG_REJECTED, "a")).hasValue("first");

            seconds.set(5);
            failures.reportFailure(CONFIG_REJECTED, "a", "second");
            assertThat(failures.problems()).hasSize(1);

            seconds.set(304);
            assertThat(failures.problems()).hasSize(1);
            seconds.set(305);
            assertThat(failures.message(CONFIG_REJECTED, "a")).isEmpty();
            assertThat(failures.problems()).isEmpty();
        }
    }

    @Test
    void listsSubjectOfSeveralReportersOnce() {
        try (var second = new ProblemReporter();
                var third = new ProblemReporter()) {
            reporter.raise(CONFIG_REJECTED, "b.cfg", "b.cfg: twice");
            second.raise(CONFIG_REJECTED, "b.cfg", "etc/b.cfg: twice");
            third.raise(CONFIG_REJECTED, "b.cfg", "unknown listener");

            assertThat(NodeHealth.problems())
                    .filteredOn(problem -> problem.subject().equals("b.cfg"))
                    .singleElement()
                    .extracting(Problem::message)
                    .asString()
                    .containsOnlyOnce("twice")
                    .contains("unknown listener");
        }
    }

    @Test
    void replacesOnlyProblemsOfGivenKind() {
        reporter.raise(CONFIG_REJECTED, "a.cfg", "invalid");
        reporter.raise(BUNDLE_FAILED, "old", "failed");

        reporter.replaceAll(BUNDLE_FAILED, Map.of("new", "failed"));

        assertThat(reporter.problems())
                .extracting(Problem::subject)
                .containsExactly("a.cfg", "new");
    }

    @Test
    void listsProblemsBySeverityUntilClearedOrClosed() {
        reporter.raise(BUNDLE_FAILED, "bundle", "failed");
        reporter.raise(CONFIG_REJECTED, "a.cfg", "invalid");
        List<Problem> raised = reporter.problems();
        assertThat(NodeHealth.problems()).containsSubsequence(raised.reversed());

        assertThat(reporter.clear(CONFIG_REJECTED, "a.cfg")).isTrue();
        assertThat(NodeHealth.problems()).contains(raised.get(0)).doesNotContain(raised.get(1));

        reporter.close();
        assertThat(reporter.raise(BUNDLE_FAILED, "late", "failed")).isFalse();
        assertThat(NodeHealth.REPORTERS).doesNotContain(reporter);
    }

    @ParameterizedTest
    @EnumSource(ProblemKind.class)
    void fixFitsTheCauseWhateverTheKind(ProblemKind kind) {
        Map<String, String> fixes =
                Map.of(
                        Cause.missingRealm("order"),
                        "'patchbay realm add order'",
                        Cause.missingPlugin("connector", "kafka"),
                        "'patchbay feature install kafka'",
                        Cause.missingPlugin("connector", "http"),
                        "'patchbay feature install webhook'",
                        Cause.missingPlugin("converter", "acme"),
                        "deploy/",
                        Cause.NO_SERIALIZER,
                        "'patchbay feature install json'",
                        "status 500: " + Cause.missingRealm("order"),
                        kind.fix());

        fixes.forEach(
                (message, fix) ->
                        assertThat(
                                        new Problem(kind, "subject", message, Instant.EPOCH)
                                                .toMap()
                                                .get("fix"))
                                .contains(fix));
    }
}
