package io.patchbay.spi.deploy;

/**
 * A bundle without whose authorizers or interceptors the node refuses requests and is not ready.
 * The deployer registers one OSGi service per such bundle and kind, at startup before the core
 * starts.
 *
 * @param bundle the symbolic name of the bundle
 * @param count the number of services that the bundle must provide
 * @param problem the explanation to report while they are missing, or an empty string if the bundle
 *     is being deployed
 */
public record RequiredPlugin(Kind kind, String bundle, int count, String problem) {
    /**
     * The extension points that fail closed. They are given by name, because a bundle that imports
     * their package must provide the service.
     */
    public enum Kind {
        AUTHORIZER("io.patchbay.api.access", "Authorizer"),
        INTERCEPTOR("io.patchbay.api.intercept", "Interceptor");

        private final String packageName;
        private final String simpleName;

        Kind(String packageName, String simpleName) {
            this.packageName = packageName;
            this.simpleName = simpleName;
        }

        public String packageName() {
            return packageName;
        }

        /** Returns the name of the service interface without its package. */
        public String simpleName() {
            return simpleName;
        }
    }

    public boolean isDeploying() {
        return problem.isEmpty();
    }
}
