package io.metroon.client;

import java.nio.ByteBuffer;

/** An operation on the namespace, for {@link MetroonClient#execute} or {@link MetroonClient#batch}. Immutable. */
public sealed interface Operation
        permits Operation.Create,
                Operation.PutContent,
                Operation.SetAttributes,
                Operation.Delete,
                Operation.Rename,
                Operation.GetStat,
                Operation.Link,
                Operation.Copy,
                Operation.Write,
                Operation.PunchHole,
                Operation.Read,
                Operation.GetRanges,
                Operation.GetPage,
                LeaseOperation {

    /** The path of the entry; for a rename or a link, the old path. */
    MetroonPath path();

    /** Whether the operation can change the namespace. */
    default boolean changes() {
        return true;
    }

    /** Calls the handler's method for this type of operation. */
    <R> R dispatch(Handler<R> handler);

    /**
     * A visitor with one method for each type of operation. Those with a default go to {@link #other}.
     *
     * @param <R> result of the methods
     */
    interface Handler<R> {
        /** Handles a {@link Create}. */
        R create(Create create);

        /** Handles a {@link PutContent}. */
        R putContent(PutContent put);

        /** Handles a {@link SetAttributes}. */
        R setAttributes(SetAttributes set);

        /** Handles a {@link Delete}. */
        R delete(Delete delete);

        /** Handles a {@link Rename}. */
        R rename(Rename rename);

        /** Handles a {@link GetStat}. */
        R getStat(GetStat get);

        /** Handles a {@link Link}. */
        default R link(Link operation) {
            return other(operation);
        }

        /** Handles a {@link Copy}. */
        default R copy(Copy operation) {
            return other(operation);
        }

        /** Handles a {@link Write}. */
        default R write(Write operation) {
            return other(operation);
        }

        /** Handles a {@link PunchHole}. */
        default R punchHole(PunchHole operation) {
            return other(operation);
        }

        /** Handles a {@link Read}. */
        default R read(Read operation) {
            return other(operation);
        }

        /** Handles a {@link GetRanges}. */
        default R getRanges(GetRanges operation) {
            return other(operation);
        }

        /** Handles a {@link GetPage}. */
        default R getPage(GetPage operation) {
            return other(operation);
        }

        /** Handles a {@link LeaseOperation}. */
        default R lease(LeaseOperation operation) {
            return other(operation);
        }

        /** Handles what no other method does. By default it throws an {@link UnsupportedOperationException}. */
        default R other(Operation operation) {
            throw new UnsupportedOperationException(
                    "no handler for " + operation.getClass().getSimpleName());
        }
    }

    /**
     * Creates an empty file, an empty directory, a symlink or a special file.
     *
     * @param path path of the new entry
     * @param type type of the new entry
     * @param target target of a symlink, 1 to 4,095 bytes; empty for other types
     * @param parents whether to create missing parent directories
     * @param existsOk whether to return an existing entry of the same type, unchanged, instead of failing with
     *     {@code EEXIST}
     * @param attributes initial attributes
     * @param precondition condition for the entry that has this path now
     * @param device as {@link Stat#device()}
     */
    record Create(
            MetroonPath path,
            EntryType type,
            Octets target,
            boolean parents,
            boolean existsOk,
            Attributes attributes,
            Precondition precondition,
            long device)
            implements Operation {
        private static final Octets NO_TARGET = Octets.of("");

        /** Creates anything but a device. */
        public Create(
                MetroonPath path,
                EntryType type,
                Octets target,
                boolean parents,
                boolean existsOk,
                Attributes attributes,
                Precondition precondition) {
            this(path, type, target, parents, existsOk, attributes, precondition, 0);
        }

        /** A new FIFO or socket, with {@code device} 0, or a new device, which only superusers may create. */
        public static Create special(MetroonPath path, EntryType type, long device) {
            return new Create(path, type, NO_TARGET, false, false, Attributes.NONE, Precondition.NONE, device);
        }

        /** A new empty file. */
        public static Create file(MetroonPath path) {
            return new Create(path, EntryType.FILE, NO_TARGET, false, false, Attributes.NONE, Precondition.NONE);
        }

        /** Same as {@link #file(MetroonPath)}. */
        public static Create file(String path) {
            return file(MetroonPath.of(path));
        }

        /** A new empty directory. */
        public static Create directory(MetroonPath path) {
            return new Create(path, EntryType.DIRECTORY, NO_TARGET, false, false, Attributes.NONE, Precondition.NONE);
        }

        /** Same as {@link #directory(MetroonPath)}. */
        public static Create directory(String path) {
            return directory(MetroonPath.of(path));
        }

        /** A new symlink to {@code target}. */
        public static Create symlink(MetroonPath path, Octets target) {
            return new Create(path, EntryType.SYMLINK, target, false, false, Attributes.NONE, Precondition.NONE);
        }

        /** Same as {@link #symlink(MetroonPath, Octets)}. */
        public static Create symlink(String path, String target) {
            return symlink(MetroonPath.of(path), Octets.of(target));
        }

        /** Creates missing parent directories too. */
        public Create withParents() {
            return new Create(path, type, target, true, existsOk, attributes, precondition, device);
        }

        /** Accepts an existing entry of the same type. */
        public Create orExisting() {
            return new Create(path, type, target, parents, true, attributes, precondition, device);
        }

        /** Sets initial attributes. */
        public Create with(Attributes initial) {
            return new Create(path, type, target, parents, existsOk, initial, precondition, device);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.create(this);
        }
    }

    /**
     * Creates a file with content, or atomically replaces the content of an existing file.
     *
     * @param path path of the file; symlinks are followed
     * @param content the whole content; in a batch or with attributes at most 64 KiB, unless the server has another
     *     limit
     * @param attributes attributes to set at the same time, except the size
     * @param precondition condition for the file that has this path now
     */
    record PutContent(MetroonPath path, Octets content, Attributes attributes, Precondition precondition)
            implements Operation {
        /** Writes text in UTF-8, without further options. */
        public PutContent(String path, String text) {
            this(MetroonPath.of(path), Octets.of(text), Attributes.NONE, Precondition.NONE);
        }

        /** Writes only if the condition holds, such as {@link Precondition#contentUnchanged}. */
        public PutContent onlyIf(Precondition condition) {
            return new PutContent(path, content, attributes, condition);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.putContent(this);
        }
    }

    /**
     * Changes the attributes of an entry.
     *
     * @param path path of the entry
     * @param follow whether to follow a symlink at the end of the path
     * @param attributes attributes to change
     * @param precondition condition for the entry
     */
    record SetAttributes(MetroonPath path, boolean follow, Attributes attributes, Precondition precondition)
            implements Operation {
        /** Follows symlinks, without a condition. */
        public SetAttributes(String path, Attributes attributes) {
            this(MetroonPath.of(path), true, attributes, Precondition.NONE);
        }

        /** Changes the attributes only if the condition holds. */
        public SetAttributes onlyIf(Precondition condition) {
            return new SetAttributes(path, follow, attributes, condition);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.setAttributes(this);
        }
    }

    /**
     * Deletes an entry. Does not follow a symlink at the end of the path.
     *
     * @param path path of the entry
     * @param recursive whether to delete a directory with everything in it, atomically
     * @param precondition condition for the entry
     */
    record Delete(MetroonPath path, boolean recursive, Precondition precondition) implements Operation {
        /** Deletes a file, a symlink or an empty directory. */
        public Delete(String path) {
            this(MetroonPath.of(path), false, Precondition.NONE);
        }

        /** Deletes the entry only if the condition holds. */
        public Delete onlyIf(Precondition condition) {
            return new Delete(path, recursive, condition);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.delete(this);
        }
    }

    /**
     * Renames or moves an entry atomically, a directory with everything in it.
     *
     * @param path the old path
     * @param to the new path
     * @param mode what happens if the new path exists
     * @param fromVersion version that the entry must have; -1 for any
     * @param toVersion version that the entry at the new path must have; -1 for any
     */
    record Rename(MetroonPath path, MetroonPath to, RenameMode mode, long fromVersion, long toVersion)
            implements Operation {
        /** A rename without conditions on the versions. */
        public Rename(MetroonPath path, MetroonPath to, RenameMode mode) {
            this(path, to, mode, -1, -1);
        }

        /** Same as {@link #Rename(MetroonPath, MetroonPath, RenameMode)}. */
        public Rename(String path, String to, RenameMode mode) {
            this(MetroonPath.of(path), MetroonPath.of(to), mode);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.rename(this);
        }
    }

    /**
     * Reads the attributes of an entry.
     *
     * @param path path of the entry
     * @param follow whether to follow a symlink at the end of the path
     */
    record GetStat(MetroonPath path, boolean follow) implements Operation {
        /** Follows symlinks. */
        public GetStat(String path) {
            this(MetroonPath.of(path), true);
        }

        @Override
        public boolean changes() {
            return false;
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.getStat(this);
        }
    }

    /**
     * Gives anything but a directory another name: a hard link. Does not follow a symlink at the end of either path.
     *
     * @param path a name that the entry has
     * @param to the new name
     */
    record Link(MetroonPath path, MetroonPath to) implements Operation {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.link(this);
        }
    }

    /**
     * Copies one entry with its attributes to a free name, on the servers: a directory without its entries, a symlink as a symlink.
     * From feature level 12 on, the target can be the handle of an empty file, which gets only the content.
     *
     * @param path the entry
     * @param to the copy
     */
    record Copy(MetroonPath path, MetroonPath to) implements Operation {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.copy(this);
        }
    }

    /**
     * Writes into a file that exists, in one step. Writing after its end leaves a hole.
     *
     * @param offset of the first byte, or {@link #APPEND}
     * @param content the bytes from its position to its limit; in a batch or transaction at most 64 KiB. They must not change
     *     until the call has ended. If they are all of the buffer's array, they are sent without a copy
     * @param attributes attributes to set at the same time, except the size
     * @param precondition condition for the file, such as {@link Precondition#contentUnchanged}
     * @param minSize the write waits some seconds for the file to reach this size, and is otherwise refused with {@code ECONDITION}. 0 for
     *     any size. Only for more than 64 KiB, and from feature level 12 on
     */
    record Write(
            MetroonPath path,
            long offset,
            ByteBuffer content,
            Attributes attributes,
            Precondition precondition,
            long minSize)
            implements Operation {
        /** The offset of the end of the file. The bytes then begin at the returned size less their number. */
        public static final long APPEND = -1;

        /** Remembers the buffer's position and limit, which it leaves as they are. */
        public Write {
            content = content.slice();
            if (minSize != 0 && content.remaining() <= RequestBatcher.CONTENT_MAX) {
                throw new IllegalArgumentException("only a write of more than 64 KiB can wait for a size");
            }
        }

        /** A write to a file of any size. */
        public Write(
                MetroonPath path, long offset, ByteBuffer content, Attributes attributes, Precondition precondition) {
            this(path, offset, content, attributes, precondition, 0);
        }

        /** A write without further options. */
        public Write(MetroonPath path, long offset, ByteBuffer content) {
            this(path, offset, content, Attributes.NONE, Precondition.NONE);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.write(this);
        }
    }

    /** Turns bytes of a file into a hole, which reads as zeros and takes no space. The size stays. */
    record PunchHole(MetroonPath path, long offset, long length) implements Operation {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.punchHole(this);
        }
    }

    /**
     * Reads a part of a file, with its attributes of the same revision. Returns {@link Outcome.Done#bytes()}: fewer than were asked
     * for at the end of the file, and in {@link MetroonClient#batch} also if the part has more than 1,024 pieces.
     *
     * @param length at most {@link #LENGTH_MAX}; in a batch at most 64 KiB
     */
    record Read(MetroonPath path, long offset, int length) implements Operation {
        /** The most bytes of one read. */
        public static final int LENGTH_MAX = 16 << 20;

        @Override
        public boolean changes() {
            return false;
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.read(this);
        }
    }

    /** Asks where a file has data, from an offset on. Returns {@link Outcome.Done#ranges()}. */
    record GetRanges(MetroonPath path, long offset) implements Operation {
        @Override
        public boolean changes() {
            return false;
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.getRanges(this);
        }
    }

    /**
     * Reads a page of a directory, for batches: {@link MetroonClient#list(MetroonPath, Listing)} is faster alone. Returns
     * {@link Outcome.Done#page()}.
     */
    record GetPage(MetroonPath path, Listing listing) implements Operation {
        @Override
        public boolean changes() {
            return false;
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.getPage(this);
        }
    }
}
