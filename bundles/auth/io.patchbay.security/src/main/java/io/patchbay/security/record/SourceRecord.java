package io.patchbay.security.record;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.spi.transport.Cidr;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A source: a rule that allows a user to authenticate with a method from an address range.
 *
 * @param username a username, {@code all} for every non-anonymous client, or {@code anonymous}
 * @param listener the only listener to which the source applies, or {@code null} for all
 * @param role the group of the anonymous clients that this source admits, or {@code null}
 */
public record SourceRecord(
        String username,
        String authmethod,
        Cidr cidr,
        @Nullable String listener,
        @Nullable String role,
        Map<String, Object> meta) {
    public static final Set<String> FIELDS =
            Set.of("usernames", "username", "authmethod", "cidr", "listener", "role", "meta");
    private static final int MAX_METHOD_LENGTH = 64;
    private static final int MAX_LISTENER_LENGTH = 254;

    /** The key in {@code meta} of a source that applies only while security is disabled. */
    public static final String WHILE_SECURITY_DISABLED = "x_while_security_disabled";

    /** Creates a source for all listeners. */
    public SourceRecord(String username, String authmethod, Cidr cidr, Map<String, Object> meta) {
        this(username, authmethod, cidr, null, null, meta);
    }

    /** Parses a source definition into one source per user. */
    public static List<SourceRecord> read(ConfigReader source) {
        var sources = new ArrayList<SourceRecord>();
        for (ConfigReader name : usernames(source)) {
            String username = username(name);
            String authmethod = authmethod(source.get("authmethod"));
            Cidr cidr = cidr(source.get("cidr"));
            String listener = source.has("listener") ? listener(source.get("listener")) : null;
            String role = source.has("role") ? PrincipalNames.readGroup(source.get("role")) : null;
            if (role != null && !authmethod.equals(PrincipalNames.ANONYMOUS)) {
                throw source.invalid("role", "no value, unless authmethod is \"anonymous\"");
            }
            sources.add(
                    new SourceRecord(
                            username,
                            authmethod,
                            cidr,
                            listener,
                            role,
                            source.get("meta").asMap()));
        }
        return sources;
    }

    /** Returns the users of a definition. A view has both keys, which must agree. */
    public static List<ConfigReader> usernames(ConfigReader source) {
        if (!source.has("username")) {
            return source.get("usernames").oneOrMore();
        }
        ConfigReader single = source.get("username");
        if (source.has("usernames")
                && !source.get("usernames").oneOrMore().stream()
                        .map(SourceRecord::username)
                        .toList()
                        .equals(List.of(username(single)))) {
            throw single.invalid("no value, or the only name in usernames");
        }
        return List.of(single);
    }

    /** Parses the output of {@link #toJson}. */
    public static SourceRecord readStored(ConfigReader source) {
        return read(source).get(0);
    }

    private static String username(ConfigReader reader) {
        return switch (PrincipalNames.normalize(reader.asString())) {
            case PrincipalNames.ALL -> PrincipalNames.ALL;
            case PrincipalNames.ANONYMOUS -> PrincipalNames.ANONYMOUS;
            default -> PrincipalNames.readUsername(reader);
        };
    }

    private static String authmethod(ConfigReader reader) {
        String method = reader.asString();
        if (method.isEmpty()
                || method.length() > MAX_METHOD_LENGTH
                || method.chars().anyMatch(Character::isISOControl)) {
            throw reader.invalid("the name of an authentication method");
        }
        return method;
    }

    static String listener(ConfigReader reader) {
        String name = reader.asString();
        if (name.isEmpty()
                || name.length() > MAX_LISTENER_LENGTH
                || name.chars().anyMatch(Character::isISOControl)) {
            throw reader.invalid("the name of a listener, such as \"http-public\"");
        }
        return name;
    }

    private static Cidr cidr(ConfigReader reader) {
        try {
            return Cidr.parse(reader.asString());
        } catch (IllegalArgumentException e) {
            throw reader.invalid("an address range, such as \"127.0.0.0/8\" or \"::1/128\"");
        }
    }

    public Map<String, Object> toJson() {
        var json = new LinkedHashMap<String, Object>();
        json.put("usernames", List.of(username));
        json.put("authmethod", authmethod);
        json.put("cidr", cidr.toString());
        if (listener != null) {
            json.put("listener", listener);
        }
        if (role != null) {
            json.put("role", role);
        }
        json.put("meta", meta);
        return json;
    }

    public boolean requiresDisabledSecurity() {
        return Boolean.TRUE.equals(meta.get(WHILE_SECURITY_DISABLED));
    }

    /** Returns whether this source applies to a user, or to {@code anonymous}. */
    public boolean appliesTo(String name) {
        return username.equals(name)
                || (username.equals(PrincipalNames.ALL) && !name.equals(PrincipalNames.ANONYMOUS));
    }
}
