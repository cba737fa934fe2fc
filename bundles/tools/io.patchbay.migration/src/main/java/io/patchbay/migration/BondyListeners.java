package io.patchbay.migration;

import io.patchbay.json.JsonValues;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Translates Bondy's listeners and the WAMP transports on them. */
final class BondyListeners {
    private final BondyConf conf;
    private final ImportResult result;

    BondyListeners(BondyConf conf, ImportResult result) {
        this.conf = conf;
        this.result = result;
    }

    void translate() {
        var names = new ArrayList<String>();
        for (String scheme : List.of("http", "https")) {
            String prefix = "api_gateway." + scheme + ".";
            if (isEnabled(prefix)) {
                String name = names.isEmpty() ? "public" : "secure";
                http(prefix, name, "0.0.0.0", isTls(prefix) ? 18083 : 18080);
                transports(prefix, name);
                names.add(name);
            }
        }
        if (names.isEmpty()) {
            List.of("websocket", "http-transports", "gateway")
                    .forEach(name -> result.feature(name, false));
        } else {
            result.settings("gateway.rest").put("listener", String.join(", ", names));
        }
        admin();
        result.feature("rawsocket", false);
        rawSocket("wamp.tcp.", "default", 18082);
        rawSocket("wamp.tls.", "secure", 18085);
    }

    private static boolean isTls(String prefix) {
        return prefix.endsWith(".https.") || prefix.endsWith(".tls.");
    }

    /** The other settings of a disabled listener have no effect, so they are marked as read. */
    private boolean isEnabled(String prefix) {
        boolean isEnabled = conf.isOn(prefix + "enabled", !isTls(prefix));
        if (!isEnabled) {
            conf.ignore(prefix);
        }
        return isEnabled;
    }

    private void admin() {
        List<String> enabled =
                List.of("admin_api.https.", "admin_api.http.").stream()
                        .filter(this::isEnabled)
                        .toList();
        if (enabled.isEmpty()) {
            result.settings("http-admin").put("port", -1);
            return;
        }
        String prefix = enabled.getLast();
        http(prefix, "admin", "127.0.0.1", isTls(prefix) ? 18084 : 18081);
        result.report(
                prefix + "*",
                "The admin API requires a login, which is allowed only from loopback addresses by default, and the listener serves no WAMP. Unless ip is set, it binds to 127.0.0.1. See \"The master realm\" in docs/guides/realms.md.");
    }

    private void http(String prefix, String name, String defaultHost, int defaultPort) {
        Map<String, Object> settings = result.settings("http-" + name);
        socket(prefix, settings, defaultHost, defaultPort);
        copyDuration(prefix + "idle_timeout", settings, "idle.timeout");
        copyDuration(prefix + "request_timeout", settings, "request.timeout");
        copy(prefix + "max_headers", settings, "headers.max");
        conf.bytes(prefix + "max_request_line_length")
                .ifPresent(value -> settings.put("url.limit", value + "B"));
        copy(prefix + "security_headers.frame_options", settings, "header.x.frame.options");
        copy(
                prefix + "security_headers.content_security_policy",
                settings,
                "header.content.security.policy");
    }

    private void rawSocket(String prefix, String name, int defaultPort) {
        if (isEnabled(prefix)) {
            result.feature("rawsocket", true);
            Map<String, Object> settings = result.settings("transport.rawsocket-" + name);
            socket(prefix, settings, "0.0.0.0", defaultPort);
            ping(prefix, settings);
        }
    }

    private void socket(
            String prefix, Map<String, Object> settings, String defaultHost, int defaultPort) {
        boolean isIpv6 = conf.find(prefix + "ip_version").orElse("4").equals("6");
        settings.put("host", !isIpv6 ? defaultHost : defaultHost.equals("0.0.0.0") ? "::" : "::1");
        settings.put("port", defaultPort);
        copy(prefix + "ip", settings, "host");
        copy(prefix + "port", settings, "port");
        copy(prefix + "backlog", settings, "backlog");
        copy(prefix + "max_connections", settings, "connections.max");
        if (conf.isOn(prefix + "proxy_protocol", false)) {
            settings.put("proxy.protocol", true);
            settings.put("proxy.trusted", "127.0.0.1/32");
            result.report(
                    prefix + "proxy_protocol",
                    "The PROXY protocol is now required, and accepted only from 127.0.0.1. Put the proxies' addresses in proxy.trusted.");
        }
        if (isTls(prefix)) {
            TlsFiles.configure(
                    settings,
                    conf.path(prefix + "certfile", "keycert.pem"),
                    conf.path(prefix + "keyfile", "key.pem"),
                    result);
            settings.put(
                    "tls.protocols",
                    conf.find(prefix + "versions").orElse("1.3").replaceAll("1\\.\\d", "TLSv$0"));
            if (!conf.find(prefix + "verify").orElse("verify_none").equals("verify_none")) {
                // Erlang's default for fail_if_no_peer_cert depends on its version.
                settings.put(
                        "tls.client.auth",
                        conf.isOn(prefix + "fail_if_no_peer_cert", true) ? "need" : "want");
                settings.put("tls.client.ca.file", conf.path(prefix + "cacertfile", "cacert.pem"));
            }
        }
    }

    private void transports(String prefix, String listener) {
        String origins = origins(prefix);
        for (String transport : List.of("websocket", "longpoll", "sse")) {
            result.settings("transport." + transport + "-" + listener)
                    .putAll(JsonValues.object("listener", listener, "origins", origins));
        }
        Map<String, Object> webSocket = result.settings("transport.websocket-" + listener);
        ping("wamp.websocket.", webSocket);
        webSocket.put("compression", conf.isOn("wamp.websocket.compression_enabled", false));
        conf.bytes("wamp.websocket.max_frame_size")
                .filter(value -> value > 0)
                .ifPresent(value -> webSocket.put("message.limit", value + "B"));
        copyDuration(
                "wamp.longpoll.poll_timeout",
                result.settings("transport.longpoll-" + listener),
                "poll.timeout");
        copyDuration(
                "wamp.sse.ping.interval",
                result.settings("transport.sse-" + listener),
                "heartbeat.interval");
    }

    private String origins(String prefix) {
        boolean hasCors = conf.isOn(prefix + "cors.enabled", true);
        String allowed = conf.find(prefix + "cors.allowed_origins").orElse("*");
        if (hasCors && allowed.equals("*")) {
            return allowed;
        }
        result.report(
                prefix + "cors.*",
                "The explicitly listed origins now also restrict WebSocket. Add the router's own origin to origins in the transport settings. Gateway APIs set CORS in their specification; see docs/guides/gateway.md.");
        return Arrays.stream(allowed.split(","))
                .map(String::strip)
                .filter(origin -> hasCors && origin.contains("://"))
                .collect(Collectors.joining(", "));
    }

    private void ping(String prefix, Map<String, Object> settings) {
        String intervalKey = prefix + (isTls(prefix) ? "ping.interval" : "ping.idle_timeout");
        long interval = conf.millis(intervalKey).orElse(isTls(prefix) ? 30_000L : 20_000L);
        settings.put(
                "ping.interval", conf.isOn(prefix + "ping.enabled", true) ? interval + "ms" : "0");
        copyDuration(prefix + "ping.timeout", settings, "ping.timeout");
    }

    private void copyDuration(String key, Map<String, Object> settings, String target) {
        conf.millis(key).ifPresent(value -> settings.put(target, value + "ms"));
    }

    private void copy(String key, Map<String, Object> settings, String target) {
        String value = conf.deferred(key);
        if (!value.isEmpty()) {
            settings.put(target, value);
        }
    }
}
