package io.patchbay.itests.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;

import static io.patchbay.itests.architecture.ForbiddenCalls.forbid;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;

import io.patchbay.api.transport.Connection;
import io.patchbay.support.concurrent.Turn;
import io.patchbay.support.log.LogThrottle;

import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;

/**
 * Requires the shipped bundles to use the shared thread factory, throttled logger and scheduler.
 */
@AnalyzeClasses(packages = "io.patchbay", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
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

    /** Work that reaches an event loop in another way would not be charged to its realm. */
    @ArchTest
    static void workForClientsWaitsForTheTurnOfItsRealm(JavaClasses classes) {
        forbid(
                classes,
                target -> target.getName().equals("controlExecutor"),
                // They pause, resume, reauthorize or end sessions.
                "FlowControlled",
                "RouterSession",
                "Realm",
                "ClientConnections",
                // Their work belongs to the node.
                "Router",
                "LoopRegistry",
                "PeerChannel");
        forbid(
                classes,
                target ->
                        target.getOwner().isEquivalentTo(Turn.class)
                                && target.getName().equals("resumeInput"),
                "NettyConnection",
                "HttpServerConnection");
    }

    /** The transports' own view of an event loop knows no realms. */
    @ArchTest
    static void routingTakesEventLoopsOnlyFromLoopState(JavaClasses classes) {
        forbid(
                classes.that(resideInAPackage("io.patchbay.core..")),
                target ->
                        target.getOwner().isAssignableTo(Connection.class)
                                && target.getName().equals("loop"),
                // They look up the LoopState of a new connection.
                "ClientConnections",
                "RoutingProtocol");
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
