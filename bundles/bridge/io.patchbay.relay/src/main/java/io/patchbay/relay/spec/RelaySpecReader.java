package io.patchbay.relay.spec;

import static io.patchbay.support.spec.RecordBinder.require;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.spi.transport.ConnectOptions;
import io.patchbay.support.spec.IgnoredKeys;
import io.patchbay.support.spec.RecordBinder;
import io.patchbay.support.spec.UnknownKeyPolicy;
import io.patchbay.support.spec.WhenAbsent;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Parses and validates relay specifications. The nested records mirror Bondy's relay configuration
 * format.
 */
public final class RelaySpecReader {
    private static final int MAX_MESSAGE_BYTES = 1 << 24;

    /** Keys of Bondy's results that have no effect here, with values that describe this router. */
    private static final Map<String, Object> FIXED_SETTINGS =
            Map.of(
                    "type", "bridge_relay",
                    "version", "1.0",
                    "restart", "permanent",
                    "network_timeout", "infinity",
                    "idle_timeout", "infinity",
                    "hibernate", "never",
                    "parallelism", 1L,
                    "socket_opts", Map.of("keepalive", true, "nodelay", true));

    private static final Map<String, Object> TLS_DEFAULTS =
            Map.of("verify", "verify_peer", "versions", List.of("tlsv1.3"));

    private static final List<String> SHARED_KEYS =
            List.of(
                    ConnectionSettings.CA_FILE,
                    ConnectionSettings.CERTIFICATE_FILE,
                    ConnectionSettings.KEY_FILE,
                    ConnectionSettings.PROXY);

    private final Path base;

    enum Transport {
        TCP,
        TLS
    }

    enum Verify {
        VERIFY_PEER,
        VERIFY_NONE
    }

    @IgnoredKeys({
        "restart",
        "network_timeout",
        "idle_timeout",
        "hibernate",
        "socket_opts",
        "parallelism",
        "type",
        "version",
        "nodestring"
    })
    record Document(
            String name,
            @WhenAbsent("false") boolean enabled,
            String endpoint,
            @WhenAbsent("tcp") Transport transport,
            Tls tlsOpts,
            Optional<String> tlsCaFile,
            Optional<String> tlsCertificateFile,
            Optional<String> tlsKeyFile,
            Optional<String> proxy,
            Optional<Duration> connectTimeout,
            @WhenAbsent("5s") Duration timeout,
            @WhenAbsent("infinity") String maxFrameSize,
            Ping ping,
            RelaySpec.Reconnect reconnect,
            RelaySpec.Outage outage,
            List<RealmSpec> realms) {
        static final RecordBinder<Document> BINDER = new RecordBinder<>(Document.class);

        Document {
            require(name.matches("[A-Za-z0-9_-]{1,64}"), "name", "1 to 64 letters, digits, _ or -");
            int port = endpoint.matches(".+:[0-9]{1,5}") ? port(endpoint) : 0;
            require(port > 0 && port <= 65_535, "endpoint", "host:port");
            require(
                    transport == Transport.TLS
                            || (tlsCaFile.isEmpty() && tlsCertificateFile.isEmpty()),
                    "transport",
                    "tls, because TLS files are set");
            long uris = realms.stream().map(RealmSpec::uri).distinct().count();
            require(
                    uris > 0 && uris == realms.size(),
                    "realms",
                    "a non-empty list of distinct realms");
        }
    }

    record Tls(
            Optional<String> cacertfile,
            Optional<String> certfile,
            Optional<String> keyfile,
            @WhenAbsent("verify_peer") Verify verify,
            Optional<Object> versions) {
        Tls {
            require(
                    certfile.isPresent() == keyfile.isPresent(),
                    certfile.isPresent() ? "keyfile" : "certfile",
                    "both certfile and keyfile, or neither");
        }
    }

    record Ping(
            @WhenAbsent("true") boolean enabled,
            Optional<Duration> idleTimeout,
            @WhenAbsent("20s") Duration interval,
            @WhenAbsent("10s") Duration timeout,
            @WhenAbsent(value = "2", min = 1, max = 100) Optional<Integer> maxAttempts,
            @WhenAbsent(value = "2", min = 1, max = 100) int maxRetries) {}

    /** Creates a reader that resolves relative file paths against the given directory. */
    public RelaySpecReader(Path base) {
        this.base = base;
    }

    /** Parses a specification and rejects unknown keys. */
    public RelaySpec read(Map<String, Object> json) {
        return read(ConfigReader.of(json), UnknownKeyPolicy.REJECT);
    }

    /**
     * Parses a specification.
     *
     * @throws ConfigException for the first invalid field
     */
    public RelaySpec read(ConfigReader source, UnknownKeyPolicy unknownKeys) {
        Document relay = Document.BINDER.bind(source, unknownKeys);
        if (unknownKeys == UnknownKeyPolicy.REJECT) {
            // Reject settings that are given under both of their names.
            source.get("connect_timeout", "timeout");
            source.getSection("ping").get("idle_timeout", "interval");
            source.getSection("ping").get("max_attempts", "max_retries");
        }
        return new RelaySpec(
                relay.name,
                relay.enabled,
                connectOptions(relay, source),
                connectionSettings(relay, source),
                relay.reconnect,
                relay.outage,
                relay.realms,
                base,
                source.asMap(),
                withDefaults(relay, source));
    }

    /** Removes the keys that only a view added, so that sending it back causes no warnings. */
    public static void removeFixedSettings(Map<String, Object> json) {
        FIXED_SETTINGS.forEach(json::remove);
    }

    /** Adds the omitted settings that Bondy reports. */
    private static Map<String, Object> withDefaults(Document relay, ConfigReader source) {
        Map<String, Object> view =
                withFallback(
                        source,
                        Map.of(
                                "enabled",
                                relay.enabled,
                                "transport",
                                relay.transport.name().toLowerCase(Locale.ROOT),
                                "max_frame_size",
                                relay.maxFrameSize));
        new TreeMap<>(FIXED_SETTINGS).forEach(view::putIfAbsent);
        view.put("tls_opts", withFallback(source.get("tls_opts"), TLS_DEFAULTS));
        putUnlessAliased(view, "connect_timeout", "timeout", relay.timeout.toMillis());
        Map<String, Object> ping =
                withFallback(
                        source.get("ping"),
                        Map.of(
                                "enabled",
                                relay.ping.enabled,
                                "timeout",
                                relay.ping.timeout.toMillis()));
        putUnlessAliased(ping, "idle_timeout", "interval", relay.ping.interval.toMillis());
        putUnlessAliased(ping, "max_attempts", "max_retries", (long) relay.ping.maxRetries);
        view.put("ping", ping);
        RelaySpec.Reconnect reconnect = relay.reconnect;
        view.put(
                "reconnect",
                withFallback(
                        source.get("reconnect"),
                        Map.of(
                                "enabled", reconnect.enabled(),
                                "max_retries", (long) reconnect.maxRetries(),
                                "backoff_min", reconnect.backoffMin().toMillis(),
                                "backoff_max", reconnect.backoffMax().toMillis(),
                                "backoff_type",
                                        reconnect.backoffType().name().toLowerCase(Locale.ROOT))));
        view.put(
                "realms",
                source.get("realms").items("a list of realms").stream()
                        .map(RelaySpecReader::withRouteDefaults)
                        .toList());
        return view;
    }

    private static Map<String, Object> withRouteDefaults(ConfigReader realm) {
        var view = new LinkedHashMap<>(realm.asMap());
        for (String kind : List.of("procedures", "topics")) {
            view.put(
                    kind,
                    realm.get(kind).optionalItems("a list of routes").stream()
                            .map(route -> withFallback(route, routeDefaults(route)))
                            .toList());
        }
        return view;
    }

    private static Map<String, Object> routeDefaults(ConfigReader route) {
        MatchPolicy match = MatchPolicy.infer(Uri.of(route.getString("uri")));
        return Map.of("match", match.wireName(), "direction", "out");
    }

    private static Map<String, Object> withFallback(
            ConfigReader given, Map<String, Object> defaults) {
        var merged = new LinkedHashMap<>(given.asMap());
        new TreeMap<>(defaults).forEach(merged::putIfAbsent);
        return merged;
    }

    private static void putUnlessAliased(
            Map<String, Object> view, String key, String alias, long value) {
        if (!view.containsKey(alias)) {
            view.putIfAbsent(key, value);
        }
    }

    /** Reads the settings that all outbound connections share, also under Bondy's names. */
    private static ConnectionSettings connectionSettings(Document relay, ConfigReader source) {
        var settings = new HashMap<String, Object>();
        if (relay.transport == Transport.TLS) {
            relay.tlsOpts.cacertfile.ifPresent(
                    file -> settings.put(ConnectionSettings.CA_FILE, file));
            relay.tlsOpts.certfile.ifPresent(
                    file -> settings.put(ConnectionSettings.CERTIFICATE_FILE, file));
            relay.tlsOpts.keyfile.ifPresent(
                    file -> settings.put(ConnectionSettings.KEY_FILE, file));
        }
        for (String key : SHARED_KEYS) {
            if (source.has(key) && settings.put(key, source.getString(key)) != null) {
                throw source.invalid(key, "no value, because tls_opts names this file too");
            }
        }
        long timeout = relay.connectTimeout.orElse(relay.timeout).toMillis();
        settings.put(ConnectionSettings.CONNECT_TIMEOUT, timeout);
        return ConnectionSettings.read(ConfigReader.at(source.source(), source.path(), settings));
    }

    private static ConnectOptions connectOptions(Document relay, ConfigReader source) {
        Ping ping = relay.ping;
        var tls =
                new ConnectOptions.Tls(
                        relay.tlsOpts.verify == Verify.VERIFY_PEER,
                        readTlsVersions(source.getSection("tls_opts")));
        return new ConnectOptions(
                relay.endpoint.replaceAll("^\\[|]?:[0-9]+$", ""),
                port(relay.endpoint),
                relay.transport == Transport.TLS ? Optional.of(tls) : Optional.empty(),
                relay.connectTimeout.orElse(relay.timeout),
                relay.maxFrameSize.equals("infinity") ? MAX_MESSAGE_BYTES : messageLimit(source),
                ping.enabled ? ping.idleTimeout.orElse(ping.interval) : Duration.ZERO,
                ping.timeout.multipliedBy(ping.maxAttempts.orElse(ping.maxRetries)));
    }

    private static int port(String endpoint) {
        return Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));
    }

    /** Returns the message size limit, rounded up to a power of two as RawSocket requires. */
    private static int messageLimit(ConfigReader source) {
        int bytes = (int) source.getSize("max_frame_size", 0, 0, Integer.MAX_VALUE);
        return bytes == 0 || bytes >= MAX_MESSAGE_BYTES
                ? MAX_MESSAGE_BYTES
                : Math.max(512, Integer.highestOneBit(2 * bytes - 1));
    }

    private static List<String> readTlsVersions(ConfigReader options) {
        var versions = new ArrayList<String>();
        for (String version : options.getStringList("versions")) {
            switch (version.toLowerCase(Locale.ROOT).replace("tlsv", "")) {
                case "1.3" -> versions.add("TLSv1.3");
                case "1.2" -> versions.add("TLSv1.2");
                default -> throw options.invalid("versions", "1.3, 1.2 or both");
            }
        }
        return versions.isEmpty() ? List.of("TLSv1.3") : List.copyOf(versions);
    }
}
