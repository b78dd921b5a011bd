package io.metroon.fuse;

import io.metroon.client.Octets;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.Forwarding;
import io.metroon.fuse.kernel.KernelCache;
import io.metroon.fuse.kernel.LockRequests;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.Operations.Created;
import io.metroon.fuse.kernel.Operations.Entry;
import io.metroon.fuse.kernel.Operations.Lock;
import io.metroon.fuse.kernel.Operations.NewName;
import io.metroon.fuse.kernel.Operations.Opened;
import io.metroon.fuse.plain.FileHandles;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** Deliberate bugs, each of which the model must catch. A bug is a decorator between the kernel and the mount. */
enum Bug {
    NONE(""),

    /** A second walk is made for the kernel, so a call ends up in a directory that has moved. */
    FOLLOWS_MOVES(ModelRun.PATHS) {
        @Override
        Operations<Caller> plant(Volume volume) {
            return withFiles(volume, new Forwarding.OfFiles<>(volume.operations.files()) {
                @Override
                public Created create(Caller caller, NewName name, int flags) {
                    try {
                        return super.create(caller, name, flags);
                    } catch (ErrnoException stale) {
                        return super.create(caller, name, flags);
                    }
                }
            });
        }
    },

    /** A stat leaves writes in the buffer. */
    SHOWS_PROVISIONAL_TIMES(FileScenes.TIMES) {
        @Override
        Operations<Caller> plant(Volume volume) {
            return new Forwarding<>(volume.operations) {
                @Override
                public Status status(Caller caller, long node) {
                    return statusForSize(caller, node);
                }
            };
        }
    },
    /** An fsync answers only for its own descriptor, as a close does. */
    SYNCS_ONE_DESCRIPTOR(FileScenes.STORED) {
        @Override
        Operations<Caller> plant(Volume volume) {
            return withFiles(volume, new Forwarding.OfFiles<>(volume.operations.files()) {
                @Override
                public void sync(long handle) {
                    flush(handle, 0);
                }
            });
        }
    },
    /** Pages outlive a refused write. */
    KEEPS_PAGES(FileScenes.BYTES) {
        @Override
        Operations<Caller> plant(Volume volume) {
            return withFiles(volume, new Forwarding.OfFiles<>(volume.operations.files()) {
                @Override
                public Opened open(Caller caller, long node, int flags, boolean clearsSetId) {
                    return FileHandles.opened(
                            super.open(caller, node, flags, clearsSetId).handle(), flags, true);
                }
            });
        }
    },
    /** A write succeeds without room. */
    HIDES_FULL_QUOTAS(FileScenes.ROOM) {
        @Override
        Operations<Caller> plant(Volume volume) {
            return withFiles(volume, new Forwarding.OfFiles<>(volume.operations.files()) {
                @Override
                public void write(
                        Caller caller, long handle, long offset, ByteBuffer from, int flags, boolean clearsSetId) {
                    try {
                        super.write(caller, handle, offset, from, flags, clearsSetId);
                    } catch (ErrnoException full) {
                        if (full.errno() != Errno.EDQUOT) {
                            throw full;
                        }
                    }
                }
            });
        }
    },
    /** An ftruncate goes through a new open. */
    TRUNCATES_BY_PATH(FileScenes.DESCRIPTORS) {
        @Override
        Operations<Caller> plant(Volume volume) {
            return new Forwarding<>(volume.operations) {
                @Override
                public Status change(Caller caller, long node, Changes changes) {
                    long handle = files().open(caller, node, ModelKernel.O_WRONLY, false)
                            .handle();
                    return super.change(
                            caller,
                            node,
                            new Changes(changes.mode(), null, null, changes.size(), null, null, false, handle));
                }
            };
        }
    },
    /** An open relies on the kernel's check of the caller. */
    OPENS_AS_ROOT(ModelRun.RIGHTS) {
        @Override
        Operations<Caller> plant(Volume volume) {
            return withFiles(volume, new Forwarding.OfFiles<>(volume.operations.files()) {
                @Override
                public Opened open(Caller caller, long node, int flags, boolean clearsSetId) {
                    return super.open(Machine.ROOT, node, flags, clearsSetId);
                }
            });
        }
    },

    /** Signals are judged before a request reaches the mount, so the scene itself plants this one. */
    OVERLOOKS_HANDLERS(ModelRun.SIGNALS),

    /** A lease ends when its time is over. That is the cluster's decision, so the scene plants this one too. */
    ENDS_LAPSED_LEASES(ModelRun.PAUSES),
    /** A read ends a lapsed delegation. The scene plants it. */
    REVOKES_FOR_READERS(ModelRun.PREFIX),

    /** The cache answers for as long as the feed tells of no change. The scene plants it. */
    TRUSTS_A_SILENT_FEED(BoundedReader.RULE),

    /** An unmount returns before the journal is stored. The scene plants it. */
    UNMOUNTS_EARLY(InterruptedJob.ENDS),

    /** A tree that has lost changes can still be published. */
    GOES_ON_AFTER_A_LOSS(InterruptedJob.LOSSES) {
        @Override
        Operations<Caller> plant(Volume volume) {
            return new Forwarding<>(volume.operations) {
                @Override
                public void rename(
                        Caller caller, long directory, byte[] name, long toDirectory, byte[] toName, int flags) {
                    try {
                        super.rename(caller, directory, name, toDirectory, toName, flags);
                    } catch (ErrnoException lost) {
                        if (lost.errno() != Errno.EROFS) {
                            throw lost;
                        }
                    }
                }
            };
        }
    },

    /** A call that the mount can't see is taken to have a descriptor. */
    TRUSTS_UNSEEN_CALLS(ModelRun.CALLERS) {
        @Override
        Operations<Caller> plant(Volume volume) {
            return new Forwarding<>(volume.operations) {
                @Override
                public Status change(Caller caller, long node, Changes changes) {
                    try {
                        return super.change(Machine.ROOT, node, changes);
                    } catch (ErrnoException stale) {
                        if (caller.pid() != 0) {
                            throw stale;
                        }
                        return super.change(Machine.ROOT, node, changes);
                    }
                }
            };
        }
    },

    /** Only the reply to the first open drops outdated pages. */
    DROPS_PAGES_LATE(FileScenes.OPENS) {
        @Override
        KernelCache plant(KernelCache kernel) {
            return (KernelCache) Proxy.newProxyInstance(
                    KernelCache.class.getClassLoader(),
                    new Class<?>[] {KernelCache.class},
                    (proxy, method, arguments) ->
                            method.getName().equals("dropPages") ? null : method.invoke(kernel, arguments));
        }
    },

    /** A reader whose snapshot is gone reads on in the newest open. */
    MIXES_SNAPSHOTS(FileScenes.VERSIONS) {
        @Override
        Operations<Caller> plant(Volume volume) {
            return withFiles(volume, new Forwarding.OfFiles<>(volume.operations.files()) {
                private long newest;

                @Override
                public Opened open(Caller caller, long node, int flags, boolean clearsSetId) {
                    Opened opened = super.open(caller, node, flags, clearsSetId);
                    newest = opened.handle();
                    return opened;
                }

                @Override
                public void read(long handle, long offset, ByteBuffer into, boolean direct) {
                    super.read(newest, offset, into, direct);
                }
            });
        }
    },

    /** An unlock needs one of the threads of the waiters. */
    UNLOCKS_AS_A_WAITER(ModelRun.WAITERS) {
        @Override
        Operations<Caller> plant(Volume volume) {
            AtomicInteger waiting = new AtomicInteger();
            return withFiles(volume, new Forwarding.OfFiles<>(volume.operations.files()) {
                @Override
                public void awaitUnlock(long handle, Lock lock) {
                    waiting.incrementAndGet();
                    try {
                        super.awaitUnlock(handle, lock);
                    } finally {
                        waiting.decrementAndGet();
                    }
                }

                @Override
                public void lock(long handle, Lock lock) {
                    if (waiting.get() >= LockRequests.THREADS) {
                        throw Errno.ENOLCK.exception();
                    }
                    super.lock(handle, lock);
                }
            });
        }
    },

    /** An append lands at the beginning of its file. */
    MISPLACES_APPENDS(RestedTree.RULE) {
        @Override
        Operations<Caller> plant(Volume volume) {
            return withFiles(volume, new Forwarding.OfFiles<>(volume.operations.files()) {
                @Override
                public void write(
                        Caller caller, long handle, long offset, ByteBuffer from, int flags, boolean clearsSetId) {
                    super.write(
                            caller,
                            handle,
                            (flags & FileHandles.O_APPEND) == 0 ? offset : 0,
                            from,
                            flags & ~FileHandles.O_APPEND,
                            clearsSetId);
                }
            });
        }
    },
    /** A flock upgrade keeps its shared lock while it waits. */
    KEEPS_SHARED_LOCK(ModelRun.WAITS) {
        @Override
        Operations<Caller> plant(Volume volume) {
            return withFiles(volume, new Forwarding.OfFiles<>(volume.operations.files()) {
                @Override
                public void lock(long handle, Lock lock) {
                    if (conflict(handle, lock).isPresent()) {
                        throw Errno.EAGAIN.exception();
                    }
                    super.lock(handle, lock);
                }
            });
        }
    },

    /** A name that was missing once is taken to be missing still. */
    CACHES_MISSING_NAMES(ModelRun.PATHS) {
        @Override
        Operations<Caller> plant(Volume volume) {
            Set<String> missing = new HashSet<>();
            return new Forwarding<>(volume.operations) {
                @Override
                public Entry lookup(Caller caller, long directory, byte[] name) {
                    String key = directory + "/" + Octets.of(name);
                    if (!missing.add(key)) {
                        throw Errno.ENOENT.exception();
                    }
                    Entry entry = super.lookup(caller, directory, name);
                    missing.remove(key);
                    return entry;
                }
            };
        }
    };

    /** The rule that the failure must name. */
    final String rule;

    Bug(String rule) {
        this.rule = rule;
    }

    Operations<Caller> plant(Volume volume) {
        return volume.operations;
    }

    KernelCache plant(KernelCache kernel) {
        return kernel;
    }

    private static Operations<Caller> withFiles(Volume volume, Operations.Files<Caller> files) {
        return new Forwarding<>(volume.operations) {
            @Override
            public Files<Caller> files() {
                return files;
            }
        };
    }
}
