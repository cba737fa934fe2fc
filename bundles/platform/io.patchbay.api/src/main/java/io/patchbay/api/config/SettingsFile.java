package io.patchbay.api.config;

import org.osgi.annotation.bundle.Capability;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a record as the settings in {@code etc/<pid>.cfg}. Each of its components is a {@link
 * Setting}, or a record of further settings.
 *
 * <p>The build lists the record in the bundle's manifest, where {@code patchbay config check} and
 * {@code patchbay config show} find it. They construct it outside the OSGi framework, so its
 * constructor must have no side effects.
 *
 * @see SettingsBinder
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Capability(
        namespace = SettingsFile.NAMESPACE,
        name = "${#pid}",
        attribute = {"instances=${#instances}", "record=${@class}"})
public @interface SettingsFile {
    /** The namespace of the capability in the manifest. */
    String NAMESPACE = "patchbay.settings";

    /** The configuration PID of the component, which by convention is the name of its bundle. */
    String pid();

    /** The number of instances of the component. */
    Instances instances() default Instances.ONE;

    /** How files correspond to instances of a component. */
    enum Instances {
        /** One instance, which reads {@code <pid>.cfg} if it exists. */
        ONE,
        /** One instance for each {@code <pid>-<name>.cfg}, or else like {@link #ONE}. */
        ONE_OR_MORE,
        /** One instance for each file, and none without a file. */
        ZERO_OR_MORE
    }
}
