package io.patchbay.store.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.store.replication.replica.Simulation.Fault;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.OptionalLong;
import java.util.function.ObjIntConsumer;
import java.util.stream.LongStream;

/** Tests that replicas converge to the expected state under random faults without losing writes. */
@Tag("slow")
class SimulationTest {
    private static final long SEEDS = Long.getLong("replication.simulation.seeds", 200);
    private static final long FIRST_SEED = Long.getLong("replication.simulation.first", 1);

    /** The number of replicas per simulation; 0 derives it from the seed. */
    private static final int REPLICAS = Integer.getInteger("replication.simulation.replicas", 0);

    @Test
    void convergesUnderRandomFaults() {
        LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS).forEach(seed -> run(seed, Fault.NONE));
    }

    /** The repair after a rollback duplicates versions, which can revoke a refreshed token. */
    @Test
    void repairsNothingUnlessDataWasLost() {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            run(seed, Fault.NONE, Simulation::runWithoutDataLoss);
        }
    }

    /**
     * Regression test: with this seed, a tombstone was purged while a membership record was being
     * written.
     */
    @Test
    void retainsTombstoneDuringMemberRegistration() {
        run(3223, Fault.NONE);
    }

    /** Regression test: with this seed, the first node purged tombstones before it had a peer. */
    @Test
    void repairsNothingWhenSecondNodeJoins() {
        run(692, Fault.NONE, Simulation::runWithoutDataLoss);
    }

    /** Simulating 1,000 replicas takes minutes; see the bundle's README. */
    @Test
    void convergesWithManyReplicas() {
        new Simulation(FIRST_SEED, 100, Fault.NONE).run(60);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void detectsInjectedBug(Fault fault) {
        OptionalLong failingSeed =
                LongStream.range(1, 1000).filter(seed -> isDetected(seed, fault)).findFirst();

        assertThat(failingSeed).isPresent();
    }

    private static boolean isDetected(long seed, Fault fault) {
        try {
            run(seed, fault);
            return false;
        } catch (AssertionError | RuntimeException e) {
            return true;
        }
    }

    private static void run(long seed, Fault fault) {
        run(seed, fault, Simulation::run);
    }

    private static void run(long seed, Fault fault, ObjIntConsumer<Simulation> scenario) {
        int size = REPLICAS > 0 ? REPLICAS : 2 + (int) (seed % 4);
        try {
            scenario.accept(new Simulation(seed, size, fault), 40 + (int) (seed % 60));
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "seed %d: replay it with -Dreplication.simulation.first=%d -Dreplication.simulation.seeds=1"
                            .formatted(seed, seed),
                    e);
        }
    }
}
