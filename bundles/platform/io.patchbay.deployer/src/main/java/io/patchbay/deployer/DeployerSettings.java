package io.patchbay.deployer;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.spi.deploy.RequiredPlugin;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The settings of the deployer. */
@SettingsFile(pid = DeployerComponent.PID)
@Description("Deployment of the jars in deploy/. See docs/guides/plugins.md.")
record DeployerSettings(
        @Setting(key = "timeout", byDefault = "20s", min = "1s", max = "1h")
                @Description(
                        "Time allowed for a bundle to start or stop. A new version that"
                                + " takes longer is rolled back.")
                Duration timeout,
        @Setting(key = "api.enabled", byDefault = "false")
                @Description(
                        "Whether the management API may install, remove and roll back jars,"
                                + " which runs arbitrary code in the router. Callers also need the"
                                + " permission `patchbay.deploy`.")
                boolean isApiEnabled,
        @Setting(key = "authorizers.required")
                @Description(
                        "Comma-separated symbolic names of the bundles without whose"
                                + " `Authorizer` the node refuses requests, even if their jars are"
                                + " missing.")
                List<String> requiredAuthorizers,
        @Setting(key = "interceptors.required")
                @Description(
                        "Comma-separated symbolic names of the bundles without whose"
                                + " `Interceptor` the node rejects calls and publications, even if"
                                + " their jars are missing.")
                List<String> requiredInterceptors) {

    Map<RequiredPlugin.Kind, List<String>> requiredPlugins() {
        return Map.of(
                RequiredPlugin.Kind.AUTHORIZER, requiredAuthorizers,
                RequiredPlugin.Kind.INTERCEPTOR, requiredInterceptors);
    }
}
