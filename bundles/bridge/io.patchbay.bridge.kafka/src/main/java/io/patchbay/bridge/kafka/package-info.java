/** Apache Kafka connector for the bridge. Private to this bundle. */
@NullMarked
package io.patchbay.bridge.kafka;

import org.jspecify.annotations.NullMarked;
