package io.patchbay.relay.spec;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.transport.ConnectOptions;
import io.patchbay.relay.spec.KeySpec.Source;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses and validates relay specifications in Bondy's format. */
public final class RelaySpecReader {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");
    private static final int MAX_MESSAGE_BYTES = 1 << 24;
    private static final int MAX_PORT = 65_535;

    /** Bondy options that are accepted but have no effect. */
    private static final List<String> IGNORED_BONDY_OPTIONS =
            List.of(
                    "restart",
                    "network_timeout",
                    "idle_timeout",
                    "hibernate",
                    "socket_opts",
                    "parallelism",
                    "type",
                    "version",
                    "nodestring");

    private final Path base;

    /**
     * Creates a reader.
     *
     * @param base the directory against which relative file paths are resolved
     */
    public RelaySpecReader(Path base) {
        this.base = base;
    }

    /**
     * Parses a specification.
     *
     * @throws ConfigException for the first invalid field
     */
    public RelaySpec read(Map<String, Object> json) {
        ConfigReader options = ConfigReader.of(json);
        IGNORED_BONDY_OPTIONS.forEach(options::value);
        String name = options.getString("name");
        if (!NAME.matcher(name).matches()) {
            throw options.invalid("name", "1 to 64 letters, digits, _ or -");
        }
        ConfigReader reconnect = options.getSection("reconnect");
        ConfigReader outage = options.getSection("outage");
        Duration backoffMin = reconnect.getDuration("backoff_min", Duration.ofSeconds(5));
        Duration backoffMax = reconnect.getDuration("backoff_max", Duration.ofSeconds(60));
        if (!backoffMin.isPositive() || backoffMax.compareTo(backoffMin) < 0) {
            throw reconnect.invalid(
                    "backoff_max", "a duration of at least backoff_min, which must be positive");
        }
        var spec =
                new RelaySpec(
                        name,
                        options.getBoolean("enabled", false),
                        readConnectOptions(options),
                        reconnect.getBoolean("enabled", true),
                        reconnect.getInt("max_retries", 100, 0, Integer.MAX_VALUE),
                        backoffMin,
                        backoffMax,
                        reconnect.getChoice("backoff_type", "jitter", "normal").equals("jitter"),
                        outage.getDuration("max_time", Duration.ofSeconds(30)),
                        outage.getInt("max_bytes", 8 << 20, 0, 1 << 30),
                        readRealms(options),
                        json);
        options.rejectUnknownKeys();
        return spec;
    }

    private ConnectOptions readConnectOptions(ConfigReader options) {
        String endpoint = options.getString("endpoint");
        int colon = endpoint.lastIndexOf(':');
        int port = parsePort(endpoint.substring(colon + 1));
        if (colon < 1 || port == 0) {
            throw options.invalid("endpoint", "host:port");
        }
        ConfigReader ping = options.getSection("ping");
        Duration pingInterval =
                ping.getDuration(
                        "idle_timeout", ping.getDuration("interval", Duration.ofSeconds(20)));
        Duration pingTimeout = ping.getDuration("timeout", Duration.ofSeconds(10));
        int attempts = ping.getInt("max_attempts", ping.getInt("max_retries", 2, 1, 100), 1, 100);
        boolean isSecure = options.getChoice("transport", "tcp", "tls").equals("tls");
        ConnectOptions.Tls tls = readTls(options.getSection("tls_opts"));
        return new ConnectOptions(
                endpoint.substring(0, colon).replaceAll("^\\[|]$", ""),
                port,
                isSecure ? Optional.of(tls) : Optional.empty(),
                options.getDuration(
                        "connect_timeout", options.getDuration("timeout", Duration.ofSeconds(5))),
                messageLimit(options),
                ping.getBoolean("enabled", true) ? pingInterval : Duration.ZERO,
                pingTimeout.multipliedBy(attempts));
    }

    private static int parsePort(String text) {
        try {
            int port = Integer.parseInt(text);
            return port > 0 && port <= MAX_PORT ? port : 0;
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** Returns the message size limit, rounded up to a power of two as RawSocket requires. */
    private static int messageLimit(ConfigReader options) {
        String key = "max_frame_size";
        if (options.getString(key, "infinity").equals("infinity")) {
            return MAX_MESSAGE_BYTES;
        }
        int bytes = options.getInt(key, MAX_MESSAGE_BYTES, 0, Integer.MAX_VALUE);
        return bytes == 0 || bytes >= MAX_MESSAGE_BYTES
                ? MAX_MESSAGE_BYTES
                : Math.max(512, Integer.highestOneBit(2 * bytes - 1));
    }

    private ConnectOptions.Tls readTls(ConfigReader options) {
        Optional<Path> certificate = options.findString("certfile").map(base::resolve);
        Optional<Path> key = options.findString("keyfile").map(base::resolve);
        if (certificate.isPresent() != key.isPresent()) {
            throw options.invalid(
                    certificate.isPresent() ? "keyfile" : "certfile",
                    "both certfile and keyfile, or neither");
        }
        return new ConnectOptions.Tls(
                options.findString("cacertfile").map(base::resolve),
                certificate,
                key,
                options.getChoice("verify", "verify_peer", "verify_none").equals("verify_peer"),
                readTlsVersions(options));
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

    private List<RealmSpec> readRealms(ConfigReader options) {
        var realms = new ArrayList<RealmSpec>();
        var names = new HashSet<Uri>();
        List<ConfigReader> entries = readObjectList(options, "realms");
        for (ConfigReader entry : entries) {
            RealmSpec realm = readRealm(entry);
            if (!names.add(realm.uri())) {
                throw entry.invalid("uri", "a realm that is not already listed");
            }
            realms.add(realm);
        }
        if (realms.isEmpty()) {
            throw options.invalid("realms", "a non-empty list of realms");
        }
        return List.copyOf(realms);
    }

    private RealmSpec readRealm(ConfigReader options) {
        Uri uri = Uri.of(options.getString("uri"));
        if (!uri.isValid(UriRule.LOOSE)) {
            throw options.invalid("uri", "a valid realm URI");
        }
        Optional<String> authid = options.findString("authid");
        Optional<KeySpec> key =
                options.has("cryptosign")
                        ? Optional.of(key(options.getSection("cryptosign")))
                        : Optional.empty();
        if (authid.isPresent() != key.isPresent()) {
            throw options.invalid(
                    key.isPresent() ? "authid" : "cryptosign",
                    "both authid and cryptosign, or neither for anonymous authentication");
        }
        var realm =
                new RealmSpec(
                        uri,
                        authid,
                        key,
                        readRoutes(options, "procedures"),
                        readRoutes(options, "topics"));
        options.rejectUnknownKeys();
        return realm;
    }

    private KeySpec key(ConfigReader options) {
        String publicKey = options.getString("pubkey");
        if (!KeySpec.isKey(publicKey)) {
            throw options.invalid("pubkey", "32 bytes in hexadecimal");
        }
        List<Source> sources =
                Arrays.stream(Source.values()).filter(source -> options.has(key(source))).toList();
        if (sources.size() != 1) {
            throw options.invalid("exactly one of privkey_env_var, privkey_file and privkey");
        }
        Source source = sources.getFirst();
        String value = options.getString(key(source));
        if (source == Source.PRIVKEY && !KeySpec.isKey(value)) {
            throw options.get("privkey").invalidSecret("32 bytes in hexadecimal");
        }
        return new KeySpec(
                publicKey,
                source,
                source == Source.PRIVKEY_FILE ? base.resolve(value).toString() : value);
    }

    private static String key(Source source) {
        return source.name().toLowerCase(Locale.ROOT);
    }

    private static List<RelayRoute> readRoutes(ConfigReader options, String key) {
        boolean isTopic = key.equals("topics");
        var routes = new ArrayList<RelayRoute>();
        for (ConfigReader entry : readObjectList(options, key)) {
            routes.add(readRoute(entry, isTopic));
        }
        return List.copyOf(routes);
    }

    private static RelayRoute readRoute(ConfigReader options, boolean isTopic) {
        Uri uri = Uri.of(options.getString("uri"));
        if (!uri.isValidPattern(UriRule.LOOSE) || uri.isReserved()) {
            throw options.invalid("uri", "a valid, non-reserved URI or pattern");
        }
        String direction = options.getChoice("direction", "out", "in", "both");
        boolean isStatic =
                isTopic
                        ? options.getChoice("subscription", "static", "dynamic").equals("static")
                        : options.getChoice("registration", "dynamic", "static").equals("static");
        var route =
                new RelayRoute(
                        uri,
                        MatchPolicy.valueOf(
                                options.getChoice("match", "exact", "prefix", "wildcard")
                                        .toUpperCase(Locale.ROOT)),
                        !direction.equals("in"),
                        !direction.equals("out"),
                        isStatic,
                        isTopic && options.getBoolean("retain", false));
        options.rejectUnknownKeys();
        return route;
    }

    private static List<ConfigReader> readObjectList(ConfigReader options, String key) {
        Object value = options.value(key);
        if (value == null) {
            return List.of();
        }
        if (!(value instanceof List<?> list)) {
            throw options.invalid(key, "a list of objects");
        }
        var objects = new LinkedHashMap<String, Object>();
        for (int i = 0; i < list.size(); i++) {
            objects.put(key + "[" + i + "]", list.get(i));
        }
        ConfigReader entries = ConfigReader.of(objects);
        return objects.keySet().stream().map(entries::getSection).toList();
    }
}
