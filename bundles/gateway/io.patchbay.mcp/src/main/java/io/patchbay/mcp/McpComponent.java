package io.patchbay.mcp;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.contract.Catalog;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.session.LocalSessions;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Dictionary;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;

/** Mounts one MCP endpoint per factory configuration. A changed file ends its sessions. */
@Component(
        name = McpComponent.PID,
        configurationPid = McpComponent.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        immediate = true,
        service = {})
public final class McpComponent {
    static final String PID = "io.patchbay.mcp";

    private static final Logger LOG = LoggerFactory.getLogger(McpComponent.class);

    private final BundleContext bundle;
    private final LocalSessions sessions;
    private final Catalog catalog;
    private final List<ServiceRegistration<?>> registrations = new ArrayList<>();
    private @Nullable McpEndpoint endpoint;

    @Activate
    public McpComponent(
            BundleContext bundle, @Reference LocalSessions sessions, @Reference Catalog catalog) {
        this.bundle = bundle;
        this.sessions = sessions;
        this.catalog = catalog;
    }

    @Activate
    synchronized void start(Map<String, Object> properties) {
        mount(SettingsBinder.bind(McpSettings.class, properties), properties);
    }

    @Modified
    synchronized void modified(Map<String, Object> properties) {
        McpSettings settings;
        try {
            settings = SettingsBinder.bind(McpSettings.class, properties);
        } catch (ConfigException e) {
            LOG.error("{}; keeping the previous configuration", e.getMessage());
            return;
        }
        stop();
        mount(settings, properties);
    }

    private void mount(McpSettings settings, Map<String, Object> properties) {
        McpJson.warmUp();
        var metrics = new McpMetrics(ComponentConfig.instanceName(PID, properties));
        var version = bundle.getBundle().getVersion().toString();
        var mounted = new McpEndpoint(settings, sessions, catalog, metrics, version);
        endpoint = mounted;
        Dictionary<String, Object> route = new Hashtable<>();
        route.put(HttpRoute.LISTENER, settings.listener());
        registrations.add(bundle.registerService(HttpRoute.class, mounted.resource(), route));
        route.put(HttpRoute.ENDPOINT, "MCP");
        registrations.add(bundle.registerService(HttpRoute.class, mounted, route));
        registrations.add(bundle.registerService(MetricSource.class, metrics, null));
    }

    @Deactivate
    synchronized void stop() {
        registrations.forEach(ServiceRegistration::unregister);
        registrations.clear();
        if (endpoint != null) {
            endpoint.close();
            endpoint = null;
        }
    }
}
