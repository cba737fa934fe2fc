package io.patchbay.itests.architecture;

import static io.patchbay.itests.architecture.ForbiddenCalls.forbid;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;

import io.patchbay.support.log.LogThrottle;

import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;

/** Requires the shipped bundles to use the one thread factory and the one throttled logger. */
@AnalyzeClasses(packages = "io.patchbay", importOptions = ImportOption.DoNotIncludeTests.class)
class SharedMechanismsTest {
    @ArchTest
    static void platformThreadsComeFromThreads(JavaClasses classes) {
        forbid(
                classes,
                SharedMechanismsTest::createsThreads,
                "Threads",
                // It adapts Netty's factory with Threads.detached.
                "EventLoops",
                // Its bundle uses only the plug-in API.
                "StoredCatalog");
    }

    @ArchTest
    static void omittedLogLinesAreReported(JavaClasses classes) {
        forbid(
                classes,
                target -> target.getOwner().isEquivalentTo(LogThrottle.class),
                "RateLimitedLog",
                // It omits nothing, but writes the excess to another log.
                "AuditLog");
    }

    private static boolean createsThreads(CodeUnitAccessTarget target) {
        var owner = target.getOwner();
        String name = target.getName();
        if (owner.isAssignableTo(Thread.class) || owner.isAssignableTo(ThreadFactory.class)) {
            return name.matches("<init>|ofPlatform");
        }
        boolean createsPool =
                owner.isEquivalentTo(Executors.class)
                        ? name.matches("new(?!Virtual).*|defaultThreadFactory")
                        : owner.isAssignableTo(ThreadPoolExecutor.class) && name.equals("<init>");
        return createsPool
                && target.getRawParameterTypes().stream()
                        .noneMatch(type -> type.isEquivalentTo(ThreadFactory.class));
    }
}
