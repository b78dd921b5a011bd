# shellcheck shell=bash
# For the scenes of this folder, which ../engines/run.sh plays. They run on this machine, and reach the engine only through "there".
set -eEu
shopt -s inherit_errexit
recipes=$(dirname "$(realpath "$0")")
engines=$recipes/../engines
# All nodes share two processors.
export JVM=-XX:TieredStopAtLevel=1 FAST_LOGIN=-Dmetroon.password.iterations=10000

there() { "$engines/box.sh" in "$PLACE" "$@"; }

fail() {
    echo "FAILED: $*" >&2
    exit 1
}

# within SECONDS COMMAND...
within() {
    local end=$((SECONDS + $1))
    until "${@:2}" >/dev/null 2>&1; do
        [ $SECONDS -lt $end ] || { "${@:2}" || fail "not within $*"; }
        sleep 1
    done
}

# says TEXT COMMAND...: the command prints the text, whether or not it succeeds.
says() {
    local said
    said=$("${@:2}" 2>&1) || true
    [[ $said == *"$1"* ]] || { echo "\"$1\" is not in: $said" >&2; return 1; }
}

# refused TEXT COMMAND...
refused() {
    local said
    ! said=$("${@:2}" 2>&1) || fail "not refused: ${*:2}"
    says "$1" echo "$said"
}

# block PAGE HEADING [N]: prints the Nth block of commands in a section.
block() {
    awk -v heading="$2" -v wanted="${3:-1}" '
        /^```/ { inside = $0 == "```sh"; count += inside && here; next }
        !inside && sub(/^#+ /, "") { here = $0 == heading }
        inside && here && count == wanted { print; found = 1 }
        END { if (!found) print "echo no such block in the page; exit 1" }' "$SOURCE/docs/operations/$1.md" |
        sed "s,https://s3.example.org,http://$BUCKET_HOST:8333,"
}

start_bucket() {
    ! there curl -fs -o /dev/null "http://$BUCKET_HOST:8333/backups" || return 0
    install -D "$(command -v weed)" "$PLACE/opt/bucket/weed"
    echo '{"identities": [{"name": "anonymous", "actions": ["Admin"]},
        {"name": "node", "actions": ["Admin"], "credentials": [{"accessKey": "KEY", "secretKey": "SECRET"}]}]}' >"$PLACE/opt/bucket/users.json"
    # With a /tmp of its own: it would reach the server of another box through the sockets there.
    LOG=bucket "$engines/box.sh" spawn "$PLACE" unshare -m sh -ec "cd /opt/bucket; mount -t tmpfs tmpfs /tmp
        exec ./weed server -dir=. -ip=$BUCKET_HOST -master.telemetry=false -master.peers=none -master.volumeSizeLimitMB=256 \
            -volume.max=32 -volume.minFreeSpace=0 -s3 -s3.config=users.json -s3.port.iceberg=0"
    within 180 there curl -fsS -X PUT "http://$BUCKET_HOST:8333/backups"
}

# ask URL [OPTION...], as root.
ask() { there curl -sS -m 30 --fail-with-body --cacert ca.crt --oauth2-bearer "$(cat token)" "$@"; }

# log_in URL PASSWORD: makes the file "token".
log_in() {
    there curl -sS -m 60 --fail-with-body --cacert ca.crt -u "root:$2" -X POST "$1/v1/tokens" | jq -er .token >token
}

# s3 URL [OPTION...], with the key in the file "key".
s3() {
    there curl -sS -m 30 --fail-with-body --cacert ca.crt --aws-sigv4 aws:amz:metroon:s3 -u "$(cat key)" -H x-amz-content-sha256:UNSIGNED-PAYLOAD "$@"
}

# has_voters URL N: all are ready, and have all content.
has_voters() {
    ask "$1/v1/cluster" | jq -e ".nodes | length == $2 and all(.ready and .member == \"voter\" and .contentLacking == 0)"
}

# has_disks URL NODE PATHS: these are its disks for content, separated by blanks. They are sound, and none drains.
has_disks() {
    ask "$1/v1/cluster" | jq -e --arg paths "$3" ".nodes[$2 - 1] | .contentLacking == 0 and
        (.disks | all(.state == \"sound\" and (.draining | not)) and (map(select(.content).path) | sort | join(\" \")) == \$paths)"
}

# large_file URL NAME: has a chunk, as few of a writer's files do.
large_file() { head -c 200000 /dev/urandom | ask "$1/v1/content/$2" -T - -o /dev/null; }

# archived URL: waits until the archive has everything.
archived() {
    local revision
    revision=$(ask "$1/v1/cluster" | jq '[.nodes[].applied] | max')
    within 180 has_archived "$1" "$revision"
}

has_archived() { ask "$1/v1/cluster" | jq -e "[.nodes[].archive.ranges[]?.to] | max >= $2"; }

# writing URLS SECONDS COMMAND...: runs the command under a writer, which may never pause for longer, and then reads all back.
writing() {
    rm -f stop
    there python3 "$recipes/writer.py" write "$1" "$2" &
    local writer=$!
    "${@:3}"
    touch stop
    wait $writer || fail "the writer, during ${*:3}"
    all_there "$1"
}

# all_there URLS: every file that any writer was told is written.
all_there() { there python3 "$recipes/writer.py" check "$1"; }

# Each script says in "explain" what to show after a failure.
play() {
    trap 'echo "FAILED at: $BASH_COMMAND"; touch stop; explain' EXIT
    "$1"
    trap - EXIT
    echo
}
