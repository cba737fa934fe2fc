package io.patchbay.bench;

import io.netty.channel.Channel;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The clients connected to the relay. Confined to the relay's single event loop. */
final class RelayPeers {
    private final Map<Integer, Channel> callers = new HashMap<>();
    private final List<Channel> callees = new ArrayList<>();
    private final List<Channel> subscribers = new ArrayList<>();
    private int lastCallerId;
    private int roundRobinIndex;

    /** Adds a caller and returns its ID. */
    int addCaller(Channel channel) {
        callers.put(++lastCallerId, channel);
        return lastCallerId;
    }

    void addCallee(Channel channel) {
        callees.add(channel);
    }

    void addSubscriber(Channel channel) {
        subscribers.add(channel);
    }

    List<Channel> subscribers() {
        return subscribers;
    }

    void remove(int callerId, Channel channel) {
        callers.remove(callerId);
        callees.remove(channel);
        subscribers.remove(channel);
    }

    @Nullable Channel caller(int callerId) {
        return callers.get(callerId);
    }

    /** Returns the next callee in round-robin order, or {@code null} if there is none. */
    @Nullable Channel nextCallee() {
        int count = callees.size();
        return count == 0 ? null : callees.get(Math.floorMod(roundRobinIndex++, count));
    }
}
