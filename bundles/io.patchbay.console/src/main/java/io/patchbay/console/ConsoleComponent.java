package io.patchbay.console;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.http.TargetUri;
import io.patchbay.api.transport.Transport;

import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Mounts the console on an HTTP listener. Thread-safe. */
@Component(name = ConsoleComponent.PID, immediate = true)
@Designate(ocd = ConsoleComponent.Config.class)
public final class ConsoleComponent {
    static final String PID = "io.patchbay.console";

    private static final Logger LOG = LoggerFactory.getLogger(ConsoleComponent.class);

    @ObjectClassDefinition(name = "Web console")
    @interface Config {
        @AttributeDefinition(
                description =
                        "HTTP listener that serves the console. It must also serve the admin"
                                + " API.")
        String listener() default "admin";

        @AttributeDefinition(
                description =
                        "URL to which the playground connects. If empty, it uses this router's"
                                + " WebSocket endpoint on the host in the browser's address bar.")
        String websocket_url() default "";
    }

    /** The validated configuration. */
    record Settings(String listener, Optional<URI> webSocketUrl) {
        static Settings of(Map<String, ?> properties) {
            ConfigReader config = ComponentConfig.read(PID, Config.class, properties);
            String listener = config.getString("listener");
            if (listener.isEmpty()) {
                throw config.invalid("listener", "the name of a listener");
            }
            String text = config.getString("websocket.url");
            Optional<URI> url = parseWebSocketUrl(text);
            if (url.isEmpty() && !text.isEmpty()) {
                throw config.invalid("websocket.url", "a ws:// or wss:// URL with a host");
            }
            return new Settings(listener, url);
        }
    }

    private final BundleContext bundle;
    private List<ServiceRegistration<HttpRoute>> registrations = List.of();

    @Activate
    public ConsoleComponent(BundleContext bundle, Map<String, Object> properties) {
        this.bundle = bundle;
        mount(Settings.of(properties));
    }

    /** Validates a configuration for {@code patchbay config check}. */
    static void checkConfiguration(Map<String, Object> properties, Path base) {
        Settings.of(properties);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        try {
            mount(Settings.of(properties));
        } catch (ConfigException e) {
            LOG.error("{}; keeping the previous configuration", e.getMessage());
        }
    }

    private synchronized void mount(Settings settings) {
        var console = new ConsoleRoute(page -> settings.webSocketUrl.or(() -> discoverUrl(page)));
        String listener = settings.listener;
        unmount();
        registrations =
                List.of(
                        register(
                                console,
                                Map.of(
                                        HttpRoute.LISTENER,
                                        listener,
                                        HttpRoute.ENDPOINT,
                                        "console")),
                        register(
                                new ConsoleRoute.Redirect(), Map.of(HttpRoute.LISTENER, listener)));
    }

    private ServiceRegistration<HttpRoute> register(HttpRoute route, Map<String, ?> properties) {
        return bundle.registerService(
                HttpRoute.class, route, FrameworkUtil.asDictionary(properties));
    }

    @Deactivate
    synchronized void unmount() {
        registrations.forEach(ServiceRegistration::unregister);
        registrations = List.of();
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

    /** Accepts only a well-formed host, because it becomes part of the Content-Security-Policy. */
    private static Optional<URI> parseWebSocketUrl(String text) {
        try {
            return Optional.of(new URI(text))
                    .filter(url -> text.matches("wss?://.+") && url.getHost() != null);
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }
}
