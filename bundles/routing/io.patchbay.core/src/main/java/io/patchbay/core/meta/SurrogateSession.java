package io.patchbay.core.meta;

import io.patchbay.api.session.Identity;
import io.patchbay.core.session.ClientInfo;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionOutput;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message.ToClient;
import io.patchbay.wamp.Uri;

import java.util.function.Consumer;

/**
 * A connectionless session that acts for a local or remote session, mainly in meta queries.
 * Confined to the event loop it is created for.
 */
public final class SurrogateSession implements SessionOutput {
    /** The identity with which one node acts on another. */
    public static final Identity NODE_IDENTITY =
            new Identity("node", Identity.TRUSTED, "cluster", "cluster", Dict.EMPTY);

    private final Consumer<ToClient> responseHandler;

    /**
     * @param responseHandler receives the single response
     */
    public SurrogateSession(Consumer<ToClient> responseHandler) {
        this.responseHandler = responseHandler;
    }

    /** Creates a surrogate with the ID, connection and event loop of another session. */
    static RouterSession open(
            RouterSession other, Identity identity, Consumer<ToClient> responseHandler) {
        ClientInfo client = ClientInfo.inProcess(other.id(), identity, other.connection());
        var output = new SurrogateSession(responseHandler);
        return new RouterSession(
                client, other.policy(), other.context(), other.loopState(), output);
    }

    @Override
    public boolean send(ToClient message) {
        responseHandler.accept(message);
        return true;
    }

    @Override
    public long pendingBytes() {
        return 0;
    }

    /** Does nothing, because there is no input stream to pause. */
    @Override
    public void pause() {}

    @Override
    public void resume() {}

    @Override
    public void shutDown(Uri reason, Dict details) {}

    @Override
    public void failed(RuntimeException e) {}

    @Override
    public void closeSlowConsumer() {}
}
