package io.patchbay.security.operation;

import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.SourceRecord;

import java.util.LinkedHashMap;
import java.util.Map;

/** Converts records to the result shapes of Bondy's management API. */
final class Views {
    private static final String VERSION = "1.1";

    private Views() {}

    /** Returns a modifiable view with the keys {@code type} and {@code version}. */
    static Map<String, Object> ofType(String type) {
        var view = new LinkedHashMap<String, Object>();
        view.put("type", type);
        view.put("version", VERSION);
        return view;
    }

    static Map<String, Object> group(GroupRecord group) {
        Map<String, Object> view = ofType("group");
        view.putAll(group.toJson());
        return view;
    }

    static Map<String, Object> source(SourceRecord source) {
        Map<String, Object> view = ofType("source");
        view.put("username", source.username());
        view.putAll(source.toJson());
        return view;
    }
}
