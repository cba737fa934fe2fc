package io.patchbay.bench.plugin;

import io.netty.channel.Channel;
import io.patchbay.wamp.Message;

import java.util.ArrayList;
import java.util.List;

/** Sessions with one subscription each. The methods block and must be called on one thread. */
final class Subscribers implements MemorySession.Script {
    static final String COMMON_TOPIC = "com.bench.all";

    private final Window window = new Window();
    private final List<MemorySession> sessions = new ArrayList<>();
    private final int users;

    /**
     * @param users the number of sessions that log in as {@link #username}; the rest are anonymous
     */
    Subscribers(int users) {
        this.users = users;
    }

    static String username(int index) {
        return "user" + index;
    }

    /** Opens sessions that each subscribe to their own topic. */
    void open(Channel server, int count, int ballastBytes) throws InterruptedException {
        for (int i = 0; i < count; i++) {
            window.begin();
            sessions.add(new MemorySession(server, sessions.size(), ballastBytes, this));
            sessions.getLast().open();
        }
        window.awaitAll();
    }

    /** Replaces each session's subscription with one to {@link #COMMON_TOPIC}. */
    void moveToCommonTopic() throws InterruptedException {
        for (MemorySession session : sessions) {
            window.begin();
            session.send("[34,2," + session.subscription + "]");
        }
        window.awaitAll();
    }

    /** Runs a task that publishes to {@link #COMMON_TOPIC}, and waits for all events. */
    void awaitEvents(Runnable publish) throws InterruptedException {
        window.expect(sessions.size());
        publish.run();
        window.awaitAll();
    }

    @Override
    public void onUpgraded(MemorySession session) {
        String login =
                session.index < users
                        ? ",\"authmethods\":[\"trust\"],\"authid\":\""
                                + username(session.index)
                                + "\""
                        : "";
        session.send("[1,\"realm1\",{\"roles\":{\"subscriber\":{}}" + login + "}]");
    }

    @Override
    public void onMessage(MemorySession session, int type, String[] fields) {
        switch (type) {
            case Message.WELCOME ->
                    session.send("[32,1,{},\"com.bench.idle." + session.index + "\"]");
            case Message.SUBSCRIBED -> {
                session.subscription = Long.parseLong(fields[2]);
                window.end();
            }
            case Message.UNSUBSCRIBED -> session.send("[32,3,{},\"" + COMMON_TOPIC + "\"]");
            case Message.EVENT -> window.end();
            default -> onFailure(String.join(",", fields));
        }
    }

    @Override
    public void onFailure(String reason) {
        window.fail(reason + ", with " + sessions.size() + " sessions");
    }
}
