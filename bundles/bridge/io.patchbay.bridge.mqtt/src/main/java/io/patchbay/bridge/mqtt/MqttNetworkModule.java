package io.patchbay.bridge.mqtt;

import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/**
 * Connects the Paho client of either MQTT version to a transport, and supervises Paho's reader and
 * writer threads. Paho itself does not notice when one of them dies of an unchecked exception.
 *
 * <p>Reads block until the first write, because Paho leaks a thread if the connection fails while
 * it is still starting its threads. This is safe because a broker never sends first.
 */
final class MqttNetworkModule
        implements org.eclipse.paho.client.mqttv3.internal.NetworkModule,
                org.eclipse.paho.mqttv5.client.internal.NetworkModule {
    /** Each of Paho's threads keeps a direct buffer as large as its largest read or write. */
    static final int MAX_TRANSFER_BYTES = 16 << 10;

    private final MqttEndpoint endpoint;
    private final SocketTransport transport;
    private final Thread.UncaughtExceptionHandler supervisor;
    private final CountDownLatch firstWrite = new CountDownLatch(1);
    final BatchingOutputStream output;
    final InboundPacketStream input;
    private volatile boolean hasConnected;

    /**
     * Creates a module that is not connected yet.
     *
     * @param onThreadFailure runs on a Paho thread that is terminating with an exception
     */
    MqttNetworkModule(
            MqttBrokerSettings broker,
            MqttEndpoint endpoint,
            InboundPacketStream input,
            Consumer<Throwable> onThreadFailure) {
        this.endpoint = endpoint;
        this.transport = new SocketTransport(endpoint, broker.client());
        this.input = input;
        this.supervisor = (thread, failure) -> onThreadFailure.accept(failure);
        this.output = new BatchingOutputStream(this::onWritten);
    }

    @Override
    public void start() throws IOException {
        transport.connect();
        hasConnected = true;
    }

    /** Returns whether the transport was established, even if it has been closed since. */
    boolean hasConnected() {
        return hasConnected;
    }

    /** The first write is CONNECT, on the writer thread. Later ones may be on other threads. */
    private void onWritten() {
        if (firstWrite.getCount() > 0) {
            Thread.currentThread().setUncaughtExceptionHandler(supervisor);
            firstWrite.countDown();
        }
    }

    @Override
    public InputStream getInputStream() throws IOException {
        input.attach(
                new BufferedInputStream(
                        new FilterInputStream(transport.input()) {
                            @Override
                            public int read(byte[] bytes, int offset, int length)
                                    throws IOException {
                                awaitFirstWrite();
                                Thread.currentThread().setUncaughtExceptionHandler(supervisor);
                                return super.read(bytes, offset, length);
                            }

                            /** Avoids a system call after each read of the buffered stream. */
                            @Override
                            public int available() {
                                return 0;
                            }
                        }));
        return input;
    }

    private void awaitFirstWrite() throws IOException {
        try {
            firstWrite.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        output.attach(transport.output());
        return output;
    }

    /** Closes the transport in any state. Paho then cleans up as after a lost connection. */
    @Override
    public void stop() {
        transport.close();
        input.close();
        output.endBatch();
        firstWrite.countDown();
    }

    @Override
    public String getServerURI() {
        return endpoint.toString();
    }
}
