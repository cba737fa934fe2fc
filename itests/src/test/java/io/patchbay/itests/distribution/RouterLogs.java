package io.patchbay.itests.distribution;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import java.util.ArrayList;
import java.util.List;

/**
 * Adds the end of each router's log to a failure, for the routers that a test class creates itself
 * instead of registering them as an extension. Their directories are deleted after the test, so the
 * report is the only evidence. Applies to all tests, through {@code META-INF/services}.
 */
public final class RouterLogs implements AfterTestExecutionCallback, AfterAllCallback {
    private static final int LINES = 60;

    /** Test classes run concurrently, each on one thread. */
    private static final ThreadLocal<List<RouterProcess>> ROUTERS =
            ThreadLocal.withInitial(ArrayList::new);

    static void add(RouterProcess router) {
        ROUTERS.get().add(router);
    }

    @Override
    public void afterTestExecution(ExtensionContext context) {
        context.getExecutionException()
                .ifPresent(failure -> ROUTERS.get().forEach(router -> attach(router, failure)));
        ROUTERS.get().removeIf(router -> !router.isRunning());
    }

    @Override
    public void afterAll(ExtensionContext context) {
        ROUTERS.get().removeIf(router -> !router.isRunning());
    }

    private static void attach(RouterProcess router, Throwable failure) {
        List<String> lines;
        try {
            lines = router.log().lines().toList();
        } catch (RuntimeException e) {
            return; // it was never started, or its directory is gone
        }
        List<String> last = lines.subList(Math.max(0, lines.size() - LINES), lines.size());
        var note =
                new Exception(
                        "The end of the log in " + router.base() + ":\n" + String.join("\n", last));
        note.setStackTrace(new StackTraceElement[0]);
        failure.addSuppressed(note);
    }
}
