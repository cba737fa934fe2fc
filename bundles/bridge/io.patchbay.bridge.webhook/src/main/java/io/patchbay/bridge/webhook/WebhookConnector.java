package io.patchbay.bridge.webhook;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.SettingTypes;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.outbound.ClientRequest;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.support.http.UrlBuilder;
import io.patchbay.wamp.Uri;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.Set;

/** The {@code http} connector, which sends each event as an HTTP request. */
@Component(property = BridgeConnector.NAME + "=http")
public final class WebhookConnector implements BridgeConnector {
    /** The statuses that reject the credentials, or say that the service is not there. */
    private static final Set<Integer> REFUSALS = Set.of(401, 407, 410, 500, 502, 503, 504);

    private final Outbound outbound;

    @Activate
    public WebhookConnector(@Reference Outbound outbound) {
        this.outbound = outbound;
    }

    @Override
    public SettingTypes settingTypes() {
        return new SettingTypes(
                WebhookSettings.class, WebhookSettings.SinkOptions.class, SettingTypes.None.class);
    }

    @Override
    public void validateSettings(ConfigReader settings) {
        settings.requireDurationUnit(ConnectionSettings.TIMEOUT);
        outbound.validate(settings);
    }

    @Override
    public void validateSource(
            ConfigReader settings, ConfigReader options, int shards, boolean answersRequests) {
        throw options.error("is not supported: the http connector only sends");
    }

    @Override
    public void validateTopic(ConfigReader topic) {
        try {
            UrlBuilder.RELATIVE.append(topic.asString()).build();
        } catch (IllegalArgumentException e) {
            throw topic.invalid("a relative URL without dot segments");
        }
    }

    @Override
    public BrokerConnection open(String name, ConfigReader reader) {
        var settings = SettingsBinder.bind(WebhookSettings.class, reader);
        OutboundClient client = outbound.open("link " + name, settings.connection());
        return new Link(settings, UrlBuilder.of(settings.url()), client, new Pause());
    }

    /** Sends HEAD. Receivers often support only POST, so most statuses prove nothing else. */
    @Override
    public String test(String name, ConfigReader reader) throws Exception {
        var settings = SettingsBinder.bind(WebhookSettings.class, reader);
        URI url = UrlBuilder.of(settings.url()).build();
        try (OutboundClient client = outbound.open("link " + name, settings.connection())) {
            var request = ClientRequest.of("HEAD", url, Map.of(), new byte[0]);
            int status = client.sendDiscardingBody(request).get().status();
            String answer = "the server answered a HEAD request with HTTP status " + status;
            if (REFUSALS.contains(status) || status / 100 == 3) {
                throw new IOException(answer);
            }
            return switch (status) {
                case 405, 501 -> answer + ", which is normal for a webhook that accepts only POST";
                // Some frameworks answer 404 instead of 405 if a path has only a POST route.
                case 404 -> answer + "; check the path, unless it accepts only POST";
                default -> answer;
            };
        }
    }

    /**
     * What the mappings of a link share.
     *
     * @param throttle the pause that the server has asked for
     */
    record Link(WebhookSettings settings, UrlBuilder url, OutboundClient client, Pause throttle)
            implements BrokerConnection {
        @Override
        public Sink sink(String mapping, ConfigReader options) {
            var sink = SettingsBinder.bind(WebhookSettings.SinkOptions.class, options);
            return new WebhookSink(this, sink.method().orElse(settings.method()));
        }

        @Override
        public int maxConcurrentSends() {
            return settings.connections();
        }

        @Override
        public boolean hasUrlTopics() {
            return true;
        }

        /**
         * Returns a fragment, which selects the link's exact URL but still gives each WAMP topic
         * its own order.
         */
        @Override
        public String topicOf(Uri uri) {
            return WebhookSink.FRAGMENT + uri;
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
