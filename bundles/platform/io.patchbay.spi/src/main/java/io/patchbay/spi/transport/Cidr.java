package io.patchbay.spi.transport;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * An IP address range in CIDR notation, such as {@code 127.0.0.0/8}. Immutable.
 *
 * @param network the network address
 * @param prefixLength the prefix length, in bits
 */
public record Cidr(byte[] network, int prefixLength) {
    private static final String BYTE = "(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])";

    /** Matches address literals; InetAddress would resolve any other string through DNS. */
    private static final Pattern ADDRESS =
            Pattern.compile(BYTE + "(\\." + BYTE + "){3}|[0-9a-fA-F.]*:[0-9a-fA-F:.]*");

    /**
     * Parses an address with an optional prefix length.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static Cidr parse(String text) {
        int slash = text.indexOf('/');
        String address = slash < 0 ? text : text.substring(0, slash);
        byte[] network = parseAddress(address).getAddress();
        int maxPrefixLength = network.length * 8;
        int prefixLength =
                slash < 0 ? maxPrefixLength : Integer.parseInt(text.substring(slash + 1));
        if (prefixLength < 0 || prefixLength > maxPrefixLength) {
            throw new IllegalArgumentException("invalid prefix length in CIDR range " + text);
        }
        return new Cidr(masked(network, prefixLength), prefixLength);
    }

    /**
     * Parses an IP address literal.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static InetAddress parseAddress(String text) {
        if (!ADDRESS.matcher(text).matches()) {
            throw new IllegalArgumentException("not an IP address: " + text);
        }
        try {
            return InetAddress.getByName(text);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("not an IP address: " + text, e);
        }
    }

    /**
     * Returns the key under which limits count a client. IPv6 clients are grouped by /64 prefix,
     * because one usually controls all of it (RFC 6177 section 2).
     */
    public static String clientKey(InetAddress client) {
        byte[] address = client.getAddress();
        return HexFormat.of().formatHex(address, 0, Math.min(address.length, 64 / Byte.SIZE));
    }

    public boolean contains(InetAddress candidate) {
        return Arrays.equals(masked(candidate.getAddress(), prefixLength), network);
    }

    private static byte[] masked(byte[] address, int prefixLength) {
        for (int i = 0; i < address.length; i++) {
            int maskBits = Math.clamp(prefixLength - i * 8L, 0, 8);
            address[i] &= (byte) (0xff00 >> maskBits);
        }
        return address;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Cidr cidr
                && prefixLength == cidr.prefixLength
                && Arrays.equals(network, cidr.network);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(network) * 31 + prefixLength;
    }

    /** Returns the range in CIDR notation. */
    @Override
    public String toString() {
        try {
            return InetAddress.getByAddress(network).getHostAddress() + "/" + prefixLength;
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e); // the address length is always valid
        }
    }
}
