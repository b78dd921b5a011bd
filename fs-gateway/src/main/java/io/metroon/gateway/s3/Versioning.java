package io.metroon.gateway.s3;

import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.Guard;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.object.ObjectQuery;
import io.metroon.namespace.model.version.VersionChange;
import io.metroon.namespace.model.version.VersionQuery;
import io.metroon.namespace.model.version.VersionSettings;
import io.vertx.core.Future;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** A bucket's versioning and its configuration of locks. Both are the {@link VersionSettings} of its directory, or of one above. */
final class Versioning {
    static final String LOCK_HEADER = "x-amz-bucket-object-lock-enabled";
    private static final String ENABLED = "Enabled";
    private static final String SUSPENDED = "Suspended";
    private static final long DAY_MILLIS = ChronoUnit.DAYS.getDuration().toMillis();

    /** 365.2425 days. Fewer than 400 are no whole number of days, so a period reads back in the unit in which it was set. */
    private static final long YEAR_MILLIS = ChronoUnit.YEARS.getDuration().toMillis();

    private Versioning() {}

    private static Future<Reply.VersionStatus> status(S3Call call) {
        return call.exchange()
                .query(new Query.OnObjects(
                        new ObjectQuery.Versioning(call.request().bucketPath())))
                .map(answer -> (Reply.VersionStatus) call.accepted(answer.reply(), true));
    }

    static Future<Response> get(S3Call call) {
        return status(call)
                .map(status -> Xml.of("VersioningConfiguration")
                        .text(
                                "Status",
                                switch (status.settings().state()) {
                                    case OFF -> null;
                                    case ENABLED -> ENABLED;
                                    case SUSPENDED -> SUSPENDED;
                                })
                        .response());
    }

    static Future<Response> put(S3Call call) {
        return call.document()
                .map(Versioning::state)
                .compose(state -> status(call).compose(status -> {
                    if (status.settings().lockable() && state != VersionSettings.State.ENABLED) {
                        // Terraform looks for these words when it destroys a bucket.
                        throw S3Error.INVALID_BUCKET_STATE.because(
                                "An Object Lock configuration is present on this bucket, so the versioning state cannot be changed.");
                    }
                    return configure(
                            call,
                            status,
                            status.settings().state() == state,
                            new VersionChange.Configure(call.request().bucketPath(), state));
                }));
    }

    private static VersionSettings.State state(byte[] body) {
        XmlTree document = XmlTree.parse(body, "VersioningConfiguration").only("Status", "MfaDelete");
        if (!document.text("MfaDelete").orElse("Disabled").equals("Disabled")) {
            throw S3Error.NOT_IMPLEMENTED.because("MfaDelete is not supported: use object lock");
        }
        return switch (document.required("Status").text()) {
            case ENABLED -> VersionSettings.State.ENABLED;
            case SUSPENDED -> VersionSettings.State.SUSPENDED;
            default -> throw S3Error.MALFORMED_XML.because("the Status is Enabled or Suspended");
        };
    }

    /** A bucket can't change what a directory above it has set, but may ask for what is {@code inForce}. */
    private static Future<Response> configure(
            S3Call call, Reply.VersionStatus status, boolean inForce, VersionChange.Configure change) {
        if (!isInherited(status, change.path())) {
            return call.exchange()
                    .executeNext(new Command.OnVersions(change), Guard.NONE)
                    .map(answer -> call.accepted(answer.reply(), false))
                    .map(Response.empty(Response.OK));
        } else if (!inForce) {
            throw inherited(status);
        }
        return Future.succeededFuture(Response.empty(Response.OK));
    }

    private static boolean isInherited(Reply.VersionStatus status, FilePath bucket) {
        return status.directory() != null && !status.directory().equals(bucket);
    }

    private static ProblemException inherited(Reply.VersionStatus status) {
        return S3Error.INVALID_BUCKET_STATE.because(
                "the bucket has the settings of " + status.directory() + ": change those with \"metroon versions\"");
    }

    /** Whether the creation of a bucket asks for locks. */
    static boolean asksForLocks(S3Call call) {
        String value = call.request().header(LOCK_HEADER).toLowerCase(Locale.ROOT);
        if (!Set.of("", "true", "false").contains(value)) {
            throw S3Error.INVALID_ARGUMENT.because(LOCK_HEADER + " is true or false");
        }
        return value.equals("true");
    }

    /** What gives a bucket locks as it is created: nothing, if a directory above has them. */
    static Future<List<Command>> locksOfNewBucket(S3Call call) {
        if (!call.knowsVersions()) {
            throw S3Call.notUpgraded("locks", Feature.VERSIONS);
        }
        FilePath bucket = call.request().bucketPath();
        return call.exchange()
                .query(new Query.OnVersions(new VersionQuery.Status(bucket)))
                .map(answer -> {
                    if (!(answer.reply() instanceof Reply.VersionStatus status) || !isInherited(status, bucket)) {
                        return List.of(new Command.OnVersions(new VersionChange.Configure(
                                bucket, VersionSettings.State.ENABLED, null, null, null, 0L)));
                    } else if (!status.settings().lockable()) {
                        throw inherited(status);
                    }
                    return List.of();
                });
    }

    /** A bucket that exists gets no locks by a creation: they can't be turned off again. */
    static Future<Void> requireLocks(S3Call call) {
        return status(call).compose(status -> {
            if (!status.settings().lockable()) {
                throw S3Error.INVALID_BUCKET_STATE.because(
                        "the bucket exists without locks: enable versioning, then object lock");
            }
            return Future.succeededFuture();
        });
    }

    static Future<Response> getLocks(S3Call call) {
        return status(call).map(Reply.VersionStatus::settings).map(settings -> {
            if (!settings.lockable()) {
                throw S3Error.NO_OBJECT_LOCK.because("the bucket has no configuration for object-lock");
            }
            Xml xml = Xml.of("ObjectLockConfiguration").text("ObjectLockEnabled", ENABLED);
            long millis = settings.lockMillis();
            if (millis > 0) {
                boolean inYears = millis % YEAR_MILLIS == 0;
                xml.start("Rule")
                        .start("DefaultRetention")
                        .text("Mode", settings.lockMode())
                        .text(
                                inYears ? "Years" : "Days",
                                inYears ? millis / YEAR_MILLIS : Math.max(1, millis / DAY_MILLIS));
            }
            return xml.response();
        });
    }

    static Future<Response> putLocks(S3Call call) {
        return call.document()
                .map(body -> locks(call.request().bucketPath(), body))
                .compose(change -> status(call).compose(status -> {
                    VersionSettings now = status.settings();
                    if (now.state() != VersionSettings.State.ENABLED) {
                        throw S3Error.INVALID_BUCKET_STATE.because(
                                "object lock needs a bucket whose versioning is enabled");
                    }
                    return configure(
                            call,
                            status,
                            now.lockable()
                                    && Objects.equals(change.lockMillis(), now.lockMillis())
                                    && (now.lockMillis() == 0 || change.lockMode() == now.lockMode()),
                            change);
                }));
    }

    private static VersionChange.Configure locks(FilePath bucket, byte[] body) {
        XmlTree document = XmlTree.parse(body, "ObjectLockConfiguration").only("ObjectLockEnabled", "Rule");
        if (!document.required("ObjectLockEnabled").text().equals(ENABLED)) {
            throw S3Error.MALFORMED_XML.because("ObjectLockEnabled can only be Enabled");
        }
        Optional<XmlTree> retention = document.child("Rule")
                .map(rule -> rule.only("DefaultRetention")
                        .required("DefaultRetention")
                        .only("Mode", "Days", "Years"));
        return new VersionChange.Configure(
                bucket,
                null,
                null,
                null,
                retention
                        .map(one -> Retentions.mode(one.required("Mode").text(), S3Error.MALFORMED_XML))
                        .orElse(null),
                retention.map(Versioning::periodMillis).orElse(0L));
    }

    private static long periodMillis(XmlTree retention) {
        boolean inYears = retention.child("Years").isPresent();
        if (inYears == retention.child("Days").isPresent()) {
            throw S3Error.MALFORMED_XML.because("a DefaultRetention has either Days or Years");
        }
        String count = retention.required(inYears ? "Years" : "Days").text().strip();
        if (!count.matches("[1-9]\\d{0,5}")) {
            throw S3Error.INVALID_RETENTION_PERIOD.because("a retention lasts from one day to 100 years");
        }
        return Long.parseLong(count) * (inYears ? YEAR_MILLIS : DAY_MILLIS);
    }
}
