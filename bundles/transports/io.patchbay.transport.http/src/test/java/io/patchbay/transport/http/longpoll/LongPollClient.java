package io.patchbay.transport.http.longpoll;

import io.patchbay.testsupport.HttpTransportClient;
import io.patchbay.testsupport.RawHttpConnection.Response;

import java.io.IOException;
import java.net.SocketAddress;

/** A test client that polls for one message at a time. */
final class LongPollClient extends HttpTransportClient {
    static final String PATH = "/wamp/longpoll";

    LongPollClient(SocketAddress address, String protocol) throws IOException {
        super(address, PATH, protocol);
    }

    /** Sends a receive request without waiting for the response. */
    void startPoll() throws IOException {
        downstream.send("POST", path + "/receive", new byte[0]);
    }

    Response poll() throws IOException {
        startPoll();
        return downstream.receive();
    }

    @Override
    public byte[] receive() throws IOException {
        Response response = poll();
        while (response.status() == 204) {
            response = poll();
        }
        if (response.status() != 200) {
            throw new IOException(response.status() + " " + response.text());
        }
        return response.body();
    }

    String path() {
        return path;
    }
}
