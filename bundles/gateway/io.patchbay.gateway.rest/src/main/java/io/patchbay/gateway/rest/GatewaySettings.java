package io.patchbay.gateway.rest;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsCheck;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.api.gateway.GatewayActionHandler;
import io.patchbay.gateway.rest.action.ForwardAction;
import io.patchbay.gateway.rest.action.StaticAction;
import io.patchbay.gateway.rest.action.UpstreamHealth;
import io.patchbay.gateway.rest.action.WampCallAction;
import io.patchbay.gateway.rest.action.WampPublishAction;
import io.patchbay.gateway.rest.spec.ApiCompiler;
import io.patchbay.gateway.rest.spec.UnknownActionException;
import io.patchbay.support.reload.FileReloader;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/** The settings of the API gateway. */
@SettingsFile(pid = GatewayConfiguration.PID)
@Description("The API gateway. See docs/guides/gateway.md.")
public record GatewaySettings(
        @Setting(key = "apis.file", byDefault = GatewaySettings.DEFAULT_APIS_FILE)
                @Description("File with API specifications. It is reloaded when it changes.")
                Path apisFile,
        @Setting(key = "forward.hosts")
                @Description(
                        "Comma-separated hosts that the `forward` action may reach, with"
                                + " wildcards such as `*.example.com`. If empty, any constant host in"
                                + " an API specification is allowed.")
                List<String> forwardHosts,
        @Setting(key = "session.cache.ttl", byDefault = "30s", max = "1h")
                @Description(
                        "Time for which a login is reused for requests with the same"
                                + " credentials; at most 1s for tickets and tokens. 0 authenticates"
                                + " every request.")
                Duration sessionTtl,
        @Setting(key = "listener", byDefault = "public")
                @Description("Comma-separated HTTP listeners that serve the APIs.")
                List<String> listeners)
        implements SettingsCheck {

    static final String DEFAULT_APIS_FILE = "etc/apis.json";

    /** Throws a {@link ConfigException} if the API file is absent and is not the default. */
    void requireApisFile(Path base) {
        if (!apisFile.normalize().equals(base.resolve(DEFAULT_APIS_FILE).normalize())) {
            FileReloader.requireExists(apisFile, "apis.file");
        }
    }

    @Override
    public List<String> check(Path base) {
        requireApisFile(base);
        var forward =
                new ForwardAction(
                        forwardHosts,
                        new UpstreamHealth(),
                        (client, request) -> {
                            throw new UnsupportedOperationException();
                        });
        var actions = new HashMap<String, GatewayActionHandler>();
        for (GatewayActionHandler action :
                List.of(
                        new WampCallAction(),
                        new WampPublishAction(),
                        new StaticAction(),
                        forward)) {
            actions.put(action.name(), action);
        }
        var warnings = new ArrayList<String>();
        FileReloader.validate(
                apisFile,
                file -> {
                    for (ConfigReader spec : ApiFileLoader.readSpecs(file, Long.MAX_VALUE)) {
                        try {
                            ApiFileLoader.compile(spec, new ApiCompiler(actions, () -> 1)::compile);
                        } catch (UnknownActionException e) {
                            warnings.add(
                                    file
                                            + ": "
                                            + e.getMessage()
                                            + ", unless a plug-in provides this action type");
                        }
                    }
                });
        return warnings;
    }
}
