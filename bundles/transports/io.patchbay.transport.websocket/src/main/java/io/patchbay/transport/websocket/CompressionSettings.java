package io.patchbay.transport.websocket;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;

/** The permessage-deflate settings. */
record CompressionSettings(
        @Setting(key = "compression", byDefault = "true")
                @Description("Whether `permessage-deflate` is accepted when a client offers it.")
                boolean enabled,
        @Setting(key = "compression.threshold", byDefault = "1KiB")
                @Description("Minimum size of a message for compression.")
                int thresholdBytes,
        @Setting(key = "compression.context.takeover", byDefault = "false")
                @Description(
                        "Whether to keep the compression context between messages. This"
                                + " compresses better but uses 300 KiB per connection.")
                boolean contextTakeover) {}
