package io.patchbay.core.local;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.session.ClientInfo;
import io.patchbay.core.session.RouterHost;
import io.patchbay.spi.session.RawSession;
import io.patchbay.spi.session.RawSessionHandler;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.ToClient;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An in-process session with a message-level API. Confined to the session's event loop. */
final class LocalRawSession extends InProcessSession implements RawSession {
    private static final Logger LOG = LoggerFactory.getLogger(LocalRawSession.class);

    private final RawSessionHandler client;
    private int pauseCount;
    private boolean isClosed;

    LocalRawSession(
            RouterHost host,
            EventLoopExecutor loop,
            Realm realm,
            ClientInfo info,
            RawSessionHandler client) {
        super(host, loop, realm, info);
        this.client = client;
    }

    @Override
    public void send(Message.ToRouter message) {
        if (!isClosed) {
            route(message);
            session.queue().pauseInputIfCongested();
        }
    }

    /**
     * Passes a message to the handler. An exception closes this session instead of propagating to
     * the sender.
     */
    @Override
    public boolean send(ToClient message) {
        session.traffic().sent(countedBytes(message));
        try {
            client.receive(message);
        } catch (RuntimeException e) {
            session.loop().execute(() -> failed(e));
        }
        return true;
    }

    @Override
    public void drained() {
        session.queue().onDrained();
    }

    @Override
    public long pendingBytes() {
        return client.pendingBytes();
    }

    @Override
    public long writtenBytes() {
        return client.writtenBytes();
    }

    @Override
    public void pause() {
        if (pauseCount++ == 0) {
            client.setReading(false);
        }
    }

    @Override
    public void resume() {
        if (--pauseCount == 0) {
            client.setReading(true);
        }
    }

    @Override
    public void shutDown(Uri reason, Dict details) {
        end(reason.toString());
    }

    @Override
    public void failed(RuntimeException e) {
        PluginGuard.logFailure(
                LOG, "Closing in-process session " + id() + " after an internal error", null, e);
        end("internal router error");
    }

    @Override
    public void closeSlowConsumer() {
        end("the session was closed as a slow consumer");
    }

    private void end(String reason) {
        if (!isClosed) {
            close();
            client.ended(reason);
        }
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            member.end();
            releaseLoop();
        }
    }
}
