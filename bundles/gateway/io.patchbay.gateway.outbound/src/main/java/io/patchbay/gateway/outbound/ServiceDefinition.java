package io.patchbay.gateway.outbound;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.support.spec.RecordBinder;
import io.patchbay.support.spec.UnknownKeyPolicy;

import java.time.Duration;
import java.util.Map;

/** The two parts of a service's document: its own keys, and the shared connection settings. */
record ServiceDefinition(ServiceSpec spec, ConnectionSettings connection) {
    private static final RecordBinder<ServiceSpec> BINDER = new RecordBinder<>(ServiceSpec.class);
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    static ServiceDefinition read(ConfigReader source, UnknownKeyPolicy unknownKeys) {
        Map<String, Object> own = source.asMap();
        ConnectionSettings.KEYS.forEach(own::remove);
        ServiceSpec spec =
                BINDER.bind(ConfigReader.at(source.source(), source.path(), own), unknownKeys);
        ConnectionSettings connection = ConnectionSettings.read(source);
        if (unknownKeys == UnknownKeyPolicy.REJECT) {
            source.getSection(ConnectionSettings.OAUTH).rejectUnknownKeys();
        }
        return new ServiceDefinition(spec, connection.withDefaultTimeout(DEFAULT_TIMEOUT));
    }
}
