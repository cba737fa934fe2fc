package io.patchbay.bridge.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.junit.jupiter.api.Test;

import java.util.Random;

class Murmur2Test {
    @Test
    void selectsSamePartitionAsKafkaClient() {
        var random = new Random(1);
        for (int length = 0; length < 200; length++) {
            byte[] key = new byte[length];
            random.nextBytes(key);

            assertThat(Murmur2.partition(key, 997))
                    .isEqualTo(BuiltInPartitioner.partitionForKey(key, 997));
        }
    }
}
