package io.patchbay.itests.hotdeploy;

import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;

import org.osgi.framework.BundleContext;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeSet;

/** A probe that runs inside the framework and lists the registered management procedures. */
public final class ManagementProbe {
    /** The file in {@code patchbay.base} that passes the URIs to the test process, one per line. */
    static final String FILE = "procedures";

    public void writeProcedures(BundleContext context) throws Exception {
        var names = new TreeSet<String>();
        for (var reference : context.getServiceReferences(ManagementProcedures.class, null)) {
            for (ManagementProcedure procedure : context.getService(reference).procedures()) {
                names.add("bondy." + procedure.name());
            }
        }
        Files.write(Path.of(context.getProperty("patchbay.base")).resolve(FILE), names);
    }
}
