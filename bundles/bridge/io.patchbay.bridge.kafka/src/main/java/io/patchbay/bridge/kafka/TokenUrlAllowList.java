package io.patchbay.bridge.kafka;

import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The JVM-wide list of the token URLs that Kafka's own retrievers accept. Each link adds an entry
 * of its own and removes it when it closes. Thread-safe, also across versions of this bundle.
 */
final class TokenUrlAllowList {
    private static final String PROPERTY =
            BrokerSecurityConfigs.ALLOWED_SASL_OAUTHBEARER_URLS_CONFIG;

    private TokenUrlAllowList() {}

    static void add(String url) {
        edit(urls -> urls.add(url));
    }

    static void remove(String url) {
        edit(urls -> urls.remove(url));
    }

    private static void edit(Consumer<List<String>> change) {
        System.getProperties()
                .compute(
                        PROPERTY,
                        (key, value) -> {
                            var urls = new ArrayList<String>();
                            if (value instanceof String text) {
                                urls.addAll(List.of(text.split(",", -1)));
                            }
                            change.accept(urls);
                            return urls.isEmpty() ? null : String.join(",", urls);
                        });
    }
}
