package dev.balsa.node.command;

import dev.balsa.node.engine.KeyspaceListener;
import dev.balsa.node.export.EffectOutput;
import dev.balsa.node.export.Effects;
import dev.balsa.proto.resp.RespWriter;
import java.util.List;

/** Records the change stream of an engine, as a replica does for backups, feeds and Redis replicas. */
final class RecordedStream extends EffectOutput implements KeyspaceListener {
    private final RespWriter text = new RespWriter(1 << 16);
    private final Effects effects = new Effects(this);
    private final EngineServer engine;

    RecordedStream(EngineServer engine) {
        this.engine = engine;
        engine.recorder(effects);
        engine.keyspace().listener(this);
    }

    /** Returns the stream up to the engine's current time. */
    byte[] bytes() {
        effects.deaths(engine.keyspace());
        return text.copy();
    }

    @Override
    protected RespWriter next() {
        return text;
    }

    @Override
    protected long length() {
        return text.length();
    }

    @Override
    protected void truncate(long length) {
        text.truncate((int) length);
    }

    @Override
    public void expired(int database, byte[] key) {
        effects.removed(database, key);
    }

    @Override
    public void fieldsExpired(int database, byte[] key, List<byte[]> fields) {
        effects.fieldsExpired(database, key, fields);
    }
}
