package io.metroon.fuse.kernel;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Supplier;

/** Passes every request on. A decorator overrides those that concern it. */
public abstract class Forwarding implements Operations {
    private final Operations next;

    public Forwarding(Operations next) {
        this.next = next;
    }

    /** A request without a result, for a method that wraps those with one. */
    public static Supplier<Boolean> returning(Runnable request) {
        return () -> {
            request.run();
            return true;
        };
    }

    @Override
    public Entry lookup(Caller caller, long directory, byte[] name) {
        return next.lookup(caller, directory, name);
    }

    @Override
    public void forget(long node, long count) {
        next.forget(node, count);
    }

    @Override
    public Status status(Caller caller, long node) {
        return next.status(caller, node);
    }

    @Override
    public Status statusForSize(Caller caller, long node) {
        return next.statusForSize(caller, node);
    }

    @Override
    public Status change(Caller caller, long node, Changes changes) {
        return next.change(caller, node, changes);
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
    public Entry make(Caller caller, NewName name, int device) {
        return next.make(caller, name, device);
    }

    @Override
    public Entry symlink(Caller caller, long directory, byte[] name, byte[] target) {
        return next.symlink(caller, directory, name, target);
    }

    @Override
    public Entry link(Caller caller, long node, long directory, byte[] name) {
        return next.link(caller, node, directory, name);
    }

    @Override
    public void remove(Caller caller, long directory, byte[] name, boolean isDirectory) {
        next.remove(caller, directory, name, isDirectory);
    }

    @Override
    public void rename(Caller caller, long directory, byte[] name, long toDirectory, byte[] toName, int flags) {
        next.rename(caller, directory, name, toDirectory, toName, flags);
    }

    @Override
    public Space space(long node) {
        return next.space(node);
    }

    @Override
    public void sync() {
        next.sync();
    }

    @Override
    public Files files() {
        return next.files();
    }

    @Override
    public Directories directories() {
        return next.directories();
    }

    @Override
    public Xattrs xattrs() {
        return next.xattrs();
    }

    public abstract static class OfFiles implements Files {
        private final Files next;

        public OfFiles(Files next) {
            this.next = next;
        }

        @Override
        public Opened open(Caller caller, long node, int flags, boolean clearsSetId) {
            return next.open(caller, node, flags, clearsSetId);
        }

        @Override
        public Created createNameless(Caller caller, NewName name, int flags) {
            return next.createNameless(caller, name, flags);
        }

        @Override
        public Created create(Caller caller, NewName name, int flags) {
            return next.create(caller, name, flags);
        }

        @Override
        public void read(long handle, long offset, ByteBuffer into) {
            next.read(handle, offset, into);
        }

        @Override
        public void write(Caller caller, long handle, long offset, ByteBuffer from, int flags, boolean clearsSetId) {
            next.write(caller, handle, offset, from, flags, clearsSetId);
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

    public abstract static class OfDirectories implements Directories {
        private final Directories next;

        public OfDirectories(Directories next) {
            this.next = next;
        }

        @Override
        public long open(Caller caller, long node, int flags) {
            return next.open(caller, node, flags);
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
