package io.patchbay.pki;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Decides when an operator is warned that a certificate expires. Thread-safe. */
public final class CertificateExpiry {
    private static final Duration WARNING_PERIOD = Duration.ofDays(14);

    private CertificateExpiry() {}

    /** Returns when the first of the certificates expires, or empty if there are none. */
    public static Optional<Instant> earliest(Collection<X509Certificate> certificates) {
        return certificates.stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Comparator.naturalOrder());
    }

    /** Returns whether an expiry is within the next 14 days, or has passed. */
    public static boolean isNear(Instant expiry) {
        return expiry.isBefore(Instant.now().plus(WARNING_PERIOD));
    }
}
