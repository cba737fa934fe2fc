package io.patchbay.migration;

import io.patchbay.api.config.ConfigReader;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * One entry in the {@code permissions} of a Crossbar role.
 *
 * @param actions the allowed ones of {@link #ACTIONS}
 * @param disclosed the actions whose caller or publisher is disclosed
 */
record PermissionRule(
        String location, String uri, boolean isPrefix, Set<String> actions, Set<String> disclosed) {
    static final List<String> ACTIONS = List.of("call", "register", "publish", "subscribe");

    static PermissionRule allowAll(boolean discloses) {
        return new PermissionRule(
                "",
                "",
                true,
                Set.copyOf(ACTIONS),
                discloses ? Set.of("call", "publish") : Set.of());
    }

    static PermissionRule read(ConfigReader rule, ImportResult result) {
        String uri = rule.getString("uri");
        boolean isPrefix = rule.getString("match", "").equals("prefix");
        if (!rule.has("match")) {
            isPrefix = uri.endsWith("*") && uri.indexOf('*') == uri.length() - 1;
            uri = uri.replace("*", "");
        }
        var actions = new HashSet<String>();
        ConfigReader allow = rule.has("allow") ? rule.get("allow") : rule; // format version 1
        for (String action : ACTIONS) {
            if (allow.getBoolean(action, false)) {
                actions.add(action);
            }
        }
        var disclosed = new HashSet<String>();
        if (rule.getSection("disclose").getBoolean("caller", false)) {
            disclosed.add("call");
        }
        if (rule.getSection("disclose").getBoolean("publisher", false)) {
            disclosed.add("publish");
        }
        rule.get("cache"); // does not change the outcome of static rules
        if (rule.has("validate")) {
            actions.removeAll(Set.of("call", "publish"));
            result.report(
                    rule.get("validate"),
                    "Payload validation is not supported, so this rule does not allow call and publish. Validate in the application, remove \"validate\" and import again.");
        }
        return new PermissionRule(rule.path(), uri, isPrefix, actions, disclosed);
    }

    /** Crossbar recognizes wildcard rules by this test, regardless of their match policy. */
    boolean isWildcard() {
        return uri.contains("..");
    }
}
