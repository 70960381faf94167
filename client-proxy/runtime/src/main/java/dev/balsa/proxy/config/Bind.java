package dev.balsa.proxy.config;

import java.net.InetSocketAddress;
import java.util.List;

/** The addresses of a {@code bind} line. Pure functions. */
public final class Bind {
    /** The default: all addresses, as in Redis. */
    public static final String EVERYWHERE = "* -::*";
    /** The loopback addresses only. */
    public static final String LOOPBACK = "127.0.0.1 -::1";

    private Bind() {}

    /** Returns whether all addresses are loopback addresses. */
    public static boolean isLoopback(List<String> addresses) {
        return addresses.stream().allMatch(address -> isLoopback(name(address)));
    }

    /** Returns whether an address or host name denotes the loopback interface. */
    public static boolean isLoopback(String host) {
        return host.matches("127(\\.[0-9]{1,3}){3}|::1|localhost");
    }

    /** Returns whether the address has a leading minus, which means that it is skipped if unavailable. */
    public static boolean isOptional(String address) {
        return address.startsWith("-");
    }

    /** Returns the socket address to listen on. */
    public static InetSocketAddress at(String address, int port) {
        String name = name(address);
        return new InetSocketAddress(
                switch (name) {
                    case "*" -> "0.0.0.0";
                    case "::*" -> "::";
                    default -> name;
                },
                port);
    }

    /**
     * Chooses the address for a port that listens on a single one: the address of {@code host} if it is in the list,
     * else the first that other machines can reach. The host name may not resolve yet.
     */
    public static String oneOf(List<String> addresses, String host) {
        if (addresses.isEmpty() || addresses.stream().anyMatch(address -> address.matches("-?[*]|-?0[.]0[.]0[.]0"))) {
            return "0.0.0.0";
        }
        InetSocketAddress own = new InetSocketAddress(host, 0);
        return name(addresses.stream()
                .filter(address -> at(address, 0).equals(own))
                .findFirst()
                .or(() -> addresses.stream()
                        .filter(address -> !isLoopback(List.of(address)))
                        .findFirst())
                .orElse(addresses.getFirst()));
    }

    private static String name(String address) {
        return isOptional(address) ? address.substring(1) : address;
    }
}
