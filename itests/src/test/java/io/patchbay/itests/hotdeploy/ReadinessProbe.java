package io.patchbay.itests.hotdeploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.patchbay.api.health.ReadyCheck;
import io.patchbay.testsupport.Timeouts;

import org.awaitility.Awaitility;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A probe that runs inside the framework and waits until the router is ready. */
public final class ReadinessProbe {

    public void awaitReady(BundleContext context) {
        // Probes cannot load Timeouts, and this one runs before all others.
        Awaitility.setDefaultTimeout(Duration.ofMillis(Timeouts.WAIT_MILLIS));
        await().atMost(Duration.ofMinutes(3))
                .untilAsserted(
                        () ->
                                assertThat(conditions(context))
                                        .isNotEmpty()
                                        .allMatch(Optional::isEmpty));
    }

    private static List<Optional<String>> conditions(BundleContext context)
            throws InvalidSyntaxException {
        return context.getServiceReferences(ReadyCheck.class, null).stream()
                .map(context::getService)
                .map(
                        check ->
                                check == null
                                        ? Optional.of("a check is inactive")
                                        : check.unmetCondition())
                .toList();
    }
}
