package io.patchbay.itests.client;

import static java.lang.annotation.ElementType.METHOD;
import static java.lang.annotation.RetentionPolicy.RUNTIME;

import org.junit.jupiter.api.extension.ExtendWith;

import java.lang.annotation.Retention;
import java.lang.annotation.Target;

/**
 * Declares the management procedures whose effect a test verifies. The test fails unless it invokes
 * each of them successfully, and unless their results have the declared types.
 */
@Target(METHOD)
@Retention(RUNTIME)
@ExtendWith(OperationCoverage.class)
public @interface Exercises {
    /** The operations, for example {@code bondy.user.add}. */
    String[] value();
}
