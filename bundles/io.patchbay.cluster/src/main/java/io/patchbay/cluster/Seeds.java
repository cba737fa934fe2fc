package io.patchbay.cluster;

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

import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;

/**
 * Where other nodes may be, as an operator has said: {@code host}, {@code host:port}, {@code
 * srv:NAME} for a service of the DNS, or {@code srv:NAME@SERVER}, {@code file:PATH} for a file with
 * one of these on each line. All is looked up anew each time, as it may have changed. Immutable.
 */
record Seeds(List<String> entries, int defaultPort, Path base) {
    private static final String SERVICE = "srv:";
    private static final String FILE = "file:";
    private static final int PORT_FIELD = 2;
    private static final int HOST_FIELD = 3;

    /** These, and more. */
    Seeds and(List<String> more) {
        var all = new ArrayList<>(entries);
        all.addAll(more);
        return new Seeds(List.copyOf(all), defaultPort, base);
    }

    /** Whether that can be looked up at all. */
    static boolean isValid(String entry) {
        if (entry.startsWith(SERVICE) || entry.startsWith(FILE)) {
            return true;
        }
        int colon = entry.indexOf(':');
        boolean hasPort = colon >= 0 && colon == entry.lastIndexOf(':');
        return entry.indexOf('/') < 0 && (!hasPort || Addresses.isValid(entry));
    }

    /**
     * The addresses, as {@code ip:port}, grouped by {@code host:port}. A host, service or file that
     * yields none has an empty list. Asks the name service and reads files, which may block.
     *
     * @param trouble is told in words what cannot be looked up
     */
    Map<String, List<String>> addresses(Consumer<String> trouble) {
        var found = new LinkedHashMap<String, List<String>>();
        for (String entry : entries) {
            if (entry.startsWith(FILE)) {
                List<String> lines = lines(base.resolve(entry.substring(FILE.length())), trouble);
                if (lines.isEmpty()) {
                    found.put(entry, List.of());
                }
                lines.forEach(line -> lookUp(line, found, trouble));
            } else {
                lookUp(entry, found, trouble);
            }
        }
        return found;
    }

    private void lookUp(String entry, Map<String, List<String>> found, Consumer<String> trouble) {
        if (entry.startsWith(SERVICE)) {
            List<String> hosts = services(entry.substring(SERVICE.length()), trouble);
            if (hosts.isEmpty()) {
                found.put(entry, List.of());
            }
            hosts.forEach(host -> resolve(host, found, trouble));
        } else {
            resolve(entry, found, trouble);
        }
    }

    private void resolve(String entry, Map<String, List<String>> found, Consumer<String> trouble) {
        boolean ported = Addresses.isValid(entry);
        String host = ported ? Addresses.host(entry) : entry;
        int port = ported ? Addresses.port(entry) : defaultPort;
        var addresses = new ArrayList<String>();
        found.put(Addresses.of(host, port), addresses);
        try {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                addresses.add(Addresses.of(address.getHostAddress(), port));
            }
        } catch (UnknownHostException e) {
            trouble.accept(host + " is not known");
        }
    }

    private static List<String> lines(Path file, Consumer<String> trouble) {
        try {
            return Files.readAllLines(file).stream()
                    .map(line -> line.replaceFirst("#.*", "").strip())
                    .filter(line -> !line.isEmpty())
                    .toList();
        } catch (IOException e) {
            trouble.accept(file + " cannot be read");
            return List.of();
        }
    }

    /** Where the DNS is asked: the server that is named, or that of the machine. */
    private static String url(String service) {
        int at = service.indexOf('@');
        return at < 0
                ? "dns:/" + service
                : "dns://" + service.substring(at + 1) + "/" + service.substring(0, at);
    }

    /** The hosts and ports of a service, by the DNS (RFC 2782). */
    @SuppressWarnings(
            "BanJNDI") // the DNS is asked and answers with text; the name is the operator's
    private static List<String> services(String service, Consumer<String> trouble) {
        var found = new ArrayList<String>();
        try {
            var dns = new InitialDirContext();
            try {
                Attribute records =
                        dns.getAttributes(url(service), new String[] {"SRV"}).get("SRV");
                for (int i = 0; records != null && i < records.size(); i++) {
                    String[] fields = records.get(i).toString().split(" ");
                    String host = fields[HOST_FIELD].replaceFirst("\\.$", "");
                    found.add(host + ":" + fields[PORT_FIELD]);
                }
            } finally {
                dns.close();
            }
        } catch (NamingException e) {
            trouble.accept(service + " is not known: " + e.getMessage());
        }
        return found;
    }
}
