package io.patchbay.transport.websocket;

import io.patchbay.api.config.ConfigReader;

/**
 * The permessage-deflate settings.
 *
 * @param thresholdBytes the minimum size of a message to compress
 * @param contextTakeover whether the context is preserved between messages, which improves
 *     compression but costs about 300 KiB per connection
 */
record CompressionSettings(boolean enabled, int thresholdBytes, boolean contextTakeover) {
    static CompressionSettings of(ConfigReader settings) {
        return new CompressionSettings(
                settings.getBoolean("compression"),
                settings.getInt("compression.threshold.bytes", 0, Integer.MAX_VALUE),
                settings.getBoolean("compression.context.takeover"));
    }
}
