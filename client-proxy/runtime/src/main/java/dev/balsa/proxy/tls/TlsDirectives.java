package dev.balsa.proxy.tls;

import static dev.balsa.proxy.config.Directive.live;
import static dev.balsa.proxy.config.Directive.none;
import static dev.balsa.proxy.config.Directive.start;
import static dev.balsa.proxy.config.Harmless.safer;
import static dev.balsa.proxy.config.Harmless.tuning;

import dev.balsa.proxy.config.Directive;
import dev.balsa.proxy.config.DirectiveTable;
import dev.balsa.proxy.config.Kind.Choice;
import dev.balsa.proxy.config.Kind.Flag;
import dev.balsa.proxy.config.Kind.Text;
import dev.balsa.proxy.config.Kind.Whole;
import dev.balsa.proxy.config.Kind.Words;
import java.util.List;
import java.util.Map;

/** The TLS directives that nodes and proxies share. Immutable. */
public final class TlsDirectives {
    /** The TLS modes of links between the processes of a cluster; see {@link TlsLinks}. */
    public static final List<String> LINKS = List.of("no", "yes", "optional");

    /** Redis' TLS directives and Balsa's additions. */
    public static final List<Directive> ALL = List.of(
            live("tls-port", new Whole(0, 65_535), "0", "TLS port for non-cluster clients; 0 disables it."),
            start(
                    "tls-cluster",
                    new Choice(LINKS),
                    "no",
                    "Use TLS on cluster-port and on the links between nodes and proxies. The value optional accepts"
                            + " both TLS and plaintext, for a rolling change. On a node with port 0 and tls-port, the"
                            + " default is yes."),
            live("tls-cert-file", new Text(), "", "Certificate file of this process. It is reloaded when it changes."),
            live("tls-key-file", new Text(), "", "Private key file for tls-cert-file."),
            live("tls-key-file-pass", new Text(), "", "Passphrase of tls-key-file."),
            live(
                    "tls-client-cert-file",
                    new Text(),
                    "",
                    "Certificate file for outgoing connections to other processes; if empty, tls-cert-file is used."),
            live("tls-client-key-file", new Text(), "", "Private key file for tls-client-cert-file."),
            live("tls-client-key-file-pass", new Text(), "", "Passphrase of tls-client-key-file."),
            live(
                    "tls-ca-cert-file",
                    new Text(),
                    "",
                    "File with the certificates of trusted certificate authorities (CAs)."),
            live(
                    "tls-ca-cert-dir",
                    new Text(),
                    "",
                    "Directory with the certificates of trusted certificate authorities."),
            live(
                    "tls-auth-clients",
                    new Choice(List.of("no", "yes", "optional")),
                    "yes",
                    "Require TLS clients to present a certificate. With optional, a certificate is verified only if the"
                            + " client presents one."),
            live(
                    "tls-auth-clients-user",
                    new Choice(List.of("off", "cn", "uri")),
                    "off",
                    "Log a TLS client in as the ACL user that its certificate names, in the common name or in a URI"
                            + " among the alternative names."),
            live("tls-protocols", new Words(), "", "Enabled TLS versions; if empty, TLSv1.2 and TLSv1.3."),
            live(
                    "tls-handshake-timeout-millis",
                    new Whole(100, 3_600_000),
                    "" + TlsConfig.HANDSHAKE_TIMEOUT_MILLIS,
                    "Timeout in milliseconds for a client's TLS handshake."),
            live(
                    "tls-files-check-millis",
                    new Whole(0, 3_600_000),
                    "" + TlsConfig.FILES_CHECK_MILLIS,
                    "Interval in milliseconds between checks of the certificate and key files for changes. With 0,"
                            + " only CONFIG SET reloads them."),
            live(
                    "tls-ciphers",
                    new Text(),
                    "",
                    "TLSv1.2 cipher suites, as an OpenSSL cipher list; if empty, the TLS library's defaults. Suites with DHE, and weak ones, are never used."),
            live(
                    "tls-provider",
                    new Choice(List.of("auto", "jdk")),
                    "auto",
                    "TLS implementation. With auto, the faster BoringSSL is used unless a configured certificate has a"
                            + " P-521, RSA-PSS or EdDSA key. Set jdk if only the peers have such keys."),
            live(
                    "tls-ciphersuites",
                    new Text(),
                    "",
                    "TLSv1.3 cipher suites, separated by colons; if empty, all. Excluding one selects the slower TLS of the JDK."),
            none(
                    "tls-prefer-server-ciphers",
                    new Flag(),
                    "no",
                    safer("the server always chooses among the common suites")),
            none(
                    "tls-session-caching",
                    new Flag(),
                    "yes",
                    safer("TLS session resumption is always enabled")
                            .onlyFor(
                                    "yes",
                                    "sessions would still be resumed; disable resumption in the clients, and remove the line")),
            none(
                    "tls-session-cache-size",
                    new Whole(0, Integer.MAX_VALUE),
                    "20480",
                    tuning("the size of the TLS session cache is fixed")),
            none(
                    "tls-session-cache-timeout",
                    new Whole(0, Integer.MAX_VALUE),
                    "" + TlsContexts.SESSION_SECONDS,
                    safer("a TLS session can be resumed for " + TlsContexts.SESSION_SECONDS + " seconds")
                            .onlyFrom(
                                    TlsContexts.SESSION_SECONDS,
                                    "sessions would be resumed for longer; limit that in the clients, and remove the line")),
            none("tls-dh-params-file", new Text(), "", safer("no suite with DHE is used")));

    /** {@link #ALL} by name. */
    public static final DirectiveTable TABLE = new DirectiveTable(ALL, Map.of());

    private TlsDirectives() {}
}
