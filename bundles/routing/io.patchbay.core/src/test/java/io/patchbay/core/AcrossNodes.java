package io.patchbay.core;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes each {@link RouterKit} of a test class a cluster, with clients assigned to nodes
 * round-robin.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(AcrossNodes.ClusterExtension.class)
@Tag("slow")
public @interface AcrossNodes {
    /** The number of nodes. */
    int value() default 3;

    /** Sets the cluster size for the duration of the test class. */
    final class ClusterExtension implements BeforeAllCallback, AfterAllCallback {
        @Override
        public void beforeAll(ExtensionContext context) {
            RouterKit.setClusterSize(
                    AnnotationSupport.findAnnotation(context.getTestClass(), AcrossNodes.class)
                            .orElseThrow()
                            .value());
        }

        @Override
        public void afterAll(ExtensionContext context) {
            RouterKit.setClusterSize(1);
        }
    }
}
