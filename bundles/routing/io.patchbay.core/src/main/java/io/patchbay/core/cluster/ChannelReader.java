package io.patchbay.core.cluster;

import static io.patchbay.core.meta.SurrogateSession.NODE_IDENTITY;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.core.dealer.CallErrors;
import io.patchbay.core.dealer.DealerSession;
import io.patchbay.core.meta.SurrogateSession;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.remote.RouteDigest;
import io.patchbay.core.remote.RouteEntry;
import io.patchbay.core.session.ClientInfo;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionContext;
import io.patchbay.spi.cluster.UnknownData;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.codec.MessageCodec;
import io.patchbay.wamp.codec.ProtocolViolationException;
import io.patchbay.wamp.format.ByteArrayAccess;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.ValueReader;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Decodes and dispatches frames from a peer, each of which starts with a {@link FrameType} byte.
 * Confined to the connection's event loop.
 */
final class ChannelReader {

    private final PeerChannel channel;

    private final SymbolTable symbols;
    private final RemoteCallers remoteCallers;

    ChannelReader(PeerChannel channel, SymbolTable symbols) {
        this.channel = channel;
        this.symbols = symbols;
        this.remoteCallers = new RemoteCallers(channel);
    }

    /**
     * Handles one frame. Symbol definitions are always recorded; updates for unknown realms are
     * ignored.
     */
    void read(byte[] data, int offset, int length) {
        int frameType = data[offset];
        ByteBuffer body = ByteBuffer.wrap(data, offset + 1, length - 1);
        switch (frameType) {
            case FrameType.INIT -> channel.onInit(new String(data, offset + 1, length - 1, UTF_8));
            case FrameType.SYMBOL ->
                    symbols.addInbound(new String(data, offset + 1, length - 1, UTF_8));
            case FrameType.MESSAGE,
                    FrameType.EVENT,
                    FrameType.QUERY,
                    FrameType.QUERY_RESULT,
                    FrameType.CALLER_OPEN,
                    FrameType.CALL_REJECTED ->
                    readSessionFrame(frameType, data, offset, length);
            case FrameType.CALLER_CLOSE -> {
                body.getInt(); // the realm
                remoteCallers.remove(body.getLong());
                skipRest(body);
            }
            case FrameType.RESUME -> {
                body.getInt(); // the realm, which may have been deleted since the PAUSE
                resume(body.getLong());
                skipRest(body);
            }
            case FrameType.CALLER_IDLE -> {
                channel.onCallerIdle(body.getLong(), body.getLong());
                skipRest(body);
            }
            case FrameType.SYNC_COMPLETE -> {
                channel.onSyncComplete(body.getLong());
                skipRest(body);
            }
            case FrameType.SYNC_BARRIER -> {
                channel.advertiser.onSyncBarrier();
                skipRest(body);
            }
            case FrameType.RETAINED_FETCH -> {
                Uri realm = symbols.resolve(body.getInt());
                channel.retainedEvents.onFetch(realm, RetainedVersionCodec.readTopics(body));
                skipRest(body);
            }
            case FrameType.RETAINED_OFFER -> {
                Uri realm = symbols.resolve(body.getInt());
                channel.retainedEvents.onOffer(realm, RetainedVersionCodec.readVersions(body));
                skipRest(body);
            }
            case FrameType.ROUTE_MARK -> {
                long change = body.getLong();
                channel.protocol.host.clock().observe(body.getLong());
                channel.writer.sendNumbers(FrameType.ROUTE_ACK, change);
                skipRest(body);
            }
            case FrameType.ROUTE_ACK -> {
                long change = body.getLong();
                channel.advertiser.acknowledgements.onAcknowledged(change);
                channel.recovery.onAcknowledged(change);
                skipRest(body);
            }
            case FrameType.ROUTES_SAVED -> {
                channel.recovery.onPeerHasRoutes();
                skipRest(body);
            }
            case FrameType.ROUTES_RESUMED -> {
                channel.recovery.onPeerAnswered(body.getLong() == 1);
                skipRest(body);
            }
            case FrameType.ROUTE_UPDATE,
                    FrameType.PAUSE,
                    FrameType.SYNC_REQUEST,
                    FrameType.ROUTE_DIGEST,
                    FrameType.RETAINED_DIGEST -> {
                Realm realm = channel.protocol.realm(symbols.resolve(body.getInt()));
                if (frameType == FrameType.SYNC_REQUEST) {
                    body.getLong(); // no session
                    channel.advertiser.onSyncRequest(realm);
                    skipRest(body);
                } else if (realm != null) {
                    readRealmFrame(frameType, realm, body);
                    skipRest(body);
                }
            }
            default -> channel.connection.onSkipped(UnknownData.MESSAGE);
        }
    }

    private void skipRest(ByteBuffer body) {
        if (body.hasRemaining()) {
            onFieldSkipped();
        }
    }

    private void onFieldSkipped() {
        channel.connection.onSkipped(UnknownData.FIELD);
    }

    private void readRealmFrame(int frameType, Realm realm, ByteBuffer body) {
        switch (frameType) {
            case FrameType.ROUTE_UPDATE -> {
                PeerRealm remoteRealm = channel.peerNode.remoteRealm(realm);
                // A summary takes less than twice the size of the encoded routes.
                channel.protocol.peerNodes.outages.makeRoom(
                        channel.protocol.host.memory().remoteRoutes(), 2L * body.remaining());
                RouteEntryCodec.read(
                        body, route -> applyRouteUpdate(remoteRealm, route), this::onFieldSkipped);
            }
            case FrameType.ROUTE_DIGEST -> {
                var digest = new RouteDigest.Snapshot(body.getLong(), body.getLong());
                channel.antiEntropy.check(channel.peerNode.remoteRealm(realm), digest);
            }
            case FrameType.RETAINED_DIGEST ->
                    channel.retainedEvents.onDigest(realm, body.getLong());
            default -> pause(realm, body.getLong());
        }
    }

    private void applyRouteUpdate(PeerRealm remoteRealm, RouteEntry route) {
        if (route.isRegistration()) {
            channel.protocol.host.clock().observe(route.registeredMicros());
        }
        if (!remoteRealm.apply(route)) {
            channel.counters().routesRejected.increment();
        }
    }

    private void pause(Realm realm, long id) {
        RemoteCallerSession remoteCaller = remoteCallers.get(id);
        RouterSession session = realm.session(id);
        if (remoteCaller != null) {
            remoteCaller.setPaused(true);
        } else if (session != null) {
            channel.flow.pause(session);
        }
    }

    private void resume(long id) {
        RemoteCallerSession remoteCaller = remoteCallers.get(id);
        if (remoteCaller != null) {
            remoteCaller.setPaused(false);
        } else {
            channel.flow.resume(id);
        }
    }

    private void readSessionFrame(int frameType, byte[] data, int offset, int length) {
        Uri serializer = symbols.resolve(ByteArrayAccess.getShort(data, offset + 1));
        Uri realmUri = symbols.resolve(ByteArrayAccess.getInt(data, offset + 3));
        long session = ByteArrayAccess.getLong(data, offset + 7);
        Format format = serializer(serializer.toString());
        Realm realm = channel.protocol.realm(realmUri);
        int bodyOffset = offset + ChannelWriter.HEADER_BYTES;
        int bodyLength = length - ChannelWriter.HEADER_BYTES;
        if (frameType == FrameType.CALLER_OPEN) {
            if (realm != null) {
                ValueReader body = format.newReader();
                body.reset(data, bodyOffset, bodyLength);
                Dict details = Dict.of(body.readMap(new DecodeBudget()));
                RemoteCallerSession known = remoteCallers.get(session);
                if (known == null) {
                    remoteCallers.add(RemoteCallerSession.open(channel, realm, session, details));
                } else if (!known.isRefused) {
                    known.session.renew(RemoteCallerSession.identity(details));
                }
            }
            return;
        }
        Message message =
                channel.loopState.codecs().of(format).decodeTrusted(data, bodyOffset, bodyLength);
        if (frameType == FrameType.QUERY_RESULT) {
            channel.pendingQueries.onResponse(message);
        } else if (realm == null) {
            rejectUnknownRealm(frameType, realmUri, session, message);
        } else if (frameType == FrameType.EVENT) {
            var publisher = new RemoteFlowControl(channel, realm, session);
            var event = (Message.Publish) message;
            if (!channel.remoteSenders.tryDispatch(publisher, event)) {
                byte[] encoded = Arrays.copyOfRange(data, bodyOffset, bodyOffset + bodyLength);
                MessageCodec codec = channel.loopState.codecs().of(format);
                channel.remoteSenders.queue(
                        publisher,
                        event,
                        encoded.length,
                        () -> (Message.Publish) codec.decodeTrusted(encoded, 0, encoded.length));
            }
        } else if (frameType == FrameType.QUERY) {
            Runnable query = () -> handleQuery(realm, session, (Message.Call) message);
            channel.loopState.incrementalTasks().runInTurn(realm.uri(), query);
        } else if (frameType == FrameType.CALL_REJECTED) {
            onCallRejected(realm, (Message.Error) message);
        } else {
            handle(realm, session, message);
        }
    }

    private Format serializer(String name) {
        Format found = channel.protocol.host.serializer(name);
        if (found == null) {
            throw new ProtocolViolationException("serializer " + name + " is no longer available");
        }
        return found;
    }

    /** Replies with ERROR to a call or query for a realm that no longer exists on this node. */
    private void rejectUnknownRealm(int frameType, Uri realm, long session, Message message) {
        if (message instanceof Message.Call call) {
            int replyType =
                    frameType == FrameType.QUERY ? FrameType.QUERY_RESULT : FrameType.MESSAGE;
            String text = "the realm no longer exists on the node that received the call";
            var error = CallErrors.of(call.request(), WampError.NO_SUCH_PROCEDURE, text);
            channel.writer.send(replyType, realm, session, error);
        }
    }

    private void handleQuery(Realm realm, long session, Message.Call query) {
        long request = query.request();
        Consumer<Message.ToClient> reply =
                response -> channel.answer(realm, session, request, response);
        var client = ClientInfo.inProcess(session, NODE_IDENTITY, channel.connection.info());
        SessionContext context = channel.protocol.host;
        var output = new SurrogateSession(reply);
        var surrogate =
                new RouterSession(client, realm.policy(), context, channel.loopState, output);
        if (!realm.meta().handleNodeQuery(surrogate, query)) {
            channel.connection.onSkipped(UnknownData.MESSAGE);
        }
    }

    private void handle(Realm realm, long session, Message message) {
        switch (message) {
            case Message.Publish m when m.topic().equals(EventGaps.TOPIC) ->
                    channel.remoteSenders.publishGap(realm, (Message.Publish) m.detach());
            case Message.Publish m -> { // a retained event to synchronize
                var publisher = new RemoteFlowControl(channel, realm, session);
                realm.broker().receive(channel.counters(), publisher, m, channel.index == 0);
            }
            case Message.Call m -> {
                RemoteCallerSession caller = remoteCaller(session);
                caller.receivedCalls++;
                if (caller.isRefused) {
                    caller.refuse(m);
                } else {
                    realm.dealer().receive(caller.dealerSession, m);
                }
            }
            case Message.Cancel m -> realm.dealer().receive(remoteCaller(session).dealerSession, m);
            case Message.Result m -> {
                DealerSession proxy = findAwaitingProxy(realm, m.request());
                if (proxy != null) {
                    var response = new Message.Yield(m.request(), m.details(), m.payload());
                    realm.dealer().yield(proxy, response);
                }
            }
            case Message.Error m -> {
                DealerSession proxy = findAwaitingProxy(realm, m.request());
                if (proxy != null) {
                    realm.dealer().fail(proxy, m);
                }
            }
            default ->
                    throw new ProtocolViolationException(
                            "unexpected message type " + message.type() + " on a routing channel");
        }
    }

    private void onCallRejected(Realm realm, Message.Error rejection) {
        DealerSession proxy = findAwaitingProxy(realm, rejection.request());
        if (proxy != null) {
            realm.dealer().onCallReturned(proxy, rejection);
        }
    }

    private RemoteCallerSession remoteCaller(long session) {
        RemoteCallerSession remoteCaller = remoteCallers.get(session);
        if (remoteCaller == null) {
            throw new ProtocolViolationException("unknown remote caller session " + session);
        }
        return remoteCaller;
    }

    /**
     * Returns the proxy session that forwarded the call, or {@code null} if no response is
     * expected.
     */
    private @Nullable DealerSession findAwaitingProxy(Realm realm, long request) {
        PeerForwardingSession proxy = channel.peerNode.remoteRealm(realm).proxyAt(channel.index);
        return proxy == null || !proxy.dealerSession().invocations().expectsResponse(request)
                ? null
                : proxy.dealerSession();
    }

    /** Fails the pending calls of the peer's callers and interrupts their callees. */
    void abortCalls() {
        remoteCallers.abortCalls();
    }

    /** Releases all remote caller sessions after the peer has disconnected. */
    void close() {
        remoteCallers.close();
    }
}
