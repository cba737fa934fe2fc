package io.patchbay.support.health;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Describes the causes that need another fix than the usual one of their {@link ProblemKind}. An
 * error reaches a problem as text, so this class also recognizes its own descriptions.
 */
public final class Cause {
    public static final String NO_SERIALIZER = "no JSON, MessagePack or CBOR serializer is active";

    private static final Pattern MISSING_REALM = Pattern.compile("realm ([\\w.-]+) does not exist");
    private static final Pattern MISSING_PLUGIN =
            Pattern.compile("(?:connector|converter) (\\S+) is not installed");

    private Cause() {}

    public static String missingRealm(Object uri) {
        return "realm " + uri + " does not exist";
    }

    /** Describes a missing {@code connector} or {@code converter} of the bridge. */
    public static String missingPlugin(String type, String name) {
        return type + " " + name + " is not installed";
    }

    /** Returns how to install a connector or converter. */
    public static String installation(String name) {
        return switch (name) {
            case "kafka", "mqtt", "avro", "protobuf" ->
                    "run 'patchbay feature install " + name + "'";
            case "http" -> "run 'patchbay feature install webhook'";
            default -> "correct the name, or copy the jar of the plug-in to deploy/";
        };
    }

    /** Matches only whole messages, because others may quote a peer, which must not give advice. */
    static Optional<String> fixFor(String message) {
        Matcher realm = MISSING_REALM.matcher(message);
        if (realm.matches()) {
            return Optional.of(
                    "correct the name of the realm, or run 'patchbay realm add "
                            + realm.group(1)
                            + "'");
        }
        Matcher plugin = MISSING_PLUGIN.matcher(message);
        if (plugin.matches()) {
            return Optional.of(installation(plugin.group(1)));
        }
        return Optional.of("run 'patchbay feature install json'")
                .filter(fix -> message.equals(NO_SERIALIZER));
    }
}
