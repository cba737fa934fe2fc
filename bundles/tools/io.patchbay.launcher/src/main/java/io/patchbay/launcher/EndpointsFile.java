package io.patchbay.launcher;

import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Maintains {@code data/endpoints}, from which the command line learns the router's URLs. Each line
 * has the kind of an endpoint, a space and its URL. Uses reflection because the {@code Transport}
 * interface is loaded inside the framework. Not thread-safe.
 */
final class EndpointsFile {
    static final String NAME = "endpoints";

    private static final Logger LOG = LoggerFactory.getLogger(EndpointsFile.class);
    private static final String TRANSPORT = "io.patchbay.api.transport.Transport";

    private final BundleContext system;
    private final Path file;
    private List<String> written = List.of();

    EndpointsFile(BundleContext system, Path data) {
        this.system = system;
        this.file = data.resolve(NAME);
    }

    /** Rewrites the file if the endpoints have changed, and returns its lines. */
    List<String> refresh() {
        try {
            List<String> current = collect();
            if (!current.equals(written)) {
                written = current;
                Path temporary = Files.write(file.resolveSibling(NAME + ".part"), current);
                Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (IOException e) {
            LOG.warn(
                    "Cannot write {}; the command line will not find this router: {}",
                    file,
                    e.toString());
            file.toFile().delete();
        } catch (ReflectiveOperationException | IllegalStateException e) {
            LOG.debug(
                    "Cannot list the endpoints; will retry",
                    e); // a bundle or the framework is stopping
        }
        return written;
    }

    private List<String> collect() throws ReflectiveOperationException {
        var lines = new ArrayList<String>();
        for (ServiceReference<?> reference : Services.find(system, TRANSPORT, null)) {
            Object transport = system.getService(reference);
            if (transport != null) {
                try {
                    Class<?> type =
                            Class.forName(TRANSPORT, false, transport.getClass().getClassLoader());
                    var urls = (Map<?, ?>) type.getMethod("urls").invoke(transport);
                    urls.forEach((url, kind) -> lines.add(kind + " " + url));
                } finally {
                    system.ungetService(reference);
                }
            }
        }
        lines.sort(null);
        return lines;
    }
}
