package io.patchbay.api.auth;

import org.osgi.service.component.annotations.ComponentPropertyType;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** A component property type that sets the name of an {@link AuthMethod}. */
@ComponentPropertyType
@Retention(RetentionPolicy.CLASS)
@Target(ElementType.TYPE)
public @interface WampAuthMethod {
    String PREFIX_ = "wamp.auth.";

    /** The method name used in {@code HELLO.Details.authmethods}. */
    String method();
}
