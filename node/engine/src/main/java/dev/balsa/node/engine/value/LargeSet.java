package dev.balsa.node.engine.value;

/** A set that outgrew intset and listpack: a {@link HashTable} whose elements hold only the members. */
public final class LargeSet extends TableValue {
    public LargeSet(ValueSpace space) {
        this(space, 0);
    }

    public LargeSet(ValueSpace space, long tableRoot) {
        super(space, tableRoot, 0);
    }

    /** Points {@code view} at a member. */
    public StringView member(long element, StringView view) {
        return view.bytes(table.elements().nameOffset(element), table.elements().nameLength(element));
    }

    public boolean contains(byte[] member, int offset, int length) {
        return table.find(member, offset, length) != 0;
    }

    /** Returns false if the member already exists. */
    public boolean add(byte[] member, int offset, int length) {
        if (table.find(member, offset, length) != 0) {
            return false;
        }
        table.insert(table.elements().create(blobs, member, offset, length, 0));
        return true;
    }

    /** Returns false if the member does not exist. */
    public boolean remove(byte[] member, int offset, int length) {
        long ref = table.find(member, offset, length);
        if (ref == 0) {
            return false;
        }
        table.remove();
        blobs.free(ref);
        return true;
    }

    @Override
    double score(long element) {
        return Double.NaN;
    }

    @Override
    protected LargeValue fork(ValueSpace to) {
        return new LargeSet(to, table.root());
    }

    @Override
    public LargeValue copy() {
        LargeSet twin = new LargeSet(space.whole());
        table.forEach(ref -> {
            byte[] member = table.elements().name(ValueSpace.offset(ref));
            twin.add(member, 0, member.length);
        });
        return twin;
    }

    @Override
    public void content(Content content) {
        Elements elements = table.elements();
        table.forEach(ref -> content.bytes(space.memory(), elements.nameOffset(ref), elements.nameLength(ref)));
    }
}
