package dev.balsa.node.backup;

import dev.balsa.node.backup.store.Store;
import dev.balsa.node.type.sketch.Item;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A store in memory, whose requests can fail, lose their replies, or take effect late. */
final class MemoryStore implements Store {
    final TreeMap<String, byte[]> files = new TreeMap<>();
    final List<String> requests = new ArrayList<>();
    /** Runs before each request, and may throw. */
    Consumer<String> onRequest = _ -> {};

    boolean reachable = true;
    double faultRate;

    private final Random random;
    private final List<Runnable> stalled = new ArrayList<>();

    MemoryStore(Random random) {
        this.random = random;
    }

    private void request(String what, Runnable effect) throws IOException {
        requests.add(what);
        onRequest.accept(what);
        if (!reachable) {
            throw new IOException("the store is unreachable");
        }
        if (random.nextDouble() < (what.startsWith("PUT") ? faultRate : faultRate / 100)) {
            switch (random.nextInt(3)) {
                case 0 -> effect.run();
                case 1 -> stalled.add(effect);
                default -> {}
            }
            throw new IOException("timeout of " + what);
        }
        effect.run();
    }

    void completeStalled() {
        Collections.shuffle(stalled, random);
        stalled.forEach(Runnable::run);
        stalled.clear();
    }

    /** Returns a copy without faults. */
    MemoryStore copy() {
        MemoryStore copy = new MemoryStore(new Random(0));
        copy.files.putAll(files);
        return copy;
    }

    void flip(String name, int offset) {
        byte[] bytes = Objects.requireNonNull(files.get(name)).clone();
        bytes[offset % bytes.length] ^= 1;
        files.put(name, bytes);
    }

    @Override
    public void put(String name, Content content) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        content.write(bytes);
        request("PUT " + name, () -> files.put(name, bytes.toByteArray()));
    }

    @Override
    public InputStream open(String name) throws IOException {
        request("GET " + name, () -> {});
        byte[] bytes = files.get(name);
        if (bytes == null) {
            throw new NoSuchFileException(name);
        }
        return new ByteArrayInputStream(bytes);
    }

    @Override
    public void list(String directory, Visitor visitor) throws IOException {
        request("LIST " + directory, () -> {});
        for (var file = files.ceilingEntry(directory);
                file != null && file.getKey().startsWith(directory); ) {
            int slash = file.getKey().indexOf('/', directory.length());
            String name = slash < 0 ? file.getKey() : file.getKey().substring(0, slash + 1);
            visitor.visit(new Item(name, file.getValue().length));
            file = files.higherEntry(slash < 0 ? name : name + "~");
        }
    }

    @Override
    public void delete(String name) throws IOException {
        request("DELETE " + name, () -> files.remove(name));
    }

    @Override
    public void tidy() {}

    @Override
    public String toString() {
        return "memory";
    }
}
