/**
 * The extension point for bridging events to and from external brokers and other systems. Connector
 * bundles implement the protocols; the bridge bundle provides durable queues, retries, ordering,
 * expressions and dead letters. Start with {@link io.patchbay.api.bridge.BridgeConnector}.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.api.bridge;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
