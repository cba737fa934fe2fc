package io.patchbay.testsupport;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.patchbay.testkit.TransportContract;
import io.patchbay.testsupport.RawHttpConnection.Response;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The base class of test clients for HTTP-based WAMP transports. Messages are sent as pipelined
 * requests on one HTTP connection; subclasses receive them on another.
 */
public abstract class HttpTransportClient implements TransportContract.Client {
    private static final int CLOSED = -1;
    private static final byte[] EMPTY_BODY = {};
    private static final Pattern TRANSPORT = Pattern.compile("\"transport\":\"([^\"]+)\"");

    /** The HTTP connection for receive requests. */
    protected final RawHttpConnection downstream;

    /** The path of the logical connection, without the trailing action such as {@code /send}. */
    protected final String path;

    private final RawHttpConnection upstream;
    private final LinkedBlockingQueue<Integer> statuses = new LinkedBlockingQueue<>();
    private int pendingRequests;

    /**
     * Opens a logical connection.
     *
     * @param base the base path of the transport
     * @param protocol the subprotocol to request
     */
    protected HttpTransportClient(SocketAddress address, String base, String protocol)
            throws IOException {
        downstream = new RawHttpConnection(address);
        upstream = new RawHttpConnection(address);
        Response opened = open(upstream, base, protocol);
        assertThat(opened.status()).as(opened.text()).isEqualTo(200);
        Matcher transport = TRANSPORT.matcher(opened.text());
        assertThat(transport.find()).as(opened.text()).isTrue();
        path = base + "/" + transport.group(1);
        Thread.ofVirtual().start(this::readResponses);
    }

    /**
     * Attaches to a logical connection that another client opened.
     *
     * @param path the path of that connection
     */
    protected HttpTransportClient(SocketAddress address, String path) throws IOException {
        this.downstream = new RawHttpConnection(address);
        this.upstream = new RawHttpConnection(address);
        this.path = path;
        Thread.ofVirtual().start(this::readResponses);
    }

    /** Sends an open request and returns the response without checking it. */
    public static Response open(
            RawHttpConnection http, String base, String protocol, String... headers)
            throws IOException {
        byte[] body = ("{\"protocols\":[\"" + protocol + "\"]}").getBytes(US_ASCII);
        return http.exchange("POST", base + "/open", body, headers);
    }

    private void readResponses() {
        try {
            while (true) {
                statuses.add(upstream.receive().status());
            }
        } catch (IOException e) {
            statuses.add(CLOSED);
        }
    }

    /** Sends a message without waiting for the response. */
    @Override
    public void send(byte[] message) throws IOException {
        pendingRequests++;
        upstream.send("POST", path + "/send", message);
    }

    /**
     * Waits for the response to the oldest pending request and returns its status, or -1 if the
     * HTTP connection has ended.
     */
    public int nextStatus() {
        try {
            pendingRequests--;
            Integer status = statuses.poll(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
            if (status == null) {
                throw new AssertionError("no response within " + Timeouts.WAIT);
            }
            if (status == CLOSED) {
                statuses.add(CLOSED); // for the other pending requests
            }
            return status;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void awaitClosed() {
        try {
            while (true) {
                receive();
            }
        } catch (SocketTimeoutException e) {
            throw new AssertionError("the connection is still open", e);
        } catch (IOException | UncheckedIOException closed) {
            // Expected.
        }
    }

    /** Closes both HTTP connections without sending a close request. */
    public void disconnect() throws IOException {
        upstream.close();
        downstream.close();
    }

    /** Waits for pending requests and then closes the logical connection. */
    @Override
    public void close() throws IOException {
        while (pendingRequests > 0) {
            nextStatus();
        }
        upstream.send("POST", path + "/close", EMPTY_BODY);
        pendingRequests++;
        nextStatus();
        disconnect();
    }
}
