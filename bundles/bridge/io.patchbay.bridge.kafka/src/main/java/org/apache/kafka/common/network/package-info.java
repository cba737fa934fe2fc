/** Replaces one class of the embedded Kafka client, which follows it on the bundle class path. */
@NullMarked
package org.apache.kafka.common.network;

import org.jspecify.annotations.NullMarked;
