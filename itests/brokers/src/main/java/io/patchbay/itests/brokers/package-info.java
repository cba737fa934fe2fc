/**
 * Real Kafka and MQTT brokers for connector tests, each in its own process on free local ports. Not
 * part of the distribution.
 */
@NullMarked
package io.patchbay.itests.brokers;

import org.jspecify.annotations.NullMarked;
