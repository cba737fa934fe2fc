package io.patchbay.bridge.kafka;

import static io.patchbay.api.config.SettingsBinder.require;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.outbound.ConnectionSettings;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The settings of a link. */
record KafkaLinkSettings(
        Cluster cluster,
        @Setting(key = "topics.*")
                @Description("Topic aliases, which mappings read as `{{kafka.topics.<alias>}}`.")
                Map<String, Object> topics) {
    static final String ENDPOINTS =
            "broker addresses without credentials, such as kafka.example.com:9092";

    /** The settings with which the clients reach the cluster. */
    record Cluster(
            @Setting(key = "endpoints") @Description("Bootstrap servers, such as `localhost:9092`.")
                    List<String> endpoints,
            @Setting(key = "tls")
                    @Description("Whether to use TLS. If empty, whether a TLS file is set.")
                    Optional<Boolean> tls,
            @Setting(
                            key = "sasl",
                            choices = {
                                "none",
                                "plain",
                                "scram-sha-256",
                                "scram-sha-512",
                                "oauthbearer"
                            })
                    @Description(
                            "SASL mechanism. If empty, `oauthbearer` with `oauth`, and otherwise `none`.")
                    Optional<String> sasl,
            @Setting(key = "username") @Description("SASL user name.") Optional<String> username,
            @Setting(key = "password", secret = true) @Description("SASL password.")
                    Optional<String> password,
            @Setting(key = "allow_topic_auto_creation", byDefault = "false")
                    @Description(
                            "Whether to send to missing topics, so that the broker can create them.")
                    boolean autoCreatesTopics,
            @Setting(key = "properties.*")
                    @Description(
                            "Settings of the Kafka Java client, which override the connector's defaults.")
                    Map<String, Object> properties,
            ConnectionSettings connection) {
        private static final Pattern ENDPOINT = Pattern.compile("[^\\s@]+:([0-9]{1,5})");
        private static final int MAX_PORT = 65_535;

        Cluster {
            require(endpoints.stream().allMatch(Cluster::isEndpoint), "endpoints", ENDPOINTS);

            boolean hasOAuth = connection.oauth().isEnabled();
            require(
                    connection.headers().isEmpty(),
                    ConnectionSettings.HEADERS,
                    "no headers, which do not apply to Kafka");
            require(
                    connection.proxy().isEmpty() || hasOAuth,
                    ConnectionSettings.PROXY,
                    "a proxy only for the oauth endpoint; the Kafka client cannot use one");

            String mechanism = mechanism(sasl, connection);
            require(!hasOAuth || mechanism.equals("oauthbearer"), "sasl", "oauthbearer");
            boolean needsUser = !hasOAuth && !mechanism.equals("none");
            boolean needsPassword = needsUser && !mechanism.equals("oauthbearer");
            requireForMechanism(needsUser, username, "username", mechanism);
            requireForMechanism(needsPassword, password, "password", mechanism);
        }

        /** Reads the settings of a cluster that is in use, and therefore needs endpoints. */
        static Cluster of(ConfigReader settings) {
            Cluster cluster = SettingsBinder.bind(Cluster.class, settings);
            if (cluster.endpoints.isEmpty()) {
                throw settings.get("endpoints").invalidSecret(ENDPOINTS);
            }
            return cluster;
        }

        private static boolean isEndpoint(String text) {
            Matcher matcher = ENDPOINT.matcher(text);
            return matcher.matches() && Integer.parseInt(matcher.group(1)) <= MAX_PORT;
        }

        /** Unused credentials are an error, because the link would connect without them. */
        private static void requireForMechanism(
                boolean isNeeded, Optional<String> value, String key, String mechanism) {
            require(
                    value.isPresent() == isNeeded,
                    key,
                    (isNeeded ? "a value" : "no value") + " when sasl is " + mechanism);
        }

        private static String mechanism(Optional<String> sasl, ConnectionSettings connection) {
            return sasl.orElse(connection.oauth().isEnabled() ? "oauthbearer" : "none");
        }

        String mechanism() {
            return mechanism(sasl, connection);
        }

        /** Omits the credentials. */
        @Override
        public String toString() {
            return "Kafka cluster at " + endpoints;
        }
    }
}
