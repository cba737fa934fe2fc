package io.patchbay.console;

import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.http.TargetUri;
import io.patchbay.api.transport.Transport;
import io.patchbay.support.reload.LiveSettings;

import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Mounts the console on an HTTP listener. Thread-safe. */
@Component(name = ConsoleComponent.PID, immediate = true)
public final class ConsoleComponent {
    static final String PID = "io.patchbay.console";

    private final LiveSettings<ConsoleSettings> settings =
            new LiveSettings<>(ConsoleSettings.class);
    private final BundleContext bundle;
    private final List<ServiceRegistration<HttpRoute>> registrations = new ArrayList<>();

    @Activate
    public ConsoleComponent(BundleContext bundle, Map<String, Object> properties) {
        this.bundle = bundle;
        mount(settings.load(properties));
    }

    @Modified
    void modified(Map<String, Object> properties) {
        settings.update(properties, this::mount);
    }

    private synchronized void mount(ConsoleSettings changed) {
        var console = new ConsoleRoute(page -> changed.webSocketUrl().or(() -> discoverUrl(page)));
        String listener = changed.listener();
        unmount();
        Map<String, String> onListener = Map.of(HttpRoute.LISTENER, listener);
        registrations.add(
                register(
                        console,
                        Map.of(HttpRoute.LISTENER, listener, HttpRoute.ENDPOINT, "console")));
        registrations.add(register(new ConsoleRoute.Redirect("/console"), onListener));
        // On other listeners, the root belongs to the application.
        if (listener.equals("admin")) {
            registrations.add(register(new ConsoleRoute.Redirect("/"), onListener));
        }
    }

    private ServiceRegistration<HttpRoute> register(HttpRoute route, Map<String, ?> properties) {
        return bundle.registerService(
                HttpRoute.class, route, FrameworkUtil.asDictionary(properties));
    }

    @Deactivate
    void deactivate() {
        settings.close();
        unmount();
    }

    private synchronized void unmount() {
        registrations.forEach(ServiceRegistration::unregister);
        registrations.clear();
    }

    /** Looks the listeners up on demand, because they depend on the routes of this component. */
    private Optional<URI> discoverUrl(TargetUri page) {
        // Browsers block ws:// on a secure page.
        String preferredScheme = page.scheme().equals("https") ? "wss" : "ws";
        try {
            return bundle.getServiceReferences(Transport.class, null).stream()
                    .flatMap(reference -> webSocketUrls(reference).stream())
                    .sorted()
                    .min(Comparator.comparing(url -> !url.getScheme().equals(preferredScheme)))
                    .flatMap(url -> withHost(url, page.host()));
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e); // impossible without a filter
        }
    }

    private List<URI> webSocketUrls(ServiceReference<Transport> reference) {
        Transport transport = bundle.getService(reference);
        try {
            Map<String, String> kinds = transport == null ? Map.of() : transport.urls();
            return kinds.entrySet().stream()
                    .filter(entry -> entry.getValue().equals("websocket"))
                    .flatMap(entry -> parseWebSocketUrl(entry.getKey()).stream())
                    .toList();
        } finally {
            bundle.ungetService(reference);
        }
    }

    /** Replaces a loopback address with the host through which the browser reaches the router. */
    static Optional<URI> withHost(URI url, String host) {
        return List.of("127.0.0.1", "[::1]").contains(url.getHost())
                ? parseWebSocketUrl(
                        url.getScheme() + "://" + host + ":" + url.getPort() + url.getRawPath())
                : Optional.of(url);
    }

    private static Optional<URI> parseWebSocketUrl(String text) {
        try {
            return Optional.of(new URI(text)).filter(ConsoleComponent::isWebSocketUrl);
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    /** Accepts only a well-formed host, because it becomes part of the Content-Security-Policy. */
    static boolean isWebSocketUrl(URI url) {
        return url.toString().matches("wss?://.+") && url.getHost() != null;
    }
}
