package io.patchbay.cluster;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolver.LookupPolicy;
import java.net.spi.InetAddressResolverProvider;
import java.util.stream.Stream;

/** A resolver that adds one fixed host name to the system resolver. */
public final class TestNames extends InetAddressResolverProvider {
    static final String HOST = "nodes.example.com";

    @Override
    public InetAddressResolver get(Configuration configuration) {
        InetAddressResolver builtin = configuration.builtinResolver();
        return new InetAddressResolver() {
            @Override
            public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
                    throws UnknownHostException {
                return host.equals(HOST)
                        ? Stream.of(
                                InetAddress.getByAddress(host, new byte[] {127, 0, 0, 1}),
                                InetAddress.getByAddress(host, new byte[] {127, 0, 0, 2}))
                        : builtin.lookupByName(host, policy);
            }

            @Override
            public String lookupByAddress(byte[] address) throws UnknownHostException {
                return builtin.lookupByAddress(address);
            }
        };
    }

    @Override
    public String name() {
        return "test";
    }
}
