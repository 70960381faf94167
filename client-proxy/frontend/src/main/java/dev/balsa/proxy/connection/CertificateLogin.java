package dev.balsa.proxy.connection;

import dev.balsa.proto.acl.User;
import dev.balsa.proxy.acl.Account;
import dev.balsa.proxy.acl.UserLimits;
import dev.balsa.proxy.frontend.Rejections;
import dev.balsa.proxy.frontend.UserReads;
import io.netty.handler.ssl.SslHandler;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Logs a TLS client in as the user that its certificate names ({@code tls-auth-clients-user}). Stateless. */
final class CertificateLogin {
    /** The type of a URI among the subject alternative names (RFC 5280). */
    private static final int URI = 6;

    private CertificateLogin() {}

    /**
     * Called after the handshake, and again once the users are confirmed. Without an enabled user of that name, the
     * client remains as it is, and may use AUTH.
     */
    static void attempt(Connection client) {
        String field = client.frontend().settings().certificateUserField();
        SslHandler tls = client.peer().channel().pipeline().get(SslHandler.class);
        if (field.equals("off") || tls == null || client.session().isProvisional()) {
            return;
        }
        for (String name : names(tls.engine().getSession(), field)) {
            // User names are bytes.
            String user = new String(name.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
            Account account = client.frontend().users().find(user);
            if (account != null && account.user().enabled()) {
                if (client.tryLogIn(account)) {
                    UserReads.Read read = client.frontend().userReads().request();
                    client.session().login(account, User::enabled, read);
                    var _ = read.doneOrOverdue()
                            .thenRunAsync(client::markDirty, client.loop().loop());
                    client.sessionChanged();
                } else {
                    client.execution().answerError(Rejections.NOTHING, UserLimits.TOO_MANY_CLIENTS);
                    client.closeWhenAnswered();
                }
                return;
            }
        }
    }

    private static List<String> names(SSLSession session, String field) {
        try {
            X509Certificate certificate = (X509Certificate) session.getPeerCertificates()[0];
            if (field.equals("cn")) {
                return new LdapName(certificate.getSubjectX500Principal().getName())
                        .getRdns().stream()
                                .filter(part -> part.getType().equalsIgnoreCase("CN"))
                                .map(part -> String.valueOf(part.getValue()))
                                .limit(1)
                                .toList();
            }
            Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
            return alternatives == null
                    ? List.of()
                    : alternatives.stream()
                            .filter(name -> name.getFirst().equals(URI))
                            .map(name -> String.valueOf(name.get(1)))
                            .toList();
        } catch (SSLPeerUnverifiedException | InvalidNameException | CertificateParsingException unnamed) {
            return List.of();
        }
    }
}
