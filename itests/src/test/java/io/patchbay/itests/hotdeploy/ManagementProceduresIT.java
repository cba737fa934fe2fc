package io.patchbay.itests.hotdeploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.OperationCoverage;
import io.patchbay.itests.distribution.ManagementTests;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeSet;

@Tag("smoke")
class ManagementProceduresIT {

    @TempDir private Path base;

    @Test
    void everyManagementProcedureIsCovered() throws Exception {
        Path distribution = Path.of(System.getProperty("patchbay.distribution"));
        try (var framework = new ExamFramework(distribution, base, ManagementProbe.class)) {
            framework.call("writeProcedures");
        }
        var procedures = new TreeSet<>(Files.readAllLines(base.resolve(ManagementProbe.FILE)));

        assertThat(procedures).isNotEmpty();

        assertThat(OperationCoverage.declaredBy(ManagementTests.ALL)).containsAll(procedures);
    }
}
