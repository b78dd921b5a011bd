package io.metroon.fuse.kernel;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Function;

/** Passes every request on to a layer that is told something else of the caller. A decorator overrides the requests that concern it. */
public abstract class Translating<C, N> implements Operations<C> {
    protected final Operations<N> next;
    private final Function<C, N> translation;

    protected Translating(Operations<N> next, Function<C, N> translation) {
        this.next = next;
        this.translation = translation;
    }

    @Override
    public Entry lookup(C caller, long directory, byte[] name) {
        return next.lookup(translation.apply(caller), directory, name);
    }

    @Override
    public void forget(long node, long count) {
        next.forget(node, count);
    }

    @Override
    public Status status(C caller, long node) {
        return next.status(translation.apply(caller), node);
    }

    @Override
    public Status statusForSize(C caller, long node) {
        return next.statusForSize(translation.apply(caller), node);
    }

    @Override
    public Status change(C caller, long node, Changes changes) {
        return next.change(translation.apply(caller), node, changes);
    }

    @Override
    public void access(long node, int rights) {
        next.access(node, rights);
    }

    @Override
    public byte[] readLink(long node) {
        return next.readLink(node);
    }

    @Override
    public Entry make(C caller, NewName name, int device) {
        return next.make(translation.apply(caller), name, device);
    }

    @Override
    public Entry symlink(C caller, long directory, byte[] name, byte[] target) {
        return next.symlink(translation.apply(caller), directory, name, target);
    }

    @Override
    public Entry link(C caller, long node, long directory, byte[] name) {
        return next.link(translation.apply(caller), node, directory, name);
    }

    @Override
    public void remove(C caller, long directory, byte[] name, boolean isDirectory) {
        next.remove(translation.apply(caller), directory, name, isDirectory);
    }

    @Override
    public void rename(C caller, long directory, byte[] name, long toDirectory, byte[] toName, int flags) {
        next.rename(translation.apply(caller), directory, name, toDirectory, toName, flags);
    }

    @Override
    public Space space(long node) {
        return next.space(node);
    }

    @Override
    public void sync() {
        next.sync();
    }

    public abstract static class ToFiles<C, N> implements Files<C> {
        private final Files<N> next;
        private final Function<C, N> translation;

        protected ToFiles(Files<N> next, Function<C, N> translation) {
            this.next = next;
            this.translation = translation;
        }

        @Override
        public Opened open(C caller, long node, int flags, boolean clearsSetId) {
            return next.open(translation.apply(caller), node, flags, clearsSetId);
        }

        @Override
        public Created createNameless(C caller, NewName name, int flags) {
            return next.createNameless(translation.apply(caller), name, flags);
        }

        @Override
        public Created create(C caller, NewName name, int flags) {
            return next.create(translation.apply(caller), name, flags);
        }

        @Override
        public void read(long handle, long offset, ByteBuffer into, boolean direct) {
            next.read(handle, offset, into, direct);
        }

        @Override
        public void write(C caller, long handle, long offset, ByteBuffer from, int flags, boolean clearsSetId) {
            next.write(translation.apply(caller), handle, offset, from, flags, clearsSetId);
        }

        @Override
        public void flush(long handle, long lockOwner) {
            next.flush(handle, lockOwner);
        }

        @Override
        public void sync(long handle) {
            next.sync(handle);
        }

        @Override
        public void release(long handle) {
            next.release(handle);
        }

        @Override
        public void allocate(long handle, int mode, long offset, long length) {
            next.allocate(handle, mode, offset, length);
        }

        @Override
        public long copy(long source, long target, long length) {
            return next.copy(source, target, length);
        }

        @Override
        public long seek(long handle, long offset, boolean hole) {
            return next.seek(handle, offset, hole);
        }

        @Override
        public Optional<Lock> conflict(long handle, Lock lock) {
            return next.conflict(handle, lock);
        }

        @Override
        public void lock(long handle, Lock lock) {
            next.lock(handle, lock);
        }

        @Override
        public void awaitUnlock(long handle, Lock lock) {
            next.awaitUnlock(handle, lock);
        }
    }

    public abstract static class ToDirectories<C, N> implements Directories<C> {
        private final Directories<N> next;
        private final Function<C, N> translation;

        protected ToDirectories(Directories<N> next, Function<C, N> translation) {
            this.next = next;
            this.translation = translation;
        }

        @Override
        public long open(C caller, long node, int flags) {
            return next.open(translation.apply(caller), node, flags);
        }

        @Override
        public void read(long handle, long offset, Listing into) {
            next.read(handle, offset, into);
        }

        @Override
        public void sync(long handle) {
            next.sync(handle);
        }

        @Override
        public void release(long handle) {
            next.release(handle);
        }
    }
}
