package io.patchbay.bridge;

import static io.patchbay.api.management.Schema.BOOLEAN;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.api.management.Schema.enumOf;
import static io.patchbay.api.management.Schema.object;

import io.patchbay.api.bridge.SettingTypes;
import io.patchbay.api.config.SettingKey;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.management.Schema;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes the settings of a connector to management clients, which build forms from them. */
final class ConnectorView {
    private static final Schema SETTING =
            object("ConnectorSetting")
                    .describedAs("The dots of the key separate nested objects")
                    .required(STRING, "key")
                    .required(enumOf("string", "boolean", "number", "list", "object"), "type")
                    .required(STRING, "description")
                    .required(BOOLEAN, "required", "secret")
                    .optional(STRING, "default")
                    .optional(STRING.list(), "choices");

    static final Schema SCHEMA =
            object("Connector")
                    .required(STRING, "name")
                    .required(SETTING.list(), "link", "outbound", "inbound");

    private ConnectorView() {}

    static Map<String, Object> of(String name, SettingTypes types) {
        var view = new LinkedHashMap<String, Object>();
        view.put("name", name);
        view.put("link", describe(types.link()));
        view.put("outbound", describe(types.sink()));
        view.put("inbound", describe(types.source()));
        return view;
    }

    private static List<Map<String, Object>> describe(Class<?> type) {
        return SettingsBinder.keys(type).stream().map(ConnectorView::describe).toList();
    }

    private static Map<String, Object> describe(SettingKey key) {
        var view = new LinkedHashMap<String, Object>();
        view.put("key", key.setting().key().replaceFirst("\\.?\\*$", ""));
        view.put("type", typeName(key));
        view.put("description", key.description());
        view.put("required", key.isRequired());
        view.put("secret", key.setting().secret());
        if (!key.setting().byDefault().isEmpty()) {
            view.put("default", key.setting().byDefault());
        }
        if (!key.choices().isEmpty()) {
            view.put("choices", key.choices());
        }
        return view;
    }

    /** Sizes and durations are strings, because they have a unit. */
    private static String typeName(SettingKey key) {
        if (key.isWildcard()) {
            return "object";
        } else if (key.isList()) {
            return "list";
        } else if (key.type() == boolean.class) {
            return "boolean";
        }
        return key.type().isPrimitive() && !key.isSize() ? "number" : "string";
    }
}
