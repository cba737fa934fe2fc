package io.patchbay.gateway.rest.spec;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.gateway.GatewayActionHandler;
import io.patchbay.support.spec.UnknownKeyPolicy;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Validates the field names of one specification and collects the fields that are ignored. */
final class FieldNameValidator {
    private static final Set<String> COMMON_FIELDS =
            union(SpecScope.INHERITABLE_SETTINGS, "variables", "defaults", "status_codes");

    private static final Set<String> API_FIELDS =
            union(COMMON_FIELDS, "id", "name", "host", "realm_uri", "meta", "versions", "ts");

    private static final Set<String> VERSION_FIELDS =
            union(
                    COMMON_FIELDS,
                    "base_path",
                    "is_active",
                    "is_deprecated",
                    "info",
                    "languages",
                    "schemas",
                    "traffic",
                    "paths");

    private static final Set<String> PATH_FIELDS =
            union(
                    union(COMMON_FIELDS, "is_collection", "summary", "description"),
                    ApiCompiler.METHODS.toArray(String[]::new));

    private static final Set<String> METHOD_FIELDS =
            union(COMMON_FIELDS, "info", "action", "response", "parameters", "body_required");
    private static final Set<String> RESPONSE_FIELDS = Set.of("on_result", "on_error");
    private static final Set<String> RESPONSE_TEMPLATE_FIELDS =
            Set.of("headers", "body", "status_code", "uri");

    /** The fields of the settings that are objects. */
    private static final Map<String, Set<String>> SETTING_FIELDS =
            Map.of(
                    "security",
                            Set.of(
                                    "type",
                                    "header_name",
                                    "listener_suffix",
                                    "scopes",
                                    "flow",
                                    "token_path",
                                    "revoke_token_path",
                                    "resources",
                                    "issuer",
                                    "provider",
                                    "description"),
                    "cors", Set.of("origins", "credentials", "headers", "max_age"),
                    "rate_limit", Set.of("requests", "window_s", "by", "shared"),
                    "circuit_breaker", Set.of("failures", "pause_ms"),
                    "cache", Set.of("max_age"));

    private final Set<String> ignoredFields = new LinkedHashSet<>();
    private final UnknownKeyPolicy unknownKeys;

    FieldNameValidator(UnknownKeyPolicy unknownKeys) {
        this.unknownKeys = unknownKeys;
    }

    private static Set<String> union(Set<String> base, String... additional) {
        return Stream.concat(base.stream(), Stream.of(additional)).collect(Collectors.toSet());
    }

    /** Returns the JSON pointers of the fields that were accepted but have no effect. */
    List<String> ignoredFields() {
        return List.copyOf(ignoredFields);
    }

    void checkStructure(ConfigReader api) {
        check(api, API_FIELDS);
        for (ConfigReader version : children(api.get("versions"))) {
            check(version, VERSION_FIELDS, "pool_size");
            check(version.getSection("traffic"), Set.of("weight", "header"));
            for (ConfigReader path : children(version.get("paths"))) {
                check(path, PATH_FIELDS);
                ApiCompiler.METHODS.forEach(method -> checkMethod(path.getSection(method)));
            }
        }
    }

    private static List<ConfigReader> children(ConfigReader parent) {
        if (parent.value() == null) {
            throw parent.invalid("an object");
        }
        return parent.asMap().keySet().stream().map(parent::getSection).toList();
    }

    private void checkMethod(ConfigReader method) {
        check(method, METHOD_FIELDS);
        ConfigReader response = method.getSection("response");
        check(response, RESPONSE_FIELDS);
        RESPONSE_FIELDS.forEach(name -> check(response.getSection(name), RESPONSE_TEMPLATE_FIELDS));
    }

    /** Checks a setting after its evaluation, because it may be an expression. */
    void checkSetting(String name, ConfigReader value) {
        Set<String> known = SETTING_FIELDS.get(name);
        if (known != null) {
            check(value, known, name.equals("security") ? new String[] {"schemes"} : new String[0]);
        }
    }

    void checkAction(ConfigReader action, GatewayActionHandler type, Map<String, String> aliases) {
        var known = new HashSet<>(type.defaults().keySet());
        known.addAll(type.fieldsWithoutDefault());
        known.add("type");
        for (Map.Entry<String, String> alias : aliases.entrySet()) {
            if (known.contains(alias.getValue())) {
                known.add(alias.getKey());
            }
            if (unknownKeys == UnknownKeyPolicy.REJECT) {
                action.get(alias.getValue(), alias.getKey()); // throws if both are set
            }
        }
        check(action, known, "timeout", "retries", "details");
    }

    /** Checks one object. The given Bondy fields are unsupported and only cause a warning. */
    void check(ConfigReader node, Set<String> known, String... bondyFields) {
        if (unknownKeys == UnknownKeyPolicy.REJECT) {
            node.rejectUnknownKeys(union(known, bondyFields));
        }
        node.asMap().keySet().stream()
                .filter(name -> !known.contains(name))
                .forEach(name -> ignoredFields.add(node.get(name).path()));
    }
}
