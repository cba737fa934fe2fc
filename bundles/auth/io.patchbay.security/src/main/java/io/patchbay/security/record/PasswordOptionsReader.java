package io.patchbay.security.record;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.security.password.Kdf;
import io.patchbay.security.password.PasswordOptions;

import java.util.LinkedHashMap;
import java.util.Map;

/** A parser for a realm's {@code password_opts}. */
final class PasswordOptionsReader {
    private static final String CRA = "cra";
    private static final String SCRAM = "scram";

    private PasswordOptionsReader() {}

    /** Parses the options, assuming that the realm allows WAMP-CRA. */
    static PasswordOptions read(ConfigReader options) {
        PasswordOptions defaults =
                PasswordOptions.DEFAULT.withCra(PasswordOptions.DEFAULT_CRA_ITERATIONS);
        if (options.value() == null) {
            return defaults;
        }
        ConfigReader params = options.get("params");
        return switch (options.get("protocol").asString(SCRAM)) {
            case SCRAM -> params.value() == null ? defaults : scram(params, defaults);
            case CRA -> params.value() == null ? defaults : cra(params, defaults);
            default -> throw options.get("protocol").invalid("\"cra\" or \"scram\"");
        };
    }

    /** Returns the effective values of valid options, in the format that {@link #read} accepts. */
    static Map<String, Object> withDefaults(Map<String, Object> json) {
        PasswordOptions options = read(ConfigReader.of(json));
        var params = new LinkedHashMap<String, Object>();
        boolean isCra = CRA.equals(json.get("protocol"));
        if (options.craIterations() == PasswordOptions.CRA_VERBATIM) {
            params.put("kdf", "none");
        } else {
            Kdf kdf = isCra ? Kdf.PBKDF2 : options.kdf();
            params.put("kdf", kdf.wireName());
            params.put(
                    "iterations", (long) (isCra ? options.craIterations() : options.iterations()));
            if (kdf == Kdf.ARGON2ID) {
                params.put("memory", (long) options.memoryKib());
            }
        }
        return Map.of("protocol", isCra ? CRA : SCRAM, "params", params);
    }

    private static PasswordOptions cra(ConfigReader params, PasswordOptions defaults) {
        if (params.get("kdf").asString("").equals("none")) {
            return defaults.withCra(PasswordOptions.CRA_VERBATIM);
        }
        if (kdf(params.get("kdf"), Kdf.PBKDF2) != Kdf.PBKDF2) {
            throw params.get("kdf").invalid("\"pbkdf2\" or \"none\" where the protocol is \"cra\"");
        }
        return defaults.withCra(
                intInRange(params.get("iterations"), PasswordOptions.CRA_ITERATIONS));
    }

    private static PasswordOptions scram(ConfigReader params, PasswordOptions defaults) {
        Kdf kdf = kdf(params.get("kdf"), defaults.kdf());
        return new PasswordOptions(
                kdf,
                intInRange(params.get("iterations"), kdf.iterations()),
                intInRange(params.get("memory"), kdf.memoryKib()),
                defaults.craIterations());
    }

    private static Kdf kdf(ConfigReader reader, Kdf defaultValue) {
        return Kdf.of(reader.asString(defaultValue.wireName()))
                .orElseThrow(() -> reader.invalid("\"argon2id13\" or \"pbkdf2\""));
    }

    private static int intInRange(ConfigReader reader, Kdf.Range range) {
        int number = reader.asInt(range.defaultValue());
        if (number < range.min() || number > range.max()) {
            throw reader.invalid("an integer from %d to %d".formatted(range.min(), range.max()));
        }
        return number;
    }
}
