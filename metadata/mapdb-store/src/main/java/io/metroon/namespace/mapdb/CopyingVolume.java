package io.metroon.namespace.mapdb;

import java.io.File;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.mapdb.DataInput2;
import org.mapdb.volume.Volume;

/** A MapDB volume of whole slices whose reads are copies by {@link #getData}. Its owner locks, syncs and closes the file. */
abstract class CopyingVolume extends Volume {
    static final int SLICE_SHIFT = 20;
    static final int SLICE_BYTES = 1 << SLICE_SHIFT;

    final Path path;

    CopyingVolume(Path path) {
        this.path = path;
    }

    private byte[] copy(long offset, int size) {
        byte[] bytes = new byte[size];
        getData(offset, bytes, 0, size);
        return bytes;
    }

    @Override
    public long getLong(long offset) {
        return ByteBuffer.wrap(copy(offset, Long.BYTES)).getLong();
    }

    @Override
    public int getInt(long offset) {
        return ByteBuffer.wrap(copy(offset, Integer.BYTES)).getInt();
    }

    @Override
    public byte getByte(long offset) {
        return copy(offset, 1)[0];
    }

    @Override
    public DataInput2 getDataInput(long offset, int size) {
        return new DataInput2.ByteArray(copy(offset, size));
    }

    @Override
    public boolean isSliced() {
        return true;
    }

    @Override
    public int sliceSize() {
        return SLICE_BYTES;
    }

    @Override
    public File getFile() {
        return path.toFile();
    }

    @Override
    public boolean getFileLocked() {
        return false;
    }

    @Override
    public void close() {
        closed.set(true);
    }

    @Override
    public void sync() {}
}
