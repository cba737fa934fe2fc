package io.patchbay.deployer;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.deploy.UpdateCheck.Failure;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

class StartupVerifierTest implements StartupVerifier.Bundles {
    private final List<String> steps = new ArrayList<>();
    private final StartupVerifier verifier = new StartupVerifier(this, Set.of("a"));
    private List<Failure> failures = List.of();
    private boolean hasPrevious;
    private BundleStatus.State state;

    @ParameterizedTest
    @CsvSource({
        ", a, true, ACTIVE, verified",
        "UNAVAILABLE, a, true, ACTIVE, previous update verified",
        "UNAVAILABLE, a, false, ACTIVE, verified",
        "DEFECTIVE, a, true, ACTIVE, previous update unready verified",
        "DEFECTIVE, a, false, ACTIVE, unready verified",
        "DEFECTIVE, other, true, ACTIVE, verified",
        "PENDING, a, false, ACTIVE, unready verified",
        "MISSING, '', false, REJECTED, unready verified",
        "MISSING, '', false, WAITING, unready verified",
        "MISSING, '', false, ACTIVE, verified"
    })
    void comparesWithPreviousVersionOrWaitsForRepair(
            Failure.Kind kind,
            String bundle,
            boolean previous,
            BundleStatus.State initial,
            String expected)
            throws InterruptedException {
        failures = kind == null ? List.of() : List.of(new Failure(kind, bundle, "the cause"));
        hasPrevious = previous;
        state = initial;
        assertThat(verifier.unmetCondition()).isPresent();

        verifier.run(Duration.ZERO);

        assertThat(String.join(" ", steps)).isEqualTo(expected);
        assertThat(verifier.unmetCondition()).isEmpty();
    }

    /** Repairs the connector once the node names the cause. */
    @Override
    public Optional<List<Failure>> failures() {
        if (verifier.unmetCondition().orElseThrow().contains("the cause")) {
            steps.add("unready");
            failures = List.of();
        }
        return Optional.of(failures);
    }

    @Override
    public void awaitSettled(List<String> names) {}

    @Override
    public void beginComparison(String name) {
        steps.add("previous");
    }

    @Override
    public void endComparison() {
        steps.add("update");
    }

    @Override
    public List<BundleStatus> status(String name) {
        return List.of(new BundleStatus(name, "2", "", "", state, "", List.of(), List.of()));
    }

    @Override
    public boolean canCompare(String name) {
        return hasPrevious;
    }

    @Override
    public void verified() {
        steps.add("verified");
    }
}
