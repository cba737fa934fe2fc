package io.patchbay.itests.chaos;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps members in one topic on all nodes, each of which follows the list. Some keep reconnecting.
 * The others stay as long as their node, so their lists are built from the changes of all faults.
 */
final class PresenceWorkload implements AutoCloseable {
    private static final String TOPIC = "com.chaos.room";
    private static final Duration PAUSE = Duration.ofMillis(300);

    /** Longer than a read waits for changes. */
    private static final int READ_TIMEOUT_MS = 30_000;

    private final List<Member> members = new ArrayList<>();
    private final List<Member> visitors = new ArrayList<>();
    private final Workers threads = new Workers();

    PresenceWorkload(List<InetSocketAddress> nodes) {
        for (InetSocketAddress node : nodes) {
            members.add(new Member(node));
            visitors.add(new Member(node));
        }
        members.addAll(visitors);
        members.forEach(member -> threads.start(PAUSE, member::enterAndFollow));
    }

    /** Disconnects visitors until the workers stop. */
    void start(Workers workers) {
        workers.start(
                PAUSE.multipliedBy(2),
                () ->
                        visitors.get(ThreadLocalRandom.current().nextInt(visitors.size()))
                                .disconnect());
    }

    /** Describes a list that differs from the existing sessions, or returns an empty string. */
    String findInconsistency() {
        var expected = new ArrayList<Long>();
        for (Member member : members) {
            Client client = member.client;
            if (client == null) {
                return member.node + ": a member is not connected";
            }
            expected.add(client.session());
        }
        expected.sort(null);
        for (Member member : members) {
            List<Long> listed = member.listedSessions;
            if (!listed.equals(expected)) {
                return "%s: presence lists %s, expected %s"
                        .formatted(member.node, listed, expected);
            }
        }
        return "";
    }

    @Override
    public void close() {
        threads.close();
        members.forEach(Member::disconnect);
    }

    private static final class Member {
        final InetSocketAddress node;

        /** Null while disconnected. */
        volatile Client client;

        /** Sorted. */
        volatile List<Long> listedSessions = List.of();

        Member(InetSocketAddress node) {
            this.node = node;
        }

        /** Runs until the connection fails. */
        void enterAndFollow() throws IOException {
            try (var connection = RawSocketClientConnection.connect(node, Format.JSON)) {
                Client joined = Client.join((port, format) -> connection, 0, Format.JSON);
                connection.socket().setSoTimeout(READ_TIMEOUT_MS);
                List<?> arguments = List.of(TOPIC, Map.of("session", joined.session()));
                joined.request(Wamp.CALL, Map.of(), "wamp.presence.enter", arguments);
                joined.expect(Wamp.RESULT);
                client = joined;
                follow(joined);
            } finally {
                client = null;
                listedSessions = List.of();
            }
        }

        private void follow(Client reader) throws IOException {
            var sessions = new HashMap<Object, Long>();
            Map<String, Object> keywords = Map.of();
            while (true) {
                reader.request(Wamp.CALL, Map.of(), "wamp.presence.read", List.of(TOPIC), keywords);
                List<Object> response = reader.receive();
                if (response == null || response.getFirst().equals(Wamp.GOODBYE)) {
                    return;
                }
                if (response.getFirst().equals(Wamp.RESULT)) {
                    Map<String, Object> page = Caller.dict(Caller.list(response.get(3)).getFirst());
                    apply(page, sessions);
                    listedSessions = sessions.values().stream().sorted().toList();
                    keywords = Map.of("after", page.get("position"));
                } else {
                    LockSupport.parkNanos(PAUSE.toNanos());
                }
            }
        }

        private static void apply(Map<String, Object> page, Map<Object, Long> sessions) {
            if (page.get("reset").equals(true)) {
                sessions.clear();
            }
            Caller.list(page.get("left")).forEach(sessions::remove);
            for (Object member : Caller.list(page.get("members"))) {
                Map<String, Object> fields = Caller.dict(member);
                sessions.put(
                        fields.get("authid"),
                        (Long) Caller.dict(fields.get("data")).get("session"));
            }
        }

        void disconnect() {
            Client current = client;
            if (current != null) {
                current.close();
            }
        }
    }
}
