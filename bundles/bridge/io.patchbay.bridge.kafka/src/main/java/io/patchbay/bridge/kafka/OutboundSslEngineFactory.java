package io.patchbay.bridge.kafka;

import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.api.outbound.OutboundException;

import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.jspecify.annotations.Nullable;

import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/** Gives each new connection of a Kafka client the current certificates of the link. */
public final class OutboundSslEngineFactory implements SslEngineFactory {
    /** The TLS properties that have an effect with this factory. */
    static final Set<String> SUPPORTED_PROPERTIES =
            Set.of(
                    SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG,
                    SslConfigs.SSL_ENABLED_PROTOCOLS_CONFIG,
                    SslConfigs.SSL_CIPHER_SUITES_CONFIG);

    private Map<String, ?> config = Map.of();

    @Override
    public void configure(Map<String, ?> newConfig) {
        config = newConfig;
    }

    @Override
    public SSLEngine createClientSslEngine(String host, int port, String identification) {
        var client = (OutboundClient) config.get(KafkaClientSettings.OUTBOUND_CLIENT);
        try {
            SSLEngine engine =
                    Objects.requireNonNull(client).tlsContext().createSSLEngine(host, port);
            engine.setUseClientMode(true);
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm(identification);
            apply(SslConfigs.SSL_ENABLED_PROTOCOLS_CONFIG, parameters::setProtocols);
            apply(SslConfigs.SSL_CIPHER_SUITES_CONFIG, parameters::setCipherSuites);
            engine.setSSLParameters(parameters);
            return engine;
        } catch (OutboundException e) {
            throw new KafkaException(e.getMessage(), e);
        }
    }

    private void apply(String property, Consumer<String[]> setter) {
        if (config.get(property) instanceof List<?> names && !names.isEmpty()) {
            setter.accept(names.stream().map(String::valueOf).toArray(String[]::new));
        }
    }

    @Override
    public SSLEngine createServerSslEngine(String host, int port) {
        throw new UnsupportedOperationException("this factory is only for clients");
    }

    @Override
    public boolean shouldBeRebuilt(Map<String, Object> nextConfig) {
        return false;
    }

    @Override
    public Set<String> reconfigurableConfigs() {
        return Set.of();
    }

    @Override
    public @Nullable KeyStore keystore() {
        return null;
    }

    @Override
    public @Nullable KeyStore truststore() {
        return null;
    }

    @Override
    public void close() {}
}
