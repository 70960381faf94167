package dev.balsa.node.command.stream;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.engine.LongRows;
import dev.balsa.node.engine.WorkingMemory;
import dev.balsa.node.engine.value.StreamId;
import java.util.AbstractList;
import java.util.Objects;

/** A list of IDs outside the heap, to which IDs can only be appended. Owned by one command. */
final class StreamIdList extends AbstractList<StreamId> implements AutoCloseable {
    private final WorkingMemory memory;
    private final LongRows rows;

    StreamIdList(Call call) {
        memory = WorkingMemory.uncharged(call.keyspace());
        rows = new LongRows(memory, 2, 0);
    }

    @Override
    public boolean add(StreamId id) {
        int row = rows.add();
        rows.set(row, 0, id.ms());
        rows.set(row, 1, id.seq());
        return true;
    }

    @Override
    public StreamId get(int index) {
        Objects.checkIndex(index, size());
        return new StreamId(rows.get(index, 0), rows.get(index, 1));
    }

    @Override
    public int size() {
        return rows.size();
    }

    @Override
    public void close() {
        memory.close();
    }
}
