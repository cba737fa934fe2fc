package io.patchbay.presence;

import io.patchbay.wamp.Dict;

import java.util.Map;

/**
 * A session in a topic, as nodes exchange it.
 *
 * @param time when the session set the data, in epoch microseconds
 */
record Session(String id, String authid, Dict data, long time) {
    static Session decode(Dict fields) {
        return new Session(
                fields.string("session", ""),
                fields.string("authid", ""),
                fields.dict("data"),
                fields.integer("time", 0));
    }

    Map<String, Object> encode() {
        return Map.of("session", id, "authid", authid, "data", data.asMap(), "time", time);
    }
}
