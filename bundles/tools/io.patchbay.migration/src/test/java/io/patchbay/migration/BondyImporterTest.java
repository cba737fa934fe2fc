package io.patchbay.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

class BondyImporterTest {
    @TempDir Path folder;

    @Test
    void translatesListenersUnitsAndFiles() throws IOException {
        Files.writeString(folder.resolve("shop.json"), "[{\"uri\": \"shop\", \"oauth2\": {}}]");

        ImportResult result =
                translate(
                        """
                api_gateway.http.enabled = off
                api_gateway.https.enabled = on # replaces http
                api_gateway.https.port = ${PORT}
                api_gateway.https.verify = verify_peer
                api_gateway.https.cors.allowed_origins = https://shop.example
                wamp.tcp.ip = 10.0.0.1
                wamp.call_timeout = 1m30s
                wamp.websocket.max_frame_size = 2MB
                security.config_file = $(platform_etc_dir)/shop.json
                security.allow_anonymous_user = off
                oauth2.password_grant.duration = 5m
                bridge.edge.endpoint = hub:18082
                cluster.peer_port = 1
                novel.key = 1
                """);

        assertThat(result.settings("http-public"))
                .containsEntry("port", "$[env:PORT]")
                .containsEntry("tls.client.auth", "need");
        assertThat(result.settings("http-admin")).containsEntry("host", "127.0.0.1");
        assertThat(result.settings("transport.rawsocket-default"))
                .containsEntry("host", "10.0.0.1");
        assertThat(result.settings("transport.websocket-public"))
                .containsEntry("message.limit", "2097152B")
                .containsEntry("origins", "https://shop.example");
        assertThat(result.settings("core")).containsEntry("call.timeout", "90s");
        assertThat(result.settings("auth.oauth2")).containsEntry("oauth2.access.lifetime", "300s");
        assertThat(result.settings("relay")).containsEntry("relay.edge.endpoint", "hub:18082");
        assertThat(result.realms).containsExactly(Map.of("uri", "shop"));
        assertThat(result.report())
                .contains("cluster.peer_port", "novel.key", "keycert.pem")
                .doesNotContain("wamp.tcp.ip");
        result.write(folder.resolve("out"), folder);
        assertThat(folder.resolve("out/etc/features.properties"))
                .content()
                .contains("auth-anonymous = false");
    }

    @Test
    void translatesKafkaClientsToLinksAndSubscriptionsToMappings() throws IOException {
        Files.writeString(
                folder.resolve("bridge.json"),
                """
                {"id": "main", "kind": "broker_bridge", "version": "v1.0", "subscriptions": [
                  {"bridge": "bondy_kafka_bridge", "match": {"realm": "shop"},
                   "action": {"value": {"bridge": "{{event}}"}, "key": null}},
                  {"bridge": "bondy_kafka_bridge",
                   "action": {"options": {"client_id": "eu", "partition": null}}}]}
                """);

        ImportResult result =
                translate(
                        """
                        broker_bridge.kafka.enabled = on
                        broker_bridge.config_file = $(platform_etc_dir)/bridge.json
                        broker_bridge.kafka.clients.default.endpoints = [{"a", 1}, {"${REALM}",2}]
                        broker_bridge.kafka.clients.eu.endpoints = [{"b", 3}]
                        broker_bridge.kafka.clients.eu.allow_topic_auto_creation = on
                        broker_bridge.kafka.clients.eu.socket.sndbuf = 1MB
                        broker_bridge.kafka.clients.eu.producer.required_acks = 1
                        broker_bridge.kafka.topics.events = ${TOPIC}
                        """);

        assertThat(result.files.get("etc/bridges.json"))
                .isEqualToIgnoringWhitespace(
                        """
                        {"id": "main",
                         "links": [
                           {"name": "kafka", "connector": "kafka", "endpoints": ["a:1", "shop:2"],
                            "topics": {"events": "$[env:TOPIC]"}},
                           {"name": "kafka-eu", "connector": "kafka", "endpoints": ["b:3"],
                            "allow_topic_auto_creation": true, "topics": {"events": "$[env:TOPIC]"}}],
                         "mappings": [
                           {"match": {"realm": "shop"},
                            "action": {"value": {"bridge": "{{event}}"}, "key": null}, "link": "kafka"},
                           {"action": {"options": {"partition": null}}, "link": "kafka-eu"}]}
                        """);
        assertThat(result.report())
                .contains("eu.socket.sndbuf", "eu.producer.required_acks")
                .doesNotContain("eu.endpoints", "topics.events");
    }

    @Test
    void rejectsKafkaEndpointsThatAreNoErlangList() {
        String conf =
                "broker_bridge.kafka.enabled = on\nbroker_bridge.kafka.clients.a.endpoints = b";

        assertThatThrownBy(() -> translate(conf))
                .hasMessageContaining("clients.a.endpoints: expected a list");
    }

    @Test
    void failsInsteadOfAssumingAPermissiveDefault() {
        assertThatThrownBy(() -> translate("security.allow_anonymous_user = ${UNSET}"))
                .hasMessageContaining("UNSET");
        assertThatThrownBy(() -> translate("security.allow_anonymous_user = no"))
                .hasMessageContaining("on or off");
        assertThatThrownBy(() -> translate("include conf.d/*.conf"))
                .hasMessageContaining("includes are not supported");
    }

    @Test
    void resolvesPlaceholdersInTheRealmFileOrItsTemplate() throws IOException {
        Files.writeString(folder.resolve("a.json.template"), "[{\"uri\": \"${REALM}\"}]");
        Files.writeString(folder.resolve("b.json"), "[{\"uri\": \"${UNSET}\"}]");

        assertThat(translate("security.config_file = a.json").realms)
                .containsExactly(Map.of("uri", "shop"));
        assertThatThrownBy(() -> translate("security.config_file = b.json"))
                .hasMessageContaining("UNSET");
    }

    @Test
    void opensAnUnsecuredRealmOnlyIfItHasNoSources() throws IOException {
        Files.writeString(
                folder.resolve("a.json"),
                """
                [{"uri": "open", "security_enabled": false, "authmethods": ["anonymous"]},
                 {"uri": "local", "is_security_enabled": false,
                  "sources": [{"usernames": "all", "authmethod": "password", "cidr": "::1/128"}]}]""");

        ImportResult result = translate("security.config_file = a.json");

        assertThat(result.realms.get(0).toString())
                .contains("authmethod=anonymous, cidr=0.0.0.0/0");
        assertThat(result.realms.get(1).toString()).doesNotContain("/0");
        assertThat(result.report()).contains("realm local").doesNotContain("realm open");
    }

    private ImportResult translate(String text) throws IOException {
        return BondyImporter.translate(
                Files.writeString(folder.resolve("bondy.conf"), text), Map.of("REALM", "shop"));
    }
}
