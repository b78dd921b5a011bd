package io.metroon.gateway.s3;

import io.metroon.gateway.http.Response;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectLock;
import io.metroon.namespace.model.object.ObjectVersion;
import io.metroon.namespace.model.version.VersionLock;
import io.vertx.core.Future;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The retention and the legal hold of a version, in headers and as documents. */
final class Retentions {
    private static final String MODE = "x-amz-object-lock-mode";
    private static final String UNTIL = "x-amz-object-lock-retain-until-date";
    private static final String HOLD = "x-amz-object-lock-legal-hold";
    static final Set<String> HEADERS = Set.of(MODE, UNTIL, HOLD);

    private Retentions() {}

    /** The lock that a write asks for. */
    static Optional<ObjectLock> inHeaders(S3Request request) {
        boolean held = !request.header(HOLD).isEmpty() && isOn(request.header(HOLD), S3Error.INVALID_ARGUMENT);
        if (request.header(MODE).isEmpty() && request.header(UNTIL).isEmpty()) {
            return held ? Optional.of(ObjectLock.hold(true)) : Optional.empty();
        }
        return Optional.of(new ObjectLock(
                mode(request.header(MODE), S3Error.INVALID_ARGUMENT), untilMillis(request.header(UNTIL)), held));
    }

    static VersionLock.Mode mode(String text, S3Error otherwise) {
        return Stream.of(VersionLock.Mode.values())
                .filter(mode -> mode.name().equals(text))
                .findAny()
                .orElseThrow(() -> otherwise.because("a retention has the mode GOVERNANCE or COMPLIANCE"));
    }

    private static boolean isOn(String text, S3Error otherwise) {
        if (!text.equals("ON") && !text.equals("OFF")) {
            throw otherwise.because("a legal hold is ON or OFF");
        }
        return text.equals("ON");
    }

    private static long untilMillis(String text) {
        try {
            OffsetDateTime until = OffsetDateTime.parse(text.strip());
            if (until.getYear() <= 1970 || until.getYear() > 9999) {
                throw new DateTimeException(text);
            }
            return until.toInstant().toEpochMilli();
        } catch (DateTimeException e) {
            throw S3Error.INVALID_ARGUMENT.because(
                    "a retention ends at a future time, written as 2040-01-02T03:04:05Z");
        }
    }

    static Response addTo(Response response, Stat object) {
        VersionLock lock =
                ObjectVersion.of(object).map(version -> version.info().lock()).orElse(VersionLock.NONE);
        Response held = lock.held() ? response.with(HOLD, "ON") : response;
        return lock.retention() == null
                ? held
                : held.with(MODE, lock.mode().name())
                        .with(UNTIL, Xml.millisecond(lock.retention().untilMillis()));
    }

    private static Future<VersionLock> read(S3Call call) {
        return call.stat(call.object())
                .map(object -> ObjectVersion.of(object)
                        .filter(ObjectVersion::lockable)
                        .map(version -> version.info().lock())
                        .orElseThrow(() -> object.xattrs().containsKey(ObjectVersion.UNWRITTEN_XATTR)
                                ? S3Error.SLOW_DOWN.because(
                                        "the versions that a large restore leaves are still being written")
                                : S3Error.withoutLocks()));
    }

    static Future<Response> get(S3Call call) {
        return read(call).map(lock -> {
            if (lock.retention() == null) {
                throw S3Error.NO_RETENTION.because("the version has no retention");
            }
            return Xml.of("Retention")
                    .text("Mode", lock.mode())
                    .text("RetainUntilDate", Xml.millisecond(lock.retention().untilMillis()))
                    .response();
        });
    }

    /** An empty document removes the retention. */
    static Future<Response> put(S3Call call) {
        return call.document()
                .map(body -> XmlTree.parse(body, "Retention").only("Mode", "RetainUntilDate"))
                .compose(retention -> change(
                        call,
                        retention.children().isEmpty()
                                ? new ObjectLock(VersionLock.Mode.GOVERNANCE, 0L, null)
                                : new ObjectLock(
                                        mode(retention.required("Mode").text(), S3Error.MALFORMED_XML),
                                        untilMillis(retention
                                                .required("RetainUntilDate")
                                                .text()),
                                        null)));
    }

    static Future<Response> getHold(S3Call call) {
        return read(call)
                .map(lock -> Xml.of("LegalHold")
                        .text("Status", lock.held() ? "ON" : "OFF")
                        .response());
    }

    static Future<Response> putHold(S3Call call) {
        return call.document()
                .map(body -> XmlTree.parse(body, "LegalHold")
                        .only("Status")
                        .required("Status")
                        .text())
                .compose(status -> change(call, ObjectLock.hold(isOn(status, S3Error.MALFORMED_XML))));
    }

    private static Future<Response> change(S3Call call, ObjectLock lock) {
        return call.change(new ObjectChange.Lock(call.object(), lock, call.overrides()))
                .map(reply -> VersionIds.response(Response.OK, reply));
    }
}
