#!/bin/sh
# Runs before an installation, an upgrade and a rollback, with the new image and values. Makes the secrets that are missing, refuses what
# would cost the quorum or a disk in use, and removes the members that are to go. A template could do none of this for tools that render without a cluster.
#   RELEASE, NAMESPACE, NODES, MAINTENANCE     CHECKSUM  of the pod template     CLUSTER_SECRET, LOGIN_SECRET  the user's own, if any
#   DISKS  the names of storage.disks
set -eu
umask 077
account=/var/run/secrets/kubernetes.io/serviceaccount
core=api/v1/namespaces/$NAMESPACE

refuse() {
    echo "Refused: $*" | tee /dev/termination-log
    exit 1
}

# Leaves the answer in /tmp/answer. Fails only if the object doesn't exist.
api() {
    target=$1
    shift
    echo "Authorization: Bearer $(cat $account/token)" >/tmp/login
    status=$(curl -sS -m 30 --retry 5 --retry-all-errors --noproxy '*' --cacert $account/ca.crt -H @/tmp/login -o /tmp/answer \
        -w '%{http_code}' "$@" "https://kubernetes.default.svc/$target?pretty=true") || refuse "Kubernetes does not answer"
    case $status in
        20? | 409) ;;
        404) return 1 ;;
        *) refuse "Kubernetes answers $status for $target: $(cat /tmp/answer)" ;;
    esac
}

# store NAME FILE...: Helm doesn't own these secrets, so they outlive the release as its volumes do.
store() {
    name=$1 data=
    shift
    for file; do
        data="${data:+$data,}\"${file##*/}\":\"$(base64 -w0 "$file")\""
    done
    labels="\"app.kubernetes.io/name\":\"metroon\",\"app.kubernetes.io/instance\":\"$RELEASE\""
    echo "{\"metadata\":{\"name\":\"$name\",\"labels\":{$labels}},\"data\":{$data}}" >/tmp/secret
    api "$core/secrets" -H 'Content-Type: application/json' --data-binary @/tmp/secret
    echo "Made the secret $name"
}

require_secret() {
    name=$1
    shift
    api "$core/secrets/$name" || refuse "the secret $name is missing"
    for key; do
        grep -qF "\"$key\":" /tmp/answer || refuse "the secret $name has no key $key"
    done
}

random() {
    od -An -tx1 -N "$1" /dev/urandom | tr -d ' \n'
}

make_secrets() {
    [ -z "$LOGIN_SECRET" ] || require_secret "$LOGIN_SECRET" password
    if api "$core/secrets/$RELEASE-node-1"; then
        for n in $(seq "$NODES"); do
            require_secret "$RELEASE-node-$n" node.yaml
        done
        return
    fi
    if [ -z "$CLUSTER_SECRET" ] && ! api "$core/secrets/$RELEASE-cluster"; then
        # "kubectl apply" makes the pods together with this job.
        [ "$running" = no ] || refuse "the secret $RELEASE-cluster is missing: put it back. The pods have its files in /etc/metroon"
        metroon config secrets /tmp/cluster >/dev/null
        store "$RELEASE-cluster" /tmp/cluster/*
    fi
    require_secret "${CLUSTER_SECRET:-$RELEASE-cluster}" ca.crt ca.key secret
    sed -n 's/^ *"ca.crt": "\(.*\)".*/\1/p' /tmp/answer | base64 -d >/tmp/ca.crt
    if [ -z "$LOGIN_SECRET" ] && [ "$running" = no ] && ! api "$core/secrets/$RELEASE-login"; then
        random 12 >/tmp/password
        random 10 >/tmp/accessKeyId
        random 20 >/tmp/secretAccessKey
        store "$RELEASE-login" /tmp/password /tmp/accessKeyId /tmp/secretAccessKey /tmp/ca.crt
    fi
}

# Kubernetes restarts the pods from the highest number down. It waits for those above, but not for one below that is down.
# The argument lists the nodes that are taken for learners.
require_safe_restarts() {
    stay=$((NODES < before ? NODES : before))
    voters=0 ready=0 down='' below=''
    for n in $(seq "$stay"); do
        case ,$1, in *,$n,*) continue ;; esac
        voters=$((voters + 1))
        if api "$core/pods/$RELEASE-$n" && ! grep -q '^    "deletionTimestamp"' /tmp/answer &&
            tr -d ' \n' </tmp/answer | grep -qE '"type":"Ready",[^}]*"status":"True"'; then
            ready=$((ready + 1)) below=$down
        else
            down="$down $RELEASE-$n"
        fi
    done
    majority=$((voters / 2 + 1))
    if [ -n "$below" ] && [ $ready -ge $majority ] && [ $((voters - $(echo "$below" | wc -w) - 1)) -lt $majority ]; then
        refuse "this change restarts the nodes, which would cost the quorum while these are not ready:$below. Repair them first"
    fi
}

# All nodes would lose the same disk, and with it the same chunks.
require_drained_disks() {
    # Without a StatefulSet, "before" ends at the first pod that is missing.
    for n in $(seq $((NODES > before ? NODES : before))); do
        api "$core/pods/$RELEASE-$n" || continue
        mounted=$(sed -n "s/.*\"claimName\": *\"disk-\([a-z0-9]*\)-$RELEASE-$n\".*/\1/p" /tmp/answer)
        for disk in $mounted; do
            case " $DISKS" in *" $disk "*) continue ;; esac
            [ -e /tmp/disks ] || metroon node disks >/tmp/disks 2>/tmp/said || refuse "the disk $disk may still have chunks. $(cat /tmp/said)"
            ! grep -qx "$n /srv/metroon/$disk" /tmp/disks ||
                refuse "node $n still uses the disk $disk. Keep it with \"drain: true\" until \"metroon status\" no longer shows it"
        done
    done
}

# A removed node must not come back with its old log.
require_no_old_volumes() {
    old=
    for n in $(seq $((before + 1)) "$NODES"); do
        api "$core/persistentvolumeclaims/data-$RELEASE-$n" || continue
        # A claim that was made beforehand, to place a node, has no volume yet.
        ! grep -q '"phase": *"Pending"' /tmp/answer || continue
        # Without a quorum these volumes may be what the cluster lacks.
        [ -s /tmp/members ] || metroon node shrink >/tmp/members || return 0
        grep -qx "$n" /tmp/members || old="$old data-$RELEASE-$n"
    done
    [ -z "$old" ] || refuse "these volumes are no members, and new nodes need empty ones: kubectl -n $NAMESPACE delete pvc$old"
}

before=0 running=no restarts=yes
if api "apis/apps/v1/namespaces/$NAMESPACE/statefulsets/$RELEASE"; then
    before=$(sed -n 's/^    "replicas": \([0-9]*\).*/\1/p' /tmp/answer | head -n 1)
    ! grep -q '^    "readyReplicas"' /tmp/answer || running=yes
    ! grep -qF "$CHECKSUM" /tmp/answer || restarts=no
else
    # The pods stay when the StatefulSet is deleted for larger volumes.
    while api "$core/pods/$RELEASE-$((before + 1))" && ! grep -q '^    "deletionTimestamp"' /tmp/answer; do
        before=$((before + 1))
    done
fi

make_secrets
said=$(metroon config show 2>&1) || refuse "$said"
require_drained_disks
if [ $restarts = yes ] && [ "$MAINTENANCE" != true ]; then
    require_safe_restarts "${METROON_LEARNERS-}"
    # The list changes no member's role, so those in it may be voters.
    [ -z "${METROON_LEARNERS-}" ] || require_safe_restarts ''
fi
if [ "$NODES" -lt "$before" ]; then
    metroon node shrink 2>/tmp/said || refuse "nodes can't be lowered to $NODES now. $(cat /tmp/said)"
elif [ "$before" -gt 0 ]; then
    require_no_old_volumes
fi
