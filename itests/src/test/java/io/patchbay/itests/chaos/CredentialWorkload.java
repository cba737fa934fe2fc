package io.patchbay.itests.chaos;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import io.patchbay.itests.chaos.History.Action;
import io.patchbay.itests.chaos.History.Answer;
import io.patchbay.itests.chaos.History.Entry;
import io.patchbay.itests.chaos.History.Revocation;
import io.patchbay.itests.chaos.History.Use;
import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Issues, presents, refreshes and revokes tickets and OAuth 2 tokens, each step on a random node.
 * Every credential has a user of its own, so that a revocation cannot affect another one.
 */
final class CredentialWorkload {
    private static final String PASSWORD = "secret";
    private static final Duration PAUSE = Duration.ofMillis(300);

    /** Users are added in advance, so that the nodes that a fault cuts off already have some. */
    private static final int SPARE_USERS = 20;

    private static final Set<String> UNAVAILABLE =
            Set.of("wamp.error.unavailable", "wamp.close.system_shutdown");

    private final List<InetSocketAddress> nodes;
    private final History history;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final AtomicInteger userCount = new AtomicInteger();
    private final Queue<String> spareUsers = new ConcurrentLinkedQueue<>();
    private final Queue<Credential> issued = new ConcurrentLinkedQueue<>();

    /** The newest ticket or tokens of a user. Used by one thread at a time. */
    static final class Credential {
        private final String user;
        private final Action login;
        private String secret = "";

        /** Empty for a ticket, and if it may have been used. */
        private String refreshToken = "";

        Credential(String user, Action login) {
            this.user = user;
            this.login = login;
        }
    }

    CredentialWorkload(List<InetSocketAddress> nodes, History history) {
        this.nodes = nodes;
        this.history = history;
    }

    /** Starts several clients, because a node that lags makes them wait. */
    void start(Workers workers) {
        while (spareUsers.size() < SPARE_USERS) {
            eventually().until(() -> Workers.attempt(() -> spareUsers.add(addUser(anyNode()))));
        }
        for (int i = 0; i < nodes.size(); i++) {
            workers.start(PAUSE, () -> exercise(issueTicket(nextUser(), anyNode())));
            workers.start(PAUSE, () -> exercise(issueTokens(nextUser(), anyNode())));
        }
    }

    private int anyNode() {
        return ThreadLocalRandom.current().nextInt(nodes.size());
    }

    private String nextUser() throws IOException {
        spareUsers.add(addUser(anyNode()));
        return spareUsers.remove();
    }

    private String addUser(int node) throws IOException {
        String user = "holder" + userCount.incrementAndGet();
        List<String> groups = List.of("resource_owners");
        call(node, "user.add", Map.of("username", user, "password", PASSWORD, "groups", groups));
        return user;
    }

    private void exercise(Credential credential) {
        // Half of the credentials are revoked before any other node has had to wait for them.
        if (ThreadLocalRandom.current().nextBoolean()) {
            for (int i = 0; i < 2; i++) {
                history.add(login(credential, anyNode(), false));
                refresh(credential, anyNode());
            }
            if (ThreadLocalRandom.current().nextBoolean()) {
                return;
            }
        }
        int node = anyNode();
        revoke(credential, node);
        refresh(credential, anyNode());
        history.add(login(credential, node, false));
    }

    /** Returns a ticket of a new user that the node has stored. */
    Credential issueTicketOn(int node) throws IOException {
        return issueTicket(addUser(node), node);
    }

    private Credential issueTicket(String user, int node) throws IOException {
        var credential = new Credential(user, Action.TICKET_LOGIN);
        Caller.Response response = callAs(user, node, "ticket.issue");
        credential.secret = (String) Caller.dict(response.args().getFirst()).get("ticket");
        issued.add(credential);
        return credential;
    }

    private Credential issueTokens(String user, int node) throws IOException {
        var credential = new Credential(user, Action.TOKEN_LOGIN);
        String form = "grant_type=password&username=%s&password=%s".formatted(user, PASSWORD);
        setTokens(credential, requireSuccess(post(node, "token", form)));
        issued.add(credential);
        return credential;
    }

    private static void setTokens(Credential credential, byte[] response) {
        try {
            Map<String, Object> tokens = Caller.dict(Json.read(response));
            credential.secret = (String) tokens.get("access_token");
            credential.refreshToken = (String) tokens.get("refresh_token");
        } catch (InvalidJsonException e) {
            throw new IllegalStateException(e);
        }
    }

    private void refresh(Credential credential, int node) {
        if (credential.refreshToken.isEmpty()) {
            return;
        }
        long start = System.nanoTime();
        HttpResponse<byte[]> response;
        try {
            String form = "grant_type=refresh_token&refresh_token=" + credential.refreshToken;
            response = post(node, "token", form);
        } catch (IOException e) {
            credential.refreshToken = ""; // the node may have replaced the tokens
            history.add(new Revocation(credential.user, "refresh", node, start, start, false));
            return;
        }
        Answer answer =
                switch (response.statusCode()) {
                    case 200 -> Answer.ACCEPTED;
                    case 400, 401, 403 -> Answer.REFUSED;
                    default -> Answer.UNAVAILABLE;
                };
        if (answer == Answer.ACCEPTED) {
            setTokens(credential, response.body());
        }
        long end = System.nanoTime();
        history.add(new Use(credential.user, Action.REFRESH, node, start, end, answer, false));
    }

    /** Revokes a credential in a random way, and returns whether that was acknowledged. */
    boolean revoke(Credential credential, int node) {
        String user = credential.user;
        List<String> methods =
                credential.login == Action.TICKET_LOGIN
                        ? List.of("ticket.revoke", "ticket.revoke_all", "user.disable")
                        : List.of("logout", "oauth2.token.revoke_all", "user.delete");
        String method = methods.get(ThreadLocalRandom.current().nextInt(methods.size()));
        Workers.Step request =
                switch (method) {
                    case "logout" ->
                            () ->
                                    requireSuccess(
                                            post(node, "revoke", "token=" + credential.secret));
                    case "ticket.revoke" -> () -> call(node, method, credential.secret);
                    case "oauth2.token.revoke_all" -> () -> call(node, method, "app", user);
                    default -> () -> call(node, method, user);
                };
        long start = System.nanoTime();
        boolean isAcknowledged = Workers.attempt(request);
        history.add(new Revocation(user, method, node, start, System.nanoTime(), isAcknowledged));
        return isAcknowledged;
    }

    /** Presents a credential, and returns whether the node has accepted or refused it. */
    boolean isAnswered(Credential credential, int node) {
        Use use = login(credential, node, false);
        history.add(use);
        return use.answer() != Answer.UNAVAILABLE;
    }

    /** Presents every credential to every node. The workers must have stopped. */
    List<Entry> observe() {
        var uses = new ArrayList<Entry>();
        for (Credential credential : issued) {
            for (int node = 0; node < nodes.size(); node++) {
                uses.add(login(credential, node, true));
            }
        }
        return uses;
    }

    private Use login(Credential credential, int node, boolean isFinal) {
        long start = System.nanoTime();
        Answer answer;
        try {
            answer = handshake(credential, node);
        } catch (IOException e) {
            answer = Answer.UNAVAILABLE;
        }
        long end = System.nanoTime();
        return new Use(credential.user, credential.login, node, start, end, answer, isFinal);
    }

    private Answer handshake(Credential credential, int node) throws IOException {
        String method = credential.login == Action.TICKET_LOGIN ? "ticket" : "oauth2";
        try (Client client = Client.wrap(connect(node), Format.JSON)) {
            client.send(
                    Wamp.HELLO,
                    "realm1",
                    Map.of(
                            "roles", Map.of("caller", Map.of()),
                            "authid", credential.user,
                            "authmethods", List.of(method)));
            List<Object> reply = client.receive();
            if (reply != null && reply.getFirst().equals(Wamp.CHALLENGE)) {
                client.send(Wamp.AUTHENTICATE, credential.secret, Map.of());
                reply = client.receive();
            }
            if (reply == null || UNAVAILABLE.contains(reply.getLast())) {
                return Answer.UNAVAILABLE;
            }
            return reply.getFirst().equals(Wamp.WELCOME) ? Answer.ACCEPTED : Answer.REFUSED;
        }
    }

    private RawSocketClientConnection connect(int node) throws IOException {
        return RawSocketClientConnection.connect(nodes.get(node), Format.JSON);
    }

    private void call(int node, String procedure, Object... arguments) throws IOException {
        callAs("boss", node, procedure, arguments);
    }

    private Caller.Response callAs(String user, int node, String procedure, Object... arguments)
            throws IOException {
        try (RawSocketClientConnection connection = connect(node)) {
            Caller caller = Caller.join(connection, "realm1", user);
            Caller.Response response = caller.call("bondy." + procedure, arguments);
            if (response.error() != null) {
                throw new IOException(response.toString());
            }
            return response;
        } catch (NullPointerException | IndexOutOfBoundsException closed) {
            throw new IOException(closed);
        }
    }

    private HttpResponse<byte[]> post(int node, String endpoint, String form) throws IOException {
        String host = nodes.get(node).getHostString();
        var uri =
                URI.create(
                        "http://%s:%d/api/oauth/%s"
                                .formatted(host, ChaosCluster.HTTP_PORT, endpoint));
        byte[] client = ("app:" + PASSWORD).getBytes(StandardCharsets.UTF_8);
        HttpRequest request =
                HttpRequest.newBuilder(uri)
                        .timeout(Duration.ofMinutes(1))
                        .header(
                                "Authorization",
                                "Basic " + Base64.getEncoder().encodeToString(client))
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(HttpRequest.BodyPublishers.ofString(form))
                        .build();
        try {
            return http.send(request, HttpResponse.BodyHandlers.ofByteArray());
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] requireSuccess(HttpResponse<byte[]> response) throws IOException {
        if (response.statusCode() != 200) {
            throw new IOException(response.toString());
        }
        return response.body();
    }
}
