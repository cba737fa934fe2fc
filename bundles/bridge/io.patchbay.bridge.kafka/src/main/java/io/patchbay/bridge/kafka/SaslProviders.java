package io.patchbay.bridge.kafka;

import java.security.Provider;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;

/**
 * Limits the security providers of login modules to the time in which the connector is active.
 * Thread-safe.
 *
 * <p>A login module adds its provider to the JVM when its class is initialized, unless the name is
 * taken. A provider that outlived its bundle would keep that in memory, and would make every later
 * version fail to log in, because it creates SASL clients with the former classes.
 */
final class SaslProviders {
    /** Classes are initialized only once, but the connector can be activated again. */
    private static final List<Provider> REMOVED = new ArrayList<>();

    private SaslProviders() {}

    static synchronized void restore() {
        REMOVED.forEach(Security::addProvider);
        REMOVED.clear();
    }

    static synchronized void remove() {
        for (Provider provider : Security.getProviders()) {
            if (ClientClassLoader.SHARED.owns(provider.getClass())) {
                Security.removeProvider(provider.getName());
                REMOVED.add(provider);
            }
        }
    }
}
