package io.metroon.gateway.webdav;

import io.metroon.gateway.facade.ContentResponse;
import io.metroon.gateway.http.HttpDate;
import io.metroon.gateway.http.Preconditions;
import io.metroon.namespace.model.LockState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Properties whose values the server computes (RFC 4918, 15; RFC 4331; and Apache's {@code executable}). */
enum LiveProperty {
    CREATIONDATE("creationdate") {
        @Override
        void write(DavEntry shown, XmlOutput out) {
            // The time of creation isn't stored. The earliest of the other times comes close.
            out.text(Dates.iso(Math.min(shown.stat().mtimeNanos(), shown.stat().ctimeNanos())));
        }
    },
    DISPLAYNAME("displayname") {
        @Override
        void write(DavEntry shown, XmlOutput out) {
            out.text(shown.path().isRoot() ? "/" : shown.path().name().toString());
        }
    },
    GETCONTENTLENGTH("getcontentlength") {
        @Override
        boolean has(DavEntry shown) {
            return !shown.isCollection();
        }

        @Override
        void write(DavEntry shown, XmlOutput out) {
            out.text(Long.toString(shown.stat().size()));
        }
    },
    GETCONTENTTYPE("getcontenttype") {
        @Override
        boolean has(DavEntry shown) {
            return !shown.isCollection();
        }

        @Override
        void write(DavEntry shown, XmlOutput out) {
            out.text(ContentResponse.MEDIA_TYPE);
        }
    },
    GETETAG("getetag") {
        @Override
        void write(DavEntry shown, XmlOutput out) {
            out.text(Preconditions.entityTag(shown.stat(), true));
        }
    },
    GETLASTMODIFIED("getlastmodified") {
        @Override
        void write(DavEntry shown, XmlOutput out) {
            out.text(HttpDate.format(shown.stat().mtimeNanos()));
        }
    },
    RESOURCETYPE("resourcetype") {
        @Override
        void write(DavEntry shown, XmlOutput out) {
            if (shown.isCollection()) {
                out.empty("collection");
            }
        }
    },
    SUPPORTEDLOCK("supportedlock") {
        @Override
        void write(DavEntry shown, XmlOutput out) {
            for (String scope : new String[] {"exclusive", "shared"}) {
                out.start("lockentry");
                out.start("lockscope").empty(scope).end();
                out.start("locktype").empty("write").end();
                out.end();
            }
        }
    },
    LOCKDISCOVERY("lockdiscovery") {
        @Override
        void write(DavEntry shown, XmlOutput out) {
            for (LockState lock : shown.locks()) {
                ActiveLock.write(lock, out);
            }
        }
    },
    QUOTA_AVAILABLE_BYTES("quota-available-bytes") {
        @Override
        boolean has(DavEntry shown) {
            return shown.isCollection();
        }

        @Override
        void write(DavEntry shown, XmlOutput out) {
            out.text(Long.toString(shown.quota().availableBytes()));
        }
    },
    QUOTA_USED_BYTES("quota-used-bytes") {
        @Override
        boolean has(DavEntry shown) {
            return shown.isCollection();
        }

        @Override
        void write(DavEntry shown, XmlOutput out) {
            out.text(Long.toString(shown.quota().usedBytes()));
        }
    },
    EXECUTABLE("http://apache.org/dav/props/", "executable") {
        @Override
        boolean has(DavEntry shown) {
            return !shown.isCollection();
        }

        @Override
        void write(DavEntry shown, XmlOutput out) {
            out.text((shown.stat().mode() & EXECUTE_BITS) != 0 ? "T" : "F");
        }
    },
    /** Sets the time of modification; used by clients of ownCloud. */
    LASTMODIFIED("lastmodified") {
        @Override
        void write(DavEntry shown, XmlOutput out) {
            out.text(HttpDate.format(shown.stat().mtimeNanos()));
        }
    },
    /** Sets the time of modification; used by Windows. */
    WIN32_LAST_MODIFIED_TIME(PropertyName.WINDOWS, "Win32LastModifiedTime") {
        @Override
        void write(DavEntry shown, XmlOutput out) {
            out.text(HttpDate.format(shown.stat().mtimeNanos()));
        }
    };

    /** Whether anybody may execute the file. */
    static final int EXECUTE_BITS = 0111;

    private static final Map<PropertyName, LiveProperty> BY_NAME = new HashMap<>();

    static {
        for (LiveProperty property : values()) {
            BY_NAME.put(property.property(), property);
        }
    }

    private final String namespace;
    private final String local;

    LiveProperty(String local) {
        this(PropertyName.DAV, local);
    }

    LiveProperty(String namespace, String local) {
        this.namespace = namespace;
        this.local = local;
    }

    static Optional<LiveProperty> of(PropertyName name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    PropertyName property() {
        return new PropertyName(namespace, local);
    }

    /**
     * Whether {@code allprop} includes it. RFC 4331, 3 and 4 exclude the quota, which needs another query. The time of
     * modification has three names, and only one is included.
     */
    boolean isInAllprop() {
        return !isQuota() && !isModificationTime();
    }

    /** Whether setting it sets the time of modification. */
    boolean isModificationTime() {
        return this == LASTMODIFIED || this == WIN32_LAST_MODIFIED_TIME;
    }

    boolean isQuota() {
        return this == QUOTA_AVAILABLE_BYTES || this == QUOTA_USED_BYTES;
    }

    /** Whether clients may set it. A display name that a client sets is stored as a dead property. */
    boolean isProtected() {
        return this != EXECUTABLE && this != DISPLAYNAME && !isModificationTime();
    }

    /** Whether an entry has it. */
    boolean has(DavEntry shown) {
        return true;
    }

    /** Writes its value. */
    abstract void write(DavEntry shown, XmlOutput out);
}
