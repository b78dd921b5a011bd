package io.metroon.replica.log;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Reads everything readable in one segment, in order. {@link Replay} decides what it means.
 *
 * <p>A record that can't be read is either damaged or never reached the disk. Segments are filled with zeros before use, every header
 * is within one sector, and payloads are whitened and followed by a byte that is not zero. So if a sector of a record is zero, it was
 * never written; if it is invalid otherwise, it is damaged.
 */
final class SegmentScan {
    private static final byte[] EMPTY = {};

    /** How much of a record can be read. */
    enum State {
        /** All of it. */
        WHOLE,
        /** Only its identity; the payload is damaged. */
        DAMAGED,
        /** Only its identity; a sector of the record never reached the disk. */
        UNWRITTEN
    }

    /** Something found in the segment. */
    sealed interface Item {}

    /**
     * A record.
     *
     * @param header from the record itself or from its identifier
     * @param offset in the segment
     * @param state how much of it can be read
     * @param payload of a readable configuration; otherwise empty, since votes may be large and are read again when needed
     * @param identified whether its identifier was written, damaged or not
     */
    record Found(RecordHeader header, int offset, State state, byte[] payload, boolean identified) implements Item {
        /** Bytes of payload that can be read. */
        int length() {
            return state == State.WHOLE ? header.length() : 0;
        }
    }

    /**
     * A part without a valid record.
     *
     * @param offset where it starts
     * @param zero whether nothing was written there
     * @param unwritten whether it was never synced: it is zero, or has no identifier
     */
    record Gap(int offset, boolean zero, boolean unwritten) implements Item {}

    private final SegmentReader reader;
    private final LogSettings settings;
    private final List<Item> items = new ArrayList<>();
    private final List<Optional<Identifier>> identifiers = new ArrayList<>();
    private final Map<Integer, Integer> ordinalByOffset = new HashMap<>();
    private int ordinal;
    private int end;
    private boolean ended;

    private SegmentScan(SegmentReader reader, LogSettings settings) {
        this.reader = reader;
        this.settings = settings;
    }

    static SegmentScan of(SegmentReader reader, LogSettings settings) throws IOException {
        SegmentScan scan = new SegmentScan(reader, settings);
        scan.readIdentifiers();
        scan.readRecords();
        return scan;
    }

    List<Item> items() {
        return items;
    }

    long segment() {
        return reader.segment();
    }

    int size() {
        return reader.size();
    }

    /** Whether the copy of the head at the end of the segment is valid. */
    boolean hasHeadCopy() {
        return !identifiers.isEmpty() && identifiers.get(0).isPresent();
    }

    /** The highest slot that earlier segments may have, if the head can be read. */
    OptionalLong headSlot() {
        return !items.isEmpty()
                        && items.get(0) instanceof Found head
                        && head.header().kind() == RecordKind.SEGMENT
                ? OptionalLong.of(head.header().slot())
                : OptionalLong.empty();
    }

    /** The offset after the last record. */
    int end() {
        return end;
    }

    /** The number of identifiers of the records found. */
    int ordinals() {
        return ordinal;
    }

    /** Whether the segment has an END record, so there is a next one. */
    boolean isEnded() {
        return ended;
    }

    private void readIdentifiers() {
        int zerosMax = 2 * Math.max(1, settings.blockBytes() / Identifier.BYTES);
        int zeros = 0;
        for (int i = 0; Identifier.place(reader.size(), i) >= 0 && zeros < zerosMax; i++) {
            Optional<Identifier> found = reader.identifier(i);
            identifiers.add(found);
            int index = i;
            found.ifPresent(identifier -> ordinalByOffset.put(identifier.offset(), index));
            zeros = found.isEmpty() && isZeroIdentifier(i) ? zeros + 1 : 0;
            ended |= found.isPresent() && found.get().header().kind() == RecordKind.END;
        }
    }

    private boolean isZeroIdentifier(int index) {
        int place = Identifier.place(reader.size(), index);
        return place < 0 || reader.isZero(place, Identifier.BYTES);
    }

    private void readRecords() throws IOException {
        int limit = reader.size() - Identifier.BYTES;
        int offset = 0;
        while (offset >= 0 && offset + RecordHeader.BYTES <= limit) {
            Optional<RecordHeader> header = reader.header(offset);
            Optional<Identifier> identifier = identifierAt(offset);
            if (header.isPresent()) {
                offset = whole(header.get(), offset, identifier.isPresent() || !isUnidentified());
            } else if (identifier.isPresent()) {
                offset = identityOnly(identifier.get(), offset);
            } else {
                offset = gap(offset, limit);
            }
            if (ended && isLast(header)) {
                return;
            }
        }
    }

    private static boolean isLast(Optional<RecordHeader> header) {
        return header.isPresent() && header.get().kind() == RecordKind.END;
    }

    private Optional<Identifier> identifierAt(int offset) {
        return Optional.ofNullable(ordinalByOffset.get(offset)).flatMap(identifiers::get);
    }

    private int whole(RecordHeader header, int offset, boolean identified) {
        int size = header.sizeOnDisk();
        if (header.length() < 0 || header.length() > reader.size() || offset + size > reader.size()) {
            items.add(new Found(header, offset, State.DAMAGED, EMPTY, identified));
            return -1; // impossible, since the header's checksum is right
        }
        if (header.length() == 0 || reader.isIntact(header, offset)) {
            byte[] payload = header.kind().isVote() ? EMPTY : reader.payload(header, offset);
            items.add(new Found(header, offset, State.WHOLE, payload, identified));
        } else {
            State state = isUnwritten(offset, size) ? State.UNWRITTEN : State.DAMAGED;
            items.add(new Found(header, offset, state, EMPTY, identified));
        }
        ended |= header.kind() == RecordKind.END;
        return advance(header, offset);
    }

    private int identityOnly(Identifier identifier, int offset) {
        RecordHeader header = identifier.header();
        State state = reader.isZero(offset, RecordHeader.BYTES) ? State.UNWRITTEN : State.DAMAGED;
        items.add(new Found(header, offset, state, EMPTY, true));
        return advance(header, offset);
    }

    private int advance(RecordHeader header, int offset) {
        if (header.kind() != RecordKind.BATCH) {
            ordinal = Optional.ofNullable(ordinalByOffset.get(offset)).orElse(ordinal) + 1;
        }
        int after = offset + header.sizeOnDisk();
        end = header.kind() == RecordKind.SEGMENT ? Segment.firstRecord(header.length(), settings.blockBytes()) : after;
        return Segment.headerPlace(end, settings.sectorBytes());
    }

    private int gap(int offset, int limit) throws IOException {
        boolean zero = reader.isZero(offset, RecordHeader.BYTES);
        boolean unidentified =
                ordinal >= identifiers.size() || (identifiers.get(ordinal).isEmpty() && isZeroIdentifier(ordinal));
        items.add(new Gap(offset, zero, zero || unidentified));
        int next = reader.nextHeader(offset + 8, limit);
        int identified = ordinalByOffset.keySet().stream()
                .mapToInt(Integer::intValue)
                .filter(place -> place > offset)
                .min()
                .orElse(-1);
        if (next < 0 || identified < 0) {
            return Math.max(next, identified);
        }
        return Math.min(next, identified);
    }

    /** Whether the next record's identifier was never written. */
    private boolean isUnidentified() {
        return ordinal >= identifiers.size() || (identifiers.get(ordinal).isEmpty() && isZeroIdentifier(ordinal));
    }

    /** Whether any sector of the record is still zero, which a written record never is. */
    private boolean isUnwritten(int offset, int size) {
        int sector = settings.sectorBytes();
        int from = (offset / sector + 1) * sector; // the header's own sector was written
        for (int at = from; at < offset + size; at += sector) {
            if (reader.isZero(at, Math.min(sector, offset + size - at))) {
                return true;
            }
        }
        return false;
    }
}
