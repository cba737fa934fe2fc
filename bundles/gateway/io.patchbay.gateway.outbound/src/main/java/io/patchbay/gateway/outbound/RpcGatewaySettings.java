package io.patchbay.gateway.outbound;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsCheck;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.support.spec.DottedKeys;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The HTTP services that a file declares. */
@SettingsFile(pid = RpcGateway.PID)
@Description("HTTP services that answer calls. Management calls can also create" + " services.")
record RpcGatewaySettings(
        @Setting(key = "services.*")
                @Description(
                        "The settings of each service, such as `services.billing.base_url ="
                                + " https://billing.example.com`. See docs/guides/rpc-gateway.md.")
                Map<String, String> keys)
        implements SettingsCheck {

    /** Returns the specifications by name. */
    static Map<String, Object> toDocuments(Map<String, String> keys) {
        return DottedKeys.toTree(keys, "");
    }

    @Override
    public List<String> check(Path base) {
        RpcGateway.newRepository()
                .parseAll(RpcGateway.PID + ".cfg", "services.", toDocuments(keys));
        return List.of();
    }
}
