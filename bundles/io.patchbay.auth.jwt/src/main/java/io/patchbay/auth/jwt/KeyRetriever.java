package io.patchbay.auth.jwt;

import com.nimbusds.jose.util.DefaultResourceRetriever;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URL;

/** An HTTP retriever for keys and discovery documents that does not follow redirects. */
final class KeyRetriever extends DefaultResourceRetriever {
    private static final int MAX_RESPONSE_BYTES = 256 << 10;

    KeyRetriever(int timeoutMs) {
        super(timeoutMs, timeoutMs, MAX_RESPONSE_BYTES);
    }

    @Override
    protected HttpURLConnection openHTTPConnection(URL url) throws IOException {
        HttpURLConnection connection = super.openHTTPConnection(url);
        connection.setInstanceFollowRedirects(false);
        return connection;
    }
}
