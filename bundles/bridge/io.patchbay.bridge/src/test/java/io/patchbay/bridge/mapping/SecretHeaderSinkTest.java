package io.patchbay.bridge.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;
import io.patchbay.bridge.config.LinkSecretResolver;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

class SecretHeaderSinkTest {
    private static final RecordHeader CONFIGURED = RecordHeader.of("key", "$[secret:a]");

    private final List<RecordHeader> sent = new ArrayList<>();
    private String secret = "first";

    private SecretHeaderSink open() {
        Sink target =
                record -> {
                    sent.addAll(record.headers());
                    return CompletableFuture.completedStage(SendResult.ACCEPTED);
                };
        var resolver = new LinkSecretResolver(text -> Optional.ofNullable(secret));
        return new SecretHeaderSink(target, List.of(CONFIGURED), resolver);
    }

    private static BridgeRecord record(RecordHeader... headers) {
        return new BridgeRecord("1", "t", null, List.of(headers), null, null, 0, Dict.EMPTY);
    }

    @Test
    void resolvesOnlyConfiguredHeaders() {
        RecordHeader otherName = RecordHeader.of("echo", "$[secret:a]");
        RecordHeader otherSecret = RecordHeader.of("key", "$[secret:b]");

        open().send(record(CONFIGURED, otherName, otherSecret));

        assertThat(sent).containsExactly(RecordHeader.of("key", "first"), otherName, otherSecret);
    }

    @Test
    void usesLatestAvailableSecret() {
        SecretHeaderSink sink = open();
        secret = "second";
        sink.reload();
        secret = null;
        sink.reload();

        sink.send(record(CONFIGURED));

        assertThat(sent).containsExactly(RecordHeader.of("key", "second"));
        assertThatThrownBy(this::open).hasMessageContaining("'key' was not found");
    }
}
