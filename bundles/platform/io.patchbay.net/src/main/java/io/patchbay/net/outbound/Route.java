package io.patchbay.net.outbound;

import io.netty.channel.ConnectTimeoutException;
import io.patchbay.api.outbound.OutboundException;
import io.patchbay.api.outbound.OutboundException.Reason;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * The way to a server. Connections with equal routes are interchangeable, so those with a replaced
 * certificate or proxy are not reused.
 *
 * @param host a name or an address, without brackets
 * @param trust the accepted certificates, or null for plain text
 * @param isTunneled whether a proxy is asked for a tunnel, instead of receiving HTTP requests
 */
record Route(
        String host,
        int port,
        @Nullable Trust trust,
        ClientTls tls,
        @Nullable HttpProxy proxy,
        boolean isTunneled) {
    /** Keeps the time for one address usable if a name has many. */
    private static final int MAX_TIMEOUT_SHARES = 4;

    Route {
        host = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    /** Returns the addresses of the proxy, or else of the server. Blocks. */
    List<InetSocketAddress> resolve() throws UnknownHostException {
        return Stream.of(InetAddress.getAllByName(proxy == null ? host : proxy.host()))
                .map(address -> new InetSocketAddress(address, proxy == null ? port : proxy.port()))
                .toList();
    }

    HttpProxy.@Nullable Tunnel newTunnel() {
        return proxy != null && isTunneled ? new HttpProxy.Tunnel(proxy) : null;
    }

    /** Returns null for plain text. May block. */
    @Nullable SSLEngine newEngine() {
        if (trust == null) {
            return null;
        }
        SSLEngine engine = tls.context(trust).createSSLEngine(host, port);
        engine.setUseClientMode(true);
        engine.setSSLParameters(verifyingHost(engine.getSSLParameters()));
        return engine;
    }

    private SSLParameters verifyingHost(SSLParameters parameters) {
        parameters.setEndpointIdentificationAlgorithm(trust == Trust.ANY ? null : "HTTPS");
        return parameters;
    }

    /** The blocking counterpart of {@link ChannelConnector}. */
    Socket connect(Supplier<Socket> sockets, Duration timeout) throws OutboundException {
        try {
            Socket socket = dial(sockets, resolve(), timeout);
            socket.setSoTimeout((int) timeout.toMillis());
            HttpProxy.Tunnel tunnel = newTunnel();
            if (tunnel != null) {
                socket.getOutputStream().write(tunnel.request(host, port));
                while (!tunnel.accept(socket.getInputStream().read())) {
                    // Reading ahead would consume what the server sends.
                }
            }
            Socket connected = trust == null ? socket : handshake(socket, trust, timeout);
            connected.setSoTimeout(0);
            return connected;
        } catch (IOException | RuntimeException e) {
            throw unreachable(e, timeout);
        }
    }

    private static Socket dial(
            Supplier<Socket> sockets, List<InetSocketAddress> addresses, Duration timeout)
            throws IOException {
        for (int index = 0; ; index++) {
            Socket socket = sockets.get();
            try {
                socket.connect(
                        addresses.get(index),
                        (int)
                                Math.max(
                                        1,
                                        timeoutOfAddress(index, addresses.size(), timeout)
                                                .toMillis()));
                return socket;
            } catch (IOException e) {
                socket.close();
                if (index == addresses.size() - 1) {
                    throw e;
                }
            }
        }
    }

    /** Divides the timeout between the addresses of a name, so that a silent one leaves time. */
    static Duration timeoutOfAddress(int index, int count, Duration timeout) {
        return index == count - 1
                ? timeout
                : timeout.dividedBy(Math.min(count, MAX_TIMEOUT_SHARES));
    }

    private Socket handshake(Socket socket, Trust accepted, Duration timeout) throws IOException {
        var secure =
                (SSLSocket)
                        tls.context(accepted)
                                .getSocketFactory()
                                .createSocket(socket, host, port, true);
        secure.setSSLParameters(verifyingHost(secure.getSSLParameters()));
        try {
            secure.startHandshake();
            return secure;
        } catch (SocketTimeoutException e) {
            throw handshakeTimedOut(timeout);
        } catch (IOException e) {
            throw tls.explain(e, true);
        }
    }

    /** Names the cause of a failure before the TLS handshake. */
    OutboundException unreachable(Throwable failure, Duration timeout) {
        if (failure instanceof OutboundException known) {
            return known;
        }
        boolean isTimeout =
                failure instanceof ConnectTimeoutException
                        || failure instanceof SocketTimeoutException;
        String problem =
                switch (failure) {
                    case UnknownHostException unused -> "unknown host";
                    case Throwable unused when isTimeout ->
                            "timed out after " + timeout.toMillis() + " ms";
                    default -> String.valueOf(failure.getMessage());
                };
        if (proxy != null) {
            return proxy.failure(problem);
        }
        return new OutboundException(
                isTimeout ? Reason.CONNECT_TIMEOUT : Reason.UNREACHABLE,
                "cannot connect to %s:%d: %s".formatted(host, port, problem),
                failure,
                true);
    }

    OutboundException handshakeTimedOut(Duration timeout) {
        String message =
                "the TLS handshake timed out after %d ms; check that the port uses TLS"
                        .formatted(timeout.toMillis());
        return new OutboundException(Reason.CONNECT_TIMEOUT, message, null, true);
    }
}
