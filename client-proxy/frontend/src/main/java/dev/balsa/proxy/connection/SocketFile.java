package dev.balsa.proxy.connection;

import dev.balsa.proxy.transport.IoTransport;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.uring.IoUringServerDomainSocketChannel;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * A Unix domain socket for local clients ({@code unixsocket}). Immutable.
 *
 * @param rights the file mode, as for chmod; 0 for the system default
 * @param group the owning group; empty for the group of this process
 */
public record SocketFile(Path file, int rights, String group) {
    private static final int OCTAL = 8;

    /** @param values looks up the value of a directive */
    public static SocketFile of(Path file, UnaryOperator<String> values) {
        return new SocketFile(
                file, Integer.parseInt(values.apply("unixsocketperm"), OCTAL), values.apply("unixsocketgroup"));
    }

    Class<? extends ServerChannel> listening(IoTransport transport) {
        return switch (transport) {
            case EPOLL -> EpollServerDomainSocketChannel.class;
            case IO_URING -> IoUringServerDomainSocketChannel.class;
            case NIO -> NioServerDomainSocketChannel.class;
        };
    }

    SocketAddress address(IoTransport transport) {
        return transport == IoTransport.NIO ? UnixDomainSocketAddress.of(file) : new DomainSocketAddress(file.toFile());
    }

    /** Deletes a stale socket file left by a killed process, which would prevent binding. */
    void clear() throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            if (!Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                    .isOther()) {
                throw new IOException("the file exists and is not a socket");
            }
            Files.delete(file);
        }
    }

    /** Sets the group and permissions of the socket file. */
    void open() throws IOException {
        if (!group.isEmpty()) {
            Files.getFileAttributeView(file, PosixFileAttributeView.class)
                    .setGroup(
                            file.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByGroupName(group));
        }
        if (rights != 0) {
            Set<PosixFilePermission> all = EnumSet.noneOf(PosixFilePermission.class);
            for (PosixFilePermission right : PosixFilePermission.values()) {
                // The enum constants start with the highest bit, owner read.
                if ((rights & 0400 >> right.ordinal()) != 0) {
                    all.add(right);
                }
            }
            Files.setPosixFilePermissions(file, all);
        }
    }

    /** The address as CLIENT LIST shows it. */
    String shown() {
        return file + ":0";
    }
}
