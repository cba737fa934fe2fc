package io.patchbay.cluster.config;

import io.patchbay.api.internal.NodePaths;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;

/**
 * The configured seed nodes. An entry is {@code host}, {@code host:port}, {@code srv:NAME} or
 * {@code srv:NAME@SERVER} for DNS SRV records, or {@code file:PATH} for a file with one such entry
 * per line. Entries are resolved again on every lookup. Immutable.
 */
public record SeedList(List<String> entries, int defaultPort, Path base) {
    private static final String SRV_PREFIX = "srv:";
    private static final String FILE_PREFIX = "file:";
    private static final int PORT_FIELD = 2;
    private static final int HOST_FIELD = 3;

    /** Returns a copy with additional entries. */
    public SeedList plus(List<String> additional) {
        List<String> all = Stream.concat(entries.stream(), additional.stream()).toList();
        return new SeedList(all, defaultPort, base);
    }

    /** Returns whether the entry is syntactically valid. */
    public static boolean isValid(String entry) {
        if (entry.startsWith(SRV_PREFIX) || entry.startsWith(FILE_PREFIX)) {
            return true;
        }
        int colon = entry.indexOf(':');
        boolean hasPort = colon >= 0 && colon == entry.lastIndexOf(':');
        return entry.indexOf('/') < 0 && (!hasPort || HostPortFormat.isValid(entry));
    }

    /**
     * Resolves the seeds to {@code ip:port} addresses, grouped by {@code host:port}. A host,
     * service or file without addresses maps to an empty list. May block on DNS lookups and file
     * reads.
     *
     * @param onError receives an error message for each failed lookup
     */
    public Map<String, List<String>> addresses(Consumer<String> onError) {
        var addresses = new LinkedHashMap<String, List<String>>();
        for (String entry : entries) {
            if (entry.startsWith(FILE_PREFIX)) {
                List<String> lines =
                        readEntries(
                                NodePaths.resolve(
                                        base, Path.of(entry.substring(FILE_PREFIX.length()))),
                                onError);
                if (lines.isEmpty()) {
                    addresses.put(entry, List.of());
                }
                lines.forEach(line -> lookUp(line, addresses, onError));
            } else {
                lookUp(entry, addresses, onError);
            }
        }
        return addresses;
    }

    private void lookUp(
            String entry, Map<String, List<String>> addresses, Consumer<String> onError) {
        if (entry.startsWith(SRV_PREFIX)) {
            List<String> hosts = lookUpSrv(entry.substring(SRV_PREFIX.length()), onError);
            if (hosts.isEmpty()) {
                addresses.put(entry, List.of());
            }
            hosts.forEach(host -> resolve(host, addresses, onError));
        } else {
            resolve(entry, addresses, onError);
        }
    }

    private void resolve(String entry, Map<String, List<String>> found, Consumer<String> onError) {
        boolean hasPort = HostPortFormat.isValid(entry);
        String host = hasPort ? HostPortFormat.host(entry) : entry;
        int port = hasPort ? HostPortFormat.port(entry) : defaultPort;
        var addresses = new ArrayList<String>();
        found.put(HostPortFormat.format(host, port), addresses);
        try {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                addresses.add(HostPortFormat.format(address.getHostAddress(), port));
            }
        } catch (UnknownHostException e) {
            onError.accept("unknown host " + host);
        }
    }

    private static List<String> readEntries(Path file, Consumer<String> onError) {
        try {
            return Files.readAllLines(file).stream()
                    .map(line -> line.replaceFirst("#.*", "").strip())
                    .filter(line -> !line.isEmpty())
                    .toList();
        } catch (IOException e) {
            onError.accept(file + " cannot be read");
            return List.of();
        }
    }

    /** Returns the JNDI URL for the named DNS server, or for the system's default server. */
    private static String dnsUrl(String service) {
        int at = service.indexOf('@');
        return at < 0
                ? "dns:/" + service
                : "dns://" + service.substring(at + 1) + "/" + service.substring(0, at);
    }

    /** Returns the {@code host:port} targets of a service's SRV records (RFC 2782). */
    @SuppressWarnings("BanJNDI") // a text-only DNS query for a configured name
    private static List<String> lookUpSrv(String service, Consumer<String> onError) {
        var addresses = new ArrayList<String>();
        try {
            var dns = new InitialDirContext();
            try {
                Attribute records =
                        dns.getAttributes(dnsUrl(service), new String[] {"SRV"}).get("SRV");
                for (int i = 0; records != null && i < records.size(); i++) {
                    String[] fields = records.get(i).toString().split(" ");
                    String host = fields[HOST_FIELD].replaceFirst("\\.$", "");
                    addresses.add(host + ":" + fields[PORT_FIELD]);
                }
            } finally {
                dns.close();
            }
        } catch (NamingException e) {
            onError.accept("SRV lookup of " + service + " failed: " + e.getMessage());
        }
        return addresses;
    }
}
