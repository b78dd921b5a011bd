openapi: 3.1.0
info:
  title: Metroon
  version: "1"
  summary: A replicated file namespace over HTTP
  license:
    name: Apache-2.0
    identifier: Apache-2.0
  description: |
    Any node accepts any request. Paths are bytes: the part after the prefix is split at `/` and percent-decoded once.
    `%2F`, `%00`, empty segments, `.` and `..` are refused. In JSON, a name that is not UTF-8 appears percent-encoded in
    the corresponding `…Bytes` member. Every answer, including errors, has `Metroon-Revision`, `Metroon-Epoch` and
    `Metroon-Node`. Clients should ignore members that they do not know; the server refuses them. Where a response is also
    available as `application/x-protobuf`, `Accept` chooses. It then has no `ETag`, `Last-Modified` and `Location`.

    `Priority: u=7` (RFC 9218) marks any request as background work, which gives way to all other requests at that node.
    With `u=0` a request does not wait behind the other requests of its user: that is for renewing leases and locks.

    Once the cluster has users, every request needs credentials, except to `/health`, `/openapi.yaml` and
    `/metroon.proto`. Without valid ones the answer is 401 `EAUTH`.
servers:
  - url: http://127.0.0.1:8420
security: [{}, {password: []}, {token: []}]
tags:
  - name: namespace
    description: Files, directories and symlinks
  - name: operations
    description: Monitoring and administration
paths:
  /v1:
    get:
      operationId: version
      tags: [operations]
      summary: Version and features of the node
      responses:
        "200":
          $ref: "#/components/responses/Version"
        default:
          $ref: "#/components/responses/Problem"
  /v1/fs/{path}:
    parameters:
      - $ref: "#/components/parameters/Path"
      - $ref: "#/components/parameters/Anchor"
    get:
      operationId: statOrList
      tags: [namespace]
      summary: The attributes of an entry, or with `list` a page of a directory
      parameters:
        - name: follow
          in: query
          description: Whether a symlink in the last component is followed; not with `list`
          schema: {type: boolean, default: true}
        - name: successor
          in: query
          description: For superusers, the attributes of the directory whose rights of today apply to this one in a snapshot
          schema: {type: boolean, default: false}
        - name: list
          in: query
          allowEmptyValue: true
          description: List the directory instead
          schema: {type: boolean, default: false}
        - name: limit
          in: query
          description: Entries in a page; with `list`
          schema: {type: integer, minimum: 1, maximum: 10000, default: 1000}
        - name: cursor
          in: query
          description: From the previous page; valid for 10 minutes, then 410 `ESTALE`
          schema: {type: string, pattern: "^[A-Za-z0-9_-]{1,1024}$"}
        - name: glob
          in: query
          description: Only names that match this shell pattern
          schema: {type: string}
        - $ref: "#/components/parameters/IfMatch"
        - $ref: "#/components/parameters/IfNoneMatch"
        - $ref: "#/components/parameters/IfUnmodifiedSince"
        - $ref: "#/components/parameters/IfModifiedSince"
        - $ref: "#/components/parameters/Read"
        - $ref: "#/components/parameters/At"
        - $ref: "#/components/parameters/Prefer"
      responses:
        "200":
          description: A stat, or a page
          headers:
            ETag: {$ref: "#/components/headers/ETag"}
            Metroon-Revision: {$ref: "#/components/headers/Revision"}
            Metroon-Epoch: {$ref: "#/components/headers/Epoch"}
            Metroon-Node: {$ref: "#/components/headers/Node"}
          content:
            application/json:
              schema:
                oneOf:
                  - $ref: "#/components/schemas/Stat"
                  - $ref: "#/components/schemas/List"
            application/x-protobuf:
              schema: {description: "`StatMessage` or `PageMessage` of `/metroon.proto`"}
        "304":
          description: The client's copy is current
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: create
      tags: [namespace]
      summary: Create a file, a directory, a symlink or a special file
      parameters:
        - name: type
          in: query
          schema: {$ref: "#/components/schemas/NewType"}
        - name: major
          in: query
          description: Required for a device, which only superusers create
          schema: {type: integer, minimum: 0, maximum: 2147483647}
        - name: minor
          in: query
          description: Required for a device
          schema: {type: integer, minimum: 0, maximum: 4294967295}
        - name: target
          in: query
          description: The target of a symlink; only for symlinks
          schema: {type: string, minLength: 1}
        - name: parents
          in: query
          description: Whether missing parents are created too
          schema: {type: boolean, default: false}
        - name: exists
          in: query
          description: With `ok`, an existing entry of the same type is returned unchanged
          schema: {type: string, enum: [ok]}
        - $ref: "#/components/parameters/IfMatch"
        - $ref: "#/components/parameters/IfNoneMatch"
        - $ref: "#/components/parameters/IfUnmodifiedSince"
        - $ref: "#/components/parameters/LockToken"
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        $ref: "#/components/requestBodies/Attributes"
      responses:
        "200":
          $ref: "#/components/responses/Stat"
        "201":
          $ref: "#/components/responses/Created"
        default:
          $ref: "#/components/responses/Problem"
    patch:
      operationId: setAttributes
      tags: [namespace]
      summary: Change attributes
      parameters:
        - name: follow
          in: query
          description: Whether a symlink in the last component is followed
          schema: {type: boolean, default: true}
        - $ref: "#/components/parameters/IfMatch"
        - $ref: "#/components/parameters/IfNoneMatch"
        - $ref: "#/components/parameters/IfUnmodifiedSince"
        - $ref: "#/components/parameters/LockToken"
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        $ref: "#/components/requestBodies/Attributes"
      responses:
        "200":
          $ref: "#/components/responses/Stat"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: delete
      tags: [namespace]
      summary: Remove an entry
      parameters:
        - name: recursive
          in: query
          description: Whether to remove a directory that is not empty
          schema: {type: boolean, default: false}
        - $ref: "#/components/parameters/IfMatch"
        - $ref: "#/components/parameters/IfNoneMatch"
        - $ref: "#/components/parameters/IfUnmodifiedSince"
        - $ref: "#/components/parameters/LockToken"
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      responses:
        "204":
          $ref: "#/components/responses/Done"
        default:
          $ref: "#/components/responses/Problem"
  /v1/content/{path}:
    parameters:
      - $ref: "#/components/parameters/Path"
      - $ref: "#/components/parameters/Anchor"
    get:
      operationId: readContent
      tags: [namespace]
      summary: The bytes of a file, or with `ranges` where it has data
      parameters:
        - name: version
          in: query
          description: The id of a version. It allows no other parameter
          schema: {$ref: "#/components/schemas/Count"}
        - name: offset
          in: query
          description: Where to begin. After the end there are no bytes, and no error. `Range` is then ignored
          schema: {$ref: "#/components/schemas/Count"}
        - name: length
          in: query
          description: At most this many bytes
          schema: {$ref: "#/components/schemas/Count"}
        - name: stat
          in: query
          allowEmptyValue: true
          description: Answer with a `ResultMessage` that has the stat and the bytes of one revision. Needs a `length` of at most 16 MiB
          schema: {type: boolean, default: false}
        - name: ranges
          in: query
          allowEmptyValue: true
          description: Tell where the file has data, from `offset` on
          schema: {type: boolean, default: false}
        - name: Range
          in: header
          description: One range of bytes; for several ranges the whole file is returned
          schema: {type: string}
        - name: If-Range
          in: header
          description: The tag that the file must have; otherwise the whole file is returned
          schema: {type: string}
        - $ref: "#/components/parameters/IfMatch"
        - $ref: "#/components/parameters/IfNoneMatch"
        - $ref: "#/components/parameters/IfUnmodifiedSince"
        - $ref: "#/components/parameters/IfModifiedSince"
        - $ref: "#/components/parameters/Read"
        - $ref: "#/components/parameters/At"
        - $ref: "#/components/parameters/Prefer"
      responses:
        "200":
          $ref: "#/components/responses/Content"
        "206":
          $ref: "#/components/responses/Content"
        "304":
          description: The client's copy is current
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: writeContent
      tags: [namespace]
      summary: Create a file with these bytes, or replace the bytes of one
      description: >-
        Streamed; shows when all bytes are kept. More than the configured bound, 1 TiB unless said otherwise, is 413 `EFBIG`.
      parameters:
        - name: Content-Range
          in: header
          description: >-
            `bytes FIRST-LAST/SIZE` or `bytes FIRST-LAST/*`: writes only this part, and creates a missing file. Needs
            `Content-Length`. Below feature level 11 it takes no `Idempotency-Key`, and is 416 beyond the end and 409 if the file
            changed meanwhile
          schema: {type: string}
        - name: Content-Digest
          in: header
          description: >-
            RFC 9530, with `sha-256` or `sha-512`; `Content-MD5` is accepted too. If the bytes do not match, the answer is 400
            and nothing is written
          schema: {type: string}
        - $ref: "#/components/parameters/IfMatch"
        - $ref: "#/components/parameters/IfNoneMatch"
        - $ref: "#/components/parameters/IfUnmodifiedSince"
        - $ref: "#/components/parameters/LockToken"
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        required: true
        description: Any type but forms and text
        content:
          application/octet-stream:
            schema: {}
      responses:
        "200":
          $ref: "#/components/responses/Stat"
        "201":
          $ref: "#/components/responses/Created"
        default:
          $ref: "#/components/responses/Problem"
    patch:
      operationId: writeInPlace
      tags: [namespace]
      summary: Write at an offset, append, or punch a hole
      description: >-
        The file must exist. The change takes effect in one step, and costs what its bytes cost. A write after the end leaves a
        hole. Appended bytes begin at the returned `size` less their number. 400 below feature level 11.
      parameters:
        - name: offset
          in: query
          description: Of the first byte
          schema: {$ref: "#/components/schemas/Count"}
        - name: append
          in: query
          allowEmptyValue: true
          description: Write at the end; instead of `offset`
          schema: {type: boolean, default: false}
        - name: minSize
          in: query
          description: >-
            The bytes are stored at once, but added only when the file has this size. So consecutive parts can be sent in parallel
            without a gap in between. 412 if the file is still shorter after half of the request's time, not counting while the node
            stores an earlier part. A part is dropped if its client disconnects while it waits
          schema: {$ref: "#/components/schemas/Count"}
        - name: hole
          in: query
          description: Turn this many bytes into a hole; without a body. The size stays
          schema: {$ref: "#/components/schemas/Count"}
        - name: attributes
          in: query
          description: To set in the same step, as JSON; all but `size`
          schema: {type: string}
        - $ref: "#/components/parameters/IfMatch"
        - $ref: "#/components/parameters/IfNoneMatch"
        - $ref: "#/components/parameters/IfUnmodifiedSince"
        - $ref: "#/components/parameters/LockToken"
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        description: Any type but forms and text
        content:
          application/octet-stream:
            schema: {}
      responses:
        "200":
          $ref: "#/components/responses/Stat"
        default:
          $ref: "#/components/responses/Problem"
  /v1/link:
    post:
      operationId: link
      tags: [namespace]
      summary: Give anything but a directory another name, a hard link
      description: A symlink in the last component is not followed. 409 `EMLINK` above 1,024 names.
      parameters:
        - $ref: "#/components/parameters/LockToken"
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Link"}
      responses:
        "201":
          $ref: "#/components/responses/Created"
        default:
          $ref: "#/components/responses/Problem"
  /v1/leases:
    get:
      operationId: listLeases
      tags: [operations]
      summary: All leases for a superuser, otherwise one's own
      parameters:
        - $ref: "#/components/parameters/PageCursor"
        - $ref: "#/components/parameters/Read"
      responses:
        "200":
          description: The leases, oldest first
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Leases"}
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: acquireLease
      tags: [namespace]
      summary: Begin a lease of 20 seconds, for open files and their locks
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                label: {type: string, maxLength: 255, description: Tells operators which client it is}
      responses:
        "201":
          description: The lease
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Lease"}
        default:
          $ref: "#/components/responses/Problem"
  /v1/leases/{id}:
    parameters:
      - name: id
        in: path
        required: true
        schema: {type: integer, minimum: 1}
    post:
      operationId: renewLease
      tags: [namespace]
      summary: Let a lease last 20 seconds from now. 410 `EFENCED` if it has ended
      responses:
        "200":
          description: The lease
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Lease"}
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: endLease
      tags: [namespace]
      summary: End one's own lease, or as a superuser any. Its files are closed and its locks released
      responses:
        "204":
          $ref: "#/components/responses/Done"
        default:
          $ref: "#/components/responses/Problem"
  /v1/usage:
    get:
      operationId: usage
      tags: [namespace]
      summary: How much the namespace holds, and how much room this node has
      parameters:
        - $ref: "#/components/parameters/Read"
        - $ref: "#/components/parameters/At"
      responses:
        "200":
          description: The usage
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Usage"}
        default:
          $ref: "#/components/responses/Problem"
  /v1/usage/{path}:
    parameters:
      - $ref: "#/components/parameters/Path"
    get:
      operationId: usageOfPath
      tags: [namespace]
      summary: What is below a directory, without a walk; or with `list` below each of its subdirectories
      description: 409 `ENODATA` for a directory in a snapshot, and below feature level 11.
      parameters:
        - {name: list, in: query, description: "A page of the subdirectories that the caller may list", schema: {type: boolean}}
        - $ref: "#/components/parameters/PageCursor"
        - $ref: "#/components/parameters/Read"
        - $ref: "#/components/parameters/At"
      responses:
        "200":
          description: The answer
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/UsageOfPath"}, {$ref: "#/components/schemas/Subdirectories"}]}
        default:
          $ref: "#/components/responses/Problem"
  /v1/quota/{path}:
    parameters:
      - $ref: "#/components/parameters/Path"
    get:
      operationId: directoryQuota
      tags: [namespace]
      summary: The quota of a directory, with its usage
      parameters:
        - $ref: "#/components/parameters/Read"
        - $ref: "#/components/parameters/At"
      responses:
        "200":
          description: The answer
          content:
            application/json:
              schema: {$ref: "#/components/schemas/StandingAt"}
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: setDirectoryQuota
      tags: [namespace]
      summary: Replace the quota of a directory. For superusers
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Quota"}
      responses:
        "204":
          description: It is set
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: removeDirectoryQuota
      tags: [namespace]
      summary: Remove the quota of a directory. For superusers
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      responses:
        "204":
          description: It has none
        default:
          $ref: "#/components/responses/Problem"
  /v1/quotas:
    get:
      operationId: quotas
      tags: [namespace]
      summary: The quotas whose usage the caller may see
      parameters:
        - $ref: "#/components/parameters/PageCursor"
        - $ref: "#/components/parameters/Read"
        - $ref: "#/components/parameters/At"
      responses:
        "200":
          description: The answer
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Quotas"}
        default:
          $ref: "#/components/responses/Problem"
  /v1/owners/users:
    get:
      operationId: usageOfUsers
      tags: [namespace]
      summary: The usage of each user that owns something or has a quota. Only superusers see others
      parameters:
        - $ref: "#/components/parameters/PageCursor"
        - $ref: "#/components/parameters/Read"
        - $ref: "#/components/parameters/At"
      responses:
        "200":
          description: The answer
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Owners"}
        default:
          $ref: "#/components/responses/Problem"
  /v1/owners/users/{name}:
    parameters:
      - {name: name, in: path, required: true, schema: {type: string}}
    get:
      operationId: usageOfUser
      tags: [namespace]
      summary: The usage and quota of a user
      parameters:
        - $ref: "#/components/parameters/Read"
        - $ref: "#/components/parameters/At"
      responses:
        "200":
          description: The answer
          content:
            application/json:
              schema: {$ref: "#/components/schemas/StandingAt"}
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: setUserQuota
      tags: [namespace]
      summary: Replace the quota of a user. For superusers
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Quota"}
      responses:
        "204":
          description: It is set
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: removeUserQuota
      tags: [namespace]
      summary: Remove the quota of a user. For superusers
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      responses:
        "204":
          description: It has none
        default:
          $ref: "#/components/responses/Problem"
  /v1/owners/groups:
    get:
      operationId: usageOfGroups
      tags: [namespace]
      summary: The usage of each group that owns something or has a quota. Only superusers see others
      parameters:
        - $ref: "#/components/parameters/PageCursor"
        - $ref: "#/components/parameters/Read"
        - $ref: "#/components/parameters/At"
      responses:
        "200":
          description: The answer
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Owners"}
        default:
          $ref: "#/components/responses/Problem"
  /v1/owners/groups/{name}:
    parameters:
      - {name: name, in: path, required: true, schema: {type: string}}
    get:
      operationId: usageOfGroup
      tags: [namespace]
      summary: The usage and quota of a group
      parameters:
        - $ref: "#/components/parameters/Read"
        - $ref: "#/components/parameters/At"
      responses:
        "200":
          description: The answer
          content:
            application/json:
              schema: {$ref: "#/components/schemas/StandingAt"}
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: setGroupQuota
      tags: [namespace]
      summary: Replace the quota of a group. For superusers
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Quota"}
      responses:
        "204":
          description: It is set
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: removeGroupQuota
      tags: [namespace]
      summary: Remove the quota of a group. For superusers
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      responses:
        "204":
          description: It has none
        default:
          $ref: "#/components/responses/Problem"
  /v1/find/{path}:
    parameters:
      - $ref: "#/components/parameters/Path"
    get:
      operationId: find
      tags: [namespace]
      summary: A page of the entries at and below a path that meet all conditions
      description: A directory comes before its entries, and these in byte order. All pages show one revision. A page passes at most 3,000 names, so it may be empty without being the last.
      parameters:
        - {name: glob, in: query, description: "A shell pattern for the last name", schema: {type: string}}
        - {name: type, in: query, description: "Types of entries, with commas between them", schema: {type: string}}
        - {name: owner, in: query, description: "The owner", schema: {type: string}}
        - {name: group, in: query, description: "The group", schema: {type: string}}
        - {name: minSize, in: query, description: "In bytes, inclusive", schema: {type: integer, minimum: 0}}
        - {name: maxSize, in: query, description: "In bytes, inclusive", schema: {type: integer, minimum: 0}}
        - {name: modifiedAfter, in: query, description: "An RFC 3339 time", schema: {type: string}}
        - {name: modifiedBefore, in: query, description: "An RFC 3339 time", schema: {type: string}}
        - {name: xattr, in: query, description: "The name of an extended attribute", schema: {type: string}}
        - {name: xattrValue, in: query, description: "Its bytes", schema: {type: string}}
        - {name: inode, in: query, description: "The inode number. Needs the feature find-inode", schema: {type: integer, minimum: 1}}
        - {name: maxDepth, in: query, description: "Names below the path; 0 for the path alone", schema: {type: integer, minimum: 0, maximum: 1024}}
        - {name: limit, in: query, description: "Entries of a page", schema: {type: integer, minimum: 1, maximum: 10000, default: 1000}}
        - $ref: "#/components/parameters/PageCursor"
        - {name: after, in: query, description: "Begin behind this path: to go on when a cursor has expired", schema: {type: string}}
        - $ref: "#/components/parameters/Read"
        - $ref: "#/components/parameters/At"
      responses:
        "200":
          description: The answer
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Found"}
        default:
          $ref: "#/components/responses/Problem"
  /v1/me:
    get:
      operationId: me
      tags: [operations]
      summary: The user who sends the request
      responses:
        "200":
          description: The user
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Me"}
        default:
          $ref: "#/components/responses/Problem"
  /v1/rename:
    post:
      operationId: rename
      tags: [namespace]
      summary: Move an entry. A directory moves in constant time
      parameters:
        - $ref: "#/components/parameters/LockToken"
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Rename"}
      responses:
        "200":
          $ref: "#/components/responses/Stat"
        default:
          $ref: "#/components/responses/Problem"
  /v1/locks/{path}:
    parameters:
      - $ref: "#/components/parameters/Path"
    get:
      operationId: listLocks
      tags: [namespace]
      summary: The locks that cover the entry, and those below it that the caller could find by listing
      parameters:
        - $ref: "#/components/parameters/PageCursor"
        - $ref: "#/components/parameters/Read"
        - $ref: "#/components/parameters/At"
        - $ref: "#/components/parameters/Prefer"
      responses:
        "200":
          description: The locks of the entry
          headers:
            Metroon-Revision: {$ref: "#/components/headers/Revision"}
            Metroon-Epoch: {$ref: "#/components/headers/Epoch"}
            Metroon-Node: {$ref: "#/components/headers/Node"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Locks"}
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: lock
      tags: [namespace]
      summary: Take a lock, or extend the one in `Metroon-Lock-Token`
      description: |
        These are the WebDAV locks. If the entry does not exist, an empty file is created. Changes of a locked entry,
        through any façade, are refused with 423 `ELOCKED` unless `Metroon-Lock-Token` names the lock.
      parameters:
        - $ref: "#/components/parameters/LockToken"
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/LockRequest"}
      responses:
        "200":
          description: The lock was extended
          headers:
            Metroon-Revision: {$ref: "#/components/headers/Revision"}
            Metroon-Epoch: {$ref: "#/components/headers/Epoch"}
            Metroon-Node: {$ref: "#/components/headers/Node"}
            Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Lock"}
        "201":
          description: The lock was taken
          headers:
            Metroon-Revision: {$ref: "#/components/headers/Revision"}
            Metroon-Epoch: {$ref: "#/components/headers/Epoch"}
            Metroon-Node: {$ref: "#/components/headers/Node"}
            Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Lock"}
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: unlock
      tags: [namespace]
      summary: Release the lock that `Metroon-Lock-Token` names
      parameters:
        - $ref: "#/components/parameters/LockToken"
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      responses:
        "204":
          $ref: "#/components/responses/Done"
        default:
          $ref: "#/components/responses/Problem"
  /v1/snapshots/{path}:
    parameters:
      - $ref: "#/components/parameters/Path"
    get:
      operationId: listSnapshots
      tags: [namespace]
      summary: The snapshots of a directory by name, or what differs between two of them
      description: |
        What a snapshot shows is below `.snapshot/NAME` in the directory, for every request that reads. With `from` the answer
        is what differs between that snapshot and another one, or the current state. That takes time in proportion to the
        directories that have changed.
      parameters:
        - name: name
          in: query
          description: Alone, asks what only this snapshot holds. For the owner of the directory and superusers
          schema: {type: string}
        - name: from
          in: query
          description: The snapshot with the first state
          schema: {type: string}
        - name: to
          in: query
          description: The snapshot with the second state; absent for the current one
          schema: {type: string}
        - name: limit
          in: query
          description: The most differences in the answer
          schema: {type: integer, minimum: 1, maximum: 10000, default: 1000}
        - name: cursor
          in: query
          description: From the previous page. All pages show the same states
          schema: {type: string}
        - $ref: "#/components/parameters/Read"
        - $ref: "#/components/parameters/At"
        - $ref: "#/components/parameters/Prefer"
      responses:
        "200":
          description: The snapshots, with `from` the differences, or with `name` the cost
          headers:
            Metroon-Revision: {$ref: "#/components/headers/Revision"}
            Metroon-Epoch: {$ref: "#/components/headers/Epoch"}
            Metroon-Node: {$ref: "#/components/headers/Node"}
          content:
            application/json:
              schema:
                oneOf:
                  - $ref: "#/components/schemas/Snapshots"
                  - $ref: "#/components/schemas/Differences"
                  - $ref: "#/components/schemas/SnapshotCost"
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: createSnapshot
      tags: [namespace]
      summary: Take a snapshot, in constant time
      description: |
        Only the owner of the directory and superusers may do this, and the other changes. Directories with snapshots can't
        be deleted.
      parameters:
        - name: name
          in: query
          description: Its name; by default the time, such as `s20260131-235959.123`
          schema: {type: string}
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SnapshotRequest"}
      responses:
        "201":
          description: The snapshot
          headers:
            Location:
              description: The directory as the snapshot shows it
              schema: {type: string}
            Metroon-Revision: {$ref: "#/components/headers/Revision"}
            Metroon-Epoch: {$ref: "#/components/headers/Epoch"}
            Metroon-Node: {$ref: "#/components/headers/Node"}
            Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Snapshot"}
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: scheduleSnapshots
      tags: [namespace]
      summary: Have snapshots taken regularly
      description: |
        The first one is taken at once, the others at multiples of the interval, such as full hours. Their names are that of the
        schedule and the time in UTC, such as `hourly-20260131-230000`. The oldest are deleted, but none that is held, locked or renamed.
      parameters:
        - name: schedule
          in: query
          required: true
          description: The name of the schedule, which it replaces if it exists
          schema: {type: string}
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ScheduleRequest"}
      responses:
        "204":
          $ref: "#/components/responses/Done"
        default:
          $ref: "#/components/responses/Problem"
    patch:
      operationId: changeSnapshot
      tags: [namespace]
      summary: Rename a snapshot, or hold, release or lock it
      description: Who renames or holds another user's snapshot takes it into the own share, or gets `E2BIG`.
      parameters:
        - $ref: "#/components/parameters/SnapshotName"
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SnapshotChange"}
      responses:
        "200":
          description: The snapshot
          headers:
            Metroon-Revision: {$ref: "#/components/headers/Revision"}
            Metroon-Epoch: {$ref: "#/components/headers/Epoch"}
            Metroon-Node: {$ref: "#/components/headers/Node"}
            Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Snapshot"}
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: deleteSnapshot
      tags: [namespace]
      summary: Delete a snapshot, or end a schedule
      parameters:
        - name: name
          in: query
          description: The name of the snapshot
          schema: {type: string}
        - name: schedule
          in: query
          description: Instead, the name of the schedule to end. Its snapshots stay
          schema: {type: string}
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      responses:
        "204":
          $ref: "#/components/responses/Done"
        default:
          $ref: "#/components/responses/Problem"
  /v1/rollback:
    post:
      operationId: rollBack
      tags: [namespace]
      summary: Set a directory back to one of its snapshots
      description: |
        One step, whatever has changed. Above 1,000 entries the answer has `restoring`. What was there
        is in a new snapshot, which is the answer. Only superusers may do this.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Rollback"}
      responses:
        "200":
          description: The snapshot of the state before
          headers:
            Metroon-Revision: {$ref: "#/components/headers/Revision"}
            Metroon-Epoch: {$ref: "#/components/headers/Epoch"}
            Metroon-Node: {$ref: "#/components/headers/Node"}
            Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Snapshot"}
        default:
          $ref: "#/components/responses/Problem"
  /v1/restore:
    post:
      operationId: restoreFromSnapshot
      tags: [namespace]
      summary: Give back a file or directory of a snapshot
      description: |
        One step. Above 1,000 entries or 4 MiB of small files the answer has `restoring`. What it replaces is
        in a new snapshot. Those who aren't superusers must own all that they restore, and get 413 `E2BIG` above 100,000 entries.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/RestoreRequest"}
      responses:
        "200":
          description: Where it is now
          headers:
            Metroon-Revision: {$ref: "#/components/headers/Revision"}
            Metroon-Epoch: {$ref: "#/components/headers/Epoch"}
            Metroon-Node: {$ref: "#/components/headers/Node"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Restored"}
        default:
          $ref: "#/components/responses/Problem"
  /v1/versioning/{path}:
    parameters:
      - $ref: "#/components/parameters/Path"
    get:
      operationId: versioning
      tags: [namespace]
      summary: Which versions are kept at a path, and what they take
      parameters:
        - $ref: "#/components/parameters/Read"
        - $ref: "#/components/parameters/At"
      responses:
        "200":
          description: The settings and totals
          headers:
            Metroon-Revision: {$ref: "#/components/headers/Revision"}
            Metroon-Epoch: {$ref: "#/components/headers/Epoch"}
            Metroon-Node: {$ref: "#/components/headers/Node"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Versioning"}
        default:
          $ref: "#/components/responses/Problem"
    patch:
      operationId: setVersioning
      tags: [namespace]
      summary: Change which versions a directory keeps
      description: For its owner. 409 `EBUSY` if a directory above or below keeps versions, or for the root while the trash has a tree that could not be undeleted then.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/VersioningChange"}
      responses:
        "204":
          $ref: "#/components/responses/Done"
        default:
          $ref: "#/components/responses/Problem"
  /v1/versions/{path}:
    parameters:
      - $ref: "#/components/parameters/Path"
    get:
      operationId: listVersions
      tags: [namespace]
      summary: All versions of a file, or the old ones below a directory
      description: By path, and the newest first. 409 `ENODATA` where no versions are kept.
      parameters:
        - name: limit
          in: query
          description: At most so many
          schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}
        - name: cursor
          in: query
          description: From the previous answer
          schema: {type: string}
        - $ref: "#/components/parameters/Read"
        - $ref: "#/components/parameters/At"
      responses:
        "200":
          description: A page
          headers:
            Metroon-Revision: {$ref: "#/components/headers/Revision"}
            Metroon-Epoch: {$ref: "#/components/headers/Epoch"}
            Metroon-Node: {$ref: "#/components/headers/Node"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/FileVersions"}
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: restoreVersions
      tags: [namespace]
      summary: Bring a file or tree back as it was
      description: One bounded step. Send it again with the `cursor` until there is none, after a pause if that has not changed.
      parameters:
        - name: at
          in: query
          description: The time
          schema: {type: string, format: date-time}
        - name: id
          in: query
          description: One version of a file instead
          schema: {$ref: "#/components/schemas/Count"}
        - name: cursor
          in: query
          description: From the previous answer
          schema: {type: string}
        - $ref: "#/components/parameters/IdempotencyKey"
      responses:
        "200":
          description: What this step has done
          headers:
            Metroon-Revision: {$ref: "#/components/headers/Revision"}
            Metroon-Epoch: {$ref: "#/components/headers/Epoch"}
            Metroon-Node: {$ref: "#/components/headers/Node"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/VersionStep"}
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: purgeVersions
      tags: [namespace]
      summary: Remove old versions for good
      description: One bounded step. Send it again with the `cursor` until there is none, after a pause if that has not changed.
      parameters:
        - name: before
          in: query
          description: Those that were replaced or deleted by then
          schema: {type: string, format: date-time}
        - name: id
          in: query
          description: One version of a file instead
          schema: {$ref: "#/components/schemas/Count"}
        - name: bypassGovernance
          in: query
          description: Also those with such a lock
          schema: {type: boolean, default: false}
        - name: cursor
          in: query
          description: From the previous answer
          schema: {type: string}
        - $ref: "#/components/parameters/IdempotencyKey"
      responses:
        "200":
          description: What this step has done
          headers:
            Metroon-Revision: {$ref: "#/components/headers/Revision"}
            Metroon-Epoch: {$ref: "#/components/headers/Epoch"}
            Metroon-Node: {$ref: "#/components/headers/Node"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/VersionStep"}
        default:
          $ref: "#/components/responses/Problem"
  /v1/undelete:
    post:
      operationId: undelete
      tags: [namespace]
      summary: Give back a directory that was deleted with its entries
      description: |
        One step, whatever its size. 404 `ENOENT` if it is not in the trash, 409 `EEXIST` if its path is taken.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Undelete"}
      responses:
        "201":
          description: The directory
          headers:
            Metroon-Revision: {$ref: "#/components/headers/Revision"}
            Metroon-Epoch: {$ref: "#/components/headers/Epoch"}
            Metroon-Node: {$ref: "#/components/headers/Node"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Stat"}
        default:
          $ref: "#/components/responses/Problem"
  /v1/trash:
    get:
      operationId: listTrash
      tags: [namespace]
      summary: The directories that the user has deleted, oldest first
      description: |
        Superusers see those of all users. A token that is limited to a directory reaches no trash.
      parameters:
        - name: after
          in: query
          description: The last id of the previous page
          schema: {type: integer, minimum: 1}
        - $ref: "#/components/parameters/Read"
        - $ref: "#/components/parameters/At"
        - $ref: "#/components/parameters/Prefer"
      responses:
        "200":
          description: Up to 250 of them
          headers:
            Metroon-Revision: {$ref: "#/components/headers/Revision"}
            Metroon-Epoch: {$ref: "#/components/headers/Epoch"}
            Metroon-Node: {$ref: "#/components/headers/Node"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Trash"}
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: limitTrash
      tags: [namespace]
      summary: Set when the trash of each user empties itself
      description: |
        Only superusers may do this.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/TrashLimits"}
      responses:
        "204":
          $ref: "#/components/responses/Done"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: emptyTrash
      tags: [namespace]
      summary: Delete for good what the user has deleted
      parameters:
        - name: id
          in: query
          description: Only this directory; superusers may name one of another user
          schema: {type: integer, minimum: 1}
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      responses:
        "204":
          $ref: "#/components/responses/Done"
        default:
          $ref: "#/components/responses/Problem"
  /v1/batch:
    post:
      operationId: batch
      tags: [namespace]
      summary: Run up to 1,000 operations in order, each independent of the others
      description: |
        A batch that contains a change is one log entry, or several if it needs much work. A batch of reads needs no entry: it honours
        `Metroon-Read`, and `revision` is that of the state they all see. A batch can list at most 10,000 entries and read at
        most 100 contents; `ranges` counts as 16 of them.
      parameters:
        - $ref: "#/components/parameters/LockToken"
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Read"
        - $ref: "#/components/parameters/At"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Batch"}
          application/x-protobuf:
            schema: {description: "`BatchMessage` of `/metroon.proto`"}
      responses:
        "200":
          description: The result of each operation
          headers:
            Metroon-Revision: {$ref: "#/components/headers/Revision"}
            Metroon-Epoch: {$ref: "#/components/headers/Epoch"}
            Metroon-Node: {$ref: "#/components/headers/Node"}
            Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/BatchResults"}
            application/x-protobuf:
              schema: {description: "`ResultsMessage` of `/metroon.proto`"}
        default:
          $ref: "#/components/responses/Problem"
  /v1/transactions:
    post:
      operationId: transaction
      tags: [namespace]
      summary: Make up to 1,000 changes together, or none of them
      description: |
        The changes are those of a batch, without `key`. Each sees those before it. If one is refused, nothing changes, and its
        problem is the answer.
      parameters:
        - $ref: "#/components/parameters/LockToken"
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [do]
              properties:
                do: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Operation"}}
          application/x-protobuf:
            schema: {description: "`BatchMessage` of `/metroon.proto`"}
      responses:
        "200":
          description: The result of each change
          headers:
            Metroon-Revision: {$ref: "#/components/headers/Revision"}
            Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/BatchResults"}
            application/x-protobuf:
              schema: {description: "`ResultsMessage` of `/metroon.proto`"}
        default:
          $ref: "#/components/responses/Problem"
  /v1/audit/{path}:
    parameters:
      - $ref: "#/components/parameters/Path"
    get:
      operationId: audit
      tags: [operations]
      summary: Who last changed something at or below a path, through this node
      description: Searches the last MiB of this node's current audit log. Ask every node for the whole picture. For superusers.
      responses:
        "200":
          description: Up to 20 changes that took effect, newest first
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [changes, damagedLines]
                properties:
                  changes: {type: array, items: {type: object, description: A line of the audit log}}
                  damagedLines: {type: integer, description: Searched lines that are not JSON}
        default:
          $ref: "#/components/responses/Problem"
  /v1/watch/{path}:
    parameters:
      - $ref: "#/components/parameters/Path"
    get:
      operationId: watch
      tags: [namespace]
      summary: The changes at and below a path, as server-sent events
      description: |
        The path need not exist. To follow a directory, list it, and watch it after the `revision` of the listing. Events, each
        with a revision as its `id`:

        - `change`: all changes of one log entry, as `Changes`.
        - `progress`: everything up to `revision` has been sent. Comes once the stream is up to date, and then every 15 seconds.
        - `gap`: changes before `revision` are no longer known, or the user's groups or rights as a superuser have changed. List again, at this revision or a later one.
        - `end`: the stream ends; `reason` says why. Continue at any node after the last `id`.
      parameters:
        - name: after
          in: query
          description: The last revision that the client knows; from now on if absent
          schema: {type: integer, minimum: 0}
        - name: Last-Event-ID
          in: header
          description: The same, as `EventSource` sends it; takes precedence
          schema: {type: integer, minimum: 0}
        - name: live
          in: query
          description: Whether the stream goes on when the client is up to date
          schema: {type: boolean, default: true}
        - $ref: "#/components/parameters/Read"
        - $ref: "#/components/parameters/Prefer"
      responses:
        "200":
          description: A stream that lasts until one side ends it
          headers:
            Metroon-Revision: {$ref: "#/components/headers/Revision"}
            Metroon-Epoch: {$ref: "#/components/headers/Epoch"}
            Metroon-Node: {$ref: "#/components/headers/Node"}
          content:
            text/event-stream:
              schema: {type: string}
              x-data: {$ref: "#/components/schemas/Changes"}
        default:
          $ref: "#/components/responses/Problem"
  /v1/users:
    get:
      operationId: listUsers
      tags: [operations]
      summary: All users for a superuser, otherwise oneself
      parameters:
        - $ref: "#/components/parameters/PageCursor"
      responses:
        "200":
          description: The users by name
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Users"}
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: addUser
      tags: [operations]
      summary: Add a user
      description: |
        Only superusers may do it. The first user must be `root`, and from then on every request needs credentials.
        `Idempotency-Key` is ignored here and for all other changes of users and tokens.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewUser"}
      responses:
        "201":
          description: The user exists
        default:
          $ref: "#/components/responses/Problem"
  /v1/users/{name}:
    parameters:
      - name: name
        in: path
        required: true
        description: The user's name, percent-encoded
        schema: {type: string}
    patch:
      operationId: changeUser
      tags: [operations]
      summary: Change a user's groups or password
      description: Only superusers may do it; but users may change their own password, if they logged in with the old one.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/UserChange"}
      responses:
        "204":
          description: Changed
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: removeUser
      tags: [operations]
      summary: Remove a user with all tokens
      responses:
        "204":
          description: Removed
        default:
          $ref: "#/components/responses/Problem"
  /v1/tokens:
    get:
      operationId: listTokens
      tags: [operations]
      summary: All valid tokens for a superuser, otherwise one's own
      parameters:
        - $ref: "#/components/parameters/PageCursor"
      responses:
        "200":
          description: The tokens, oldest first, without their secrets
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Tokens"}
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: createToken
      tags: [operations]
      summary: Create a token for oneself
      description: |
        A token can do what both its user and its limits allow. One that was created with another token can do no more
        than that one, and is revoked with it.
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/TokenRequest"}
      responses:
        "201":
          description: The token, which is shown only now
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NewToken"}
        default:
          $ref: "#/components/responses/Problem"
  /v1/tokens/{id}:
    parameters:
      - name: id
        in: path
        required: true
        schema: {type: integer, minimum: 1}
    delete:
      operationId: revokeToken
      tags: [operations]
      summary: End a token, and those that were created with it
      responses:
        "204":
          description: Revoked
        default:
          $ref: "#/components/responses/Problem"
  /v1/s3/keys:
    post:
      operationId: createS3Key
      tags: [operations]
      summary: Create a key for S3's clients
      description: |
        A key is a token that works only for S3. In a cluster without users it can have no limits, and ends with the first user.
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/S3KeyRequest"}
      responses:
        "201":
          description: The key, whose secret is shown only now
          content:
            application/json:
              schema: {$ref: "#/components/schemas/S3Key"}
        default:
          $ref: "#/components/responses/Problem"
  /v1/s3/keys/{id}:
    parameters:
      - name: id
        in: path
        required: true
        description: The access key id, or the number of its token
        schema: {type: string}
    delete:
      operationId: revokeS3Key
      tags: [operations]
      summary: End a key for S3
      responses:
        "204":
          description: Revoked
        default:
          $ref: "#/components/responses/Problem"
  /v1/s3/public:
    get:
      operationId: listS3Public
      tags: [operations]
      summary: The buckets and objects that their owners have made public
      description: For superusers. The pages walk all buckets, so one may be empty without being the last.
      parameters:
        - name: cursor
          in: query
          description: That of the page before
          schema: {type: string}
        - name: key
          in: query
          description: Only this BUCKET/KEY if some request without a key may read it, or this BUCKET if one may list it
          schema: {type: string}
      responses:
        "200":
          description: A page
          content:
            application/json:
              schema:
                type: object
                required: [allowed, entries]
                properties:
                  allowed: {type: boolean, description: The setting s3.publicReads of this node}
                  reason: {type: string, description: Why the key of the request is not public}
                  cursor: {type: string, description: Absent on the last page}
                  entries:
                    type: array
                    items:
                      type: object
                      required: [owner]
                      properties:
                        key: {type: string, description: "BUCKET/KEY, or BUCKET/ for one with a policy or a public ACL"}
                        keyBytes: {type: string, description: "Instead of a key that is not UTF-8, percent-encoded"}
                        owner: {type: string}
        default:
          $ref: "#/components/responses/Problem"
  /v1/cluster:
    get:
      operationId: cluster
      tags: [operations]
      summary: The nodes, as known to the node that answers
      parameters:
        - name: self
          in: query
          allowEmptyValue: true
          description: Only the node that answers. Nodes use this among themselves
          schema: {type: boolean, default: false}
      responses:
        "200":
          description: The cluster
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Cluster"}
        default:
          $ref: "#/components/responses/Problem"
  /v1/cluster/members:
    post:
      operationId: addMember
      tags: [operations]
      summary: Add a member
      description: |
        The node must already run, in a directory that was formatted for this cluster (`metroon members add` does both).
        A `joining` node learns, and the leader makes it a voter in a further epoch once it has caught up. A `learner`
        stays a learner. A node can be added as `voter` only if it has caught up. Any node forwards the request to the
        leader. Results of this and the other changes: 200 the change is in effect; 503 nothing happened, try again;
        409 `EBUSY` the required nodes are not up to date or not reachable; 404 `ENOENT` there is no such member; 409
        `EEXIST` the member exists; 412 the current epoch is not `epoch`; 504 the change may have taken effect: check
        `GET /v1/cluster`.
      parameters:
        - $ref: "#/components/parameters/OnlyInEpoch"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Newcomer"}
      responses:
        "200":
          $ref: "#/components/responses/ClusterChange"
        default:
          $ref: "#/components/responses/Problem"
  /v1/cluster/members/{node}:
    parameters:
      - name: node
        in: path
        required: true
        description: The member's number
        schema: {type: integer, minimum: 1}
      - $ref: "#/components/parameters/OnlyInEpoch"
      - $ref: "#/components/parameters/Prefer"
    put:
      operationId: replaceMember
      tags: [operations]
      summary: Replace a member by another node, or by the same node with a new data directory
      parameters:
        - $ref: "#/components/parameters/AcceptLoss"
        - $ref: "#/components/parameters/GiveUpContent"
        - $ref: "#/components/parameters/DryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Newcomer"}
      responses:
        "200":
          $ref: "#/components/responses/ClusterChange"
        default:
          $ref: "#/components/responses/Problem"
    patch:
      operationId: changeMember
      tags: [operations]
      summary: Change a member's role or its priority
      parameters:
        - $ref: "#/components/parameters/AcceptLoss"
        - $ref: "#/components/parameters/GiveUpContent"
        - $ref: "#/components/parameters/DryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/MemberChange"}
      responses:
        "200":
          $ref: "#/components/responses/ClusterChange"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: removeMember
      tags: [operations]
      summary: Remove a member
      description: |
        Its process continues to run. Stop it when `GET /v1/cluster?self` at that node shows `released` as `member`.
      parameters:
        - $ref: "#/components/parameters/AcceptLoss"
        - $ref: "#/components/parameters/GiveUpContent"
        - $ref: "#/components/parameters/DryRun"
      responses:
        "200":
          $ref: "#/components/responses/ClusterChange"
        default:
          $ref: "#/components/responses/Problem"
  /v1/cluster/loss:
    get:
      operationId: listLoss
      tags: [operations]
      summary: List all files that would be lost if a member left
      description: A stream of pages as from `/v1/space/check`. The last has `id` or `failure`. With a bucket the answer is 400 ENOTSUP.
      parameters:
        - name: node
          in: query
          required: true
          description: The member
          schema: {type: integer, minimum: 1}
      responses:
        "200":
          description: The pages
          content:
            application/x-ndjson:
              schema:
                type: object
                properties:
                  chunks: {type: integer, description: All that only this member may have}
                  files: {type: array, items: {type: object}, description: As in a check}
                  id: {type: string, description: For `acceptLoss`}
                  failure: {type: string, description: Why the list is incomplete}
        default:
          $ref: "#/components/responses/Problem"
  /v1/cluster/quorums:
    post:
      operationId: setQuorums
      tags: [operations]
      summary: Set how many voters elect a leader and how many choose an entry
      description: The sum must exceed the number of voters. When that number changes, the quorums return to the default.
      parameters:
        - $ref: "#/components/parameters/OnlyInEpoch"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Quorums"}
      responses:
        "200":
          $ref: "#/components/responses/ClusterChange"
        default:
          $ref: "#/components/responses/Problem"
  /v1/cluster/leader:
    post:
      operationId: transferLeader
      tags: [operations]
      summary: Transfer leadership to another voter
      description: The voter takes over once it has all entries. Writes wait meanwhile and none is lost. No new epoch starts.
      parameters:
        - $ref: "#/components/parameters/OnlyInEpoch"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [node]
              properties:
                node: {type: integer, minimum: 1}
      responses:
        "200":
          $ref: "#/components/responses/ClusterChange"
        default:
          $ref: "#/components/responses/Problem"
  /v1/cluster/engine:
    post:
      operationId: switchEngine
      tags: [operations]
      summary: Switch the consensus engine
      parameters:
        - $ref: "#/components/parameters/OnlyInEpoch"
        - $ref: "#/components/parameters/Prefer"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [engine]
              properties:
                engine: {type: string, enum: [paxos, raft]}
      responses:
        "200":
          $ref: "#/components/responses/ClusterChange"
        default:
          $ref: "#/components/responses/Problem"
  /v1/space:
    get:
      operationId: space
      tags: [operations]
      summary: Where the bytes are
      responses:
        "200":
          description: The space as the node that answers sees it
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Space"
        default:
          $ref: "#/components/responses/Problem"
  /v1/space/move:
    post:
      operationId: moveToBucket
      tags: [operations]
      summary: Move the chunks from the disks to a bucket
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [to]
              properties:
                to: {type: string, description: "s3://BUCKET/PREFIX?PARAMETERS"}
      responses:
        "204":
          description: New chunks go to the bucket, and the others move in the background
        default:
          $ref: "#/components/responses/Problem"
  /v1/space/take-over:
    post:
      operationId: takeOver
      tags: [operations]
      summary: Let this cluster delete chunks again after a restore
      parameters:
        - name: force
          in: query
          description: Go on although another cluster shows signs of life in the bucket
          schema: {type: boolean, default: false}
      responses:
        "204":
          description: No other cluster can use the bucket any more
        default:
          $ref: "#/components/responses/Problem"
  /v1/space/rotate-key:
    post:
      operationId: rotateKey
      tags: [operations]
      summary: Encrypt new objects of the bucket and the archive with a new key
      responses:
        "200":
          description: The document of `/v1/space`, with the new key's id
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Space"
        default:
          $ref: "#/components/responses/Problem"
  /v1/space/check:
    get:
      operationId: check
      tags: [operations]
      summary: Find the files that lack bytes or copies, also in snapshots and the trash
      description: |
        A stream of pages about one revision, each a JSON object on a line. Empty lines keep the connection open. Only the last page has
        `result`. A node runs two checks at a time.
      parameters:
        - name: path
          in: query
          description: Check only this file or directory
          schema: {type: string, default: /}
        - name: read
          in: query
          description: Read and verify every copy
          schema: {type: boolean, default: false}
      responses:
        "200":
          description: The pages
          content:
            application/x-ndjson:
              schema:
                type: object
                required: [revision, chunks, bytes, entries, files]
                properties:
                  revision: {type: integer}
                  chunks: {type: integer, description: Examined so far}
                  bytes: {type: integer, description: Their length}
                  entries: {type: integer, description: Visited so far}
                  files:
                    type: array
                    items:
                      type: object
                      required: [state, bytes]
                      properties:
                        path: {type: string}
                        pathBytes: {type: string, description: Percent-encoded if the path is not UTF-8}
                        trashId: {type: integer, description: The item of the trash that has it}
                        state: {type: string, enum: [degraded, unknown, lost]}
                        bytes: {type: integer, description: In that state}
                  result: {type: string, enum: [sound, degraded, unknown, lost]}
                  lostChunksWithoutPath: {type: integer, description: At least so many are of uploads or deleted files}
                  unanswered: {type: array, items: {type: string}, description: Who did not answer}
        default:
          $ref: "#/components/responses/Problem"
  /v1/space/sweep:
    post:
      operationId: sweep
      tags: [operations]
      summary: Compare a part of the content store with the namespace, and delete its garbage
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [part]
              properties:
                part: {type: integer, minimum: 0, maximum: 255}
      responses:
        "200":
          description: Numbers of chunks
          content:
            application/json:
              schema:
                type: object
                required: [kept, deleted, waiting, lacking]
                properties:
                  kept: {type: integer, description: In use}
                  deleted: {type: integer, description: Garbage}
                  waiting: {type: integer, description: Unused but not due}
                  lacking: {type: integer, description: In use and not found}
        default:
          $ref: "#/components/responses/Problem"
  /v1/cluster/cut:
    post:
      operationId: cutOff
      tags: [operations]
      summary: Cut the node that answers off from the others for a while
      description: Shows what a partition does. Only in a cluster on one machine; refused with 409 elsewhere
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [seconds]
              properties:
                seconds: {type: integer, minimum: 1, maximum: 60}
      responses:
        "204":
          description: The node drops all messages from and to other nodes for this time
        default:
          $ref: "#/components/responses/Problem"
  /v1/backup:
    get:
      operationId: backup
      tags: [operations]
      summary: Back up the whole namespace as a stream, while the cluster is in use
      description: |
        `Metroon-Revision` is the revision of the backup. A stream that breaks off ends without its last chunk.
      parameters:
        - name: content
          in: query
          description: "false: only reference large content, which is not stored in the namespace"
          schema: {type: boolean, default: true}
        - name: incomplete
          in: query
          description: Leave out lost chunks instead of breaking off. The end of such a backup names their files
          schema: {type: boolean, default: false}
        - name: keyId
          in: query
          description: Required if the cluster encrypts, since the stream is plain and has its keys. The current one of `/v1/space`, or `any`
          schema: {type: string}
      responses:
        "200":
          description: The backup
          headers:
            Metroon-Revision: {$ref: "#/components/headers/Revision"}
          content:
            application/octet-stream:
              schema: {}
        default:
          $ref: "#/components/responses/Problem"
  /health/live:
    get:
      operationId: live
      tags: [operations]
      summary: Whether the process answers
      responses:
        "200":
          $ref: "#/components/responses/Up"
        default:
          $ref: "#/components/responses/Problem"
  /health/ready:
    get:
      operationId: ready
      tags: [operations]
      summary: Whether a linearizable read succeeds within a second
      responses:
        "200":
          $ref: "#/components/responses/Up"
        default:
          $ref: "#/components/responses/Problem"
  /metrics:
    get:
      operationId: metrics
      tags: [operations]
      summary: Metrics in the Prometheus text format
      description: Once there are users, for superusers and for members of the group `metrics`.
      responses:
        "200":
          description: The metrics
          content:
            text/plain:
              schema: {type: string}
        default:
          $ref: "#/components/responses/Problem"
  /openapi.yaml:
    get:
      operationId: description
      tags: [operations]
      summary: This document
      responses:
        "200":
          description: This document
          content:
            application/yaml:
              schema: {type: string}
        default:
          $ref: "#/components/responses/Problem"
  /metroon.proto:
    get:
      operationId: messages
      tags: [operations]
      summary: The messages of `application/x-protobuf`
      responses:
        "200":
          description: The messages
          content:
            text/plain:
              schema: {type: string}
        default:
          $ref: "#/components/responses/Problem"
components:
  securitySchemes:
    password: {type: http, scheme: basic, description: A token can take the place of the password}
    token: {type: http, scheme: bearer, description: A token of Metroon, or one of the configured identity provider}
  parameters:
    Anchor:
      name: anchor
      in: query
      schema: {$ref: "#/components/schemas/Anchor"}
    PageCursor:
      name: cursor
      in: query
      description: From the previous page. A page ends after some megabytes, so most of these listings have only one.
      schema: {type: string}
    Path:
      name: path
      in: path
      required: true
      x-multi-segment: true
      description: |
        Names from the root down, separated by `/`; empty for the root. One trailing slash is allowed and requires
        a directory. At most 4,096 bytes and 1,024 names of at most 255 bytes.
      schema: {type: string}
      example: logs/2026/january
    SnapshotName:
      name: name
      in: query
      required: true
      description: The name of the snapshot
      schema: {type: string}
    LockToken:
      name: Metroon-Lock-Token
      in: header
      description: Tokens of locks that the caller holds, separated by commas, with or without angle brackets
      schema: {type: string}
      example: urn:uuid:0f0c6a3e-6f0e-4d43-9d0d-1c7bcb9d3d0a
    IfMatch:
      name: If-Match
      in: header
      description: The entry exists (`*`), or carries one of these tags; else 412
      schema: {type: string}
    IfNoneMatch:
      name: If-None-Match
      in: header
      description: The entry does not exist (`*`), or carries none of these tags; else 412, or 304 on GET
      schema: {type: string}
    IfUnmodifiedSince:
      name: If-Unmodified-Since
      in: header
      description: The entry did not change after this HTTP date, else 412; ignored together with `If-Match`
      schema: {type: string}
    IfModifiedSince:
      name: If-Modified-Since
      in: header
      description: The entry changed after this HTTP date, else 304; ignored together with `If-None-Match`
      schema: {type: string}
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: |
        1 to 255 visible ASCII characters, bare or quoted. The first answer to a key is repeated for 24 hours, a refusal
        for ten minutes; the same key with another method, path or body is 422 `EKEYREUSED`. An answer of over 2 KiB can
        make room for others; a retry is then 410 `EKEYEXPIRED`, and is not executed.

        `session:REVISION.RANDOM/LANE/NUMBER` numbers the requests of a program, and costs the servers one answer a lane.
        REVISION is a `Metroon-Revision` that the program has seen, RANDOM has 16 letters, digits, `-` or `_`, and NUMBER is
        higher for each request in a lane. A lower one, or a session that is forgotten, is 410 `EKEYEXPIRED`.
      schema: {type: string}
    Read:
      name: Metroon-Read
      in: header
      description: |
        How fresh the answer must be. `docs/consistency.md` describes the cost and availability of each level. `lease`
        needs no round trip at a leader with leases, and is `linearizable` elsewhere. `bounded=MS` is refused with 503 if
        the state may be older; the answer says how old it may be.
      schema:
        type: string
        default: linearizable
        pattern: "^(linearizable|lease|quorum|bounded=0*[1-9][0-9]{0,8}|at-least=[0-9]{1,18}|stale)$"
    At:
      name: Metroon-At
      in: header
      description: |
        Reads the state at a revision, which this node then holds for ten minutes; `now` is the newest. 410 `ESTALE` unless the
        node holds it already, or it is that of a snapshot of the root. Requests that change something are refused with it.
      schema:
        type: string
        pattern: "^(now|[0-9]{1,18})$"
    Prefer:
      name: Prefer
      in: header
      description: "`wait=SECONDS`, 0 to 60: how long to wait before 503 or 504; 4 by default"
      schema: {type: string}
    OnlyInEpoch:
      name: epoch
      in: query
      description: |
        The expected current epoch, else 412. With it you can safely repeat a request that got no answer: it takes effect
        once.
      schema: {type: integer, minimum: 1}
    GiveUpContent:
      name: giveUpContent
      in: query
      description: |
        `true` accepts any loss, which the answer names if it is counted within seconds. Prefer `acceptLoss`.
      schema: {type: boolean, default: false}
    AcceptLoss:
      name: acceptLoss
      in: query
      description: |
        A member may leave or stop voting only if enough other voters have the chunks that it may have, else 409 `EBUSY`, or 503 while they
        still look. The refusal names the files that would be lost, and an id; `/v1/cluster/loss` has both for a long list.
        With that id the change is made, unless the loss has changed.
      schema: {type: string}
    DryRun:
      name: dryRun
      in: query
      description: For a member that leaves or stops voting, `true` looks at the disks of the others and changes nothing.
      schema: {type: boolean, default: false}
  headers:
    ETag:
      description: "`\"INODE-VERSION\"`, or `\"INODE-CONTENTVERSION\"` under `/v1/content`; strong"
      schema: {type: string, pattern: "^\"[0-9]+-[0-9]+\"$"}
    LastModified:
      description: Modification time of the entry, or under `/v1/content` of its bytes; never later than `Date`
      schema: {type: string}
    Location:
      description: URL of the new entry
      schema: {type: string}
    Revision:
      description: The revision that the answer shows
      schema: {type: integer, minimum: 0}
    Epoch:
      description: Number of the current configuration
      schema: {type: integer, minimum: 1}
    Node:
      description: The node that answered
      schema: {type: string}
    Replayed:
      description: "`true` when this repeats the first answer to the key"
      schema: {type: string, enum: ["true"]}
  requestBodies:
    Attributes:
      required: false
      description: "Attributes as a merge patch: sets the members that it contains; null removes an xattr or the layout"
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Attributes"}
        application/merge-patch+json:
          schema: {$ref: "#/components/schemas/Attributes"}
  responses:
    ClusterChange:
      description: The change is in effect
      content:
        application/json:
          schema: {$ref: "#/components/schemas/ClusterChange"}
    Version:
      description: Version and features
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Version"}
    Stat:
      description: The entry as it is now
      headers:
        ETag: {$ref: "#/components/headers/ETag"}
        Last-Modified: {$ref: "#/components/headers/LastModified"}
        Metroon-Revision: {$ref: "#/components/headers/Revision"}
        Metroon-Epoch: {$ref: "#/components/headers/Epoch"}
        Metroon-Node: {$ref: "#/components/headers/Node"}
        Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Stat"}
        application/x-protobuf:
          schema: {description: "`StatMessage` of `/metroon.proto`"}
    Created:
      description: The new entry
      headers:
        ETag: {$ref: "#/components/headers/ETag"}
        Last-Modified: {$ref: "#/components/headers/LastModified"}
        Location: {$ref: "#/components/headers/Location"}
        Metroon-Revision: {$ref: "#/components/headers/Revision"}
        Metroon-Epoch: {$ref: "#/components/headers/Epoch"}
        Metroon-Node: {$ref: "#/components/headers/Node"}
        Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Stat"}
        application/x-protobuf:
          schema: {description: "`StatMessage` of `/metroon.proto`"}
    Done:
      description: Done
      headers:
        Metroon-Revision: {$ref: "#/components/headers/Revision"}
        Metroon-Epoch: {$ref: "#/components/headers/Epoch"}
        Metroon-Node: {$ref: "#/components/headers/Node"}
        Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
    Content:
      description: The bytes, or a range of them
      headers:
        ETag: {$ref: "#/components/headers/ETag"}
        Last-Modified: {$ref: "#/components/headers/LastModified"}
        Content-Range:
          description: Which range, on 206
          schema: {type: string}
        Accept-Ranges:
          schema: {type: string, enum: [bytes]}
        X-Content-Type-Options:
          schema: {type: string, enum: [nosniff]}
        Content-Security-Policy:
          schema: {type: string, enum: [sandbox]}
        Metroon-Revision: {$ref: "#/components/headers/Revision"}
        Metroon-Epoch: {$ref: "#/components/headers/Epoch"}
        Metroon-Node: {$ref: "#/components/headers/Node"}
      content:
        application/octet-stream:
          schema: {}
        application/x-protobuf:
          schema: {description: "With `stat`: `ResultMessage` of `/metroon.proto`"}
        application/json:
          schema:
            type: object
            description: With `ranges`
            required: [stat, ranges]
            properties:
              stat: {$ref: "#/components/schemas/Stat"}
              ranges: {$ref: "#/components/schemas/Ranges"}
    Up:
      description: The check succeeded
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Health"}
    Problem:
      description: |
        What went wrong (RFC 9457). 400 EINVAL, ENAMETOOLONG, EPROTO · 403 EPERM, EACCES · 404 ENOENT, or ENOSYS for
        an unknown route · 405 (with `Allow`), 406, 408, 411, 414, 415, 416, 417, 421, 431 EPROTO · 409 EEXIST, ENOTEMPTY,
        ENOTDIR, EISDIR, EBUSY, ELOOP, EMLINK, ENODATA, EBADF, ENOLCK, EDEADLK · 410 ESTALE, EKEYEXPIRED, EFENCED ·
        412 ECONDITION, or EEXIST with
        `If-None-Match: *` · 413 EFBIG, E2BIG · 422 EKEYREUSED · 423 ELOCKED · 500 EIO · 503 EAGAIN, EINPROGRESS (nothing happened, with
        `Retry-After`) · 504 ETIMEDOUT (may have happened: retry with the same key) · 507 ENOSPC, EDQUOT.
      headers:
        Metroon-Revision: {$ref: "#/components/headers/Revision"}
        Metroon-Epoch: {$ref: "#/components/headers/Epoch"}
        Metroon-Node: {$ref: "#/components/headers/Node"}
        Retry-After:
          description: Seconds; with 503
          schema: {type: integer}
        Allow:
          description: With 405
          schema: {type: string}
      content:
        application/problem+json:
          schema: {$ref: "#/components/schemas/Problem"}
  schemas:
    Space:
      type: object
      required: [bucket, keepHours, liveBytes, snapshotBytes, trashBytes, waitingBytes, chunkBytes, nodes]
      properties:
        bucket: {type: [string, "null"], description: Without its parameters}
        keepHours: {type: integer, description: How long unused chunks stay for backups}
        liveBytes: {type: integer, description: Sizes of the files outside the trash}
        snapshotBytes: {type: integer, description: Sizes of the versions that snapshots keep}
        trashBytes: {type: integer, description: Sizes of the files in the trash}
        versionBytes: {type: integer, description: Sizes of the old versions of files}
        lockedVersionBytes: {type: integer, description: Sizes of those that are locked}
        lockedSnapshots: {type: integer, description: How many snapshots are locked}
        lockedSnapshotBytes: {type: [integer, "null"], description: "What those hold of snapshotBytes. Counted in the background, so it lags; null at first"}
        waitingBytes: {type: integer, description: Chunks that wait for deletion}
        chunkBytes: {type: [integer, "null"], description: One copy of all chunks}
        encryption:
          type: object
          description: Absent if nothing is encrypted
          required: [recipients, keyId, keys, bucket, plainChunks, archive]
          properties:
            recipients: {type: array, items: {type: string}, description: Public keys of age}
            keyId: {type: string, description: Of the key for new objects; `none` until there is one}
            keys: {type: integer, description: How many there have been}
            bucket: {type: boolean, description: Whether new chunks go to a bucket}
            plainChunks: {type: boolean, description: Whether that may still have chunks from before}
            archive: {type: boolean, description: Whether this node has one}
        nodes:
          type: array
          description: Empty without a bucket
          items:
            type: object
            required: [id, bytesToMove]
            properties:
              id: {type: string}
              bytesToMove: {type: [integer, "null"], description: Chunks that are still on its disk}
    Users:
      type: object
      required: [users]
      additionalProperties: false
      properties:
        cursor: {type: string, description: For the next page; absent on the last}
        users:
          type: array
          items:
            type: object
            required: [name, groups]
            additionalProperties: false
            properties:
              name: {type: string}
              groups: {type: array, items: {type: string}}
              actsFor: {$ref: "#/components/schemas/ActsFor"}
    NewUser:
      type: object
      required: [name, password]
      additionalProperties: false
      properties:
        name: {type: string}
        groups: {type: array, items: {type: string}, description: The first one is that of the user's new entries}
        actsFor: {$ref: "#/components/schemas/ActsFor"}
        password:
          type: [string, "null"]
          minLength: 8
          maxLength: 1024
          description: Null for a user who logs in by a token, a certificate or an identity provider. Not for `root`
    UserChange:
      type: object
      additionalProperties: false
      properties:
        groups: {type: array, items: {type: string}}
        password: {type: [string, "null"], minLength: 8, maxLength: 1024, description: Null removes it}
        actsFor: {$ref: "#/components/schemas/ActsFor"}
    ActsFor:
      type: array
      maxItems: 256
      items: {type: string}
      description: For whom the user may act with the header `Metroon-Act-As`. Each is a name, `@GROUP` or `*`. Needs feature level 12
    Tokens:
      type: object
      required: [tokens]
      additionalProperties: false
      properties:
        cursor: {type: string, description: For the next page; absent on the last}
        tokens:
          type: array
          items:
            type: object
            required: [id, user, readOnly, label]
            additionalProperties: false
            properties:
              id: {type: integer}
              user: {type: string}
              path: {type: string}
              pathBytes: {type: string}
              readOnly: {type: boolean}
              label: {type: string}
              secondsLeft: {type: integer, description: Absent if it has no end}
              jobUser: {type: string, description: For whom a job token acts; absent for other tokens}
              accessKeyId: {type: string, description: Only of a key for S3 with a chosen id}
    TokenRequest:
      type: object
      additionalProperties: false
      properties:
        path: {type: string, description: Only this entry and everything below it}
        pathBytes: {type: string}
        readOnly: {type: boolean, default: false}
        seconds: {type: integer, minimum: 1, description: How long it can be used}
        job: {type: boolean, default: false, description: "A job token, which needs an end. Ignored below feature level 12"}
        follow: {type: boolean, default: true, description: "With false, a symlink anywhere in the path is ELOOP. From feature level 14 on"}
        label: {type: string, maxLength: 255}
    S3KeyRequest:
      type: object
      additionalProperties: false
      properties:
        path: {type: string, description: Only this entry and everything below it}
        pathBytes: {type: string}
        readOnly: {type: boolean, default: false}
        seconds: {type: integer, minimum: 1, description: How long it can be used}
        job: {type: boolean, default: false}
        label: {type: string, maxLength: 255}
        user: {type: string, description: "Whose key it is. For superusers, from feature level 14 on, as the next two"}
        accessKeyId: {type: string, minLength: 3, maxLength: 128, description: "A chosen id, which needs a chosen secret"}
        secretAccessKey: {type: string, minLength: 8, maxLength: 256}
    NewToken:
      type: object
      required: [id, token]
      additionalProperties: false
      properties:
        id: {type: integer}
        token: {type: string}
    S3Key:
      type: object
      required: [accessKeyId, secretAccessKey, endpoint]
      additionalProperties: false
      properties:
        id: {type: integer, description: The number of its token; absent in a cluster without users}
        accessKeyId: {type: string}
        secretAccessKey: {type: string}
        endpoint: {type: string, description: The URL for S3 of the node that answers}
    Snapshot:
      type: object
      additionalProperties: false
      required: [revision, created, held]
      properties:
        name: {type: string}
        nameBytes: {$ref: "#/components/schemas/EncodedOctets"}
        revision: {type: integer, description: The last revision that it shows}
        created: {type: string, format: date-time}
        user: {type: string, description: Who took it; absent if the cluster had no users}
        held: {type: boolean, description: Whether it can't be deleted}
        lockedUntil:
          type: string
          format: date-time
          description: Absent unless a lock holds. In a list it also allows for downtime and for the cluster's bound of locks
        restoring: {$ref: "#/components/schemas/Restoring"}
    SnapshotCost:
      type: object
      additionalProperties: false
      required: [entries, bytes, complete]
      properties:
        entries: {type: integer, description: "Earlier versions of entries that only this snapshot holds"}
        bytes: {type: integer, description: "Their content"}
        complete: {type: boolean, description: "False if there was too much to count, so that these are lower bounds"}
    RestoreRequest:
      type: object
      additionalProperties: false
      properties:
        from: {type: string, description: "Such as /projects/.snapshot/monday/plan"}
        fromBytes: {$ref: "#/components/schemas/EncodedOctets"}
        to: {type: string, description: "A path that doesn't exist; absent for the entry's own"}
        toBytes: {$ref: "#/components/schemas/EncodedOctets"}
    Restored:
      type: object
      additionalProperties: false
      properties:
        path: {type: string}
        pathBytes: {$ref: "#/components/schemas/EncodedOctets"}
        kept: {$ref: "#/components/schemas/Snapshot"}
        restoring: {$ref: "#/components/schemas/Restoring"}
    Restoring:
      type: integer
      description: |
        Present while a large restore of the directory is being written: the entries written so far. Few changes have to wait for it.
        `GET /v1/snapshots/PATH` tells when it is over.
    Undelete:
      type: object
      additionalProperties: false
      properties:
        path: {type: string, description: "As it was deleted"}
        pathBytes: {$ref: "#/components/schemas/EncodedOctets"}
        id: {type: integer, description: "Which of those with this path; absent for the one that the user has deleted last"}
        to: {type: string, description: "Its new path; absent for the same"}
        toBytes: {$ref: "#/components/schemas/EncodedOctets"}
    VersioningChange:
      type: object
      additionalProperties: false
      description: What is absent stays as it is
      properties:
        state: {type: string, enum: ["off", enabled, suspended], description: Off removes all old versions}
        keepSeconds: {type: integer, minimum: 0, description: How long an old version stays; 0 for no limit}
        keepCount: {type: integer, minimum: 0, description: How many old versions of a path stay; 0 for no limit}
        lockSeconds: {type: integer, minimum: 0, description: For how long each version is locked. Once it is set the state stays enabled}
        lockMode: {type: string, enum: [compliance, governance]}
    Versioning:
      type: object
      additionalProperties: false
      required: [state, versions, bytes, lockedBytes]
      properties:
        state: {type: string, enum: ["off", enabled, suspended], description: Off removes all old versions}
        keepSeconds: {type: integer, minimum: 0, description: How long an old version stays; 0 for no limit}
        keepCount: {type: integer, minimum: 0, description: How many old versions of a path stay; 0 for no limit}
        lockSeconds: {type: integer, minimum: 0, description: For how long each version is locked. Once it is set the state stays enabled}
        lockMode: {type: string, enum: [compliance, governance]}
        directory: {type: string, description: The directory that keeps the versions}
        directoryBytes: {$ref: "#/components/schemas/EncodedOctets"}
        completeSince: {type: string, format: date-time, description: From when on no version is missing}
        versions: {type: integer, description: "Old versions and delete markers of that directory, or of those below the path"}
        bytes: {type: integer}
        lockedBytes: {type: integer}
    FileVersions:
      type: object
      additionalProperties: false
      required: [versions]
      properties:
        cursor: {type: string, description: Absent on the last page}
        versions:
          type: array
          items: {$ref: "#/components/schemas/FileVersion"}
    FileVersion:
      type: object
      additionalProperties: false
      description: A delete marker has no `stat`
      required: [id, time, legalHold]
      properties:
        id: {$ref: "#/components/schemas/Count"}
        path: {type: string}
        pathBytes: {$ref: "#/components/schemas/EncodedOctets"}
        time: {type: string, format: date-time, description: When it came to its path or was last written}
        until: {type: string, format: date-time, description: When it was replaced or deleted}
        user: {type: string}
        lockedUntil: {type: string, format: date-time}
        lockMode: {type: string, enum: [compliance, governance]}
        legalHold: {type: boolean}
        stat: {$ref: "#/components/schemas/Stat"}
    VersionStep:
      type: object
      additionalProperties: false
      required: [restored, removed, skipped, unfinished, complete]
      properties:
        restored: {type: integer}
        removed: {type: integer, description: "Entries by a restore, versions by a purge"}
        skipped: {type: integer, description: For their rights or locks}
        unfinished: {type: integer, description: Files that were still being written at that time}
        complete: {type: boolean, description: False in the last step if versions of that time are missing or were skipped. Newer entries then stay}
        cursor: {type: string, description: Absent after the last step}
    TrashLimits:
      type: object
      additionalProperties: false
      required: [keepSeconds, bytesMax]
      properties:
        keepSeconds: {type: integer, description: "How long a directory stays, up to 366 days; 0 turns the trash off"}
        bytesMax: {type: integer, description: "For each user. Above it the oldest directories go, once they are an hour old"}
    Trash:
      type: object
      additionalProperties: false
      required: [keepSeconds, bytesMax, items, more]
      properties:
        keepSeconds: {type: integer}
        bytesMax: {type: integer}
        items: {type: array, items: {$ref: "#/components/schemas/TrashItem"}}
        more: {type: boolean, description: "Whether another page follows"}
    TrashItem:
      type: object
      additionalProperties: false
      required: [id, deleted, entries, bytes, counted]
      properties:
        id: {type: integer}
        path: {type: string}
        pathBytes: {$ref: "#/components/schemas/EncodedOctets"}
        user: {type: string, description: "Who deleted it; absent if the cluster had no users"}
        deleted: {type: string, format: date-time}
        entries: {type: integer}
        bytes: {type: integer}
        counted: {type: boolean, description: "False while entries and bytes are still being counted"}
    Retained:
      type: object
      additionalProperties: false
      required: [snapshots, snapshotEntries, snapshotBytes, trashItems, trashEntries, trashBytes, pins]
      properties:
        snapshots: {type: integer, description: "Snapshots of directories"}
        snapshotEntries: {type: integer, description: "Earlier versions of entries that snapshots keep"}
        snapshotBytes: {type: integer, description: "Content of the versions that snapshots keep, shared or not"}
        trashItems: {type: integer, description: "Deleted directories in the trash of all users"}
        trashEntries: {type: integer, description: "Entries in the trash, as far as they are counted"}
        trashBytes: {type: integer, description: "Sizes of the files in the trash"}
        pins: {type: integer, description: "Revisions that this node holds for readers"}
    Snapshots:
      type: object
      additionalProperties: false
      required: [snapshots]
      properties:
        path: {type: string}
        pathBytes: {$ref: "#/components/schemas/EncodedOctets"}
        snapshots: {type: array, items: {$ref: "#/components/schemas/Snapshot"}}
        restoring: {$ref: "#/components/schemas/Restoring"}
        schedules:
          type: array
          description: Absent if there are none
          items:
            type: object
            additionalProperties: false
            required: [everySeconds, keep, next]
            properties:
              name: {type: string}
              nameBytes: {$ref: "#/components/schemas/EncodedOctets"}
              everySeconds: {type: integer}
              lockSeconds: {$ref: "#/components/schemas/SnapshotLockSeconds"}
              keep: {type: integer, description: "How many there are at most; held and renamed ones don't count"}
              next: {type: string, format: date-time, description: When the next snapshot is taken}
    Differences:
      type: object
      additionalProperties: false
      required: [differences]
      properties:
        path: {type: string}
        pathBytes: {$ref: "#/components/schemas/EncodedOctets"}
        differences:
          type: array
          description: |
            Of a created or deleted directory only itself is told, not what is in it. A move whose ends are on two pages is told
            as a deletion and a creation of the same inode.
          items:
            type: object
            additionalProperties: false
            required: [kind, type, inode]
            properties:
              kind: {type: string, enum: [created, deleted, updated, moved]}
              type: {type: string, enum: [file, directory, symlink]}
              inode: {type: integer}
              from: {type: string, description: Its path in the first state; absent if it was created}
              fromBytes: {$ref: "#/components/schemas/EncodedOctets"}
              to: {type: string, description: Its path in the second state; absent if it was deleted}
              toBytes: {$ref: "#/components/schemas/EncodedOctets"}
        cursor: {type: string, description: For the next page; absent on the last}
    Rollback:
      type: object
      additionalProperties: false
      properties:
        path: {type: string, description: The directory}
        pathBytes: {$ref: "#/components/schemas/EncodedOctets"}
        snapshot: {type: string, description: The name of its snapshot}
        snapshotBytes: {$ref: "#/components/schemas/EncodedOctets"}
    ScheduleRequest:
      type: object
      additionalProperties: false
      required: [everySeconds, keep]
      properties:
        everySeconds: {type: integer, minimum: 60, maximum: 31622400, description: Time from one snapshot to the next}
        keep: {type: integer, minimum: 1, maximum: 1000, description: How many of them are kept}
        lockSeconds: {$ref: "#/components/schemas/SnapshotLockSeconds"}
    SnapshotLockSeconds:
      type: integer
      minimum: 1
      description: |
        Locks the snapshot, or each of a schedule, for this time. Until then a delete or rename is 403 EPERM for everybody. A lock that
        ends later stays. Only for superusers, and up to `content.lockDaysMax`.
    SnapshotRequest:
      type: object
      additionalProperties: false
      properties:
        held: {type: boolean, default: false}
        lockSeconds: {$ref: "#/components/schemas/SnapshotLockSeconds"}
    SnapshotChange:
      type: object
      additionalProperties: false
      properties:
        name: {type: string, description: The new name}
        nameBytes: {$ref: "#/components/schemas/EncodedOctets"}
        held: {type: boolean}
        lockSeconds: {$ref: "#/components/schemas/SnapshotLockSeconds"}
    LockRequest:
      type: object
      additionalProperties: false
      properties:
        exclusive: {type: boolean, default: true, description: "Whether the lock excludes all others"}
        depth: {type: string, enum: ["0", infinity], default: infinity}
        owner: {type: string, description: "Free text that identifies the holder, up to 8 KiB"}
        timeoutSeconds:
          type: integer
          minimum: 1
          maximum: 604800
          default: 60
          description: Remaining time by the log's clock, which does not advance while nothing is logged
    Lock:
      type: object
      additionalProperties: false
      required: [token, fence, inode, exclusive, depth, owner, timeoutSeconds, remainingSeconds]
      properties:
        token: {type: string}
        fence: {type: integer, description: "Fencing token, greater for each later lock. Refuse clients that present a smaller one than you have seen"}
        path: {type: string}
        pathBytes: {$ref: "#/components/schemas/EncodedOctets"}
        inode: {type: integer}
        exclusive: {type: boolean}
        depth: {type: string, enum: ["0", infinity]}
        owner: {type: string, description: "XML, as WebDAV shows it"}
        timeoutSeconds: {type: integer}
        remainingSeconds: {type: integer}
    Locks:
      type: object
      additionalProperties: false
      required: [covering, below]
      properties:
        cursor: {type: string, description: For the next page; absent on the last}
        path: {type: string}
        pathBytes: {$ref: "#/components/schemas/EncodedOctets"}
        covering: {type: array, items: {$ref: "#/components/schemas/Lock"}}
        below: {type: array, items: {$ref: "#/components/schemas/Lock"}}
    Name:
      type: string
      description: A name in UTF-8, 1 to 255 bytes, without `/` and NUL, not `.` or `..`
    EncodedOctets:
      type: string
      description: Bytes, percent-encoded except for unreserved characters
    Changes:
      type: object
      description: The data of a `change` event
      required: [revision, time, changes]
      additionalProperties: false
      properties:
        revision: {type: integer}
        time: {$ref: "#/components/schemas/Time"}
        changes:
          type: array
          description: In the order in which they happened
          items:
            type: object
            description: Where the entry was and where it is. The missing one is null, and has another name if it is not UTF-8
            required: [kind, stat]
            additionalProperties: false
            properties:
              kind: {type: string, enum: [created, deleted, updated, moved]}
              from: {type: [string, "null"], example: /logs/monday}
              fromBytes: {$ref: "#/components/schemas/EncodedOctets"}
              to: {type: [string, "null"], example: /archive/monday}
              toBytes: {$ref: "#/components/schemas/EncodedOctets"}
              parent: {type: integer, description: "Inode of the directory that `to` is in; absent for the root"}
              stat:
                $ref: "#/components/schemas/Stat"
              unlisted:
                type: boolean
                description: The directory came with its entries, which are not sent one by one; or its new rights may have changed which of them the user sees
    EntryType:
      type: string
      description: A special file is a `file` with the member `special`
      enum: [file, directory, symlink]
    NewType:
      type: string
      enum: [file, directory, symlink, fifo, socket, block-device, character-device]
      default: file
    Count:
      type: integer
      minimum: 0
      maximum: 9007199254740991
    Anchor:
      type: string
      pattern: "^(inode(:[0-9]+){0,2}|handle(:[0-9]+)?):[0-9]+:[0-9]+$"
      description: >-
        `inode:DEPTH:NUMBER`: the first DEPTH names of the path must lead to this inode, otherwise 410 `ESTALE`.
        `inode:DEPTH:NUMBER:LEASE`: the same, and the path enters one's own delegation with this lease without recalling it.
        `inode:DEPTH:NUMBER:LEASE:RIGHTS`: the same, and the rights on the path have this checksum, otherwise 412 `ECONDITION`.
        `handle:LEASE:ID`: the file of this handle, wherever it is; the path is only for messages.
        `handle:LEASE:ID:SEEN`: the same, for a write that was buffered at the revision SEEN; 410 `ESTALE` if it comes late and the file has changed
    Ranges:
      type: object
      required: [data, end]
      properties:
        data:
          type: array
          description: In order; what lies between them is holes
          items:
            type: object
            required: [offset, length]
            properties:
              offset: {type: integer}
              length: {type: integer}
        end: {type: integer, description: "The answer covers the file up to here. If it is less than the size, ask again from here"}
    Link:
      type: object
      additionalProperties: false
      description: Either `from` or `fromBytes`, and either `to` or `toBytes`
      properties:
        from: {type: string}
        fromBytes: {$ref: "#/components/schemas/EncodedOctets"}
        fromAnchor: {$ref: "#/components/schemas/Anchor"}
        to: {type: string}
        toBytes: {$ref: "#/components/schemas/EncodedOctets"}
        toAnchor: {$ref: "#/components/schemas/Anchor"}
    Lease:
      type: object
      required: [id, user, label, handles, remainingMillis]
      properties:
        id: {type: integer}
        user: {type: string, description: Empty in a cluster without users}
        label: {type: string}
        handles: {type: integer, description: How many files are open}
        remainingMillis: {type: integer, description: 0 if its renewal is overdue}
        delegation:
          type: object
          description: Only if a directory is delegated to the lease
          required: [recalled, nextInode, endInode]
          properties:
            recalled: {type: boolean, description: Whether the holder is to send its changes and end the lease}
            nextInode: {type: integer, description: The first of the numbers that it may give to new entries}
            endInode: {type: integer, description: "The end of these, exclusive"}
    Leases:
      type: object
      required: [leases]
      properties:
        leases:
          type: array
          items: {$ref: "#/components/schemas/Lease"}
        cursor: {type: string, description: For the next page; absent on the last}
    RangeLock:
      type: object
      required: [owner, flock, type, start, pid]
      properties:
        owner: {type: integer}
        flock: {type: boolean}
        type: {type: string, enum: [shared, exclusive]}
        start: {type: integer}
        end: {type: integer, description: The last byte; absent for all that follow}
        pid: {type: integer}
    Usage:
      type: object
      required: [entries, bytes, freeBytes]
      properties:
        entries: {type: integer, description: Names of all types}
        bytes: {type: integer, description: The sizes of all files}
        freeBytes: {type: integer, description: "On the disk of this node, without its headroom; 0 if unknown"}
    Quota:
      type: object
      description: A member that is absent is no limit
      properties:
        files: {type: integer, minimum: 0, description: The most names of all types}
        bytes: {type: integer, minimum: 0, description: The most bytes of all files}
    Standing:
      type: object
      description: A directory, user or group with its usage, and its quota if it has one
      required: [files, directories, symlinks, entries, bytes]
      properties:
        path: {type: string}
        pathBytes: {type: string}
        user: {type: string}
        group: {type: string}
        files: {type: integer, description: Regular and special files}
        directories: {type: integer, description: With the directory itself}
        symlinks: {type: integer}
        entries: {type: integer, description: "What the quota counts: names of all types, without the directory itself"}
        bytes: {type: integer, description: The sizes of the files}
        quota: {$ref: "#/components/schemas/Quota"}
    StandingAt:
      type: object
      required: [files, directories, symlinks, entries, bytes, revision, exact]
      properties:
        path: {type: string}
        pathBytes: {type: string}
        user: {type: string}
        group: {type: string}
        files: {type: integer, description: Regular and special files}
        directories: {type: integer, description: With the directory itself}
        symlinks: {type: integer}
        entries: {type: integer, description: "What the quota counts: names of all types, without the directory itself"}
        bytes: {type: integer, description: The sizes of the files}
        quota: {$ref: "#/components/schemas/Quota"}
        revision: {type: integer}
        exact: {type: boolean, description: False while the cluster counts the entries of an earlier release or writes a large restore}
    UsageOfPath:
      type: object
      description: The `quotas` are the directories at and above it that have one, the nearest first
      required: [files, directories, symlinks, entries, bytes, quotas, revision, exact]
      properties:
        path: {type: string}
        pathBytes: {type: string}
        user: {type: string}
        group: {type: string}
        files: {type: integer, description: Regular and special files}
        directories: {type: integer, description: With the directory itself}
        symlinks: {type: integer}
        entries: {type: integer, description: "What the quota counts: names of all types, without the directory itself"}
        bytes: {type: integer, description: The sizes of the files}
        quota: {$ref: "#/components/schemas/Quota"}
        quotas:
          type: array
          items: {$ref: "#/components/schemas/Standing"}
        revision: {type: integer}
        exact: {type: boolean, description: False while the cluster counts the entries of an earlier release or writes a large restore}
    Subdirectories:
      type: object
      required: [subdirectories, revision, exact]
      properties:
        subdirectories:
          type: array
          items: {$ref: "#/components/schemas/Standing"}
        revision: {type: integer}
        exact: {type: boolean, description: False while the cluster counts the entries of an earlier release or writes a large restore}
        cursor: {type: string, description: For the next page; absent on the last}
    Quotas:
      type: object
      required: [quotas, revision, exact]
      properties:
        quotas:
          type: array
          items: {$ref: "#/components/schemas/Standing"}
        revision: {type: integer}
        exact: {type: boolean, description: False while the cluster counts the entries of an earlier release or writes a large restore}
        cursor: {type: string, description: For the next page; absent on the last}
    Owners:
      type: object
      required: [owners, revision, exact]
      properties:
        owners:
          type: array
          items: {$ref: "#/components/schemas/Standing"}
        revision: {type: integer}
        exact: {type: boolean, description: False while the cluster counts the entries of an earlier release or writes a large restore}
        cursor: {type: string, description: For the next page; absent on the last}
    Found:
      type: object
      required: [revision, entries, denied]
      properties:
        revision: {type: integer}
        entries:
          type: array
          items: {$ref: "#/components/schemas/Stat"}
        denied:
          type: array
          description: Directories that were not entered, since the caller may not list them
          items:
            type: object
            required: [path]
            properties:
              path: {type: string}
              pathBytes: {type: string}
        cursor: {type: string, description: For the next page; absent on the last}
    Me:
      type: object
      required: [superuser]
      properties:
        name: {type: string, description: Absent in a cluster without users}
        groups: {type: array, items: {type: string}}
        superuser: {type: boolean}
        actsFor: {$ref: "#/components/schemas/ActsFor"}
        secondsLeft: {type: integer, description: Of the token in use; absent if it has no end}
    Time:
      type: string
      format: date-time
      description: RFC 3339 in UTC with nine decimals; in requests any RFC 3339 time from 1677 to 2262, or `now`
      example: "2026-01-02T03:04:05.006000000Z"
    Base64:
      type: string
      contentEncoding: base64
    EntryAttributes:
      type: object
      required: [inode, type, size, mode, owner, group, atime, mtime, ctime, version, contentVersion, nlink]
      properties:
        inode: {type: integer, description: Never reused}
        type: {$ref: "#/components/schemas/EntryType"}
        size: {type: integer, minimum: 0, maximum: 9007199254740991}
        mode: {type: string, pattern: "^[0-7]{4}$", example: "0644"}
        owner: {type: string, description: Name or decimal id}
        group: {type: string, description: Name or decimal id}
        atime: {$ref: "#/components/schemas/Time"}
        mtime: {$ref: "#/components/schemas/Time"}
        ctime: {$ref: "#/components/schemas/Time"}
        version: {type: integer, description: "Grows with every change; for a directory also when its names change"}
        contentVersion: {type: integer, description: Grows with a change of bytes only}
        nlink: {type: integer, description: "The number of names; of a directory 2 and its subdirectories, or 1 if they are not counted"}
        special: {type: string, enum: [fifo, socket, block-device, character-device]}
        major: {type: integer, description: Of a device}
        minor: {type: integer, description: Of a device}
        holeBytes: {type: integer, description: "How many bytes of the size are holes; absent for 0"}
        linkedIntoSnapshot: {type: boolean, description: "For a stat or a read: a symlink has led into a snapshot that the path doesn't name; absent for false"}
        content:
          type: string
          enum: [absent]
          description: "For a file whose bytes are stored elsewhere; only the size is known"
        target: {type: string, description: The text of a symlink}
        targetBytes: {$ref: "#/components/schemas/EncodedOctets"}
        xattrs:
          type: object
          additionalProperties: {$ref: "#/components/schemas/Base64"}
        layout:
          $ref: "#/components/schemas/Base64"
    Stat:
      allOf:
        - $ref: "#/components/schemas/EntryAttributes"
        - type: object
          description: Either `path` or `pathBytes` is present
          properties:
            path: {type: string, example: /logs/2026}
            pathBytes: {$ref: "#/components/schemas/EncodedOctets"}
    Entry:
      allOf:
        - $ref: "#/components/schemas/EntryAttributes"
        - type: object
          description: Either `name` or `nameBytes` is present
          properties:
            name: {$ref: "#/components/schemas/Name"}
            nameBytes: {$ref: "#/components/schemas/EncodedOctets"}
    List:
      type: object
      required: [revision, entries]
      properties:
        path: {type: string}
        pathBytes: {$ref: "#/components/schemas/EncodedOctets"}
        revision: {type: integer, description: The revision that all pages of this listing show}
        entries:
          type: array
          description: In byte order of names
          items: {$ref: "#/components/schemas/Entry"}
        cursor: {type: string, description: For the next page; absent on the last}
    Attributes:
      type: object
      additionalProperties: false
      properties:
        mode: {type: string, pattern: "^0?[0-7]{1,4}$"}
        owner: {type: string, minLength: 1, maxLength: 255}
        group: {type: string, minLength: 1, maxLength: 255}
        atime: {$ref: "#/components/schemas/Time"}
        mtime: {$ref: "#/components/schemas/Time"}
        size:
          type: integer
          minimum: 0
          maximum: 9007199254740991
          description: Truncates a file, or extends it with a hole. For a new file and one whose bytes are stored elsewhere, only the size
        xattrs:
          type: object
          description: null removes one
          additionalProperties:
            type: [string, "null"]
            contentEncoding: base64
        layout:
          type: [string, "null"]
          contentEncoding: base64
          description: Opaque block map of the storage system that stores the bytes; null removes it
    Rename:
      type: object
      additionalProperties: false
      description: Either `from` or `fromBytes`, and either `to` or `toBytes`
      properties:
        from: {type: string, example: /logs}
        fromBytes: {$ref: "#/components/schemas/EncodedOctets"}
        to: {type: string, example: /archive}
        toBytes: {$ref: "#/components/schemas/EncodedOctets"}
        fromAnchor: {$ref: "#/components/schemas/Anchor"}
        toAnchor: {$ref: "#/components/schemas/Anchor"}
        mode: {type: string, enum: [replace, noreplace, exchange], default: noreplace}
        fromVersion: {type: integer, description: The version that `from` must have}
        toVersion: {type: integer, description: The version that `to` must have}
    Batch:
      type: object
      additionalProperties: false
      required: [operations]
      properties:
        operations:
          type: array
          minItems: 1
          maxItems: 1000
          items: {$ref: "#/components/schemas/Operation"}
    Operation:
      type: object
      additionalProperties: false
      required: [op]
      description: |
        `create`: path, type, target, major, minor, parents, exists, attributes, conditions · `write`: path, content, attributes,
        conditions · `patch`: path, follow, attributes, conditions · `delete`: path, recursive, conditions · `rename`:
        from, to, mode, fromVersion, toVersion · `stat`: path, follow · `list`: path, limit, cursor, glob · `read`:
        path, offset, length · `ranges`: path, offset · `writeAt`: path, offset or append, content, attributes, conditions ·
        `punch`: path, offset, length · `link`, `copy` (one entry, to a free name): from, to · `acquire`: label · `renew`, `end`: lease · `open`: lease, handle,
        path, access, create, exclusive, truncate · `close`: lease, handle · `lock`, `wait`, `conflict`: lease, handle, type, owner,
        flock, start, end, pid · `recover`, `writer`: path · `delegate`: path, label, wide, files, readOnly · `stamp`: lease, inode, time · `lease`: lease.
        Each may have a `key`, and each path an anchor; members of other operations are refused.
      properties:
        op:
          type: string
          enum: [create, write, writeAt, punch, patch, delete, rename, link, copy, stat, list, read, ranges, acquire, renew, end, open, close, lock, wait, conflict, recover, writer, delegate, stamp, lease]
        key: {type: string, description: Idempotency key of this operation}
        path: {type: string}
        pathBytes: {$ref: "#/components/schemas/EncodedOctets"}
        from: {type: string}
        fromBytes: {$ref: "#/components/schemas/EncodedOctets"}
        to: {type: string}
        toBytes: {$ref: "#/components/schemas/EncodedOctets"}
        anchor: {$ref: "#/components/schemas/Anchor"}
        fromAnchor: {$ref: "#/components/schemas/Anchor"}
        toAnchor: {$ref: "#/components/schemas/Anchor"}
        type:
          oneOf:
            - $ref: "#/components/schemas/NewType"
            - {type: string, enum: [shared, exclusive, none], description: Of a lock; `none` unlocks}
        major: {type: integer}
        minor: {type: integer}
        offset: {$ref: "#/components/schemas/Count"}
        length: {type: integer, description: "For `read` at most 65,536"}
        append: {type: boolean}
        label: {type: string}
        lease: {type: integer}
        handle: {type: integer, description: Chosen by the client}
        inode: {type: integer, description: "Of the next new entry, from the numbers of the delegation"}
        time: {type: string, format: date-time, description: When the holder of the delegation has answered the changes}
        wide: {type: boolean, description: Asks for the delegation of a tree of any size}
        files: {type: integer, description: "With `wide`, one's own lease whose open files may be in the tree"}
        readOnly: {type: boolean, description: "Asks for a read delegation, which stops only changes"}
        access: {type: string, enum: [read, write, read-write, sole-write, temporary], default: read}
        create: {$ref: "#/components/schemas/Attributes"}
        exclusive: {type: boolean}
        truncate: {type: boolean}
        owner: {type: integer, description: Locks of one owner and lease never conflict}
        flock: {type: boolean, description: Such locks conflict only with each other}
        start: {type: integer, default: 0}
        end: {type: integer, description: The last byte; absent for all that follow}
        pid: {type: integer}
        target: {type: string}
        targetBytes: {$ref: "#/components/schemas/EncodedOctets"}
        parents: {type: boolean}
        exists: {type: string, enum: [ok]}
        follow: {type: boolean, default: true}
        recursive: {type: boolean}
        mode: {type: string, enum: [replace, noreplace, exchange]}
        fromVersion: {type: integer}
        toVersion: {type: integer}
        attributes: {$ref: "#/components/schemas/Attributes"}
        content: {$ref: "#/components/schemas/Base64"}
        ifMatch: {type: string, description: As the header}
        ifNoneMatch: {type: string, description: As the header}
        limit: {type: integer, minimum: 1, maximum: 10000}
        cursor: {type: string}
        glob: {type: string}
    BatchResults:
      type: object
      required: [revision, results]
      properties:
        revision: {type: integer}
        results:
          type: array
          items:
            type: object
            required: [status]
            properties:
              status: {type: integer, description: The status that the operation would have as a single request}
              stat: {$ref: "#/components/schemas/Stat"}
              list: {$ref: "#/components/schemas/List"}
              content: {$ref: "#/components/schemas/Base64"}
              ranges: {$ref: "#/components/schemas/Ranges"}
              lease: {$ref: "#/components/schemas/Lease"}
              conflict: {$ref: "#/components/schemas/RangeLock"}
              problem: {$ref: "#/components/schemas/Problem"}
              replayed: {type: boolean}
    Problem:
      type: object
      required: [type, title, status, detail, code, retry]
      properties:
        type: {type: string, const: "about:blank"}
        title: {type: string}
        status: {type: integer}
        detail: {type: string}
        code: {type: string, example: ENOENT}
        path: {type: string, description: The component that failed}
        pathBytes: {$ref: "#/components/schemas/EncodedOctets"}
        retry:
          type: string
          enum: ["no", later, same-key]
        limit: {type: string, enum: [entries, bytes], description: With EDQUOT the limit that the change would exceed}
    Version:
      type: object
      required: [version, api, features]
      properties:
        version: {type: string}
        api: {type: integer, const: 1}
        features:
          type: array
          items: {type: string}
    Health:
      type: object
      required: [status]
      properties:
        status: {type: string, enum: [UP]}
    Cluster:
      type: object
      required: [id, epoch, engine, revision, leader, quorums, nodes]
      properties:
        id: {type: string}
        epoch: {type: integer}
        engine: {type: string, enum: [paxos, raft]}
        revision: {type: integer}
        leader: {type: [string, "null"]}
        quorums: {$ref: "#/components/schemas/Quorums"}
        retained: {$ref: "#/components/schemas/Retained"}
        disksMayBeLost: {type: [integer, "null"], description: "Disks that can be lost now without the loss of a byte or of the quorum. Null with `self`"}
        featureLevel: {type: integer, description: The feature level in force}
        upgradeHeld: {type: boolean, description: "Whether the level is kept from rising: the group `metroon-upgrade-hold` has a quota"}
        nodes:
          type: array
          description: The members of the epoch; with `self` only the node that answers, even if it is not a member
          items: {$ref: "#/components/schemas/ClusterNode"}
    MemberRole:
      type: string
      enum: [voter, learner, joining, witness, outsider, released]
    Store:
      type: string
      description: The identity of a data directory
      pattern: "^[0-9a-f]{32}$"
    Quorums:
      type: object
      required: [phase1, phase2]
      properties:
        phase1: {type: integer, minimum: 1, description: voters that elect a leader}
        phase2: {type: integer, minimum: 1, description: voters that choose an entry}
    Newcomer:
      type: object
      required: [store, peer, http]
      properties:
        node: {type: integer, minimum: 1, description: "required to add a node; when replacing, N by default"}
        store: {$ref: "#/components/schemas/Store"}
        role: {type: string, enum: [joining, learner, voter, witness], default: joining}
        priority: {type: integer, minimum: 0, maximum: 100, default: 0, description: a node with a higher priority stands for election earlier}
        peer: {type: string, description: "`host:port` for other nodes", example: "127.0.0.1:8523"}
        http: {type: string, description: "`host:port` for clients", example: "127.0.0.1:8423"}
    MemberChange:
      type: object
      description: Either `role` or `priority`
      properties:
        role: {type: string, enum: [voter, learner, joining, witness]}
        priority: {type: integer, minimum: 0, maximum: 100}
    ClusterChange:
      type: object
      required: [epoch, changed, detail]
      properties:
        epoch: {type: integer, description: current epoch of the node that answers}
        changed: {type: boolean, description: false if the change was already in effect}
        detail: {type: string}
    ClusterNode:
      type: object
      required: [id, http, peer, role, member, priority, store, ready, applied, lag, diskFree, contentRevision, contentLacking, digest, alarms]
      description: Values that the node does not know are null
      properties:
        id: {type: string}
        http: {type: string}
        peer: {type: string}
        role: {type: string, enum: [leader, follower, candidate, recovering, quarantined, unreachable]}
        member:
          description: "`outsider` and `released` appear only with `self`, for a node that is not a member"
          $ref: "#/components/schemas/MemberRole"
        priority: {type: integer, minimum: 0, maximum: 100}
        store: {$ref: "#/components/schemas/Store"}
        ready: {type: boolean}
        applied: {type: [integer, "null"]}
        lag: {type: [integer, "null"]}
        diskFree: {type: [integer, "null"]}
        contentRevision: {type: [integer, "null"], description: "The node has all content up to this revision"}
        contentLacking: {type: [integer, "null"], description: "Chunks that it lacks. 0 only if it has all that was acknowledged before this request"}
        contentBytesLacking: {type: [integer, "null"], description: "Their length"}
        contentBytesPerSecond: {type: integer, description: "How fast it has been copying them in the last seconds"}
        contentLost: {type: integer, description: "Chunks that no member has. They don't count as lacking"}
        behindSeconds: {type: [integer, "null"], description: "Only of a learner, seen from another node: the age of the oldest change that it lacks"}
        behindBytes: {type: [integer, "null"], description: "The log and the chunks that it lacks"}
        disks:
          type: array
          description: That of the log first. Empty if the node is unreachable or of an earlier release
          items:
            type: object
            required: [path, log, content, draining, state, size, free, errors, proofAgeSeconds]
            properties:
              path: {type: string}
              log: {type: boolean}
              content: {type: boolean, description: Whether it takes new chunks}
              draining: {type: boolean}
              state: {type: string, enum: [sound, full, unproven, failed]}
              size: {type: integer}
              free: {type: integer}
              errors: {type: integer, description: Failed accesses to chunks since the start of the node}
              proofAgeSeconds: {type: [integer, "null"], description: "Since it last wrote, synced and read"}
        release:
          type: object
          description: The software of the node. Absent if it is unreachable
          required: [version, commit, newestLevel]
          properties:
            version: {type: string}
            commit: {type: [string, "null"]}
            newestLevel: {type: [integer, "null"], description: The highest feature level that it supports}
        archive:
          type: object
          description: Only for a node with an archive. Nodes that don't lead report no ranges and 0 bytes
          required: [bytes, ranges]
          properties:
            bytes: {type: integer}
            ranges:
              type: array
              description: The revisions that can be restored, oldest first, with a gap between each two ranges
              items:
                type: object
                required: [from, to, fromTime, toTime]
                properties:
                  from: {type: integer}
                  to: {type: integer}
                  fromTime: {type: string, format: date-time}
                  toTime: {type: string, format: date-time}
        digest: {type: [string, "null"]}
        alarms: {type: array, items: {type: string}, description: "Alarms, one sentence each"}
