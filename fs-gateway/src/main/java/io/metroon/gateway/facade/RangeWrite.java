package io.metroon.gateway.facade;

import io.metroon.gateway.content.ContentRead;
import io.metroon.gateway.content.ContentWrite;
import io.metroon.gateway.http.ByteRange;
import io.metroon.gateway.http.HeaderNames;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.HttpErrors.Status;
import io.metroon.gateway.http.Preconditions;
import io.metroon.gateway.http.ProblemException;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Condition.Tag;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes the part of a file that {@code Content-Range} names (RFC 9110, 14.4 and 14.5), in one step. A missing file is created.
 *
 * <p>A cluster below feature level 11 can't write in place. There the part must be within the file or at its end. The new content is
 * the old bytes before the part, the bytes sent, and the old bytes after it, and counts only if the file hasn't changed meanwhile.
 */
public final class RangeWrite {
    private static final Pattern RANGE = Pattern.compile("(?i)bytes\\s+(\\d{1,18})-(\\d{1,18})/(\\*|\\d{1,18})");

    private final Exchange exchange;
    private final ContentWrite write;
    private final ByteRange range;
    private final String total;

    private RangeWrite(Exchange exchange, ContentWrite write, ByteRange range, String total) {
        this.exchange = exchange;
        this.write = write;
        this.range = range;
        this.total = total;
    }

    /** Writes the whole content of a file, or the part that {@code Content-Range} names. */
    public static Future<RevisionedReply> wholeOrPart(Exchange exchange, ContentWrite write, ReadStream<Buffer> bytes) {
        return exchange.headers().contains(HttpHeaders.CONTENT_RANGE)
                ? of(exchange, write).from(bytes)
                : exchange.write(write, bytes);
    }

    /**
     * The part that a request names.
     *
     * @param write the write of the whole content
     */
    private static RangeWrite of(Exchange exchange, ContentWrite write) {
        Matcher matcher =
                RANGE.matcher(exchange.headers().get(HttpHeaders.CONTENT_RANGE).strip());
        if (!matcher.matches() || Long.parseLong(matcher.group(2)) < Long.parseLong(matcher.group(1))) {
            throw HttpErrors.invalid("Content-Range must be \"bytes FIRST-LAST/SIZE\" or \"bytes FIRST-LAST/*\"");
        }
        ByteRange range = new ByteRange(Long.parseLong(matcher.group(1)), Long.parseLong(matcher.group(2)));
        String length = exchange.headers().get(HttpHeaders.CONTENT_LENGTH);
        if (length == null) {
            throw HttpErrors.lengthRequired();
        }
        if (Long.parseLong(length) != range.length()) {
            throw HttpErrors.invalid("Content-Range has " + range.length() + " bytes, but Content-Length is " + length);
        }
        if (exchange.headers().contains(HeaderNames.IDEMPOTENCY_KEY) && !exchange.writesInPlace()) {
            throw HttpErrors.invalid(
                    "Idempotency-Key is not supported with Content-Range: writing the same part again is harmless");
        }
        return new RangeWrite(exchange, write, range, matcher.group(3));
    }

    private Future<RevisionedReply> from(ReadStream<Buffer> bytes) {
        return exchange.writesInPlace() ? inPlace(bytes) : asWhole(bytes);
    }

    private Future<RevisionedReply> inPlace(ReadStream<Buffer> bytes) {
        return stat(true).compose(found -> {
            if (found instanceof Reply.Stated file) {
                requireTotal(Math.max(file.stat().size(), range.last() + 1));
                return exchange.write(write.at(new ContentWrite.Place(range.first(), false, range.first())), bytes);
            }
            requireTotal(range.last() + 1);
            // Only a write of the whole content creates the target of a dangling symlink.
            return stat(false)
                    .compose(name -> name instanceof Reply.Stated link
                                    && link.stat().type() == EntryType.SYMLINK
                            ? asWhole(bytes)
                            : exchange.write(
                                    write.at(new ContentWrite.Place(range.first(), true, range.first())), bytes));
        });
    }

    private Future<Reply> stat(boolean follow) {
        return exchange.query(
                        new Query.GetStat(write.path(), follow, false), new ReadMode.Linearizable(), exchange.timeout())
                .map(RevisionedReply::reply);
    }

    private Future<RevisionedReply> asWhole(ReadStream<Buffer> bytes) {
        return exchange.read(write.path(), new ReadMode.Linearizable())
                .map(this::within)
                .recover(failure -> isAbsent(failure) ? Future.succeededFuture(asNew()) : Future.failedFuture(failure))
                .compose(whole -> exchange.write(whole, bytes))
                .map(this::requireUnchanged);
    }

    private ContentWrite within(ContentRead old) {
        Stat stat = old.stat();
        Preconditions conditions = new Preconditions(write.condition(), null, null, true);
        if (conditions.evaluate(stat) != Preconditions.Outcome.PROCEED) {
            throw HttpErrors.preconditionFailed("the content has changed or is not the expected one");
        }
        long behind = range.last() + 1;
        requirePlace(stat.size(), Math.max(stat.size(), behind));
        ContentWrite whole = write.on(Preconditions.unchanged(stat))
                .beginningWith(List.of(ContentWrite.Part.beginning(old, range.first())));
        return behind >= stat.size()
                ? whole
                : whole.endingWith(
                        List.of(new ContentWrite.Part(() -> Future.succeededFuture(old), behind, stat.size())));
    }

    private ContentWrite asNew() {
        if (write.condition().ifMatch() != null) {
            throw HttpErrors.preconditionFailed("the file does not exist");
        }
        requirePlace(0, range.length());
        return write.on(new Condition(null, List.of(Tag.ANY)));
    }

    private void requirePlace(long size, long becomes) {
        if (range.first() > size) {
            throw HttpErrors.rangeNotSatisfiable(size);
        }
        requireTotal(becomes);
    }

    private void requireTotal(long becomes) {
        if (!total.equals("*") && Long.parseLong(total) != becomes) {
            throw HttpErrors.invalid(
                    "Content-Range says that the file will have " + total + " bytes, but it will have " + becomes);
        }
    }

    private static boolean isAbsent(Throwable failure) {
        return failure instanceof ProblemException refused
                && refused.problem().code().equals(ErrorCode.ENOENT.name());
    }

    /** The client didn't ask for a condition, so a concurrent change is a conflict and not a failed precondition. */
    private RevisionedReply requireUnchanged(RevisionedReply answer) {
        if (answer.reply() instanceof Refusal refusal
                && refusal.code() == ErrorCode.ECONDITION
                && write.guard().anyOf().isEmpty()) {
            throw HttpErrors.refusedAs(
                    Status.CONFLICT, "the file changed during the upload and nothing was written; try again");
        }
        return answer;
    }
}
