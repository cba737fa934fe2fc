package io.patchbay.itests.distribution;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.util.stream.Collectors.joining;

import com.sun.tools.attach.VirtualMachine;

import java.io.File;
import java.io.IOException;
import java.lang.management.MemoryUsage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.openmbean.CompositeData;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Samples, compares and plots the resources that the nodes of {@link SoakIT} use. */
final class SoakResources {
    /** Unlike the buffer pool beans, this also counts what Netty allocates through Unsafe. */
    static final String JVM_OPTION = "-XX:NativeMemoryTracking=summary";

    /**
     * Omits the idle threads of the bridges' pool, whose number follows the load of the machine.
     */
    private static final Pattern THREAD = Pattern.compile("(?m)^\"(?!bridge-idle\").*\" #\\d+ ");

    private static final double MIB = 1 << 20;
    private static final List<String> COLORS = List.of("#4493f8", "#e8a33d", "#3fa66b");

    private enum Resource {
        HEAP("Live heap, MiB", 4),
        DIRECT("Direct memory, MiB", 4),
        METASPACE("Metaspace, MiB", 4),
        THREADS("Threads", 8),
        DESCRIPTORS("File descriptors", 16),
        // A bridge queue frees its space in segments of this size.
        DISK("Data directory, MiB", 32);

        private final String title;
        private final int tolerance;

        Resource(String title, int tolerance) {
            this.title = title;
            this.tolerance = tolerance;
        }
    }

    private record Sample(int node, double minute, Map<Resource, Double> values) {}

    private final List<Sample> samples = new ArrayList<>();
    private final List<RouterProcess> nodes;
    private final Path output;
    private final int minutes;

    SoakResources(List<RouterProcess> nodes, Path output, int minutes) throws IOException {
        this.nodes = nodes;
        this.output = output;
        this.minutes = minutes;
        Files.writeString(
                output.resolve("samples.csv"),
                "node,minute,heap_mib,direct_mib,metaspace_mib,threads,descriptors,disk_mib\n");
    }

    /** Samples all nodes, and keeps the last class histogram and thread dump of each third. */
    void sample(double minute) throws Exception {
        for (int node = 0; node < nodes.size(); node++) {
            var values = new EnumMap<Resource, Double>(Resource.class);
            try (JMXConnector connector = connect(nodes.get(node))) {
                MBeanServerConnection jvm = connector.getMBeanServerConnection();
                // The histogram begins with a full collection, which also unloads classes.
                String histogram = diagnose(jvm, "gcClassHistogram");
                String prefix = "n%d-third%d-".formatted(node + 1, third(minute));
                Files.writeString(output.resolve(prefix + "histogram.txt"), histogram);
                String threads = diagnose(jvm, "threadPrint");
                Files.writeString(output.resolve(prefix + "threads.txt"), threads);
                String nativeMemory = diagnose(jvm, "vmNativeMemory", "scale=b");
                var metaspace =
                        (CompositeData) attribute(jvm, "MemoryPool,name=Metaspace", "Usage");
                var descriptors =
                        (Number) attribute(jvm, "OperatingSystem", "OpenFileDescriptorCount");
                values.put(Resource.HEAP, find("Total +\\d+ +(\\d+)", histogram) / MIB);
                values.put(Resource.DIRECT, find("Other \\(reserved=(\\d+)", nativeMemory) / MIB);
                values.put(Resource.METASPACE, MemoryUsage.from(metaspace).getUsed() / MIB);
                values.put(Resource.THREADS, (double) THREAD.matcher(threads).results().count());
                values.put(
                        Resource.DESCRIPTORS,
                        descriptors.doubleValue() - countOpenCopies(nodes.get(node)));
            }
            values.put(Resource.DISK, size(nodes.get(node).base().resolve("data").toFile()) / MIB);
            samples.add(new Sample(node, minute, values));
            String cells =
                    values.values().stream()
                            .map(it -> String.format(Locale.ROOT, "%.1f", it))
                            .collect(joining(","));
            Files.writeString(
                    output.resolve("samples.csv"),
                    String.format(Locale.ROOT, "n%d,%.2f,%s\n", node + 1, minute, cells),
                    APPEND);
        }
    }

    /**
     * Returns how many files of queue copies a node has open, or 0 on a system without {@code
     * /proc}. Hundreds of them move to another node with each bundle change. A file counts once,
     * and only while it exists, so that leaked descriptors remain visible.
     */
    private static long countOpenCopies(RouterProcess node) throws IOException {
        Path copies = node.base().toRealPath().resolve("data/bridge/_replicas");
        var open = new HashSet<Path>();
        File[] descriptors = new File("/proc/" + node.handle().pid() + "/fd").listFiles();
        for (File descriptor : Objects.requireNonNullElse(descriptors, new File[0])) {
            try {
                open.add(descriptor.toPath().toRealPath());
            } catch (IOException e) {
                // It is a socket, or was closed or deleted.
            }
        }
        return open.stream().filter(file -> file.startsWith(copies)).count();
    }

    private static JMXConnector connect(RouterProcess node) throws Exception {
        VirtualMachine jvm = VirtualMachine.attach(Long.toString(node.handle().pid()));
        try {
            return JMXConnectorFactory.connect(new JMXServiceURL(jvm.startLocalManagementAgent()));
        } finally {
            jvm.detach();
        }
    }

    private static String diagnose(MBeanServerConnection jvm, String command, String... arguments)
            throws Exception {
        var bean = new ObjectName("com.sun.management:type=DiagnosticCommand");
        String[] signature = {String[].class.getName()};
        return (String) jvm.invoke(bean, command, new Object[] {arguments}, signature);
    }

    private static Object attribute(MBeanServerConnection jvm, String type, String name)
            throws Exception {
        return jvm.getAttribute(new ObjectName("java.lang:type=" + type), name);
    }

    private static double find(String regex, String text) {
        return Double.parseDouble(
                Pattern.compile(regex).matcher(text).results().findFirst().orElseThrow().group(1));
    }

    /** Unlike {@link Files#walk}, tolerates files that are deleted meanwhile. */
    private static long size(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(SoakResources::size).sum();
    }

    /** Returns the third of the run that a time belongs to, from 1. */
    int third(double minute) {
        return 1 + (int) (3 * minute / minutes);
    }

    /** Describes each resource that grew by more than its tolerance between the last two thirds. */
    List<String> growth() {
        var found = new ArrayList<String>();
        for (Resource resource : Resource.values()) {
            for (int node = 0; node < nodes.size(); node++) {
                double before = level(node, resource, 2);
                double after = level(node, resource, 3);
                if (Double.isNaN(after - before) || after - before > resource.tolerance) {
                    found.add(
                            "n%d: %s: from %.1f to %.1f"
                                    .formatted(node + 1, resource.title, before, after));
                }
            }
        }
        return found;
    }

    private double level(int node, Resource resource, int third) {
        int percentile =
                switch (resource) {
                    // A sawtooth, whose peaks matter.
                    case DISK -> 90;
                    // Rises by about 6 MiB for minutes at a time, on one node after the other, and
                    // then returns. A leak would also raise the lower level.
                    case DIRECT -> 25;
                    // These have spikes, such as the memory of a running password hash.
                    default -> 50;
                };
        double[] values =
                samplesOf(node)
                        .filter(it -> third(it.minute()) == third)
                        .mapToDouble(it -> it.values().get(resource))
                        .sorted()
                        .toArray();
        return values.length == 0 ? Double.NaN : values[(values.length - 1) * percentile / 100];
    }

    private Stream<Sample> samplesOf(int node) {
        return samples.stream().filter(it -> it.node() == node);
    }

    void plot() throws IOException {
        var svg =
                new StringBuilder(
                        """
                <svg xmlns="http://www.w3.org/2000/svg" width="840" height="440" viewBox="0 0 840 440" role="img" font-family="Helvetica, Arial, sans-serif" font-size="13" fill="#1f2328">
                <title>%1$s</title>
                <rect width="100%%" height="100%%" fill="#fff"/>
                <text x="20" y="32" font-size="17" font-weight="bold">%1$s</text>
                """
                                .formatted(
                                        "Resources of three nodes over " + minutes + " minutes"));
        for (int node = 0; node < nodes.size(); node++) {
            int x = 650 + 60 * node;
            svg.append(
                    """
                <path d="M%d 28h20" stroke="%s" stroke-width="3"/><text x="%d" y="32">n%d</text>
                """
                            .formatted(x, COLORS.get(node), x + 25, node + 1));
        }
        int index = 0;
        for (Resource resource : Resource.values()) {
            svg.append(panel(resource, 50 + index % 3 * 272, 85 + index / 3 * 190));
            index++;
        }
        Files.writeString(output.resolve("soak.svg"), svg.append("</svg>\n"));
    }

    private String panel(Resource resource, int x, int y) {
        double max = samples.stream().mapToDouble(it -> it.values().get(resource)).max().orElse(0);
        int top = ((int) max / 20 + 1) * 20;
        var svg =
                new StringBuilder(
                        """
                <g transform="translate(%d %d)">
                <text x="-30" y="-16" font-weight="bold">%s</text>
                <path d="M0 0h220M0 60h220M0 120h220" stroke="#d1d9e0"/>
                <g font-size="12" fill="#59636e" text-anchor="end">
                <text x="-6" y="4">%d</text><text x="-6" y="64">%d</text><text x="-6" y="124">0</text>
                <text x="6" y="138">0</text><text x="220" y="138">%d min</text>
                </g>
                """
                                .formatted(x, y, resource.title, top, top / 2, minutes));
        for (int node = 0; node < nodes.size(); node++) {
            svg.append(
                    "<polyline fill=\"none\" stroke-width=\"1.5\" stroke=\"%s\" points=\""
                            .formatted(COLORS.get(node)));
            for (Sample sample : samplesOf(node).toList()) {
                double left = 220 * sample.minute() / minutes;
                double height = 120 * sample.values().get(resource) / top;
                svg.append(String.format(Locale.ROOT, "%.1f,%.1f ", left, 120 - height));
            }
            svg.append("\"/>\n");
        }
        return svg.append("</g>\n").toString();
    }
}
