package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.cluster.ProxyProcess;
import java.io.IOException;
import java.util.Random;

/**
 * Sends SIGKILL to the proxies. Their requests in flight become indeterminate, and the nodes keep serving other
 * clients.
 */
final class KilledProxy implements Breakage {
    @Override
    public String inject(Arena arena, Random random) {
        arena.cluster().proxies().stream().filter(ProxyProcess::isAlive).forEach(ProxyProcess::kill);
        return "proxy";
    }

    @Override
    public void heal(Arena arena) throws IOException {
        arena.startAll();
    }
}
