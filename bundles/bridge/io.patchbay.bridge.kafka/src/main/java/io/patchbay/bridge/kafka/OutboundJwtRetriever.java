package io.patchbay.bridge.kafka;

import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.api.outbound.OutboundException;

import org.apache.kafka.common.security.oauthbearer.JwtRetriever;
import org.apache.kafka.common.security.oauthbearer.JwtRetrieverException;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;

import javax.security.auth.login.AppConfigurationEntry;

/** Requests access tokens with the connection settings of the link. Blocks. */
public final class OutboundJwtRetriever implements JwtRetriever {
    private @Nullable OutboundClient client;

    @Override
    public void configure(
            Map<String, ?> config, String mechanism, List<AppConfigurationEntry> entries) {
        client = (OutboundClient) config.get(KafkaClientSettings.OUTBOUND_CLIENT);
    }

    @Override
    public String retrieve() {
        try {
            return Objects.requireNonNull(client).fetchAccessToken().join();
        } catch (CompletionException e) {
            throw new JwtRetrieverException(OutboundException.of(e).getMessage());
        }
    }
}
