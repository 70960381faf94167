package dev.balsa.proxy.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The period in which a certificate chain can be verified. Immutable.
 *
 * @param anchored whether one of this process's CAs has signed the chain. Clients may rely on another CA
 */
record ChainValidity(X509Certificate leaf, Instant from, Instant until, boolean anchored) {

    /** Of the CAs, only the issuer counts, because a bundle may also hold retired ones. */
    static ChainValidity of(List<X509Certificate> chain, List<X509Certificate> authorities) {
        List<X509Certificate> path = new ArrayList<>();
        Optional<X509Certificate> next = Optional.of(chain.getFirst());
        while (next.isPresent() && !path.contains(next.get())) {
            X509Certificate certificate = next.get();
            path.add(certificate);
            next = issuer(certificate, authorities).or(() -> issuer(certificate, chain));
        }
        return new ChainValidity(
                chain.getFirst(),
                Collections.max(path.stream()
                        .map(each -> each.getNotBefore().toInstant())
                        .toList()),
                Collections.min(path.stream()
                        .map(each -> each.getNotAfter().toInstant())
                        .toList()),
                !Collections.disjoint(path, authorities));
    }

    /** A renewed CA can have the same key as its predecessor. */
    private static Optional<X509Certificate> issuer(X509Certificate certificate, List<X509Certificate> candidates) {
        return candidates.stream()
                .filter(candidate -> hasSigned(candidate, certificate))
                .max(Comparator.comparing(X509Certificate::getNotAfter));
    }

    private static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
        if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    /**
     * @param links whether other processes, which have the same CAs, verify the chain
     * @throws IOException if this chain would fail handshakes that the current one passes
     */
    void requireNoWorseThan(ChainValidity current, boolean links, Instant now) throws IOException {
        String name = "the certificate " + leaf.getSubjectX500Principal();
        if (!covers(now) && current.covers(now)) {
            throw new IOException(name + " or its CA is valid only from " + from + " to " + until);
        }
        if (links && !anchored && current.anchored) {
            throw new IOException(name + " is not signed by a CA in tls-ca-cert-file or tls-ca-cert-dir");
        }
    }

    private boolean covers(Instant time) {
        return !time.isBefore(from) && time.isBefore(until);
    }
}
