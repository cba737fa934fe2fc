package io.patchbay.itests.client;

import static java.lang.annotation.ElementType.METHOD;
import static java.lang.annotation.RetentionPolicy.RUNTIME;

import org.junit.jupiter.api.extension.ExtendWith;

import java.lang.annotation.Retention;
import java.lang.annotation.Target;

/**
 * Declares the procedures or HTTP endpoints whose effect a test verifies. The test fails unless it
 * invokes each of them successfully.
 */
@Target(METHOD)
@Retention(RUNTIME)
@ExtendWith(OperationCoverage.class)
public @interface Exercises {
    /** The operations, for example {@code bondy.user.add} or {@code GET /realms/{realm}}. */
    String[] value();
}
