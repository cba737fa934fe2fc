package io.patchbay.net.outbound;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.util.stream.Stream;

/** Gives one name two loopback addresses, of which test servers listen only on the second. */
public final class TestResolver extends InetAddressResolverProvider {
    static final String TWO_ADDRESSES = "two-addresses.test";

    @Override
    public InetAddressResolver get(Configuration configuration) {
        InetAddressResolver builtIn = configuration.builtinResolver();
        return new InetAddressResolver() {
            @Override
            public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
                    throws UnknownHostException {
                return host.equals(TWO_ADDRESSES)
                        ? Stream.of(
                                InetAddress.getByAddress(new byte[] {127, 0, 0, 2}),
                                InetAddress.getLoopbackAddress())
                        : builtIn.lookupByName(host, policy);
            }

            @Override
            public String lookupByAddress(byte[] address) throws UnknownHostException {
                return builtIn.lookupByAddress(address);
            }
        };
    }

    @Override
    public String name() {
        return "test";
    }
}
