package plugin_package;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.testkit.AuthMethodContract;
import io.patchbay.testkit.TestClient;
import io.patchbay.testkit.TestPrincipal;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.HexFormat;
import java.util.Map;

class PluginNameAuthTest extends AuthMethodContract {
    private final PluginNameAuth method =
            new PluginNameAuth(
                    Map.of(
                            "key.joe@realm1", digest("key of joe"),
                            "key.ann@realm1", digest("key of ann"),
                            "key.bob@realm2", digest("key of joe")));

    private static String digest(String key) {
        return HexFormat.of().formatHex(PluginNameAuth.sha256(key));
    }

    @Override
    protected AuthMethod method() {
        return method;
    }

    @Override
    protected String name() {
        return "plugin-name";
    }

    @Override
    protected TestPrincipal user() {
        return TestPrincipal.named("joe");
    }

    @Override
    protected TestPrincipal userWithOtherCredentials() {
        return TestPrincipal.named("ann");
    }

    /** Bob's key is for another realm. */
    @Override
    protected TestPrincipal userWithoutCredentials() {
        return TestPrincipal.named("bob");
    }

    @Override
    protected AuthResponse respond(Dict challenge) {
        return new AuthResponse("key of joe", Dict.EMPTY);
    }

    @Test
    void rejectsKeyAfterItIsRemoved() {
        method.reconfigure(Map.of());
        AuthExchange exchange = begin(user());

        assertThat(outcome(exchange, respond(challenge(exchange))))
                .isEqualTo(new AuthOutcome.Rejected());
    }

    @Test
    void isNotOfferedOnUnencryptedRemoteConnection() throws Exception {
        var remote = TestClient.from(InetAddress.getByName("192.0.2.1"));

        assertThat(method.supports(Uri.of("realm1"), remote)).isFalse();
        assertThat(method.supports(Uri.of("realm1"), TestClient.local())).isTrue();
    }
}
