package io.patchbay.bridge.kafka;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsBinder;

import java.util.Map;

/** The option with which a sink or source selects a cluster of its link. */
record ClusterOption(
        @Setting(key = "client_id", byDefault = ClusterOption.DEFAULT)
                @Description("The cluster, if the link has several `clients`.")
                String clientId) {
    static final String DEFAULT = "default";

    /** Returns the value for the cluster that the options select. */
    static <T> T select(Map<String, T> clusters, ConfigReader options) {
        T cluster = clusters.get(read(options));
        if (cluster == null) {
            throw options.invalid("client_id", "one of " + clusters.keySet());
        }
        return cluster;
    }

    static String read(ConfigReader options) {
        return SettingsBinder.bind(ClusterOption.class, options).clientId;
    }
}
