/** MQTT connector for the bridge. Private to this bundle. */
@NullMarked
package io.patchbay.bridge.mqtt;

import org.jspecify.annotations.NullMarked;
