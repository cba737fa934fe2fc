package io.patchbay.deployer.repository;

/** Thrown when a jar cannot be deployed. The message gives the reason to the operator. */
public final class InvalidBundleException extends Exception {
    private static final long serialVersionUID = 1;

    public InvalidBundleException(String reason) {
        super(reason);
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
