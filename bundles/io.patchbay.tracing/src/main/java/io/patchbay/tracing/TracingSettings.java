package io.patchbay.tracing;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigReader;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.Map;

/**
 * The settings in {@code etc/io.patchbay.tracing.cfg}.
 *
 * @param sampleRatio the fraction of new traces to record, from 0 to 1
 * @param headers the headers of export requests, which may be secret
 */
record TracingSettings(
        URI endpoint, double sampleRatio, String serviceName, Map<String, String> headers) {
    static final String PID = "io.patchbay.tracing";

    private static final String HEADER_PREFIX = "header.";

    @ObjectClassDefinition(name = "Tracing")
    @interface Config {
        @AttributeDefinition(description = "URL of the collector, for OTLP over HTTP.")
        String endpoint() default "http://localhost:4318/v1/traces";

        @AttributeDefinition(
                description =
                        "Percentage of new traces to record. Fractions such as 0.1 are allowed.")
        String sample_percent() default "100";

        @AttributeDefinition(description = "Value of the resource attribute `service.name`.")
        String service_name() default "patchbay";
    }

    /**
     * @throws ConfigException if a setting is unknown or invalid
     */
    static TracingSettings of(Map<String, Object> properties) {
        ConfigReader config = ComponentConfig.read(PID, Config.class, properties, HEADER_PREFIX);
        var headers = new HashMap<String, String>();
        for (String key : properties.keySet()) {
            if (key.startsWith(HEADER_PREFIX)) {
                headers.put(key.substring(HEADER_PREFIX.length()), config.getString(key));
            }
        }
        return new TracingSettings(
                endpoint(config), sampleRatio(config), config.getString("service.name"), headers);
    }

    private static URI endpoint(ConfigReader config) {
        String expected = "an http or https URL with a path, such as http://host:4318/v1/traces";
        try {
            var uri = new URI(config.getString("endpoint").strip());
            if (uri.getHost() == null
                    || !String.valueOf(uri.getScheme()).matches("https?")
                    || uri.getPath().length() < 2) {
                throw config.invalid("endpoint", expected);
            }
            return uri;
        } catch (URISyntaxException e) {
            throw config.invalid("endpoint", expected);
        }
    }

    private static double sampleRatio(ConfigReader config) {
        String percent = config.getString("sample.percent").strip();
        if (!percent.matches("100([.]0+)?|[0-9]{1,2}([.][0-9]+)?")) {
            throw config.invalid("sample.percent", "a number from 0 to 100");
        }
        return Double.parseDouble(percent) / 100;
    }

    /** Omits the headers. */
    @Override
    public String toString() {
        return "TracingSettings[" + endpoint.getHost() + "]";
    }
}
