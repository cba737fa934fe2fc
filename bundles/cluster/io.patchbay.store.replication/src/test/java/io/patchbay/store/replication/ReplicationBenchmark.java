package io.patchbay.store.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.store.replication.InProcessCluster.Member;
import io.patchbay.store.replication.replica.DisseminationSettings;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Measures dissemination time and traffic. Its name excludes it from the default build. */
class ReplicationBenchmark {
    private static final int CHANGES = Integer.getInteger("benchmark.changes", 10);

    /** Covers one periodic membership sync. */
    private static final Duration IDLE_TIME = Duration.ofSeconds(30);

    /** Lets ScaleCube stop forwarding the previous change. */
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private static final long TARGET_MILLIS = 2_000;
    private static final long TARGET_IDLE_BYTES_PER_SECOND = 5_000;

    private int nextKey;

    static IntStream sizes() {
        String sizes = System.getProperty("benchmark.members", "10,30,100");
        return Arrays.stream(sizes.split(",")).mapToInt(Integer::parseInt);
    }

    @ParameterizedTest
    @MethodSource("sizes")
    void measure(int size) throws Exception {
        try (var cluster = new GossipCluster(size, DisseminationSettings.DEFAULT)) {
            measureChanges(cluster, 200, 3); // warm-up
            long before = totalBytes(cluster);
            long[] small = measureChanges(cluster, 200, CHANGES);
            long bytesPerChange = (totalBytes(cluster) - before) / CHANGES / size;
            long[] large = measureChanges(cluster, 20_000, CHANGES / 2);
            long scaleCubeBefore = cluster.scaleCubeBytes();
            long channelsBefore = cluster.channelBytes();
            Thread.sleep(IDLE_TIME);
            long nodeSeconds = size * IDLE_TIME.toSeconds();
            long idleScaleCube = (cluster.scaleCubeBytes() - scaleCubeBefore) / nodeSeconds;
            long idleChannels = (cluster.channelBytes() - channelsBefore) / nodeSeconds;

            System.out.printf(
                    "%d members: 200 B change %s, %d B sent per node; 20 kB change %s;"
                            + " idle per node: ScaleCube %d B/s, replication %d B/s%n",
                    size,
                    summary(small),
                    bytesPerChange,
                    summary(large),
                    idleScaleCube,
                    idleChannels);
            assertThat(small[small.length - 1]).isLessThan(TARGET_MILLIS);
            assertThat(idleScaleCube + idleChannels).isLessThan(TARGET_IDLE_BYTES_PER_SECOND);
        }
    }

    private static long totalBytes(GossipCluster cluster) {
        return cluster.scaleCubeBytes() + cluster.channelBytes();
    }

    private static String summary(long[] millis) {
        return "median %d ms, max %d ms"
                .formatted(millis[millis.length / 2], millis[millis.length - 1]);
    }

    /** Returns the sorted times until a change is visible on all nodes, in milliseconds. */
    private long[] measureChanges(GossipCluster cluster, int valueBytes, int count)
            throws Exception {
        List<Member> members = cluster.members();
        var millis = new long[count];
        for (int i = 0; i < count; i++) {
            String key = "user" + nextKey++;
            var pending = new CountDownLatch(members.size());
            var registrations = new ArrayList<ListenerRegistration>();
            for (Member member : members) {
                registrations.add(
                        member.store()
                                .listen(
                                        changes -> {
                                            if (changes.stream()
                                                    .anyMatch(it -> it.key().equals(key))) {
                                                pending.countDown();
                                            }
                                        }));
            }
            long start = System.nanoTime();
            members.get(nextKey * 7 % members.size()).put("users", key, "v".repeat(valueBytes));
            assertThat(pending.await(5, TimeUnit.MINUTES)).isTrue();
            millis[i] = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
            registrations.forEach(ListenerRegistration::close);
            Thread.sleep(PAUSE);
        }
        Arrays.sort(millis);
        return millis;
    }
}
