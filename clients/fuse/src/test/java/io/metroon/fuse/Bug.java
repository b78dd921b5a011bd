package io.metroon.fuse;

import io.metroon.client.Octets;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.Forwarding;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.Operations.Created;
import io.metroon.fuse.kernel.Operations.Entry;
import io.metroon.fuse.kernel.Operations.Lock;
import io.metroon.fuse.kernel.Operations.NewName;
import io.metroon.fuse.kernel.Operations.Opened;
import io.metroon.fuse.plain.FileHandles;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.Set;

/** Deliberate bugs, each of which the model must catch. A bug is a decorator between the kernel and the mount. */
enum Bug {
    NONE("") {
        @Override
        Operations plant(Volume volume) {
            return volume.operations;
        }
    },

    /** A second walk is made for the kernel, so a call ends up in a directory that has moved. */
    FOLLOWS_MOVES(ModelRun.PATHS) {
        @Override
        Operations plant(Volume volume) {
            return withFiles(volume, new Forwarding.OfFiles(volume.operations.files()) {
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
        Operations plant(Volume volume) {
            return new Forwarding(volume.operations) {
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
        Operations plant(Volume volume) {
            return withFiles(volume, new Forwarding.OfFiles(volume.operations.files()) {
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
        Operations plant(Volume volume) {
            return withFiles(volume, new Forwarding.OfFiles(volume.operations.files()) {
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
        Operations plant(Volume volume) {
            return withFiles(volume, new Forwarding.OfFiles(volume.operations.files()) {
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
        Operations plant(Volume volume) {
            return new Forwarding(volume.operations) {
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
        Operations plant(Volume volume) {
            return withFiles(volume, new Forwarding.OfFiles(volume.operations.files()) {
                @Override
                public Opened open(Caller caller, long node, int flags, boolean clearsSetId) {
                    return super.open(Machine.ROOT, node, flags, clearsSetId);
                }
            });
        }
    },

    /** Signals are judged before a request reaches the mount, so the scene itself plants this one. */
    OVERLOOKS_HANDLERS(ModelRun.SIGNALS) {
        @Override
        Operations plant(Volume volume) {
            return volume.operations;
        }
    },

    /** A lease ends when its time is over. That is the cluster's decision, so the scene plants this one too. */
    ENDS_LAPSED_LEASES(ModelRun.PAUSES) {
        @Override
        Operations plant(Volume volume) {
            return volume.operations;
        }
    },
    /** An append lands at the beginning of its file. */
    MISPLACES_APPENDS(RestedTree.RULE) {
        @Override
        Operations plant(Volume volume) {
            return withFiles(volume, new Forwarding.OfFiles(volume.operations.files()) {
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
        Operations plant(Volume volume) {
            return withFiles(volume, new Forwarding.OfFiles(volume.operations.files()) {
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
        Operations plant(Volume volume) {
            Set<String> missing = new HashSet<>();
            return new Forwarding(volume.operations) {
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

    abstract Operations plant(Volume volume);

    private static Operations withFiles(Volume volume, Operations.Files files) {
        return new Forwarding(volume.operations) {
            @Override
            public Files files() {
                return files;
            }
        };
    }
}
