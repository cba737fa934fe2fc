package io.patchbay.support.http;

import io.patchbay.api.http.HttpRoute;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;

import java.util.HashMap;
import java.util.Map;

/** Registers a route for the listener that a setting names. Thread-safe. */
public final class RouteRegistration implements AutoCloseable {
    private final BundleContext bundle;
    private final HttpRoute route;
    private final Map<String, String> properties;
    private @Nullable ServiceRegistration<HttpRoute> registration;

    /** Creates an instance with further service properties. The route is not served yet. */
    public RouteRegistration(
            BundleContext bundle, HttpRoute route, Map<String, String> properties) {
        this.bundle = bundle;
        this.route = route;
        this.properties = new HashMap<>(properties);
    }

    /** Serves the route on this listener instead of the previous one. */
    public synchronized void moveTo(String listener) {
        String previous = properties.put(HttpRoute.LISTENER, listener);
        if (registration == null || !listener.equals(previous)) {
            close();
            registration =
                    bundle.registerService(
                            HttpRoute.class, route, FrameworkUtil.asDictionary(properties));
        }
    }

    @Override
    public synchronized void close() {
        if (registration != null) {
            registration.unregister();
            registration = null;
        }
    }
}
