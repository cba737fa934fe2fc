package io.patchbay.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.deploy.Deployment;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;

class DeploymentTest {
    private static final Deployment DEPLOYMENT = () -> "com.example.plugin";

    private final ListenerFixture fixture = new ListenerFixture();

    @AfterEach
    void close() {
        fixture.close();
    }

    private String send(String method, String path) throws IOException {
        return fixture.exchange(
                method + " " + path + " HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
    }

    @Test
    void asksForRetryOnlyDuringDeployment() throws IOException {
        fixture.mountEcho("/echo");

        fixture.listener().bindDeployment(DEPLOYMENT);
        assertThat(send("GET", "/missing")).startsWith("HTTP/1.1 503").contains("retry-after: 1");
        assertThat(send("GET", "/echo")).startsWith("HTTP/1.1 200");

        fixture.listener().unbindDeployment(DEPLOYMENT);
        assertThat(send("GET", "/missing")).startsWith("HTTP/1.1 404");
    }

    @Test
    void toleratesUnmatchedUnbindAndRepeatedBind() throws IOException {
        fixture.mountEcho("/echo");

        fixture.listener().unbindDeployment(() -> "finished.during.activation");
        fixture.listener().bindDeployment(DEPLOYMENT);
        assertThat(send("GET", "/missing")).startsWith("HTTP/1.1 503");

        fixture.listener().bindDeployment(DEPLOYMENT);
        fixture.listener().unbindDeployment(DEPLOYMENT);
        assertThat(send("GET", "/missing")).startsWith("HTTP/1.1 404");
    }

    @Test
    void staysOpenWithoutRoutesUntilDeploymentEnds() throws IOException {
        var route = fixture.mountEcho("/echo");
        fixture.listener().bindDeployment(DEPLOYMENT);

        fixture.listener().unbindRoute(route);
        assertThat(send("GET", "/echo")).startsWith("HTTP/1.1 503");

        fixture.listener().unbindDeployment(DEPLOYMENT);
        assertThat(fixture.listener().addresses()).isEmpty();
    }

    @Test
    void asksForRetryOnOpenConnectionDuringShutdown() throws IOException {
        String request = "GET /missing HTTP/1.1\r\nHost: a\r\n\r\n";
        fixture.mountEcho("/echo");
        try (RawHttpClient client = fixture.connect()) {
            assertThat(client.send(request).readResponse()).startsWith("HTTP/1.1 404");

            fixture.listener().stopAccepting();

            assertThat(client.send(request).readResponse()).startsWith("HTTP/1.1 503");
        }
    }

    @Test
    void pingAnswersOnlyGetAndHead() throws IOException {
        fixture.listener().bindRoute(new PingRoute(), ListenerFixture.PUBLIC);
        fixture.listener().bindDeployment(DEPLOYMENT);

        assertThat(send("GET", "/ping")).startsWith("HTTP/1.1 204");
        assertThat(send("HEAD", "/ping")).startsWith("HTTP/1.1 204");
        assertThat(send("DELETE", "/ping")).startsWith("HTTP/1.1 405").contains("allow: GET, HEAD");
    }
}
