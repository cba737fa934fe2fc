package io.patchbay.support.spec;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The default value of a scalar record component and, for an integer, its inclusive range. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface WhenAbsent {
    /** The value as an operator would write it, such as {@code 30s}. */
    String value();

    long min() default 0;

    long max() default Integer.MAX_VALUE;
}
