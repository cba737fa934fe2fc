package io.patchbay.spi.deploy;

/**
 * A bundle without whose {@link io.patchbay.api.access.Authorizer} services the node refuses
 * requests and is not ready. The deployer registers one OSGi service per such bundle, at startup
 * before the core starts.
 *
 * @param bundle the symbolic name of the bundle
 * @param count the number of authorizers that the bundle must provide
 * @param problem the explanation to report while they are missing, or an empty string if the bundle
 *     is being deployed
 */
public record RequiredAuthorizer(String bundle, int count, String problem) {}
