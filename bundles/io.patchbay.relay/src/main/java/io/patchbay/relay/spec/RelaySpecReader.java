package io.patchbay.relay.spec;

import static io.patchbay.support.spec.RecordBinder.require;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.transport.ConnectOptions;
import io.patchbay.relay.spec.CryptosignKeySpec.Source;
import io.patchbay.support.spec.IgnoredKeys;
import io.patchbay.support.spec.RecordBinder;
import io.patchbay.support.spec.UnknownKeyPolicy;
import io.patchbay.support.spec.WhenAbsent;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Parses and validates relay specifications. The nested records describe Bondy's format. */
public final class RelaySpecReader {
    private static final int MAX_MESSAGE_BYTES = 1 << 24;

    private final Path base;

    enum Transport {
        TCP,
        TLS
    }

    enum BackoffType {
        JITTER,
        NORMAL
    }

    enum Verify {
        VERIFY_PEER,
        VERIFY_NONE
    }

    enum Direction {
        OUT,
        IN,
        BOTH
    }

    enum Mode {
        STATIC,
        DYNAMIC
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
            Optional<Duration> connectTimeout,
            @WhenAbsent("5s") Duration timeout,
            @WhenAbsent("infinity") String maxFrameSize,
            Ping ping,
            Reconnect reconnect,
            Outage outage,
            List<Realm> realms) {
        static final RecordBinder<Document> BINDER = new RecordBinder<>(Document.class);

        Document {
            require(name.matches("[A-Za-z0-9_-]{1,64}"), "name", "1 to 64 letters, digits, _ or -");
            require(
                    endpoint.matches(".+:[0-9]{1,5}")
                            && port(endpoint) > 0
                            && port(endpoint) <= 65_535,
                    "endpoint",
                    "host:port");
            require(
                    !realms.isEmpty()
                            && realms.stream().map(Realm::uri).distinct().count() == realms.size(),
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

    record Reconnect(
            @WhenAbsent("true") boolean enabled,
            @WhenAbsent("100") int maxRetries,
            @WhenAbsent("5s") Duration backoffMin,
            @WhenAbsent("60s") Duration backoffMax,
            @WhenAbsent("jitter") BackoffType backoffType) {
        Reconnect {
            require(backoffMin.isPositive(), "backoff_min", "a positive duration");
            require(backoffMax.compareTo(backoffMin) >= 0, "backoff_max", "at least backoff_min");
        }
    }

    record Outage(
            @WhenAbsent("30s") Duration maxTime,
            @WhenAbsent(value = "8MiB", max = 1 << 30) int maxBytes) {}

    record Realm(
            Uri uri,
            Optional<String> authid,
            Optional<Cryptosign> cryptosign,
            List<Procedure> procedures,
            List<Topic> topics) {
        Realm {
            require(uri.isValid(UriRule.LOOSE), "uri", "a valid realm URI");
            require(
                    authid.isPresent() == cryptosign.isPresent(),
                    authid.isPresent() ? "cryptosign" : "authid",
                    "both authid and cryptosign, or neither for anonymous authentication");
        }
    }

    record Cryptosign(
            String pubkey,
            Optional<String> privkeyEnvVar,
            Optional<String> privkeyFile,
            Optional<String> privkey) {
        Cryptosign {
            require(CryptosignKeySpec.isKey(pubkey), "pubkey", "32 bytes in hexadecimal");
            require(
                    privkey.map(CryptosignKeySpec::isKey).orElse(true),
                    "privkey",
                    "32 bytes in hexadecimal");
            require(
                    Stream.of(privkeyEnvVar, privkeyFile, privkey)
                                    .filter(Optional::isPresent)
                                    .count()
                            == 1,
                    "privkey",
                    "exactly one of privkey_env_var, privkey_file and privkey");
        }

        CryptosignKeySpec toSpec(Path base) {
            if (privkeyFile.isPresent()) {
                return new CryptosignKeySpec(
                        pubkey, Source.PRIVKEY_FILE, base.resolve(privkeyFile.get()).toString());
            }
            return privkey.isPresent()
                    ? new CryptosignKeySpec(pubkey, Source.PRIVKEY, privkey.get())
                    : new CryptosignKeySpec(
                            pubkey, Source.PRIVKEY_ENV_VAR, privkeyEnvVar.orElseThrow());
        }
    }

    record Procedure(
            Uri uri,
            @WhenAbsent("exact") MatchPolicy match,
            @WhenAbsent("out") Direction direction,
            @WhenAbsent("dynamic") Mode registration) {
        Procedure {
            requirePattern(uri);
        }

        RelayRoute toRoute() {
            return new Topic(uri, match, direction, registration, false).toRoute();
        }
    }

    record Topic(
            Uri uri,
            @WhenAbsent("exact") MatchPolicy match,
            @WhenAbsent("out") Direction direction,
            @WhenAbsent("static") Mode subscription,
            @WhenAbsent("false") boolean retain) {
        Topic {
            requirePattern(uri);
        }

        RelayRoute toRoute() {
            return new RelayRoute(
                    uri,
                    match,
                    direction != Direction.IN,
                    direction != Direction.OUT,
                    subscription == Mode.STATIC,
                    retain);
        }
    }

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
        Reconnect reconnect = relay.reconnect;
        return new RelaySpec(
                relay.name,
                relay.enabled,
                connectOptions(relay, source),
                reconnect.enabled,
                reconnect.maxRetries,
                reconnect.backoffMin,
                reconnect.backoffMax,
                reconnect.backoffType == BackoffType.JITTER,
                relay.outage.maxTime,
                relay.outage.maxBytes,
                relay.realms.stream().map(this::toSpec).toList(),
                source.asMap());
    }

    private ConnectOptions connectOptions(Document relay, ConfigReader source) {
        Ping ping = relay.ping;
        var tls =
                new ConnectOptions.Tls(
                        relay.tlsOpts.cacertfile.map(base::resolve),
                        relay.tlsOpts.certfile.map(base::resolve),
                        relay.tlsOpts.keyfile.map(base::resolve),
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

    private RealmSpec toSpec(Realm realm) {
        return new RealmSpec(
                realm.uri,
                realm.authid,
                realm.cryptosign.map(key -> key.toSpec(base)),
                realm.procedures.stream().map(Procedure::toRoute).toList(),
                realm.topics.stream().map(Topic::toRoute).toList());
    }

    private static void requirePattern(Uri uri) {
        require(
                uri.isValidPattern(UriRule.LOOSE) && !uri.isReserved(),
                "uri",
                "a valid, non-reserved URI or pattern");
    }
}
