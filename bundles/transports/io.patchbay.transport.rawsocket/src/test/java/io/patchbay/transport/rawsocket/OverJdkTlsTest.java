package io.patchbay.transport.rawsocket;

/** Repeats the TLS tests with the JDK provider; the default is BoringSSL where it loads. */
class OverJdkTlsTest extends OverTlsTest {
    @Override
    String provider() {
        return "jdk";
    }
}
