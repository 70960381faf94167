package dev.balsa.proxy.config;

import java.net.InetSocketAddress;
import java.util.List;

/** The addresses of a {@code bind} line. Pure functions. */
public final class Bind {
    /** Without the line: all there are, as with Redis. */
    public static final String EVERYWHERE = "* -::*";
    /** This machine alone. */
    public static final String LOOPBACK = "127.0.0.1 -::1";

    private Bind() {}

    /** Whether only this machine can connect. */
    public static boolean isLoopback(List<String> addresses) {
        return addresses.stream().allMatch(address -> isLoopback(name(address)));
    }

    /** Whether an address, or the name of a host, is this machine's to itself. */
    public static boolean isLoopback(String host) {
        return host.matches("127(\\.[0-9]{1,3}){3}|::1|localhost");
    }

    /** Whether it may be left out if it is not there: the leading minus. */
    public static boolean isOptional(String address) {
        return address.startsWith("-");
    }

    /** Where to listen. */
    public static InetSocketAddress at(String address, int port) {
        String name = name(address);
        return new InetSocketAddress(switch (name) {
            case "*" -> "0.0.0.0";
            case "::*" -> "::";
            default -> name;
        }, port);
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
        return name(addresses.stream().filter(address -> at(address, 0).equals(own)).findFirst()
                .or(() -> addresses.stream().filter(address -> !isLoopback(List.of(address))).findFirst())
                .orElse(addresses.getFirst()));
    }

    private static String name(String address) {
        return isOptional(address) ? address.substring(1) : address;
    }
}
