package io.patchbay.api.config;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares a component of a settings record as a key of its file or {@linkplain
 * SettingsBinder#bind(Class, ConfigReader) document}. The type of the component determines how the
 * value is read:
 *
 * <ul>
 *   <li>{@code String}, {@code boolean}, {@code int}, {@code long}, {@code double}, {@code Uri} and
 *       {@code java.net.URI}. An integer is a size in bytes if its default or maximum has a unit,
 *       as in {@code 16MiB} or {@code 0B}.
 *   <li>{@code Duration}. Durations and sizes other than 0 require a unit.
 *   <li>{@code Path}, which is resolved against the base directory.
 *   <li>{@code byte[]}, which is binary data or text in UTF-8.
 *   <li>An enum, written as the name of a constant in lower case, with {@code -} for {@code _}.
 *   <li>{@code Optional} of one of these. Without it, a blank value is an error.
 *   <li>{@code List} or {@code Set} of one of these, separated by commas.
 *   <li>{@code Map<String, String>}, for a key that ends in {@code .*}. It has all undeclared keys
 *       with that prefix, without the prefix. In a document, {@code Map<String, Object>} accepts
 *       any JSON values.
 * </ul>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Setting {
    /** The key: lower-case words separated by dots, without a unit. */
    String key();

    /** The default, as it would be written in the file. */
    String byDefault() default "";

    /** The inclusive lower bound of a number, size or duration, written like a value. */
    String min() default "0";

    /**
     * The inclusive upper bound, written like a value. By default, it is the largest value of the
     * type, or {@code 24d} for a duration, whose milliseconds then fit in an {@code int}.
     */
    String max() default "";

    /** The valid values of a string, for those that an enum cannot name. Letter case is ignored. */
    String[] choices() default {};

    /** Whether the value is redacted in the listings of a document and omitted from errors. */
    boolean secret() default false;

    /** Whether a change takes effect only after a restart. */
    boolean restart() default false;

    /**
     * Whether the node writes to this path. Nodes that share {@code etc/} then each resolve it
     * against their own directory, while they share the files that they only read.
     */
    boolean writable() default false;
}
