package io.patchbay.itests.hotdeploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.HandshakeFailedException;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;
import io.patchbay.testsupport.Timeouts;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;

import java.net.ConnectException;
import java.util.Dictionary;
import java.util.Hashtable;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A probe that runs inside the framework. {@link HotDeployIT} runs each public method as a test.
 */
public final class HotDeployProbe {
    private static final String SECOND_LISTENER = "rawsocket-second";

    public void removingSerializerClosesAndRejectsRawSocketSessions(BundleContext context)
            throws Exception {
        var plugins = new Plugins(context);
        int port = plugins.port(Plugins.RAW_SOCKET_LISTENER);
        try (var unaffected = Client.overRawSocket(port, Format.JSON);
                var user = Client.overRawSocket(port, Format.CBOR)) {
            user.assertSelfCall();
            var removal = CompletableFuture.runAsync(() -> plugins.remove(Plugins.CBOR));
            user.expectDisconnect();
            removal.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);

            assertThat(handshakeErrorCode(() -> Client.overRawSocket(port, Format.CBOR)))
                    .isEqualTo(1);
            unaffected.assertSelfCall();

            plugins.add(Plugins.CBOR);
            try (var reconnected = Client.overRawSocket(port, Format.CBOR)) {
                reconnected.assertSelfCall();
            }
            unaffected.assertSelfCall();
        } finally {
            plugins.restore(Plugins.CBOR);
        }
    }

    public void removingSerializerClosesAndRejectsWebSocketSessions(BundleContext context)
            throws Exception {
        var plugins = new Plugins(context);
        int port = plugins.port(Plugins.WEB_SOCKET_LISTENER);
        try (var unaffected = Client.overWebSocket(port, Format.JSON);
                var user = Client.overWebSocket(port, Format.CBOR)) {
            user.assertSelfCall();
            var removal = CompletableFuture.runAsync(() -> plugins.remove(Plugins.CBOR));
            user.expectDisconnect();
            removal.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);

            assertThatThrownBy(() -> Client.overWebSocket(port, Format.CBOR))
                    .isInstanceOf(HandshakeFailedException.class);
            unaffected.assertSelfCall();

            plugins.add(Plugins.CBOR);
            try (var reconnected = Client.overWebSocket(port, Format.CBOR)) {
                reconnected.assertSelfCall();
            }
        } finally {
            plugins.restore(Plugins.CBOR);
        }
    }

    public void removingWebSocketClosesOnlyItsSessions(BundleContext context) throws Exception {
        var plugins = new Plugins(context);
        int webSocket = plugins.port(Plugins.WEB_SOCKET_LISTENER);
        int rawSocket = plugins.port(Plugins.RAW_SOCKET_LISTENER);
        assertTransportRemoval(
                plugins,
                Plugins.WEB_SOCKET,
                () -> Client.overWebSocket(webSocket, Format.JSON),
                Client.overRawSocket(rawSocket, Format.JSON));

        try (var reconnected =
                Client.overWebSocket(plugins.port(Plugins.WEB_SOCKET_LISTENER), Format.JSON)) {
            reconnected.assertSelfCall();
        }
    }

    public void removingRawSocketClosesOnlyItsListenerAndSessions(BundleContext context)
            throws Exception {
        var plugins = new Plugins(context);
        int webSocket = plugins.port(Plugins.WEB_SOCKET_LISTENER);
        int rawSocket = plugins.port(Plugins.RAW_SOCKET_LISTENER);
        assertTransportRemoval(
                plugins,
                Plugins.RAW_SOCKET,
                () -> Client.overRawSocket(rawSocket, Format.JSON),
                Client.overWebSocket(webSocket, Format.JSON));

        try (var reconnected =
                Client.overRawSocket(plugins.port(Plugins.RAW_SOCKET_LISTENER), Format.JSON)) {
            reconnected.assertSelfCall();
        }
    }

    private static void assertTransportRemoval(
            Plugins plugins, String name, Callable<Client> join, Client unaffected)
            throws Exception {
        try (Client user = join.call();
                unaffected) {
            user.assertSelfCall();
            var removal = CompletableFuture.runAsync(() -> plugins.remove(name));
            user.expectDisconnect();
            removal.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);

            // The HTTP port stays open while it serves any other route.
            assertThatThrownBy(join::call)
                    .isInstanceOfAny(ConnectException.class, HandshakeFailedException.class);
            unaffected.assertSelfCall();
            plugins.add(name);
            unaffected.assertSelfCall();
        } finally {
            plugins.restore(name);
        }
    }

    public void removingAuthMethodKeepsSessionsAndRejectsNewOnes(BundleContext context)
            throws Exception {
        var plugins = new Plugins(context);
        int port = plugins.port(Plugins.RAW_SOCKET_LISTENER);
        try (var user = Client.overRawSocket(port, Format.JSON)) {
            plugins.remove(Plugins.ANONYMOUS);

            try (var rejected =
                    Client.wrap(
                            RawSocketClientConnection.connect(port, Format.JSON), Format.JSON)) {
                rejected.hello();
                assertThat(rejected.expect(Wamp.ABORT).get(2))
                        .isEqualTo(Wamp.NO_MATCHING_AUTH_METHOD);
            }
            user.assertSelfCall();

            plugins.add(Plugins.ANONYMOUS);
            Client.overRawSocket(port, Format.JSON).close();
            user.assertSelfCall();
        } finally {
            plugins.restore(Plugins.ANONYMOUS);
        }
    }

    public void rebindsOnlyReconfiguredListener(BundleContext context) throws Exception {
        var plugins = new Plugins(context);
        int port = plugins.port(Plugins.RAW_SOCKET_LISTENER);
        Configuration configuration =
                plugins.service(ConfigurationAdmin.class)
                        .getFactoryConfiguration(Plugins.RAW_SOCKET, "second", "?");
        try (var unaffected = Client.overRawSocket(port, Format.JSON)) {
            configuration.update(properties("127.0.0.1"));
            int first = awaitNewPort(plugins, 0);
            try (var user = Client.overRawSocket(first, Format.JSON)) {
                configuration.update(properties("0.0.0.0"));
                user.expectDisconnect();
            }
            int second = awaitNewPort(plugins, first);
            Client.overRawSocket(second, Format.JSON).close();
            assertThatThrownBy(() -> Client.overRawSocket(first, Format.JSON))
                    .isInstanceOf(ConnectException.class);

            configuration.delete();
            await().until(() -> plugins.currentPort(SECOND_LISTENER) == 0);
            assertThat(plugins.port(Plugins.RAW_SOCKET_LISTENER)).isEqualTo(port);
            unaffected.assertSelfCall();
        }
    }

    private static Dictionary<String, Object> properties(String host) {
        return new Hashtable<>(Map.of("host", host, "port", "0"));
    }

    /** Waits until the second listener is bound to a different port, and returns that port. */
    private static int awaitNewPort(Plugins plugins, int previousPort) {
        return await().until(
                        () -> plugins.currentPort(SECOND_LISTENER),
                        port -> port != 0 && port != previousPort);
    }

    private static int handshakeErrorCode(ThrowingCallable attempt) {
        return catchThrowableOfType(HandshakeFailedException.class, attempt).code();
    }
}
